package io.quorate.breaker.guard;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.BackendUnavailableException;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.SessionClosedException;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.testing.ModelFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The checks and probes of a guard, when answers are late and sessions end. */
final class BackendCircuitTest {

    private static final Key KEY = Key.of("/orders/1");

    private final ModelFixture model = new ModelFixture(1, Duration.ZERO);
    private final TamperedBackend backend = new TamperedBackend(model.backend());
    private final List<CompletableFuture<Optional<Entry>>> reads = new ArrayList<>();

    /** Added to the guard's clock, as if its timers were late. */
    private long aheadNanos;

    private final GuardedBackend guard = GuardedBackend.around(
            backend,
            GuardedBackendOptions.builder().build(),
            () -> model.time().ticker().nanos() + aheadNanos);

    @AfterEach
    void close() {
        guard.close();
        model.close();
        assertThat(model.time().uncaught()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, 15, did not describe itself in time", "false, 10, does not describe itself"})
    void twoMissingDescriptionsOpenTheGuard(boolean hangs, int seconds, String reason) {
        backend.describeWith(view -> hangs ? new CompletableFuture<>() : unavailable());
        open();

        pass(seconds - 1);
        assertThat(guard.view().reason()).isEqualTo("nothing is wrong");
        assertThat(guard.view().retryAfter()).isEmpty();
        pass(2);

        assertThat(guard.view().reason()).contains(reason);
    }

    @Test
    void checksStartAgainAfterARecovery() {
        backend.describeWith(view -> new CompletableFuture<>());
        open();
        model.eventually(() -> guard.view().state() == State.OPEN, "it opens");
        backend.describeAs(view -> view);
        model.eventually(() -> guard.view().state() == State.CLOSED, "it closes");
        backend.describeWith(view -> new CompletableFuture<>());

        pass(14);

        assertThat(guard.view().reason()).isEqualTo("a probe succeeded");
    }

    @Test
    void readOfAProbeIsCancelledAtItsTimeoutAndAtTheClose() {
        trip(open());

        pass(9);
        assertThat(reads).map(CompletableFuture::isCancelled).containsExactly(true, false);
        guard.close();

        assertThat(reads).allMatch(CompletableFuture::isCancelled);
    }

    @Test
    void lateReadFailsAProbeBeforeTheTimerRuns() {
        trip(open());
        model.eventually(() -> !reads.isEmpty(), "the probe reads");

        aheadNanos = Duration.ofSeconds(2).toNanos();
        reads.get(0).complete(Optional.empty());

        assertThat(guard.view().reason()).isEqualTo("the probe was not answered in time");
    }

    @Test
    void slowDescriptionDoesNotFailAProbe() {
        trip(open());
        backend.answerWith(null);
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        backend.describeWith(view -> answer.thenApply(given -> view));
        pass(6);

        answer.complete(true);
        pass(1);

        assertThat(guard.view().state()).isEqualTo(State.CLOSED);
    }

    @Test
    void probeIsRepeatedIfItsSessionEnds() {
        Session first = open();
        open();
        trip(first);
        pass(3);
        backend.answerWith(null);

        model.await(first.closeAsync());
        reads.get(0).completeExceptionally(new SessionClosedException("the session is closed"));
        assertThat(guard.view().state()).isEqualTo(State.HALF_OPEN);
        pass(2);

        assertThat(guard.view().state()).isEqualTo(State.CLOSED);
    }

    @Test
    void operationsThatThrowDoNotCountAsHanging() {
        Session session = open();
        backend.answerWith(() -> {
            throw new IllegalArgumentException("invalid");
        });
        for (int i = 0; i < 20; i++) {
            assertThatIllegalArgumentException().isThrownBy(() -> session.get(KEY, Read.LATEST));
        }

        pass(6);

        assertThat(guard.view().reason()).isEqualTo("nothing is wrong");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void probeNeedsAConnectedSession(boolean hasAnother) {
        Session first = open();
        if (hasAnother) {
            open();
        }
        trip(first);
        backend.answerWith(null);
        pass(1);
        model.cut(requireNonNull(backend.real(first)));

        pass(2);

        assertThat(guard.view().state() == State.CLOSED).isEqualTo(hasAnother);
    }

    @Test
    void openGuardPassesReadsOfAQueueWithAPendingTicket() {
        Session session = open();
        session.enqueueAll(List.of(KEY), "lock", null, false);
        trip(session);

        session.get(KEY.child("ticket"), Read.LATEST);

        assertThat(reads).hasSize(1);
    }

    private Session open() {
        return model.await(guard.open(model.options("tester")));
    }

    /** Opens the guard. Later reads wait for the test. */
    private void trip(Session session) {
        backend.answerWith(BackendCircuitTest::unavailable);
        readTwentyTimes(session);
        backend.answerWith(() -> {
            CompletableFuture<Optional<Entry>> read = new CompletableFuture<>();
            reads.add(read);
            return read;
        });
    }

    private static void readTwentyTimes(Session session) {
        for (int i = 0; i < 20; i++) {
            session.get(KEY, Read.LATEST);
        }
    }

    private static <T> CompletableFuture<T> unavailable() {
        return CompletableFuture.failedFuture(new BackendUnavailableException("it is down", null));
    }

    private void pass(int seconds) {
        model.time().advance(Duration.ofSeconds(seconds));
    }
}
