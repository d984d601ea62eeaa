package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.spi.BackendView;
import io.quorate.spi.Capabilities;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.SessionState;
import io.quorate.spi.kit.Exchange;
import io.quorate.spi.kit.ExchangeBackend;
import io.quorate.spi.kit.StoreConnection;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The rules of the kit's session on which this backend's leases rely. These tests need no server. */
final class ExchangeProofTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(1000);
    private static final Capabilities LIMITS = new Capabilities(
            Capabilities.DEFAULT_MAX_VALUE_BYTES, Capabilities.DEFAULT_MAX_COMMIT_SIZE, Duration.ofSeconds(1), TIMEOUT);

    private final AtomicLong nanos = new AtomicLong();
    private final CompletableFuture<SessionState> stateAtRemoval = new CompletableFuture<>();

    private volatile boolean renews = true;

    @AutoClose
    private final ExchangeBackend backend = new ExchangeBackend(LIMITS, Duration.ofSeconds(20), nanos::get) {
        @Override
        protected StoreConnection connect(SessionOptions options, Runnable onNews) {
            return new SlowStore();
        }

        @Override
        public CompletableFuture<BackendView> describe() {
            return new CompletableFuture<>();
        }
    };

    private final Session session = backend.open(
                    SessionOptions.builder("test").timeout(TIMEOUT).build())
            .join();

    @Test
    void proofCountsFromTheSending() {
        long sentNanos = nanos.addAndGet(1000);

        session.get(Key.of("a"), Read.LATEST).join();

        // The allowance for drift is 2 seconds, and the margin is 20.
        assertThat(Duration.ofNanos(session.provenUntilNanos() - sentNanos)).isEqualTo(TIMEOUT.minusSeconds(22));
    }

    @Test
    void replyThatDoesNotRenewExtendsNoProof() {
        renews = false;
        long provenUntilNanos = session.provenUntilNanos();
        nanos.addAndGet(1000);

        session.get(Key.of("a"), Read.LATEST).join();

        assertThat(session.provenUntilNanos()).isEqualTo(provenUntilNanos);
    }

    @Test
    void sessionIsClosedBeforeTheStoreEndsIt() {
        session.close();

        assertThat(stateAtRemoval).isCompletedWithValue(SessionState.CLOSED);
    }

    /** Takes a second for each exchange. */
    private final class SlowStore implements StoreConnection {
        @Override
        public SessionId id() {
            return new SessionId(1);
        }

        @Override
        public Exchange.Reply exchange(Exchange exchange) {
            nanos.addAndGet(Duration.ofSeconds(1).toNanos());
            return new Exchange.Reply(
                    1,
                    List.of(),
                    Collections.nCopies(exchange.reads().size(), List.of()),
                    Map.of(),
                    Map.of(),
                    Exchange.Omissions.NONE,
                    false,
                    renews);
        }

        @Override
        public void endSession() {
            stateAtRemoval.complete(session.state());
        }

        @Override
        public void close() {}
    }
}
