package io.quorate.postgres;

import io.quorate.spi.kit.BackendText;
import io.quorate.spi.kit.IsolatedThread;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.common.BaseDataSource;
import org.slf4j.Logger;

/**
 * Gets the JDBC connections of a backend from its data source. If the pool is exhausted, it moves the connections that
 * the backend already has to the most urgent user, so that sessions survive. Thread-safe: one lock guards the state.
 *
 * <p>Each request asks the data source on a thread of its own, a <i>borrower</i>, because a pool or a login may block
 * without a limit. If that takes long or fails, {@link Notifications} gives up its connection, the <i>spare</i>.
 */
final class Connections {

    private static final Logger log = BackendText.logger(Connections.class);

    private static final int CHECK_MILLIS = 50;
    private static final int MAX_BORROWERS = 256;

    /**
     * The number of dead connections that are replaced without a pause, which is the largest default size of the usual
     * pools. It counts for a whole outage, so a server that closes each new connection causes no lasting storm.
     */
    static final int MAX_DEAD_IN_A_ROW = 100;

    private static final Duration LONGEST_BORROW = Duration.ofMinutes(1);
    private static final Duration HAND_OVER = Duration.ofSeconds(1);

    /** The purpose of a connection, the most urgent first. */
    enum Use {
        SESSION(Duration.ofMillis(100)),
        QUERY(Duration.ofMillis(750)),
        /** Never asks for the spare. */
        BACKGROUND(Duration.ZERO);

        /** How long a request waits for the data source before it also asks for the spare. */
        private final Duration patience;

        Use(Duration patience) {
            this.patience = patience;
        }
    }

    private static final class Request {
        private final Use use;
        private boolean wantsSpare;
        private @Nullable BorrowedConnection connection;
        private @Nullable SQLException failure;

        Request(Use use) {
            this.use = use;
        }
    }

    private final Database database;

    /** Its thread ends when no connection is left, so it needs no shutdown, and deadlines outlast the backend. */
    private final ScheduledThreadPoolExecutor timer =
            new ScheduledThreadPoolExecutor(1, task -> newThread("deadlines", task));

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition answered = lock.newCondition();
    private final List<Request> waiting = new ArrayList<>();
    private final Set<Thread> borrowers = new HashSet<>();
    /** Idle connections from {@link #keep}. Queries do not take them, so that they remain for a session. */
    private final Deque<BorrowedConnection> kept = new ArrayDeque<>();

    /** The dead connections that the data source has lent since its last working one. */
    private final AtomicLong deadInARow = new AtomicLong();

    private volatile boolean hasSpare;
    private volatile boolean hasSeenPooler;
    private volatile boolean isClosed;

    Connections(Database database) {
        this.database = database;
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(250, TimeUnit.MILLISECONDS);
        timer.allowCoreThreadTimeOut(true);
    }

    /** Returns a daemon that inherits no thread-local values: a data source may route by the creator's tenant. */
    static Thread newThread(String name, Runnable task) {
        return new IsolatedThread(task, "quorate-postgres-" + name);
    }

    /** Returns a limit within which the driver can try several hosts, and a usual pool reports why it has failed. */
    Duration firstLimit() {
        return database.options().connectionTimeout().multipliedBy(7);
    }

    boolean mayBePool() {
        return !(database.dataSource() instanceof BaseDataSource);
    }

    boolean hasSeenPooler() {
        return hasSeenPooler;
    }

    /** Waits for a connection, at most for a limit and while the caller needs it. */
    BorrowedConnection take(Use use, Duration limit, BooleanSupplier isNeeded) throws SQLException {
        lock.lock();
        try {
            if (use != Use.QUERY && !kept.isEmpty()) {
                return kept.remove();
            }
            Request request = new Request(use);
            Thread borrower = startBorrower(request, limit);
            waiting.add(request);
            await(request, limit, isNeeded);
            waiting.remove(request);
            // A caller that will ask again keeps its place in the pool's queue.
            if (request.connection != null || use == Use.QUERY || !isNeeded.getAsBoolean()) {
                borrower.interrupt();
            }
            if (request.connection != null) {
                return request.connection;
            }
            throw request.failure != null ? request.failure : new SQLException(shortage(), SqlFailures.NO_CONNECTION);
        } finally {
            lock.unlock();
        }
    }

    private Thread startBorrower(Request request, Duration limit) {
        Thread borrower = newThread("connect", () -> borrow(request, limit));
        if (isClosed) {
            request.failure = new SQLException("the backend is closed");
        } else if (borrowers.size() < MAX_BORROWERS) {
            try {
                borrower.start();
                borrowers.add(borrower);
            } catch (OutOfMemoryError e) {
                request.failure = noThread(e);
            }
        } else {
            request.failure = new SQLException(
                    MAX_BORROWERS + " attempts to connect have not returned; set the driver's socketTimeout");
        }
        return borrower;
    }

    private static SQLException noThread(OutOfMemoryError cause) {
        return new SQLException("this process can start no thread for a connection: " + cause.getMessage(), cause);
    }

