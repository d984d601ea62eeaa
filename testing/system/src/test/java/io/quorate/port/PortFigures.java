package io.quorate.port;

import io.quorate.embedded.testing.TestingCluster;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

/**
 * Measures the port beside the servers of curator-test: the time from the start to the first reply, and the synchronous
 * writes of one client. Each kind has a JVM of its own, in which the classes of the client are loaded before.
 *
 * <pre>{@code
 * QUORATE_TEST_MODULE=testing/system .ci/test-class io.quorate.port.PortFigures
 * }</pre>
 */
final class PortFigures {

    private static final int STARTS = 21;
    private static final long WARM_UP_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long MEASURED_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A running server. */
    private record Server(String connectString, AutoCloseable handle) {}

    private PortFigures() {}

    public static void main(String[] arguments) throws Exception {
        System.setProperty("zookeeper.admin.enableServer", "false");
        if (arguments.length > 0) {
            measure(arguments[0]);
            return;
        }
        for (String kind : List.of("port", "port of 3", "curator-test", "curator-test of 3", "echo")) {
            int exit = new ProcessBuilder(
                            ProcessHandle.current().info().command().orElse("java"),
                            "-Dorg.slf4j.simpleLogger.defaultLogLevel=off",
                            "-cp",
                            System.getProperty("java.class.path"),
                            PortFigures.class.getName(),
                            kind)
                    .inheritIO()
                    .start()
                    .waitFor();
            if (exit != 0) {
                throw new IllegalStateException(kind + " ended with " + exit);
            }
        }
    }

    private static Server start(String kind) throws Exception {
        switch (kind) {
            case "port", "port of 3" -> {
                TestingCluster cluster = new TestingCluster(kind.equals("port") ? 1 : 3);
                cluster.start();
                return new Server(cluster.getConnectString(), cluster);
            }
            case "curator-test" -> {
                var server = new org.apache.curator.test.TestingServer();
                return new Server(server.getConnectString(), server);
            }
            case "curator-test of 3" -> {
                var cluster = new org.apache.curator.test.TestingCluster(3);
                cluster.start();
                return new Server(cluster.getConnectString(), cluster);
            }
            default -> {
                EchoServer echo = new EchoServer();
                return new Server(echo.connectString(), echo);
            }
        }
    }

    private static void measure(String kind) throws Exception {
        try (EchoServer echo = new EchoServer()) {
            // Loads the classes of the client.
            RawConnection.open(echo.connectString()).close();
        }
        double[] millis = new double[STARTS];
        for (int i = 0; i < STARTS; i++) {
            long begin = System.nanoTime();
            Server server = start(kind);
            // A connection shows the first reply without the pauses of ZooKeeper's client.
            RawConnection client = connect(server.connectString().split(",", -1)[0]);
            millis[i] = (System.nanoTime() - begin) / 1e6;
            client.close();
            server.handle().close();
        }
        double first = millis[0];
        Arrays.sort(millis);
        System.out.printf(
                Locale.ROOT,
                "%-18s first start %,.1f ms, median of the others %,.1f ms, %,.0f writes/s%n",
                kind,
                first,
                millis[STARTS / 2],
                writesPerSecond(start(kind)));
    }

    /**
     * Connects as soon as the server takes clients, because those of ZooKeeper's clusters do not when {@code start()}
     * returns.
     */
    private static RawConnection connect(String address) throws InterruptedException {
        while (true) {
            try {
                return RawConnection.open(address);
            } catch (IOException e) {
                Thread.sleep(1);
            }
        }
    }

    private static double writesPerSecond(Server server) throws Exception {
        CountDownLatch connected = new CountDownLatch(1);
        ZooKeeper client = new ZooKeeper(server.connectString(), 10_000, event -> {
            if (event.getState() == KeeperState.SyncConnected) {
                connected.countDown();
            }
        });
        connected.await();
        client.create("/n", new byte[100], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        write(client, WARM_UP_NANOS);
        double perSecond = write(client, MEASURED_NANOS);
        client.close();
        server.handle().close();
        return perSecond;
    }

    private static double write(ZooKeeper client, long nanos) throws Exception {
        long begin = System.nanoTime();
        long now = begin;
        long writes = 0;
        for (; now - begin < nanos; now = System.nanoTime()) {
            client.setData("/n", new byte[100], -1);
            writes++;
        }
        return writes * 1e9 / (now - begin);
    }
}
