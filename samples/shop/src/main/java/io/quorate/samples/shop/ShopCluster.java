package io.quorate.samples.shop;

import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.zookeeper.server.embedded.ExitHandler;
import org.apache.zookeeper.server.embedded.ZooKeeperServerEmbedded;

/**
 * Starts the shop in several processes: two on ZooKeeper, or three that are their own quorum.
 *
 * <pre>{@code mvn -q -pl samples/shop -am "-Dmaven.test.skip" compile exec:exec ["-Dshop.backend=quorum"]}</pre>
 */
public final class ShopCluster implements AutoCloseable {

    private static final int FIRST_PORT = 5_000;
    private static final int LAST_PORT = 10_000;
    private static final int KEY_BYTES = 32;

    private final Path directory;
    private final Consumer<String> output;
    private final List<ShopProcess> instances = new ArrayList<>();
    /** The resources of the cluster, which it closes after the instances, the latest first. */
    private final Deque<Closeable> parts = new ArrayDeque<>();

    private ShopCluster(Path directory, Consumer<String> output) {
        this.directory = directory;
        this.output = output;
        parts.push(() -> delete(directory));
    }

    /** Runs a cluster until you press Enter. The argument {@code quorum} selects a cluster without ZooKeeper. */
    public static void main(String[] args) throws Exception {
        boolean quorum = args.length == 1 && args[0].equals("quorum");
        Consumer<String> console = System.out::println;
        try (ShopCluster cluster = quorum ? onItsOwnQuorum(3, console) : onZooKeeper(2, console)) {
            System.out.println("The shop is open. Pay an order on any instance:");
            for (ShopProcess instance : cluster.instances()) {
                System.out.println("  curl -X POST " + instance.uri("/orders/42/payment"));
            }
            System.out.println("Press Enter to close it.");
            System.in.read();
        }
    }

    /** Starts a ZooKeeper server and as many instances that use it. */
    static ShopCluster onZooKeeper(int size, Consumer<String> output, String... properties) throws Exception {
        ShopCluster cluster = new ShopCluster(Files.createTempDirectory("quorate-shop"), output);
        return cluster.open(() -> {
            String uri = "--quorate.uri=zookeeper://127.0.0.1:" + cluster.startZooKeeper() + "/shop";
            for (int port : freePorts(size)) {
                cluster.start(port, uri, properties);
            }
        });
    }

    /** Starts as many instances, each of which runs a member of their quorum. */
    static ShopCluster onItsOwnQuorum(int size, Consumer<String> output, String... properties) throws Exception {
        ShopCluster cluster = new ShopCluster(Files.createTempDirectory("quorate-shop"), output);
        return cluster.open(() -> {
            List<Integer> ports = freePorts(2 * size);
            for (int id = 1; id <= size; id++) {
                Path file = cluster.writeMember(id, ports.subList(size, 2 * size));
                cluster.start(ports.get(id - 1), "--quorate.member.config=" + file, properties);
            }
        });
    }

    /** Something that starts processes. */
    private interface Start {
        void run() throws Exception;
    }

    private ShopCluster open(Start start) throws Exception {
        try {
            start.run();
            for (ShopProcess instance : instances) {
                instance.awaitReady();
            }
            return this;
        } catch (Exception e) {
            close();
            throw e;
        }
    }

    private void start(int port, String backend, String... properties) throws IOException {
        List<String> all = new ArrayList<>(List.of(properties));
        all.add(backend);
        instances.add(ShopProcess.start(port, all, output));
    }

    /** Returns the instances in the order of their start. */
    List<ShopProcess> instances() {
        return instances;
    }

    private int startZooKeeper() throws Exception {
        Properties properties = new Properties();
        properties.setProperty("clientPort", "0");
        properties.setProperty("clientPortAddress", "127.0.0.1");
        properties.setProperty("admin.enableServer", "false");
        ZooKeeperServerEmbedded server = ZooKeeperServerEmbedded.builder()
                .baseDir(directory)
                .configuration(properties)
                .exitHandler(ExitHandler.LOG_ONLY)
                .build();
        parts.push(server::close);
        server.start();
        return server.getClientPort();
    }

    /** Writes the configuration of a member, and the key by which the members know each other. */
    private Path writeMember(int id, List<Integer> ports) throws IOException {
        Path key = directory.resolve("cluster.key");
        if (Files.notExists(key)) {
            byte[] random = new byte[KEY_BYTES];
            new SecureRandom().nextBytes(random);
            Files.writeString(key, HexFormat.of().formatHex(random));
            // A key that others can read is refused.
            Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        }
        List<String> lines = new ArrayList<>(List.of(
                "cluster=shop", "member=" + id, "directory=data-" + id, "key.file=cluster.key", "bootstrap=true"));
        for (int other = 1; other <= ports.size(); other++) {
            lines.add("member." + other + "=127.0.0.1:" + ports.get(other - 1));
        }
        return Files.write(directory.resolve("member-" + id + ".properties"), lines);
    }

    /** Returns ports below those that outgoing connections get. */
    private static List<Integer> freePorts(int count) throws IOException {
        List<ServerSocket> taken = new ArrayList<>();
        try {
            while (taken.size() < count) {
                int port = ThreadLocalRandom.current().nextInt(FIRST_PORT, LAST_PORT);
                try {
                    taken.add(new ServerSocket(port, 1, InetAddress.getLoopbackAddress()));
                } catch (BindException e) {
                    // Another process has the port.
                }
            }
            return taken.stream().map(ServerSocket::getLocalPort).toList();
        } finally {
            for (ServerSocket socket : taken) {
                socket.close();
            }
        }
    }

    /** Ends all instances at the same time, and then what they needed. */
    @Override
    public void close() throws IOException {
        instances.forEach(ShopProcess::terminate);
        instances.forEach(parts::push);
        while (!parts.isEmpty()) {
            parts.pop().close();
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
