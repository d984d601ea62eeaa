package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.BackendUnavailableException;
import io.quorate.Commit;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.lease.LockLease;
import io.quorate.spi.Backend;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.Ticker;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.kit.Exchange;
import io.quorate.spi.testing.TcpProxy;
import io.quorate.support.Full;
import io.quorate.support.Gate;
import io.quorate.support.postgres.PgBouncer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

/** Round trips, pools, the connection for notifications, and failures in the middle of an exchange. */
@Gate
final class ConnectionsTest extends ServerTest {

    /** With this timeout, the first renewal that could bring a change comes after ten seconds. */
    private static final Duration LONG = Duration.ofMinutes(1);

    private static final String LISTENER = "from pg_stat_activity where query like 'listen %'";

    private HikariDataSource pool(int size, boolean autoCommit) {
        HikariDataSource pool = own(new HikariDataSource());
        pool.setJdbcUrl(server.jdbcUrl());
        pool.setMaximumPoolSize(size);
        pool.setAutoCommit(autoCommit);
        pool.setTransactionIsolation("TRANSACTION_REPEATABLE_READ");
        return pool;
    }

    private static Backend split(DataSource sessions, DataSource listener, PostgresOptions options) {
        return new PostgresBackend(
                listener, options, shared -> new Connections(new Database(sessions, options, Ticker.system())));
    }

    @Test
    void lockCycleTakesTwoRoundTripsOnASlowLink() throws Exception {
        TcpProxy proxy = proxy();
        Quorate client = client("a", split(through(proxy), server.dataSource(), DEFAULTS), LONG);
        await(client.lock("a").acquire().closeAsync());
        AtomicInteger trips = new AtomicInteger();
        // The driver ends each round trip with a Sync message.
        proxy.forth().breakAt(request -> request.endsWith("S\0\0\0\4") && trips.incrementAndGet() < 0);
        // Longer than a holder waits before it watches its ticket.
        proxy.back().delay(30);

        // A renewal or a pause of this thread adds a round trip to some cycles, so the best one counts.
        List<List<Integer>> cycles = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            trips.set(0);
            LockLease lease = client.lock("a").acquire();
            int toAcquire = trips.get();
            await(lease.closeAsync());
            // This read waits for any exchange that the cycle has caused.
            client.get(Key.of("x"));
            cycles.add(List.of(toAcquire, trips.get() - 1));
        }

