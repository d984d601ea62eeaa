package io.quorate.remote;

import static org.awaitility.Awaitility.await;

import com.google.common.net.HostAndPort;
import io.quorate.remote.internal.session.ServerStatus;
import io.quorate.remote.testing.ZooKeeperProxy;
import io.quorate.spi.BackendView.Role;
import io.quorate.spi.testing.TcpProxy;
import io.quorate.support.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;
import org.awaitility.core.ConditionTimeoutException;

/** Three ZooKeeper servers in processes of their own, with the usual timing. Proxies carry all but the elections. */
final class ServerProcesses implements AutoCloseable {

    static final int SIZE = 3;

    /** The duration of a write through a slow server. */
    private static final long SLOW_MILLIS = 3_500;

    enum Fault {
        KILLED,
        FROZEN,
        SLOW,
        CUT_OFF_FROM_CLIENTS,
        CUT_OFF_FROM_SERVERS
    }

    private final Path directory;
    private final Process[] processes = new Process[SIZE];
    private final List<Integer> ports = FreePorts.find(4 * SIZE);
    private final List<TcpProxy> fromClients = new ArrayList<>();
    private final List<ZooKeeperProxy> delays = new ArrayList<>();
    private final TcpProxy[][] between = new TcpProxy[SIZE][SIZE];

    /** Starts the servers. With settings for TLS, the proxies lead to the secure ports. */
    ServerProcesses(Path directory, Map<String, String> tls) throws IOException {
        this.directory = directory;
        for (int server = 0; server < SIZE; server++) {
            int securePort = ports.get(3 * SIZE + server);
            delays.add(
                    ZooKeeperProxy.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(server))));
            fromClients.add(
                    new TcpProxy(tls.isEmpty() ? delays.get(server).address().getPort() : securePort));
            Path data = Files.createDirectories(directory.resolve("server-" + server));
            Files.writeString(data.resolve("myid"), Integer.toString(server + 1));
            List<String> lines = new ArrayList<>(List.of(
                    "tickTime=2000",
                    "initLimit=10",
                    "syncLimit=5",
                    "maxSessionTimeout=70000",
                    "maxClientCnxns=0",
                    "forceSync=no",
                    "admin.enableServer=false",
                    "dataDir=" + data,
                    "clientPortAddress=127.0.0.1",
                    "clientPort=" + ports.get(server)));
            if (!tls.isEmpty()) {
                lines.add("serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory");
                lines.add("secureClientPortAddress=127.0.0.1");
                lines.add("secureClientPort=" + securePort);
                tls.forEach((name, value) -> lines.add(name.replaceFirst("^zookeeper.", "") + "=" + value));
            }
            for (int other = 0; other < SIZE; other++) {
                int quorumPort = ports.get(SIZE + other);
                between[server][other] = new TcpProxy(() -> onceOpen(quorumPort));
                int port = other == server ? ports.get(SIZE + other) : between[server][other].port();
                lines.add("server." + (other + 1) + "=127.0.0.1:" + port + ":" + ports.get(2 * SIZE + other));
            }
            Files.write(data.resolve("zoo.cfg"), lines);
            start(server);
        }
    }

    /**
     * Waits until a new leader listens. A follower would retry a refused connection. But the proxy has accepted it, and
     * closing it would cost the election 20 seconds.
     */
    private static int onceOpen(int port) {
        try {
            await().dontCatchUncaughtExceptions()
                    .ignoreExceptions()
                    .pollDelay(Duration.ZERO)
                    .atMost(Duration.ofSeconds(4))
                    .untilAsserted(() -> new Socket(InetAddress.getLoopbackAddress(), port).close());
        } catch (ConditionTimeoutException e) {
            // The proxy fails to connect, too.
        }
        return port;
    }

    private void start(int server) throws IOException {
        Path data = directory.resolve("server-" + server);
        processes[server] = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        QuorumPeerMain.class.getName(),
                        data.resolve("zoo.cfg").toString())
                .redirectErrorStream(true)
                .redirectOutput(data.resolve("log").toFile())
                .start();
    }

    String connectString() {
        return fromClients.stream().map(proxy -> "127.0.0.1:" + proxy.port()).collect(Collectors.joining(","));
    }

    /** Waits until all servers serve, and returns the leader. */
    int awaitLeader() {
        List<Role> roles = await().atMost(Duration.ofMinutes(2))
                .until(
                        () -> IntStream.range(0, SIZE).mapToObj(this::role).toList(),
                        all -> all.contains(Role.LEADER)
                                && all.stream().allMatch(role -> role == Role.LEADER || role == Role.FOLLOWER));
        return roles.indexOf(Role.LEADER);
    }

    /** Waits until another server than the old leader leads. */
    void awaitSuccessorOf(int leader) {
        await().atMost(Duration.ofMinutes(2))
                .until(() -> IntStream.range(0, SIZE).anyMatch(other -> other != leader && role(other) == Role.LEADER));
    }

    private Role role(int server) {
        HostAndPort address = HostAndPort.fromParts("127.0.0.1", ports.get(server));
        return ServerStatus.ask(address, new ZKClientConfig(), Duration.ofSeconds(2))
                .member()
                .role();
    }

    /** Lets new connections reach only one server, or all of them for a negative number. */
    void admitOnlyTo(int server) {
        IntStream.range(0, SIZE).forEach(each -> fromClients.get(each).refuse(server >= 0 && each != server));
    }

    /** Begins or ends a fault. */
    void set(Fault fault, int server, boolean active) throws IOException, InterruptedException {
        TcpProxy clients = fromClients.get(server);
        switch (fault) {
            case KILLED -> {
                processes[server].destroyForcibly().waitFor();
                if (!active) {
                    start(server);
                }
            }
            case FROZEN ->
                new ProcessBuilder("sh", "-c", "kill -" + (active ? "STOP " : "CONT ") + processes[server].pid())
                        .start()
                        .waitFor();
            case SLOW -> delays.get(server).delay(Duration.ofMillis(active ? SLOW_MILLIS / 2 : 0));
            case CUT_OFF_FROM_CLIENTS -> hold(clients, active);
            case CUT_OFF_FROM_SERVERS -> {
                for (int other = 0; other < SIZE; other++) {
                    hold(between[server][other], active);
                    hold(between[other][server], active);
                }
            }
        }
    }

    private static void hold(TcpProxy proxy, boolean hold) {
        proxy.forth().hold(hold);
        proxy.back().hold(hold);
    }

    @Override
    public void close() throws IOException {
        for (int server = 0; server < SIZE; server++) {
            processes[server].destroyForcibly().onExit().join();
            fromClients.get(server).close();
            delays.get(server).close();
            for (TcpProxy proxy : between[server]) {
                proxy.close();
            }
        }
    }
}
