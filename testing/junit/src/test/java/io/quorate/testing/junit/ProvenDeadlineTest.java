package io.quorate.testing.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.support.Gate;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A client that pauses between a request and its answer measures the life of its session from the request. If it used
 * the time of the answer, two clients could hold one lock.
 */
@Gate
class ProvenDeadlineTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    /** The formula in {@link Session#provenUntilNanos()}. */
    private static final Duration LONGEST_PROOF = TIMEOUT.minusMillis(8).minusMillis(80);

    private static final Key KEY = Key.of("/k");
    private static final int PAUSES = 300;

    /** A request that a quorum confirms. */
    enum Request {
        RENEWAL(session -> {}),
        WRITE(session -> session.commit(Commit.builder().update(KEY, null).build())),
        TICKET(session -> session.enqueue(Key.of("/q"), "w", null).thenAccept(session::dequeue)),
        READ(session -> session.get(KEY, Read.LATEST));

        @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
        private final Consumer<Session> send;

        Request(Consumer<Session> send) {
            this.send = send;
        }
    }

    @ParameterizedTest
    @EnumSource
    void pauseOfTheClientIsNotCountedAsProven(Request request) {
        SplittableRandom random = new SplittableRandom(1);
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(3)) {
            VirtualClient client = ensemble.client("client");
            Session session = ensemble.await(client.backend()
                    .open(SessionOptions.builder("client").timeout(TIMEOUT).build()));
            ensemble.await(session.commit(Commit.builder().create(KEY, null).build()));
            int late = 0;
            for (int i = 0; i < PAUSES; i++) {
                ensemble.clock().advance(Duration.ofMillis(random.nextInt(400)));
                long before = session.provenUntilNanos();
                request.send.accept(session);
                // An answer takes 1 to 4 ms.
                ensemble.clock().advance(Duration.ofNanos(random.nextInt(4_000_000)));
                long pausedAt = session.ticker().nanos();
                boolean unanswered = session.provenUntilNanos() == before;
                client.pause(Duration.ofMillis(500));
                // Receive the waiting answers, but send no other request.
                ensemble.clock().advance(Duration.ofMillis(500).plusNanos(100_000));
                long proven = session.provenUntilNanos();
                assertThat(proven).isLessThanOrEqualTo(pausedAt + LONGEST_PROOF.toNanos());
                late += unanswered && proven > before ? 1 : 0;
            }
            assertThat(late).as("answers that arrived after the pause").isPositive();
        }
    }
}
