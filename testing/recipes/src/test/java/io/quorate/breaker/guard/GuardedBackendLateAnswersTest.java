package io.quorate.breaker.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.BackendUnavailableException;
import io.quorate.Key;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.spi.BackendView;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.support.Gate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/**
 * Answers that come in a later state than they were asked for lie: they are good while the backend is down, and bad
 * once it is healthy. The guard must not believe them.
 */
@Gate
final class GuardedBackendLateAnswersTest {

    private static final int SEEDS = 60;
    private static final Key KEY = Key.of("/orders/1");
    private static final GuardedBackendOptions CONFIG =
            GuardedBackendOptions.builder().build();

    @Test
    void lateAnswersNeitherOpenNorCloseAGuard() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            new Run(seed).play();
        }
    }

    private static final class Run {

        private final long seed;
        private final ModelFixture model;
        private final RandomGenerator random;
        private final TamperedBackend backend;
        private final GuardedBackend guard;
        private boolean healthy = true;
        private int changes;

        Run(long seed) {
            this.seed = seed;
            this.model = new ModelFixture(seed, Duration.ofMillis(seed % 4));
            this.random = model.time().random();
            this.backend = new TamperedBackend(model.backend());
            this.guard = GuardedBackend.around(backend, CONFIG, model.time().ticker());
            guard.onChange(change -> changes += change.from() == change.to() ? 0 : 1, Runnable::run);
            backend.answerWith(() -> answer(Optional.empty()));
            backend.describeWith(view -> answer(view));
        }

        /** Answers after a time; a healthy backend is quick. */
        private <T> CompletableFuture<T> answer(T good) {
            int askedAfter = changes;
            Duration time = Duration.ofMillis(random.nextInt(healthy ? 100 : 30_000));
            CompletableFuture<T> answer = new CompletableFuture<>();
            model.time().after(time, () -> {
                boolean late = changes != askedAfter;
                if (late != healthy) {
                    answer.complete(good);
                } else {
                    answer.completeExceptionally(new BackendUnavailableException("it is down", null));
                }
            });
            return answer;
        }

        void play() {
            Session session = model.await(guard.open(model.options("tester")));
            operate(session, Duration.ofSeconds(random.nextInt(12)));
            assertThat(changes).isZero();
            healthy = false;
            while (guard.view().state() == CircuitBreaker.State.CLOSED) {
                operate(session, Duration.ofMillis(100));
            }
            for (int i = random.nextInt(300); i > 0; i--) {
                operate(session, Duration.ofMillis(100));
                assertThat(guard.view().state())
                        .as("seed %d, the backend is down", seed)
                        .isNotEqualTo(CircuitBreaker.State.CLOSED);
            }

            healthy = true;
            while (guard.view().state() != CircuitBreaker.State.CLOSED) {
                operate(session, Duration.ofMillis(100));
            }
            int before = changes;
            operate(session, Duration.ofSeconds(40));
            assertThat(changes)
                    .as(
                            "seed %d, the backend is healthy: %s",
                            seed, guard.view().reason())
                    .isEqualTo(before);
            assertThat(guard.view().members().map(BackendView::members).map(List::size))
                    .contains(1);
            guard.close();
            model.close();
        }

        private void operate(Session session, Duration duration) {
            for (long millis = 0; millis < duration.toMillis(); millis += 50) {
                session.get(KEY, Read.LATEST);
                model.time().advance(Duration.ofMillis(50));
            }
        }
    }
}