        assertThat(cycles).contains(List.of(1, 2));
    }

    @Test
    void poolWithoutAutoCommitGetsItsConnectionsBackUnchanged() throws Exception {
        HikariDataSource pool = pool(2, false);
        PostgresBackend backend = backend(pool);
        Quorate client = client("a", backend, TIMEOUT);
        client.lock("a").acquire().close();
        eventually(() -> server.query("select count(*) " + LISTENER).equals("1"));
        String processes = "select array_agg(pid order by pid) from pg_stat_activity where usename = user and pid <>"
                + " pg_backend_pid() and query not like 'select count%'";
        String before = server.query(processes);

        client.close();
        backend.close();

        assertThat(pool.getHikariPoolMXBean().getActiveConnections()).isZero();
        for (Connection connection : List.of(own(pool.getConnection()), own(pool.getConnection()))) {
            assertThat(before)
                    .contains(Integer.toString(
                            connection.unwrap(PGConnection.class).getBackendPID()));
            assertThat(connection.getAutoCommit()).isFalse();
            assertThat(connection.getNetworkTimeout()).isZero();
            try (Statement statement = connection.createStatement();
                    ResultSet channels = statement.executeQuery("select pg_listening_channels()")) {
                assertThat(channels.next()).isFalse();
            }
        }
    }

    /** Checks that a change arrives without the help of a renewal. */
    private void assertIsNotified(Backend backend, Runnable fault) throws InterruptedException {
        Key key = Key.of("watched");
        Session session = await(own(backend)
                .open(SessionOptions.builder("watcher").timeout(LONG).build()));
        Session writer = session(server.dataSource(), LONG);
        BlockingQueue<WatchBatch> batches = new LinkedBlockingQueue<>();
        session.watch(key, Watch.Scope.ENTRY, batches::add);
        batches.take();
        fault.run();
        long provenBefore = session.provenUntilNanos();

        await(writer.commit(creating("watched")));

        assertThat(batches.take().changes()).hasSize(1);
        assertThat(Duration.ofNanos(session.provenUntilNanos() - provenBefore)).isLessThan(LONG.dividedBy(6));
    }

    @Test
    void killedListenerIsReplaced() throws Exception {
        assertIsNotified(backend(server.dataSource()), () -> {
            eventually(() -> server.query("select count(*) " + LISTENER).equals("2"));
            server.query("select pg_terminate_backend(pid) " + LISTENER);
        });
    }

    @Test
    void silentListenerIsReplacedAndLosesNoChange() throws Exception {
        TcpProxy proxy = proxy();
        PostgresOptions options = PostgresOptions.builder()
                .connectionTimeout(Duration.ofSeconds(3))
                .build();
        Quorate watcher = client("watcher", split(server.dataSource(), through(proxy), options), TIMEOUT);
        Watcher<SortedMap<Key, Entry>> view = watcher.watch(Key.of("watched"));
        eventually(() -> server.query("select count(*) " + LISTENER).equals("1"));
        String first = server.query("select pid " + LISTENER);

        proxy.back().hold(true);
        await(session(server.dataSource(), LONG).commit(creating("watched")));

        await(view.awaitAsync(entries -> !entries.isEmpty()));
        eventually(() -> server.query("select pid from pg_stat_activity where pid = " + first)
                .isEmpty());
        proxy.back().hold(false);
        eventually(() -> server.query("select count(*) from pg_stat_activity where query like 'listen ' || (select"
                        + " channel from quorate.sessions where owner = 'watcher')")
                .equals("1"));
    }

    @Test
    void backendBehindAPoolerPolls() throws Exception {
        Assumptions.assumeTrue(PgBouncer.isInstalled(), "PgBouncer is not installed");

        assertIsNotified(backend(own(new PgBouncer(server)).dataSource()), () -> {});

        assertThat(server.query("select count(*) from pg_stat_activity where query like 'listen ' ||"
                        + " (select channel from quorate.sessions where owner = 'watcher')"))
                .isEqualTo("0");
    }

    @Test
    @Full
    void hundredClientsSeeOneConfiguration() throws Exception {
        record Prices(int discount) {}
        List<ConfigWatcher<Prices>> watchers = new ArrayList<>();
        ConfigPublisher publisher =
                client("publisher", backend(server.dataSource()), LONG).configPublisher("prices");
        publisher.publish(ConfigUpdate.create().set("discount", "0"));
        for (int group = 0; group < 10; group++) {
            PostgresBackend shared = backend(server.dataSource());
            for (int i = 0; i < 10; i++) {
                watchers.add(client("c", shared, LONG).watchConfig("prices", Prices.class));
            }
        }

        for (int discount = 1; discount <= 3; discount++) {
            publisher.publish(ConfigUpdate.create().set("discount", Integer.toString(discount)));
        }

        for (ConfigWatcher<Prices> watcher : watchers) {
            await(watcher.awaitAsync(snapshot -> snapshot.value().discount() == 3));
        }
    }

    /** The contracts see only the threads of the sessions. */
    @Test
    void closedBackendLeavesNoThread() throws Exception {
        ThreadGroup group = new ThreadGroup("backend");
        PostgresBackend backend = backend(server.dataSource());
        FutureTask<?> use = new FutureTask<>(() -> {
            client("a", backend, TIMEOUT).lock("a").acquire();
            return await(backend.describe());
        });
        new Thread(group, use).start();
        use.get();
        assertThat(backendThreads(group)).contains("quorate-postgres-notifications");

        backend.close();

        eventually(() -> backendThreads(group).isEmpty());
    }

    private static List<String> backendThreads(ThreadGroup group) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> group.equals(thread.getThreadGroup()))
                .map(Thread::getName)
                .filter(name -> name.startsWith("quorate-postgres"))
                .toList();
    }

    @Test
    void crashBetweenTheTwoCommitsAppliesTheWriteOnce() throws Exception {
        Session session = session(server.dataSource(), LONG);
        server.query("""
                alter function quorate.commit_durably rename to original;
                create function quorate.commit_durably(int) returns text language plpgsql as
                    'begin perform pg_advisory_xact_lock(1); return quorate.original($1); end'""");
        for (boolean survives : List.of(false, true)) {
            execute(transaction(), "select pg_advisory_xact_lock(1)");
            CompletableFuture<CommitResult> write = session.commit(creating("a" + survives));
            awaitWaitEvent("advisory");
            if (survives) {
                server.administer("checkpoint");
            }

            server.crash();
            assertThat(write).isNotDone();
            server.restart();

            // A second application would fail, because the key exists.
            long revision = await(write).revision();
            assertThat(server.query("select created from quorate.keys where key = '/a" + survives + "'"))
                    .isEqualTo(Long.toString(revision));
        }
    }

    @Test
    void oldExchangeThatArrivesLateChangesNothing() {
        Database database = new Database(server.dataSource(), DEFAULTS, Ticker.system());
        Connections connections = new Connections(database);
        Notifications notifications = new Notifications(database, connections);
        SessionConnection connection = own(SessionConnection.open(
                database,
                connections,
                notifications,
                SessionOptions.builder("a").build(),
                () -> {}));
        Exchange creation = exchange(1, creating("a"));
        Exchange.Reply first = connection.exchange(creation);
        assertThat(connection.exchange(creation).results()).isEqualTo(first.results());
        connection.exchange(exchange(2, Commit.builder().delete(Key.of("a")).build()));

        connection.exchange(creation);

        assertThat(server.query("select count(*) from quorate.keys")).isEqualTo("0");
    }

    private static Exchange exchange(long number, Commit commit) {
        return new Exchange(number, 0, Set.of(), Set.of(), List.of(new Exchange.Write.Apply(commit)), List.of(), false);
    }

    /** A trigger raises the server's error here, because a test cannot fill a disk without being root. */
    @Test
    void fullDiskRefusesWritesButKeepsLeases() throws Exception {
        Quorate client = client("a");
        LockLease lease = client.lock("a").acquire();
        server.query("""
                create function fail() returns trigger language plpgsql as 'begin raise disk_full; end';
                create trigger fail before insert on quorate.entries for each row execute function fail()""");

        assertThatThrownBy(() -> client.commit(creating("b")))
                .matches(BackendUnavailableException.Reason.STORAGE_FULL::isReasonOf);
        assertThatThrownBy(() -> client.lock("b").acquire())
                .matches(BackendUnavailableException.Reason.STORAGE_FULL::isReasonOf);
        assertThat(lease.isHeld()).isTrue();
        await(lease.closeAsync());

        server.query("drop trigger fail on quorate.entries");
        assertThat(client.lock("a").tryAcquire()).isPresent();
    }

    @Test
    void oldSnapshotIsReportedUntilItEnds() throws Exception {
        PostgresBackend backend = backend(server.dataSource());
        Quorate client = client("a", backend, LONG);
        Connection report = transaction();
        report.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
        execute(report, "select 1");

        server.query("do $$ begin for i in 1 .. 21000 loop perform pg_current_xact_id(); commit; end loop; end $$");

        assertThat(client.lock("a").tryAcquire()).isPresent();
        assertThat(await(backend.describe()).members().get(0).alert().orElseThrow())
                .contains("process " + report.unwrap(PGConnection.class).getBackendPID() + " holds a snapshot");
        report.commit();
        assertThat(await(backend.describe()).members().get(0).alert()).isEmpty();
    }

    @Test
    void sessionRefusesWorkBeyondItsBacklog() throws Exception {
        TcpProxy proxy = proxy();
        Session session = session(through(proxy), LONG);
        proxy.back().hold(true);
        List<CompletableFuture<Optional<Entry>>> reads = IntStream.range(0, 10_100)
                .mapToObj(i -> session.get(Key.of("a"), Read.LATEST))
                .toList();
        assertThatThrownBy(() -> await(reads.get(reads.size() - 1)))
                .matches(BackendUnavailableException.Reason.OVERLOADED::isReasonOf);

        reads.forEach(read -> read.cancel(false));
        CompletableFuture<CommitResult> write = session.commit(creating("a"));
        proxy.back().hold(false);

        assertThat(await(write).revision()).isPositive();
    }
}
