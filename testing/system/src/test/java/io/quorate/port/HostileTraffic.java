package io.quorate.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.port.Attacker.Attack;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/**
 * Attacks the port of a process with 256 MiB of heap. Meanwhile its application must keep its lock, open sessions and
 * write, and an honest ZooKeeper client must keep its connection and be served.
 */
final class HostileTraffic implements AutoCloseable {

    private static final byte[] VALUE = new byte[50_000];

    private final Process process;
    private final BufferedReader reports;
    private final ExecutorService attacking = Executors.newSingleThreadExecutor();
    private final List<KeeperState> states = new CopyOnWriteArrayList<>();
    private long slowestApplicationNanos;
    private long slowestClientNanos;

    /** Starts the process, which logs to a file. */
    HostileTraffic(int members, Path log) throws IOException {
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        System.getProperty("java.class.path"),
                        AttackedApplication.class.getName(),
                        Integer.toString(members))
                .redirectError(log.toFile())
                .start();
        reports = process.inputReader(StandardCharsets.UTF_8);
    }

    /** Takes the seed, the number of rounds and the number of members. Each round after the first mixes the attacks. */
    public static void main(String[] arguments) throws Exception {
        Path log = Files.createTempFile("attacked", ".log");
        System.out.println("the process logs to " + log);
        try (HostileTraffic traffic = new HostileTraffic(Integer.parseInt(arguments[2]), log)) {
            traffic.run(Long.parseLong(arguments[0]), Integer.parseInt(arguments[1]));
            System.out.println("slowest check of the application: " + traffic.slowestApplicationNanos / 1_000_000
                    + " ms; of the honest client: " + traffic.slowestClientNanos / 1_000_000 + " ms");
        }
    }

    void run(long seed, int rounds) throws Exception {
        String connectString = reports.readLine();
        List<InetSocketAddress> members = Arrays.stream(connectString.split(",", -1))
                .map(member -> new InetSocketAddress(
                        InetAddress.getLoopbackAddress(), Integer.parseInt(member.split(":", -1)[1])))
                .toList();
        Random random = new Random(seed);
        ZooKeeper honest = new ZooKeeper(connectString, 10_000, event -> states.add(event.getState()));
        try (Attacker attacker = new Attacker(random, members)) {
            honest.create("/honest", VALUE, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            attacker.prepare();
            List<Attack> attacks = new ArrayList<>(List.of(Attack.values()));
            for (int round = 0; round < rounds; round++) {
                for (Attack attack : attacks) {
                    endure(attacker, attack, honest, connectString);
                    if (round == 0 || random.nextInt(3) == 0) {
                        attacker.retreat();
                    }
                }
                // This attack expects an answer, which needs a session.
                attacks.remove(Attack.CHECKS_OF_A_LONG_ACCESS_LIST);
                Collections.shuffle(attacks, random);
            }
        } finally {
            honest.close();
        }
    }

    private void endure(Attacker attacker, Attack attack, ZooKeeper honest, String connectString) throws Exception {
        Future<?> running = attacking.submit(() -> {
            attacker.run(attack);
            return null;
        });
        try {
            do {
                check(honest);
            } while (!isDone(running));
            check(honest);
            if (attack == Attack.SESSIONS) {
                ZooKeeper newcomer = new ZooKeeper(connectString, 10_000, event -> {});
                assertThat(newcomer.exists("/", false)).isNotNull();
                newcomer.close();
            }
        } catch (Exception | AssertionError e) {
            throw new AssertionError("failed during " + attack, e);
        }
    }

    private static boolean isDone(Future<?> attack) throws Exception {
        try {
            attack.get(50, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        }
    }

    private void check(ZooKeeper honest) throws Exception {
        long began = System.nanoTime();
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
        assertThat(reports.readLine()).as("the lock of the application").isEqualTo("held");
        long between = System.nanoTime();
        honest.setData("/honest", VALUE, -1);
        assertThat(honest.getData("/honest", false, null)).hasSameSizeAs(VALUE);
        assertThat(states).as("the states of the honest client").isSubsetOf(KeeperState.SyncConnected);
        slowestApplicationNanos = Math.max(slowestApplicationNanos, between - began);
        slowestClientNanos = Math.max(slowestClientNanos, System.nanoTime() - between);
    }

    @Override
    public void close() {
        attacking.shutdownNow();
        process.destroyForcibly().onExit().join();
    }
}
