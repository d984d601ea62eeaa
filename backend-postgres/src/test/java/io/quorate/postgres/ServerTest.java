package io.quorate.postgres;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.testing.TcpProxy;
import io.quorate.suite.testing.ProcessWideTestsRunAlone;
import io.quorate.support.NeedsPostgres;
import io.quorate.support.postgres.PostgresServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedDeque;
import javax.sql.DataSource;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.ExtendWith;

/** A test with a server of its own, which it may change and break. All that it opens is closed afterwards. */
@ExtendWith(ProcessWideTestsRunAlone.class)
@NeedsPostgres
abstract class ServerTest {

    /** Long enough for a healthy session on a busy machine. */
    static final Duration TIMEOUT = Duration.ofSeconds(4);

    /** Longer than any test should wait. */
    static final Duration LIMIT = Duration.ofSeconds(40);

    static final PostgresOptions DEFAULTS = PostgresOptions.builder().build();

    private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();

    final PostgresServer server = own(PostgresServer.start());

    @AfterEach
    final void closeAll() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    final <T extends AutoCloseable> T own(T resource) {
        resources.addFirst(resource);
        return resource;
    }

    final PostgresBackend backend(DataSource source) {
        return own(PostgresBackend.create(source));
    }

    final Quorate client(String name) throws InterruptedException {
        return client(name, server.dataSource());
    }

    final Quorate client(String name, DataSource source) throws InterruptedException {
        return client(name, backend(source), TIMEOUT);
    }

    final Quorate client(String name, Backend backend, Duration timeout) throws InterruptedException {
        return own(Quorate.builder().ownerName(name).sessionTimeout(timeout).open(own(backend)));
    }

    final Session session(DataSource source, Duration timeout) {
        return await(backend(source)
                .open(SessionOptions.builder("tester").timeout(timeout).build()));
    }

    /** Returns a proxy in front of the server, which is closed before the clients that exist at that time. */
    final TcpProxy proxy() throws IOException {
        return own(new TcpProxy(server.port()));
    }

    static DataSource through(TcpProxy proxy) {
        return PostgresServer.dataSource(proxy.port(), PostgresServer.DATABASE, PostgresServer.USER);
    }

    /** Makes the clients behind a proxy silent for good. */
    static void silence(TcpProxy proxy) {
        proxy.refuse(true);
        proxy.cut();
    }

    /** Sets the clock that the schema reads, as an offset from the true time. */
    static void shiftClock(PostgresServer server, String interval) {
        server.query("create or replace function quorate.clock() returns timestamptz language sql as"
                + " $$ select clock_timestamp() + interval '" + interval + "' $$");
    }

    static Commit creating(String key) {
        return Commit.builder().create(Key.of(key), Bytes.utf8("value")).build();
    }

    static <T> T await(CompletableFuture<T> future) {
        eventually(future::isDone);
        try {
            return future.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    static void eventually(Callable<Boolean> condition) {
        Awaitility.await()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(25))
                .atMost(LIMIT)
                .until(condition);
    }

    /** Waits until a session has renewed itself some more times. Six renewals span its timeout. */
    static void awaitRenewals(Session session, int count) {
        long until = session.provenUntilNanos()
                + session.options().timeout().dividedBy(6).multipliedBy(count).toNanos();
        eventually(() -> session.provenUntilNanos() - until >= 0);
    }

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Returns a connection without auto-commit. */
    final Connection transaction() throws SQLException {
        Connection connection = own(server.dataSource().getConnection());
        connection.setAutoCommit(false);
        return connection;
    }

    /** Waits until a process of the server waits for something, as {@code pg_stat_activity} names it. */
    final void awaitWaitEvent(String event) {
        eventually(() -> !server.queryAsAdministrator(
                        "select pid from pg_stat_activity where wait_event = '" + event + "'")
                .isEmpty());
    }
}
