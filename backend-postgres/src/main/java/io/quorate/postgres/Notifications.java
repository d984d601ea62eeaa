package io.quorate.postgres;

import io.quorate.SessionId;
import io.quorate.spi.kit.BackendText;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGNotification;
import org.slf4j.Logger;

/**
 * Notifies the sessions of a backend when they have changes to fetch. It listens on a connection of its own, or polls
 * if that connection leads through a pooler such as PgBouncer. That connection is also the backend's <i>spare</i>: it
 * is given up when a session or a query gets none from the data source.
 *
 * <p>The server sends a session's id on this backend's {@code channel}. A notification only makes that session ask the
 * server. A lost one delays a change until the session's next renewal, and loses nothing. The thread and its connection
 * exist while the backend has a session. Thread-safe.
 */
final class Notifications {

    private static final Logger log = BackendText.logger(Notifications.class);

    /** How long the thread waits for the driver before it checks whether it is still needed. */
    private static final int WAIT_MILLIS = 250;

    private static final Duration PING_INTERVAL = Duration.ofSeconds(5);
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    /** A session. Its methods do not block. */
    interface Subscriber {
        SessionId id();

        boolean isWatching();

        /** Returns the revision of the session's last reply. A poll asks for changes after it. */
        long seenRevision();

        void onNews();
    }

    private final Database database;
    private final Connections connections;
    private final PollSchedule polls;
    private final String channel;
    private final Map<SessionId, Subscriber> subscribers = new ConcurrentHashMap<>();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition unused = lock.newCondition();
    private @Nullable Thread thread;
    private volatile boolean isClosed;
    private volatile boolean expectsSession;

    // Confined to the thread.
    private boolean isFailing;
    private boolean hasReportedPooler;
    // When the connection last answered a statement.
    private long usedNanos;

    Notifications(Database database, Connections connections) {
        // The server reads the option from the name, which each session stores; see quorate.flushes_locks.
        this.channel = "quorate_" + UUID.randomUUID().toString().replace("-", "")
                + (database.options().flushLocks() ? "" : "_unflushed");
        this.database = database;
        this.connections = connections;
        this.polls = new PollSchedule(database.ticker(), database.options().pollInterval());
    }

    String channel() {
        return channel;
    }

    void add(Subscriber subscriber) {
        lock.lock();
        try {
            if (thread == null && !isClosed) {
                // If the start fails, nothing has changed, and the next session tries again.
                Thread started = Connections.newThread("notifications", this::run);
                started.start();
                thread = started;
            }
            expectsSession = false;
            subscribers.put(subscriber.id(), subscriber);
        } finally {
            lock.unlock();
        }
    }

