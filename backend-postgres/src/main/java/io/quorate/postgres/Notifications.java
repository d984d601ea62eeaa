package io.quorate.postgres;

import io.quorate.SessionId;
import io.quorate.spi.kit.BackendText;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGNotification;
import org.slf4j.Logger;

/**
 * Notifies the sessions of a backend when they have changes to fetch. It listens on a connection of its own, or polls
 * if that connection leads through a pooler.
 *
 * <p>A notification only causes an exchange. A lost one delays a change until the session's next renewal, and loses
 * nothing. The thread and its connection exist while the backend has a session. Thread-safe.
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

        long seenRevision();

        void onNews();
    }

    private final Database database;
    private final String channel = "quorate_" + UUID.randomUUID().toString().replace("-", "");
    private final Map<SessionId, Subscriber> subscribers = new ConcurrentHashMap<>();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition unused = lock.newCondition();
    private @Nullable Thread thread;
    private volatile boolean isClosed;

    // Confined to the thread.
    private boolean isFailing;
    private boolean hasReportedPooler;

    Notifications(Database database) {
        this.database = database;
    }

    String channel() {
        return channel;
    }

    void add(Subscriber subscriber) {
        lock.lock();
        try {
            subscribers.put(subscriber.id(), subscriber);
            if (thread == null && !isClosed) {
                // Inherits no thread-local values: a data source may route by the creator's tenant.
                thread = new Thread(null, this::run, "quorate-postgres-notifications", 0, false);
                thread.setContextClassLoader(Thread.currentThread().getContextClassLoader());
                thread.setDaemon(true);
                thread.start();
            }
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

    private boolean isNeeded() {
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
        DataSource source = database.options().notifications().orElse(database.dataSource());
        while (continues()) {
            try (BorrowedConnection connection =
                    BorrowedConnection.from(source, database.options().connectionTimeout())) {
                serve(connection);
            } catch (SQLException | RuntimeException e) {
                if (!isFailing && isNeeded()) {
                    log.warn(
                            "The connection for notifications failed, so changes arrive only with the"
                                    + " renewals of a session until it is back: {}",
                            SqlFailures.describe(e));
                }
                isFailing = true;
                pause(RETRY_DELAY);
            }
        }
    }

    private void serve(BorrowedConnection connection) throws SQLException {
        // Behind a pooler, LISTEN succeeds and delivers nothing.
        if (connection.isDirect()) {
            listen(connection);
            return;
        }
        if (!hasReportedPooler) {
            hasReportedPooler = true;
            log.info(
                    "The connections to PostgreSQL lead through a pooler, so Quorate polls for changes"
                            + " every {} ms. For notifications, set a direct data source in PostgresOptions",
                    database.options().pollInterval().toMillis());
        }
        poll(connection);
    }

    private void listen(BorrowedConnection connection) throws SQLException {
        try {
            connection.execute("listen " + channel);
            isFailing = false;
            // These may have missed a notification.
            watching().forEach(Subscriber::onNews);
            long pingNanos = database.ticker().nanos();
            while (isNeeded()) {
                PGNotification[] arrived = connection.driver().getNotifications(WAIT_MILLIS);
                Stream.ofNullable(arrived).flatMap(Stream::of).forEach(this::deliver);
                if (database.ticker().nanos() - pingNanos > PING_INTERVAL.toNanos()) {
                    // Only a request shows that a silent connection is dead.
                    connection.execute("select 1");
                    pingNanos = database.ticker().nanos();
                }
            }
            connection.execute("unlisten " + channel);
            PGNotification[] late = connection.driver().getNotifications();
            Stream.ofNullable(late).flatMap(Stream::of).forEach(this::deliver);
        } catch (SQLException | RuntimeException e) {
            // The connection may still listen, or lead to a standby, so the pool must not keep it.
            connection.abort();
            throw e;
        }
    }

    private void deliver(PGNotification notification) {
        subscribers.values().stream()
                .filter(subscriber -> Long.toString(subscriber.id().value()).equals(notification.getParameter()))
                .forEach(Subscriber::onNews);
    }

    private void poll(BorrowedConnection connection) throws SQLException {
        String sql = database.sql("select quorate.sessions_with_news(?, ?)");
        while (isNeeded()) {
            List<Subscriber> watching = watching();
            if (!watching.isEmpty()) {
                List<Long> withNews = connection.queryRow(
                        row -> List.of((Long[]) row.getArray(1).getArray()),
                        sql,
                        watching.stream().mapToLong(each -> each.id().value()).toArray(),
                        watching.stream().mapToLong(Subscriber::seenRevision).toArray());
                isFailing = false;
                watching.stream()
                        .filter(each -> withNews.contains(each.id().value()))
                        .forEach(Subscriber::onNews);
            }
            pause(database.options().pollInterval());
        }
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
