package io.quorate.samples.guide;

import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.remote.ZooKeeperBackend;
import io.quorate.remote.ZooKeeperOptions;
import io.quorate.spi.Backend;
import java.io.IOException;
import java.util.Map;

/** Holds a lock on the servers of the Helm chart until its input ends. The argument is the URI that Helm prints. */
public final class ChartClient {

    public static void main(String[] args) throws IOException, InterruptedException {
        String uri = args[0];
        ZooKeeperOptions options = ZooKeeperOptions.builder(uri.replace("zookeeper://", ""))
                .clientProperties(Map.of(
                        "zookeeper.client.secure", "true",
                        "zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty",
                        "zookeeper.ssl.trustStore.location", "/tls/ca.crt",
                        "zookeeper.ssl.trustStore.type", "PEM",
                        "zookeeper.ssl.keyStore.location", "/tls/tls-combined.pem"))
                .build();
        try (Backend backend = ZooKeeperBackend.create(options);
                Quorate quorate = Quorate.open(backend);
                LockLease lease = quorate.lock("orders/42").acquire()) {
            System.out.println("The lock is held.");
            System.in.readAllBytes();

            // A lease outlasts its connection for a while, so wait until a server answers.
            quorate.lock("orders/43").acquire().close();
            lease.ensureHeld();
            System.out.println("The lock is still held.");
        }
    }

    private ChartClient() {}
}
