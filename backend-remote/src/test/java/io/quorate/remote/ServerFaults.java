package io.quorate.remote;

import static java.util.concurrent.TimeUnit.MINUTES;

import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.remote.ServerProcesses.Fault;
import io.quorate.spi.Backend;
import io.quorate.support.CertificateAuthority;
import io.quorate.support.RealTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreMutex;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.client.ZKClientConfig;

/**
 * Runs Quorate's lock and Curator's on three server processes, of which one fails. Each server has two holders of each
 * library, and a rival waits for each lock. An instance plays one scenario.
 */
final class ServerFaults implements AutoCloseable {

    static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    /** A proof lasts for 30 % of this after a fault: 10 seconds for the servers, and up to 9 to reconnect. */
    private static final Duration SURVIVES_A_FROZEN_LEADER = Duration.ofSeconds(70);

    /** Curator asks for 60 seconds, and servers grant 40 by default. */
    private static final int CURATOR_TIMEOUT_MILLIS = 40_000;

    private static final int HOLDERS_PER_SERVER = 2;

    private final Path directory;
    private final Observer observer;
    private final ExecutorService threads = Executors.newCachedThreadPool();

    private final AtomicInteger rounds = new AtomicInteger();
    private final List<AutoCloseable> clients = new CopyOnWriteArrayList<>();
    private final Map<String, String> tls = new HashMap<>();
    private Duration sessionTimeout = DEFAULT_TIMEOUT;

    /** Zero for a fault that lasts until the locks are released. */
    private Duration faultLasts = Duration.ZERO;

    private interface Locks {
        Held acquire(String name) throws Exception;
    }

    private record Held(BooleanSupplier isHeld, AutoCloseable release) {}

    /** A holder, and its rival's acquisition. */
    private record Contest(Held holder, Future<?> rival, AtomicBoolean overlapped) {
        boolean isKept() {
            return holder.isHeld().getAsBoolean() && !rival.isDone();
        }
    }

    /** The servers that a fault hits. */
    enum Victim {
        FOLLOWER,
        LEADER,
        ALL
    }

    /** The conditions of one fault. */
    record Trial(Fault fault, Victim victim, Duration sessionTimeout, boolean usesTls) {}

    /** Receives the locks of both libraries after each fault has had its effect. */
    interface Observer {
        void observe(Trial trial, Holders curator, Holders quorate) throws Exception;
    }

    /** The holders of one library. */
    final class Holders {
        private final List<Contest> contests = new ArrayList<>();

        int count() {
            return contests.size();
        }

        long kept() {
            return contests.stream().filter(Contest::isKept).count();
        }

        boolean overlapped() {
            return contests.stream().anyMatch(contest -> contest.overlapped().get());
        }

        /** Releases all locks, and waits until the rivals have them. */
        void handOver() throws Exception {
            // A failed release shows as a rival that never gets the lock.
            contests.forEach(contest ->
                    threads.execute(new FutureTask<>(closing(contest.holder().release()))));
            for (Contest contest : contests) {
                contest.rival().get(2, MINUTES);
            }
        }
    }

    ServerFaults(Path directory, Observer observer) {
        this.directory = directory;
        this.observer = observer;
    }

    void hitEachServer(Fault fault) throws Exception {
        try (ServerProcesses servers = new ServerProcesses(directory, tls)) {
            // The leader comes last, because its fault changes the roles.
            int leader = servers.awaitLeader();
            // Elections bypass the proxies, so the servers would elect a leader again that is cut off from them.
            int last = fault == Fault.CUT_OFF_FROM_SERVERS ? ServerProcesses.SIZE - 1 : ServerProcesses.SIZE;
            for (int next = 1; next <= last; next++) {
                compare(servers, fault, (leader + next) % ServerProcesses.SIZE);
            }
        }
    }

    void slowDownAllServers() throws Exception {
        try (ServerProcesses servers = new ServerProcesses(directory, tls)) {
            compare(servers, Fault.SLOW, 0, 1, 2);
        }
    }

    void cutOffLeaderForSevenSeconds() throws Exception {
        faultLasts = Duration.ofSeconds(7);
        try (ServerProcesses servers = new ServerProcesses(directory, tls)) {
            compare(servers, Fault.CUT_OFF_FROM_SERVERS, servers.awaitLeader());
        }
    }

    void freezeLeaderWithLongSessions() throws Exception {
        sessionTimeout = SURVIVES_A_FROZEN_LEADER;
        try (ServerProcesses servers = new ServerProcesses(directory, tls)) {
            compare(servers, Fault.FROZEN, servers.awaitLeader());
        }
    }

