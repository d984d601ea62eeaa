package io.quorate.samples.lock;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.remote.ZooKeeperBackend;
import io.quorate.remote.ZooKeeperOptions;
import io.quorate.remote.ZooKeeperOptions.AccessControl;
import io.quorate.remote.ZooKeeperOptions.Authentication;
import io.quorate.remote.ZooKeeperOptions.Secret;
import io.quorate.samples.support.SampleServer;
import io.quorate.spi.Backend;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** The same lock on each backend that there is. */
public final class EachBackend {

    private EachBackend() {}

    /**
     * Takes a lock on one backend after the other.
     *
     * @param args the URI of a ZooKeeper server, such as {@code zookeeper://localhost:2181/samples}, or nothing to
     *     start one here
     */
    public static void main(String[] args) throws Exception {
        Path directory = Files.createTempDirectory("quorate-sample");
        try (SampleServer server = SampleServer.of(args)) {
            inMemory();
            durable(directory);
            onServers(server.uri());
            onServersThatAskWhoItIs(URI.create(server.uri()).getAuthority(), Secret.of("hunter2"));
        } finally {
            SampleServer.deleteAtExit(directory);
        }
    }

    private static void inMemory() throws InterruptedException {
        try (Quorate quorate = Quorate.open("embedded:")) {
            lock("in memory", quorate);
        }
    }

    private static void durable(Path directory) throws InterruptedException {
        try (Quorate quorate = Quorate.open("embedded:" + directory + "?members=3")) {
            lock("on disk", quorate);
        }
    }

    private static void onServers(String uri) throws InterruptedException {
        try (Quorate quorate = Quorate.open(uri)) {
            lock("on ZooKeeper", quorate);
        }
    }

    private static void onServersThatAskWhoItIs(String servers, Secret password) throws InterruptedException {
        ZooKeeperOptions config = ZooKeeperOptions.builder(servers)
                .namespace(Key.of("/shop"))
                .authentication(new Authentication.Digest("shop", password))
                .accessControl(new AccessControl.CreatorOnly())
                .build();
        try (Backend backend = ZooKeeperBackend.create(config);
                Quorate quorate = Quorate.builder().ownerName("shop-1").open(backend)) {
            lock("on ZooKeeper, by somebody it knows", quorate);
        }
        System.out.println("Over TLS it would be " + overTls(config));
    }

    /** Returns the configuration for servers whose port speaks TLS and asks for a certificate. */
    private static ZooKeeperOptions overTls(ZooKeeperOptions config) {
        return config.toBuilder()
                .clientProperties(Map.of(
                        "zookeeper.client.secure", "true",
                        "zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty",
                        "zookeeper.ssl.trustStore.location", "/etc/shop/authorities.pem",
                        "zookeeper.ssl.keyStore.location", "/etc/shop/shop.pem"))
                .build();
    }

    private static void lock(String where, Quorate quorate) throws InterruptedException {
        quorate.lock("orders/42").acquire().close();
        System.out.println("The lock was held " + where);
    }
}
