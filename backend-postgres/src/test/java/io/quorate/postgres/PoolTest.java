package io.quorate.postgres;

import io.quorate.spi.SessionOptions;
import io.quorate.support.Gate;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/** A test of one part of the backend on the shared server, with a pool and a clock that the test controls. */
@Gate
abstract class PoolTest extends SqlTest {

    static final Duration CONNECTION_TIMEOUT = Duration.ofSeconds(50);

    private final AtomicLong nanos = new AtomicLong(Duration.ofDays(1).toNanos());
    private final AtomicLong readings = new AtomicLong();
    private final List<Runnable> cleanUps = new CopyOnWriteArrayList<>();

    final ManualPool pool = new ManualPool();
    final Database database = new Database(
            pool.source,
            PostgresOptions.builder()
                    .connectionTimeout(CONNECTION_TIMEOUT)
                    .pollInterval(Duration.ofMillis(5))
                    .build(),
            () -> {
                long now = nanos.get();
                readings.incrementAndGet();
                return now;
            });
    final Connections connections = new Connections(database);
    final Notifications notifications = new Notifications(database, connections);

    @AfterEach
    final void closeAll() throws SQLException {
        connections.close();
        cleanUps.forEach(Runnable::run);
        pool.close();
        notifications.close();
        // The next test must not meet the locks of a process that is still ending.
        other("rollback; reset role");
        eventually(() -> other("select pg_terminate_backend(pid) from pg_stat_activity"
                        + " where application_name = 'pool' and state <> 'idle'")
                .isEmpty());
    }

    final void advance(Duration duration) {
        nanos.addAndGet(duration.toNanos());
    }

    /** Waits until other threads have read the clock some more times. */
    final void awaitReadings(int count) {
        long until = readings.get() + count;
        eventually(() -> readings.get() >= until);
    }

    final SessionConnection open(Duration timeout, Runnable onNews) {
        SessionConnection session = SessionConnection.open(
                database,
                connections,
                notifications,
                SessionOptions.builder("a").timeout(timeout).build(),
                onNews);
        cleanUps.add(session::close);
        return session;
    }

    private BorrowedConnection take(Connections.Use use, BooleanSupplier isNeeded) throws SQLException {
        BorrowedConnection connection = connections.take(use, Duration.ofSeconds(10), isNeeded);
        cleanUps.add(connection::abort);
        return connection;
    }

    final BorrowedConnection take(Connections.Use use) throws SQLException {
        return take(use, () -> true);
    }

    /** Returns a request that has begun to wait. */
    final Future<BorrowedConnection> request(Connections.Use use) throws InterruptedException {
        CountDownLatch waits = new CountDownLatch(1);
        FutureTask<BorrowedConnection> request = new FutureTask<>(() -> take(use, () -> {
            waits.countDown();
            return true;
        }));
        new Thread(request).start();
        waits.await();
        return request;
    }

    static void eventually(Callable<Boolean> condition) {
        ServerTest.eventually(condition);
    }

    /** Returns an error that the server has sent. */
    static SQLException refusal(String state) {
        return new PSQLException(new ServerErrorMessage("SERROR\0C" + state + "\0Mrefused\0Dsecret row\0"));
    }
}