    private void await(Request request, Duration limit, BooleanSupplier isNeeded) {
        long beganNanos = database.ticker().nanos();
        long limitNanos = limit.toNanos();
        try {
            while (request.connection == null && !isClosed && isNeeded.getAsBoolean()) {
                long nanos = database.ticker().nanos() - beganNanos;
                request.wantsSpare = request.use != Use.BACKGROUND
                        && (request.failure != null || nanos > request.use.patience.toNanos());
                if (request.failure != null) {
                    // The data source has failed. Wait briefly if the spare can come, and otherwise give up.
                    limitNanos = request.wantsSpare && hasSpare ? Math.min(limitNanos, nanos + HAND_OVER.toNanos()) : 0;
                }
                if (nanos >= limitNanos) {
                    return;
                }
                answered.await(CHECK_MILLIS, TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private String shortage() {
        return "the data source gave no working connection in time: "
                + (mayBePool() ? "its pool is exhausted, or " : "")
                + (hasSeenPooler ? "the pooler (such as PgBouncer) has no free server connection, or " : "")
                + "the server does not answer";
    }

    private void borrow(Request request, Duration limit) {
        Thread self = Thread.currentThread();
        Future<?> interruption;
        try {
            interruption =
                    timer.schedule(self::interrupt, limit.plus(LONGEST_BORROW).toMillis(), TimeUnit.MILLISECONDS);
        } catch (OutOfMemoryError e) {
            locked(() -> request.failure = noThread(e));
            locked(() -> borrowers.remove(self));
            return;
        }
        try {
            BorrowedConnection connection = borrowWorking();
            hasSeenPooler = !connection.isDirect();
            if (!locked(() -> pass(connection, request))) {
                // An interrupt could keep the pool from taking the connection back.
                Thread.interrupted();
                connection.close();
            }
        } catch (SQLException | RuntimeException | LinkageError e) {
            log.debug("The data source gave no connection: {}", SqlFailures.describe(e));
            locked(() -> request.failure = SqlFailures.ofDataSource(e));
        } finally {
            interruption.cancel(false);
            locked(() -> borrowers.remove(self));
        }
    }

    /**
     * Returns a connection on which the server has just answered. The data source may block without a limit.
     *
     * <p>After a restart of the server, a pool that checks nothing lends each of its dead connections. A pause after
     * each would outlast the session, so this method asks for the next one at once.
     */
    private BorrowedConnection borrowWorking() throws SQLException {
        while (true) {
            Connection lent = database.dataSource().getConnection();
            try {
                BorrowedConnection working =
                        BorrowedConnection.from(lent, database.options().connectionTimeout(), timer);
                deadInARow.set(0);
                return working;
            } catch (SQLException e) {
                if (!mayBePool()
                        || !SqlFailures.wasAlreadyClosed(e)
                        || Thread.currentThread().isInterrupted()
                        || deadInARow.incrementAndGet() > MAX_DEAD_IN_A_ROW) {
                    throw e;
                }
            }
        }
    }

    /**
     * Gives a connection to a session, else to the request that has borrowed it, else to any other request. A query
     * gets another request's connection only once it wants the spare. Returns whether a request took it.
     */
    private boolean pass(BorrowedConnection connection, @Nullable Request origin) {
        Request next = waiting.stream()
                .filter(each -> each.use != Use.QUERY || each == origin || each.wantsSpare)
                .min(Comparator.comparing((Request each) -> each.use != Use.SESSION)
                        .thenComparing(each -> each != origin)
                        .thenComparing(each -> each.use))
                .orElse(null);
        if (next != null) {
            waiting.remove(next);
            next.connection = connection;
        }
        return next != null;
    }

    /** Keeps a working connection for the next request. The data source gets it back if none comes soon. */
    void keep(BorrowedConnection connection) {
        connection.markKept();
        if (!connection.isOpen() || !locked(() -> !isClosed && (pass(connection, null) || store(connection)))) {
            connection.close();
        }
    }

    private boolean store(BorrowedConnection connection) {
        connection.closeLaterIf(database.options().connectionTimeout(), () -> locked(() -> kept.remove(connection)));
        return kept.add(connection);
    }

    /** Ends a short use of a connection. One that the backend had kept stays with the backend. */
    void release(BorrowedConnection connection) {
        if (connection.wasKept()) {
            keep(connection);
        } else {
            connection.close();
        }
    }

    /** Notes whether {@link Notifications} has a connection, which it passes to {@link #keep} on demand. */
    void setHasSpare(boolean has) {
        hasSpare = has;
    }

    boolean isSpareWanted() {
        return locked(() -> waiting.stream().anyMatch(request -> request.wantsSpare));
    }

    /** Runs an action under the lock, and lets the waiting requests check its effect. */
    private <T> T locked(Supplier<T> action) {
        lock.lock();
        try {
            answered.signalAll();
            return action.get();
        } finally {
            lock.unlock();
        }
    }

    /** Fails the waiting requests, and returns the kept connections. */
    void close() {
        List<BorrowedConnection> unused = locked(() -> {
            isClosed = true;
            borrowers.forEach(Thread::interrupt);
            List<BorrowedConnection> all = List.copyOf(kept);
            kept.clear();
            return all;
        });
        unused.forEach(BorrowedConnection::close);
    }
}
