package io.quorate.spi.kit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.BackendUnavailableException;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.SessionExpiredException;
import io.quorate.SessionId;
import io.quorate.spi.BackendView;
import io.quorate.spi.Capabilities;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.SessionState;
import java.time.Duration;
import java.util.AbstractList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Errors on the threads of a session. */
final class ExchangeBackendTest {

    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final Key KEY = Key.of("/a");
    private static final SessionOptions OPTIONS = SessionOptions.builder("test").build();
    private static final Capabilities LIMITS = new Capabilities(
            Capabilities.DEFAULT_MAX_VALUE_BYTES, Capabilities.DEFAULT_MAX_COMMIT_SIZE, Duration.ofSeconds(1), LIMIT);

    private final Store store = new Store();
    private final AtomicLong nanos = new AtomicLong();

    @AutoClose
    private final ExchangeBackend backend = new ExchangeBackend(LIMITS, LIMIT, nanos::get) {
        @Override
        protected StoreConnection connect(SessionOptions options, Runnable onNews) {
            return store;
        }

        @Override
        public CompletableFuture<BackendView> describe() {
            return new CompletableFuture<>();
        }
    };

    @Test
    void errorInAReplyEndsTheSession() {
        Session session = backend.open(OPTIONS).join();
        store.entries = new AbstractList<>() {
            @Override
            public Entry get(int index) {
                throw new OutOfMemoryError("planned");
            }

            @Override
            public int size() {
                return 1;
            }
        };

        assertThat(session.get(KEY, Read.LATEST))
                .failsWithin(LIMIT)
                .withThrowableThat()
                .withCauseInstanceOf(SessionExpiredException.class);
        assertThat(session.state()).isEqualTo(SessionState.EXPIRED);
        assertThat(store.closed).succeedsWithin(LIMIT);
        assertThat(store.hasEnded).isTrue();
    }

    @Test
    void replyThatNeverFitsEndsTheSessionAfterItsTimeout() {
        Session session = backend.open(OPTIONS).join();
        store.plannedReplies.addAll(Collections.nCopies(100, () -> {
            throw new OutOfMemoryError("planned");
        }));
        CompletableFuture<?> read = session.get(KEY, Read.LATEST);
        awaitState(session, SessionState.SUSPENDED);

        nanos.addAndGet(OPTIONS.timeout().toNanos());

        assertThat(read).failsWithin(LIMIT).withThrowableThat().withCauseInstanceOf(SessionExpiredException.class);
        assertThat(store.closed).succeedsWithin(LIMIT);
        assertThat(store.hasEnded).isTrue();
    }

    @Test
    void errorInACallersTaskLeavesTheSessionOpen() {
        Session session = backend.open(OPTIONS).join();

        session.eventLoop().execute(() -> {
            throw new OutOfMemoryError("planned");
        });

        assertThat(session.get(KEY, Read.LATEST)).succeedsWithin(LIMIT);
    }

    @Test
    void errorWhileConnectingFailsTheOpening() {
        CompletableFuture<Session> opening = backend.open(OPTIONS, connection -> {
            throw new OutOfMemoryError("planned");
        });

        assertThat(opening)
                .failsWithin(LIMIT)
                .withThrowableThat()
                .withCauseInstanceOf(BackendUnavailableException.class);
    }

    @Test
    void reconnectionResetsTheRetryDelay() {
        Session session = backend.open(OPTIONS).join();
        store.plannedReplies.add(() -> {
            throw new IllegalStateException("planned");
        });
        store.plannedReplies.add(() -> Exchange.Reply.postponed(1, Map.of()));
        CompletableFuture<?> read = session.get(KEY, Read.LATEST);

        awaitState(session, SessionState.SUSPENDED);
        nanos.addAndGet(Duration.ofMillis(20).toNanos());
        awaitState(session, SessionState.CONNECTED);
        nanos.addAndGet(Duration.ofMillis(20).toNanos());

        assertThat(read).succeedsWithin(LIMIT);
    }

    /** Reads the state on the event loop, so that the task which changed it has also scheduled its retry. */
    private static void awaitState(Session session, SessionState state) {
        while (CompletableFuture.supplyAsync(session::state, session.eventLoop())
                        .join()
                != state) {
            Thread.onSpinWait();
        }
    }

    /** Gives the planned replies first, and then answers each read with the same entries. */
    private static final class Store implements StoreConnection {
        final CompletableFuture<Void> closed = new CompletableFuture<>();
        final Queue<Supplier<Exchange.Reply>> plannedReplies = new ConcurrentLinkedQueue<>();
        volatile List<Entry> entries = List.of();
        volatile boolean hasEnded;

        @Override
        public SessionId id() {
            return new SessionId(1);
        }

        @Override
        public Exchange.Reply exchange(Exchange exchange) {
            if (!plannedReplies.isEmpty()) {
                return plannedReplies.remove().get();
            }
            return new Exchange.Reply(
                    1, List.of(), Collections.nCopies(exchange.reads().size(), entries), Map.of());
        }

        @Override
        public void endSession() {
            hasEnded = true;
        }

        @Override
        public void close() {
            closed.complete(null);
        }
    }
}