    void freezeFollowerOverTls() throws Exception {
        Path secret = new CertificateAuthority(directory.resolve("tls"))
                .issue("localhost", CertificateAuthority.MEMBER, 1, CertificateAuthority.KeyFormat.PKCS8);
        Path both = Files.writeString(
                secret.resolve("both.pem"),
                Files.readString(secret.resolve("tls.key")) + Files.readString(secret.resolve("tls.crt")));
        tls.put("zookeeper.ssl.keyStore.location", both.toString());
        tls.put("zookeeper.ssl.trustStore.location", secret.resolve("ca.crt").toString());
        tls.put("zookeeper.ssl.trustStore.type", "PEM");
        tls.put("zookeeper.ssl.hostnameVerification", "false");
        try (ServerProcesses servers = new ServerProcesses(directory, tls)) {
            tls.put(ZKClientConfig.SECURE_CLIENT, "true");
            tls.put(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, "org.apache.zookeeper.ClientCnxnSocketNetty");
            compare(servers, Fault.FROZEN, (servers.awaitLeader() + 1) % ServerProcesses.SIZE);
        }
    }

    private void compare(ServerProcesses servers, Fault fault, int... victims) throws Exception {
        int leader = servers.awaitLeader();
        boolean hitsLeader = IntStream.of(victims).anyMatch(victim -> victim == leader);
        Holders quorate = new Holders();
        Holders curator = new Holders();
        try {
            for (int server = 0; server < ServerProcesses.SIZE; server++) {
                servers.admitOnlyTo(server);
                // Curator comes first, because it waits without a timeout. On a busy machine, the first TLS handshake
                // of a new server process takes longer than Quorate's connection timeout.
                curator.contests.addAll(contests(() -> curator(servers)));
                quorate.contests.addAll(contests(() -> quorate(servers)));
            }
            servers.admitOnlyTo(-1);
            for (int victim : victims) {
                servers.set(fault, victim, true);
            }
            if (!faultLasts.isZero()) {
                waitFor(faultLasts);
                servers.set(fault, victims[0], false);
            }
            if (hitsLeader && (fault == Fault.FROZEN || fault == Fault.KILLED)) {
                servers.awaitSuccessorOf(leader);
            }
            // By then, each proof from before the fault has ended, and ZooKeeper's client has noticed a silent server.
            waitFor(Duration.ofSeconds(5).plus(sessionTimeout.dividedBy(2)));

            Victim hit = victims.length > 1 ? Victim.ALL : hitsLeader ? Victim.LEADER : Victim.FOLLOWER;
            observer.observe(new Trial(fault, hit, sessionTimeout, !tls.isEmpty()), curator, quorate);
        } finally {
            for (int victim : victims) {
                servers.set(fault, victim, false);
            }
            threads.invokeAll(clients.stream().map(ServerFaults::closing).toList());
            clients.clear();
        }
    }

    private static void waitFor(Duration time) {
        RealTime.sleep(time, "the timeouts of the servers run in real time");
    }

    /** Opens holders and their rivals, which all connect to the server that admits them. */
    private List<Contest> contests(Callable<Locks> open) throws Exception {
        List<Future<Locks>> opened = IntStream.rangeClosed(0, HOLDERS_PER_SERVER)
                .mapToObj(client -> threads.submit(open))
                .toList();
        Locks rival = opened.get(HOLDERS_PER_SERVER).get();
        List<Contest> contests = new ArrayList<>();
        for (Future<Locks> holder : opened.subList(0, HOLDERS_PER_SERVER)) {
            String name = "/lock-" + rounds.incrementAndGet();
            Held held = holder.get().acquire(name);
            AtomicBoolean overlapped = new AtomicBoolean();
            Future<?> granted = threads.submit(() -> {
                rival.acquire(name);
                overlapped.set(held.isHeld().getAsBoolean());
                return true;
            });
            contests.add(new Contest(held, granted, overlapped));
        }
        return contests;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }

    private static Callable<Boolean> closing(AutoCloseable resource) {
        return () -> {
            resource.close();
            return true;
        };
    }

    private Locks quorate(ServerProcesses servers) throws InterruptedException {
        Backend backend = ZooKeeperBackend.create(ZooKeeperOptions.builder(servers.connectString())
                .clientProperties(tls)
                .maxSessionTimeout(sessionTimeout)
                .build());
        Quorate client = Quorate.builder().sessionTimeout(sessionTimeout).open(backend);
        clients.add(() -> {
            client.close();
            backend.close();
        });
        return name -> {
            LockLease lease = client.lock(name).acquire();
            return new Held(lease::isHeld, lease);
        };
    }

    private Locks curator(ServerProcesses servers) throws InterruptedException {
        ZKClientConfig config = new ZKClientConfig();
        tls.forEach(config::setProperty);
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(servers.connectString())
                .sessionTimeoutMs(CURATOR_TIMEOUT_MILLIS)
                .retryPolicy(new ExponentialBackoffRetry(1_000, 3))
                .zkClientConfig(config)
                // It would replace the proxies with the servers' own addresses.
                .ensembleTracker(false)
                .build();
        clients.add(client);
        AtomicBoolean lost = new AtomicBoolean();
        client.getConnectionStateListenable()
                .addListener((same, state) -> lost.compareAndSet(false, state == ConnectionState.LOST));
        client.start();
        client.blockUntilConnected();
        return name -> {
            // Unlike InterProcessMutex, any thread may release it.
            InterProcessSemaphoreMutex mutex = new InterProcessSemaphoreMutex(client, "/curator" + name);
            mutex.acquire();
            return new Held(() -> !lost.get(), mutex::release);
        };
    }
}
