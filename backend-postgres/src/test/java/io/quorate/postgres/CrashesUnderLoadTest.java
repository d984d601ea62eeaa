package io.quorate.postgres;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.lease.Lease;
import io.quorate.lease.LockLease;
import io.quorate.postgres.CrashWorkload.Recipe;
import io.quorate.spi.testing.TcpProxy;
import io.quorate.support.Full;
import io.quorate.support.RealTime;
import io.quorate.support.postgres.LogWriter;
import io.quorate.support.postgres.PgBouncer;
import io.quorate.support.postgres.PostgresServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * Kills a server again and again while clients with and without {@code flushLocks} use it, directly and through
 * PgBouncer. The system property {@code kills} sets the number of kills.
 *
 * <p>Other clients flush the log every few milliseconds, so a kill at a random time rarely loses a grant. Most kills
 * therefore come from a task that has just got its lease. Each tenth kill follows a {@link TicketRemoval}.
 */
@Full
@EnabledIf(value = "io.quorate.support.postgres.PgBouncer#isInstalled", disabledReason = "PgBouncer is not installed")
final class CrashesUnderLoadTest extends ServerTest {

    private static final Duration SESSION = Duration.ofSeconds(1);

    /** Kills the server at the next grant of a recipe to a client that does not flush, and may cut that client off. */
    private record Trap(
            Recipe recipe,
            LogWriter writer,
            boolean cutsOff,
            CompletableFuture<Lease> sprung,
            CompletableFuture<Boolean> recovered) {}

    private final long seed = Long.parseLong(System.getenv().getOrDefault("QUORATE_SEED", "1"));
    private final Random random = new Random(seed);
    private final AtomicReference<@Nullable Trap> armed = new AtomicReference<>();
    private final Map<String, TcpProxy> unflushedClients = new ConcurrentHashMap<>();
    private final List<TcpProxy> proxies = new ArrayList<>();
    private final Map<String, Integer> counts = new TreeMap<>();

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void promisesHoldThroughAllKills() throws Exception {
        CrashWorkload workload = start();
        awaitProgress(workload, 0);
        int kills = Integer.getInteger("kills", 200);

        for (int kill = 1; kill <= kills; kill++) {
            if (kill % 10 == 0) {
                killAfterRemoval(List.of(TicketRemoval.values()).get(kill / 10 % TicketRemoval.values().length));
            } else if (random.nextInt(4) == 0) {
                killAtRandomTime();
            } else {
                killAtGrant();
            }
            if (kill < kills && random.nextInt(5) == 0) {
                // The next kill comes during the pause.
                killAtRandomTime();
                count("second kills");
                kill++;
            }
            awaitProgress(workload, kill);
        }

        System.out.println(kills + " kills: " + counts + "; successes: " + new TreeMap<>(workload.successes()));
        assertThat(counts).as("the kinds of kills").containsKey("lost tickets");
    }

    /** Most kills follow a release at once, while the log writer is stopped. */
    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void crashCostsDefaultClientsNothing() throws Exception {
        PgBouncer pooler = own(new PgBouncer(server));
        CrashWorkload workload = new CrashWorkload(server.dataSource(), (client, recipe, lease, work) -> work.run());
        List<Lease> kept = new ArrayList<>();
        for (int port : List.of(server.port(), pooler.port(), server.port())) {
            PGSimpleDataSource source = PostgresServer.dataSource(port, PostgresServer.DATABASE, PostgresServer.USER);
            source.setPrepareThreshold(0);
            Quorate client = client("client-" + kept.size(), backend(source), Duration.ofSeconds(15));
            workload.add("client-" + kept.size(), client, source);
            kept.add(client.lock("kept-" + kept.size()).acquire());
        }
        own(workload);
        TcpProxy proxy = own(new TcpProxy(pooler.port()));
        Quorate releasing = client("releasing", backend(through(proxy)), Duration.ofSeconds(15));
        kept.add(releasing.lock("kept").acquire());
        int kills = Integer.getInteger("kills", 200);

        for (int kill = 1; kill <= kills; kill++) {
            try (LogWriter writer = server.logWriter()) {
                writer.suspend();
                LockLease released = releasing.lock("released").acquire(LIMIT);
                released.close();
                writer.kill();
                silence(proxy);
                writer.awaitRecovery();
                count(hasTicket(released) ? "lost releases" : "kept releases");
                proxy.refuse(false);
            }
            assertThat(releasing.lock("released").view().holders()).isEmpty();
            awaitProgress(workload, kill);
            eventually(() -> kept.stream().allMatch(Lease::isHeld));
        }

        System.out.println(kills + " kills: " + counts + "; successes: " + new TreeMap<>(workload.successes()));
        assertThat(server.query("select max(epoch) from quorate.head")).isEqualTo("0");
        assertThat(counts).as("the kinds of kills").containsKey("lost releases");
    }

    private CrashWorkload start() throws Exception {
        PgBouncer pooler = own(new PgBouncer(server));
        CrashWorkload workload = new CrashWorkload(server.dataSource(), this::runTask);
        try {
            add(workload, "unflushed", server.port(), false);
            add(workload, "unflushed, pooled", pooler.port(), false);
            add(workload, "unflushed too", server.port(), false);
            add(workload, "flushing", server.port(), true);
        } finally {
            own(workload);
        }
        return workload;
    }

