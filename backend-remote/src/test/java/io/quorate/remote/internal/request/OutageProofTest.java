package io.quorate.remote.internal.request;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.spi.Ticker;
import io.quorate.spi.kit.SessionEventLoop;
import io.quorate.support.Full;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.zookeeper.AsyncCallback.StatCallback;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * ZooKeeper's client may reconnect long before the event loop learns of it, so the time of an event proves nothing. A
 * <i>probe</i> is the read by which {@link Renewal} finds out that an outage still lasts. All times are milliseconds.
 */
@Full
@Timeout(60)
final class OutageProofTest {

    private static final long TIMEOUT = 600;
    private static final long MARGIN = 50;
    private static final long MUCH_LATER = 10 * TIMEOUT;

    private final AtomicLong now = new AtomicLong();
    private final Ticker ticker = Ticker.virtual(() -> MILLISECONDS.toNanos(now.get()));
    private final SessionEventLoop eventLoop = new SessionEventLoop(ticker);
    private final Dispatcher dispatcher = new Dispatcher();
    private final ScriptedZooKeeper zooKeeper = new ScriptedZooKeeper();
    private final Renewal renewal;
    private volatile OptionalLong attemptBeganNanos = OptionalLong.empty();

    /** Confirms each write at once, and lets the test answer the probes. */
    @SuppressWarnings("try") // The inherited close() throws InterruptedException.
    private static final class ScriptedZooKeeper extends ZooKeeper {

        final BlockingQueue<Consumer<Code>> probes = new LinkedBlockingQueue<>();

        ScriptedZooKeeper() throws IOException {
            super("127.0.0.1:1", 60_000, event -> {});
        }

        @Override
        public void exists(String path, boolean watch, StatCallback callback, Object context) {
            probes.add(code -> callback.processResult(code.intValue(), path, context, new Stat()));
        }

        @Override
        public void setData(String path, byte[] data, int version, StatCallback callback, Object context) {
            callback.processResult(Code.OK.intValue(), path, context, new Stat());
        }
    }

    OutageProofTest() throws IOException {
        Layout layout = new Layout(new PathMapping(Key.of("/shop"), Key.ROOT).privateRoot(), path -> List.of());
        Callbacks callbacks = new Callbacks(eventLoop, failure -> {});
        Requests requests = new Requests(zooKeeper, eventLoop, callbacks, dispatcher, ticker, () -> {});
        SessionProof proof = new SessionProof(Duration.ofMillis(TIMEOUT), ticker, 0);
        renewal = new Renewal(
                layout,
                new IncarnationStripes(layout),
                1,
                List.of(),
                proof,
                () -> attemptBeganNanos,
                ticker,
                eventLoop,
                dispatcher,
                requests);
    }

    @AfterEach
    void close() throws InterruptedException {
        eventLoop.terminate();
        zooKeeper.close();
    }

    @Test
    void lateEventsOfAReconnectionProveNothing() {
        now.set(MUCH_LATER);
        disconnect();

        assertThat(reconnect()).isZero();
    }

    @Test
    void failedProbeProvesATimeoutFromItsSending() throws InterruptedException {
        disconnect();
        now.set(MUCH_LATER);
        Consumer<Code> probe = zooKeeper.probes.take();

        now.addAndGet(TIMEOUT / 2 + 1);
        probe.accept(Code.CONNECTIONLOSS);

        assertThat(reconnect()).isEqualTo(MUCH_LATER + TIMEOUT - MARGIN);
    }

    @Test
    void answeredProbeProvesNothing() throws InterruptedException {
        disconnect();
        now.set(MUCH_LATER);

        zooKeeper.probes.take().accept(Code.OK);

        assertThat(reconnect()).isZero();
    }

    @Test
    void attemptAfterAWriteProvesNothing() {
        disconnect();
        now.set(MUCH_LATER);

        onEventLoop(() -> {
            dispatcher.connected();
            renewal.reconnected();
            // The connection breaks again while the reply to its first write waits for the event loop.
            attemptBeganNanos = OptionalLong.of(ticker.nanos());
        });
        onEventLoop(renewal::stop);

        assertThat(renewal.provenUntil()).isZero();
    }

    private void disconnect() {
        onEventLoop(() -> {
            dispatcher.disconnected();
            renewal.disconnected();
        });
    }

    /** Reports a new connection, and returns the deadline after its first write. */
    private long reconnect() {
        onEventLoop(() -> {
            dispatcher.connected();
            renewal.reconnected();
        });
        // The reply is ahead of this task.
        onEventLoop(renewal::stop);
        return NANOSECONDS.toMillis(renewal.provenUntil());
    }

    private void onEventLoop(Runnable task) {
        CompletableFuture.runAsync(task, eventLoop).join();
    }
}
