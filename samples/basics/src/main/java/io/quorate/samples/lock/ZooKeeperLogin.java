package io.quorate.samples.lock;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.remote.ZooKeeperBackend;
import io.quorate.remote.ZooKeeperOptions;
import io.quorate.remote.ZooKeeperOptions.AccessControl;
import io.quorate.remote.ZooKeeperOptions.Authentication;
import io.quorate.remote.ZooKeeperOptions.Secret;
import io.quorate.spi.Backend;
import java.util.Map;

/** Takes a lock on ZooKeeper with a name and a password. The argument names the servers. */
public final class ZooKeeperLogin {

    public static void main(String[] args) throws InterruptedException {
        String servers = args.length == 0 ? "localhost:2181" : args[0];
        Secret password = Secret.of("hunter2");
        ZooKeeperOptions options = ZooKeeperOptions.builder(servers)
                .namespace(Key.of("/shop"))
                .authentication(new Authentication.Digest("shop", password))
                .accessControl(new AccessControl.CreatorOnly())
                .build();
        try (Backend backend = ZooKeeperBackend.create(options);
                Quorate quorate = Quorate.open(backend)) {
            quorate.lock("orders/42").acquire().close();
        }

        ZooKeeperOptions overTls = options.toBuilder()
                .clientProperties(Map.of(
                        "zookeeper.client.secure", "true",
                        "zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty",
                        "zookeeper.ssl.trustStore.location", "/etc/shop/authorities.pem",
                        "zookeeper.ssl.keyStore.location", "/etc/shop/shop.pem"))
                .build();
        System.out.println("The lock was held. Over TLS, the options would be " + overTls);
    }
}