    private void add(CrashWorkload workload, String name, int port, boolean flushLocks) throws Exception {
        TcpProxy proxy = own(new TcpProxy(port));
        proxies.add(proxy);
        if (!flushLocks) {
            unflushedClients.put(name, proxy);
        }
        PostgresOptions options = PostgresOptions.builder()
                .flushLocks(flushLocks)
                .losslessFailover(flushLocks)
                .build();
        PGSimpleDataSource transfers = PostgresServer.dataSource(port, PostgresServer.DATABASE, PostgresServer.USER);
        // PgBouncer does not keep the driver's prepared statements.
        transfers.setPrepareThreshold(0);
        workload.add(name, client(name, PostgresBackend.create(through(proxy), options), SESSION), transfers);
    }

    private void killAtRandomTime() {
        RealTime.sleep(Duration.ofMillis(random.nextInt(400)), "chooses the time of the kill");
        server.crash();
        server.restart();
        count("kills at a random time");
    }

    private void killAtGrant() {
        Recipe recipe = List.of(Recipe.values()).get(random.nextInt(Recipe.values().length));
        LogWriter writer = server.logWriter();
        Trap trap =
                new Trap(recipe, writer, random.nextBoolean(), new CompletableFuture<>(), new CompletableFuture<>());
        try (writer) {
            if (random.nextInt(4) > 0) {
                writer.suspend();
                count("suspended log writers");
            }
            armed.set(trap);
            waitAtMost(SESSION, trap.sprung());
            // The client that flushes may have kept the job.
            boolean isSprung = armed.getAndSet(null) == null;
            if (!isSprung) {
                writer.kill();
            }
            writer.awaitRecovery();
            count(isSprung ? "kills at a grant" : "kills at a random time");
            if (isSprung && !hasTicket(await(trap.sprung()))) {
                count("lost tickets");
                count("lost tickets of " + recipe);
            }
        } finally {
            trap.recovered().complete(true);
        }
    }

    /** Kills the server as soon as a waiter has got the lock of a holder whose ticket an operator has removed. */
    private void killAfterRemoval(TicketRemoval removal) throws Exception {
        PostgresOptions unflushed = PostgresOptions.builder().flushLocks(false).build();
        try (TcpProxy proxy = new TcpProxy(server.port());
                PostgresBackend direct = PostgresBackend.create(server.dataSource(), unflushed);
                PostgresBackend proxied = PostgresBackend.create(through(proxy));
                Quorate waiter = client("waiter", direct, SESSION);
                Quorate holder = client("holder", proxied, SESSION);
                LogWriter writer = server.logWriter()) {
            String name = "evicted-" + random.nextInt();
            Lease evicted = holder.lock(name).acquire(LIMIT);
            CompletableFuture<?> killed = waiter.lock(name).acquireAsync().thenRun(writer::kill);
            awaitRenewals(await(waiter.context().session()), 1);
            writer.suspend();
            TicketRemoval.openOperatorSession(server, (int) SESSION.toMillis());
            // A flush of any other client would save the removal.
            proxies.forEach(ServerTest::silence);
            silence(proxy);
            try {
                removal.remove(server, evicted);
            } catch (IllegalStateException e) {
                // The kill can overtake the reply.
                assertThat(SqlFailures.stateOf(e)).as("%s", e).matches("(08|57P).*");
            }
            await(killed);
            writer.awaitRecovery();
            proxy.refuse(false);

            assertThat(hasTicket(evicted))
                    .as("the ticket is back after %s with seed %d, so a fence accepts it", removal, seed)
                    .isFalse();
            count("kills after " + removal);
        } finally {
            proxies.forEach(each -> each.refuse(false));
        }
    }

    private static void waitAtMost(Duration limit, CompletableFuture<?> event) {
        CompletableFuture.anyOf(event)
                .completeOnTimeout(false, limit.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private boolean hasTicket(Lease lease) {
        return !server.query("select key from quorate.entries where owner is not null and created = " + lease.token())
                .isEmpty();
    }

    private void runTask(String client, Recipe recipe, Lease lease, Runnable work) {
        Trap trap = armed.get();
        if (trap == null
                || trap.recipe() != recipe
                || !unflushedClients.containsKey(client)
                || !armed.compareAndSet(trap, null)) {
            work.run();
            return;
        }
        trap.writer().kill();
        TcpProxy proxy = requireNonNull(unflushedClients.get(client));
        if (trap.cutsOff()) {
            silence(proxy);
        }
        try {
            trap.sprung().complete(lease);
            trap.recovered().join();
            work.run();
            // Stays in the task for as long as a lost lease can last, so that an early successor meets it.
            long beganNanos = System.nanoTime();
            while (lease.isHeld()
                    && !Thread.currentThread().isInterrupted()
                    && System.nanoTime() - beganNanos < SESSION.toNanos()) {
                RealTime.sleep(Duration.ofMillis(10), "holds the lease");
            }
        } finally {
            proxy.refuse(false);
        }
    }

    /** Waits until each worker has succeeded again, so that no later kill can free a waiter that hangs. */
    private void awaitProgress(CrashWorkload workload, int kill) {
        Map<String, Integer> before = workload.successes();
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(25))
                .atMost(LIMIT)
                .untilAsserted(() -> assertThat(workload.stalledSince(before))
                        .as(
                                "the stalled workers after kill %d with seed %d, beside %s",
                                kill, seed, workload.violations())
                        .isEmpty());
        assertThat(workload.violations())
                .as("the broken promises after kill %d with seed %d", kill, seed)
                .isEmpty();
    }

    private void count(String event) {
        counts.merge(event, 1, Integer::sum);
    }
}