    void remove(Subscriber subscriber) {
        lock.lock();
        try {
            subscribers.remove(subscriber.id());
            unused.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Keeps the connection for the session that will replace an expired one. */
    void expectSession() {
        expectsSession = true;
    }

    /** Returns to frequent polls, because further changes are likely. */
    void onActivity() {
        polls.onActivity();
    }

    boolean isNeeded() {
        return !isClosed && !subscribers.isEmpty();
    }

    /** Returns whether the thread continues. If not, the next subscriber starts another one. */
    private boolean continues() {
        lock.lock();
        try {
            boolean needed = isNeeded();
            if (!needed) {
                thread = null;
            }
            return needed;
        } finally {
            lock.unlock();
        }
    }

    private void run() {
        while (continues()) {
            try {
                serve(connections.take(
                        Connections.Use.BACKGROUND, database.options().connectionTimeout(), this::isNeeded));
            } catch (SQLException | RuntimeException e) {
                if (!isFailing && isNeeded()) {
                    log.warn(
                            "The connection for notifications failed, so changes arrive only with the"
                                    + " renewals of a session until it is back: {}",
                            SqlFailures.describe(e));
                }
                isFailing = true;
                if (!SqlFailures.stateOf(e).equals(SqlFailures.NO_CONNECTION)) {
                    pause(RETRY_DELAY);
                }
            }
        }
    }

    private void serve(BorrowedConnection connection) throws SQLException {
        connections.setHasSpare(true);
        try {
            connection.setTimeout(database.options().connectionTimeout());
            usedNanos = database.ticker().nanos();
            // Behind a pooler, LISTEN succeeds and delivers nothing.
            if (connection.isDirect()) {
                listen(connection);
            } else {
                poll(connection);
            }
            if (expectsSession || isNeeded()) {
                connections.keep(connection);
            } else {
                connection.close();
            }
        } catch (SQLException | RuntimeException e) {
            // The connection may still listen, or lead to a standby, so the pool must not keep it.
            connection.abort(SqlFailures.wasAlreadyClosed(SqlFailures.asSql(e)));
            throw e;
        } finally {
            connections.setHasSpare(false);
        }
    }

    private boolean keepsConnection() {
        return isNeeded() && !connections.isSpareWanted();
    }

    private void listen(BorrowedConnection connection) throws SQLException {
        connection.execute("listen " + channel);
        isFailing = false;
        // These may have missed a notification.
        watching().forEach(Subscriber::onNews);
        while (keepsConnection()) {
            connection.notifications(WAIT_MILLIS).forEach(this::deliver);
            pingIfUnused(connection);
        }
        connection.execute("unlisten " + channel);
        connection.notifications(-1).forEach(this::deliver);
    }

    /** Only a request shows that a silent connection is dead. */
    private void pingIfUnused(BorrowedConnection connection) throws SQLException {
        if (database.ticker().nanos() - usedNanos > PING_INTERVAL.toNanos()) {
            connection.execute("select 1");
            usedNanos = database.ticker().nanos();
        }
    }

    private void deliver(PGNotification notification) {
        subscribers.values().stream()
                .filter(subscriber -> Long.toString(subscriber.id().value()).equals(notification.getParameter()))
                .forEach(Subscriber::onNews);
    }

    private void poll(BorrowedConnection connection) throws SQLException {
        if (!hasReportedPooler) {
            hasReportedPooler = true;
            log.warn("Quorate reaches PostgreSQL through a pooler. It polls for changes, and its leases end"
                    + " if the pooler has no free server connection for a session timeout. Give Quorate"
                    + " a data source that reaches the server directly (in Spring, with @QuorateDataSource),"
                    + " or its own pool in the pooler");
        }
        Duration step = Collections.min(List.of(database.options().pollInterval(), Duration.ofMillis(WAIT_MILLIS)));
        while (keepsConnection()) {
            List<Subscriber> watching = watching();
            if (!watching.isEmpty() && polls.tryPoll()) {
                askForNews(connection, watching);
            }
            pingIfUnused(connection);
            pause(step);
        }
        if (isNeeded()) {
            // The next user must not get a silent connection.
            connection.execute("select 1");
        }
    }

    private void askForNews(BorrowedConnection connection, List<Subscriber> watching) throws SQLException {
        try {
            List<Long> withNews = connection.queryRow(
                    row -> List.of((Long[]) row.getArray(1).getArray()),
                    database.sql("select quorate.sessions_with_news(?, ?)"),
                    watching.stream().mapToLong(each -> each.id().value()).toArray(),
                    watching.stream().mapToLong(Subscriber::seenRevision).toArray());
            isFailing = false;
            watching.stream()
                    .filter(each -> withNews.contains(each.id().value()))
                    .forEach(Subscriber::onNews);
        } catch (SQLException e) {
            if (!SqlFailures.leavesConnectionOpen(e)) {
                throw e;
            }
            // The connection works, so it stays the spare. The sessions look for themselves, and report a lasting
            // error.
            watching.forEach(Subscriber::onNews);
            pause(RETRY_DELAY);
        }
        usedNanos = database.ticker().nanos();
    }

    private List<Subscriber> watching() {
        return subscribers.values().stream().filter(Subscriber::isWatching).toList();
    }

    private void pause(Duration duration) {
        lock.lock();
        try {
            long nanos = duration.toNanos();
            while (nanos > 0 && isNeeded()) {
                nanos = unused.awaitNanos(nanos);
            }
        } catch (InterruptedException e) {
            // Only close() interrupts this thread, which then ends.
            Thread.currentThread().interrupt();
        } finally {
            lock.unlock();
        }
    }

    /** Stops the thread, and waits until it has returned its connection, at most for the connection timeout. */
    void close() {
        Thread running;
        lock.lock();
        try {
            isClosed = true;
            running = thread;
        } finally {
            lock.unlock();
        }
        if (running != null) {
            // It may be waiting for an exhausted pool.
            running.interrupt();
            try {
                running.join(database.options().connectionTimeout().toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
