package io.quorate.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Quorate;
import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.spi.testing.TcpProxy;
import io.quorate.support.Full;
import io.quorate.support.RealTime;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Stops a process with waiters, candidates and holders on a follower, and lets it continue just before the leader
 * expires their sessions. The leader then accepts their writes, but may not hear of them from the follower in time.
 *
 * <p>A rival waits behind each of them. A lease is false if the rival gets its grant within the lease's remaining time.
 */
@Full
final class PausedClientsTest {

    private static final int PAUSES = 200;
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final String HOLDER = "holder";

    @AutoClose
    private final ZooKeeperServers servers = ZooKeeperServers.ensemble(3, TICK);

    @AutoClose
    private final TcpProxy follower =
            new TcpProxy(servers.address((servers.leader() + 1) % 3).getPort());

    /** The longest remaining time that the process has reported for each name since its last pause. */
    private final Map<String, Long> remaining = new ConcurrentHashMap<>();

    private final List<String> falseLeases = new ArrayList<>();
    private int aimed;
    private int granted;

    PausedClientsTest() throws Exception {}

    @ParameterizedTest
    @CsvSource({"ClientCnxnSocketNetty, false", "ClientCnxnSocketNIO, false", "ClientCnxnSocketNetty, true"})
    @Timeout(value = 10, unit = MINUTES)
    void pauseUntilTheExpiryGivesNoFalseLease(String socket, boolean whileConnecting) throws Exception {
        Process process = start(socket);
        try {
            for (int round = 0; aimed < PAUSES; round++) {
                try (Quorate first = open();
                        Quorate rival = open()) {
                    pauseOnce(process, round, whileConnecting, first, rival);
                }
            }
        } finally {
            process.destroyForcibly().waitFor();
        }

        System.out.printf("%s: %d aimed pauses, %d grants, %d false%n", socket, aimed, granted, falseLeases.size());
        assertThat(falseLeases).isEmpty();
        // The other client reconnects after a pause, which mostly takes longer than the session has left.
        if (socket.endsWith("Netty")) {
            assertThat(granted).as("grants after a pause").isPositive();
        }
    }

    private Quorate open() throws InterruptedException {
        return Quorate.builder().sessionTimeout(Duration.ofSeconds(40)).open("zookeeper://" + servers.connectString());
    }

    private Process start(String socket) throws IOException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Dzookeeper.clientCnxnSocket=org.apache.zookeeper." + socket,
                        "-Dorg.slf4j.simpleLogger.defaultLogLevel=off",
                        "-cp",
                        System.getProperty("java.class.path"),
                        PausedClients.class.getName(),
                        "127.0.0.1:" + follower.port())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        new Thread(() -> process.inputReader(UTF_8)
                        .lines()
                        .map(line -> line.split(" ", -1))
                        .forEach(words -> remaining.merge(words[0], Long.valueOf(words[1]), Math::max)))
                .start();
        return process;
    }

    private void pauseOnce(Process process, int round, boolean whileConnecting, Quorate first, Quorate rival)
            throws Exception {
        PrintWriter commands = new PrintWriter(process.getOutputStream(), true, UTF_8);
        Map<String, CompletableFuture<Long>> rivals = new HashMap<>();
        for (int i = 0; i < 18; i++) {
            String name = round + "-" + i + "-" + (i < 2 ? HOLDER : i < 10 ? "waiter" : PausedClients.CANDIDATE);
            if (!name.contains(HOLDER)) {
                PausedClients.acquire(first, name).get(30, SECONDS);
            }
            commands.println(name);
            await().atMost(30, SECONDS)
                    .pollInterval(10, MILLISECONDS)
                    .until(() -> name.contains(HOLDER) ? remaining.containsKey(name) : queued(name) == 2);
            rivals.put(name, PausedClients.acquire(rival, name).thenApply(lease -> System.nanoTime()));
        }
        if (whileConnecting) {
            // Each client reconnects within a second, but reads the server's acceptance only after the pause.
            follower.back().hold(true);
            follower.cut();
            waitUntil(System.nanoTime() + MILLISECONDS.toNanos(1_200));
        }
        signal(process, "STOP");
        // By then the process has stopped, and the follower has reported its last requests.
        waitUntil(System.nanoTime() + TICK.toNanos());
        follower.back().hold(false);
        remaining.clear();
        first.close();
        waitUntil(MILLISECONDS.toNanos(aim() - 100 - round % 4 * 75L));
        long resumedAt = System.nanoTime();
        signal(process, "CONT");
        commands.println(PausedClients.REPORT);
        waitUntil(resumedAt + PausedClients.TIMEOUT.toNanos() * 3 / 4);

        rivals.forEach((name, grant) -> {
            long promised = remaining.getOrDefault(name, 0L);
            granted += promised > 0 ? 1 : 0;
            if (promised > 0 && grant.isDone() && grant.join() - resumedAt < promised) {
                falseLeases.add(name);
            }
        });
        commands.println(PausedClients.CLOSE);
    }

    private long queued(String name) {
        return servers.ephemerals().values().stream()
                .flatMap(Set::stream)
                .filter(path -> path.contains("/" + name + "/"))
                .count();
    }

    /** Returns the time in milliseconds at which most paused sessions expire, and counts those without a lease. */
    private long aim() {
        long latest = MILLISECONDS.convert(PausedClients.TIMEOUT.plus(TICK).plusNanos(System.nanoTime()));
        Map.Entry<Long, Set<Long>> most = servers.expiryTimes().entrySet().stream()
                .filter(expiry -> expiry.getKey() <= latest)
                .max(Comparator.comparingInt(expiry -> expiry.getValue().size()))
                .orElseThrow();
        Set<Long> waiting = servers.ephemerals().entrySet().stream()
                .filter(owned -> owned.getValue().stream().anyMatch(path -> path.matches(".*-(waiter|candidate)/.*")))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        aimed += (int) most.getValue().stream().filter(waiting::contains).count();
        return most.getKey();
    }

    private static void signal(Process process, String name) throws Exception {
        new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid())
                .start()
                .waitFor();
    }

    private static void waitUntil(long nanos) {
        RealTime.sleep(Duration.ofNanos(nanos - System.nanoTime()), "the server expires sessions in real time");
    }
}
