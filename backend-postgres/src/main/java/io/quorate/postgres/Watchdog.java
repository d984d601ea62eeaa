package io.quorate.postgres;

import io.quorate.spi.kit.BackendText;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.postgresql.core.PGStream;
import org.postgresql.core.QueryExecutor;
import org.postgresql.core.QueryExecutorBase;
import org.slf4j.Logger;

/**
 * Closes the socket of a connection if a call takes too long. The driver's network timeout limits only reads.
 *
 * <p>It counts ticks, so a call schedules nothing, and a pause of this process closes no socket. Thread-safe.
 */
final class Watchdog {

    private static final Logger log = BackendText.logger(Watchdog.class);

    private static final int TICK_MILLIS = 200;

    /** A call of the driver that may block. */
    interface Call<T> {
        T run() throws SQLException;
    }

    private final QueryExecutor driver;
    private final Future<?> ticks;

    /** Zero or negative between calls. */
    private final AtomicLong ticksLeft = new AtomicLong();

    private volatile boolean hasFired;

    Watchdog(QueryExecutor driver, ScheduledExecutorService timer) {
        this.driver = driver;
        this.ticks = timer.scheduleWithFixedDelay(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    <T> T within(Duration limit, Call<T> call) throws SQLException {
        // One tick makes up for rounding down, and one for the first tick, which may come at once.
        ticksLeft.set(limit.toMillis() / TICK_MILLIS + 2);
        try {
            return call.run();
        } catch (SQLException e) {
            if (hasFired) {
                throw new SQLException(
                        "a request took longer than " + limit.toMillis() + " ms",
                        "08006",
                        new SocketTimeoutException());
            }
            throw e;
        } finally {
            ticksLeft.set(0);
        }
    }

    private void tick() {
        if (ticksLeft.decrementAndGet() == 0) {
            hasFired = true;
            closeSocket();
        }
    }

    /** Makes a blocked call fail. It does not block, unless it has warned that it cannot reach the socket. */
    void closeSocket() {
        try {
            // By default, closing a TLS socket waits for a blocked write and for the peer. The driver has no getter.
            Field stream = QueryExecutorBase.class.getDeclaredField("pgStream");
            stream.setAccessible(true);
            Socket socket = ((PGStream) stream.get(driver)).getSocket();
            socket.setSoLinger(true, 0);
            socket.setSoTimeout(1);
        } catch (IOException e) {
            log.debug("The socket is closed already: {}", e.toString());
        } catch (ReflectiveOperationException | RuntimeException e) {
            log.warn(
                    "Cannot reach the socket of this PostgreSQL driver, so closing a stalled TLS connection may block."
                            + " Use the driver version that Quorate declares: {}",
                    e.toString());
        }
        driver.abort();
    }

    void stop() {
        ticks.cancel(false);
    }
}
