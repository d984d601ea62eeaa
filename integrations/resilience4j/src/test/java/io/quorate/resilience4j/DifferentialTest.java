package io.quorate.resilience4j;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreaker.State;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig.SlidingWindowType;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig.TransitionCheckResult;
import io.github.resilience4j.circuitbreaker.IllegalStateTransitionException;
import io.quorate.support.Seeds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Compares a single shared breaker with an unshared one. No difference is intended. {@code -Druns} sets the runs. */
final class DifferentialTest {

    @Test
    void singleInstanceBehavesAsWithoutQuorate() {
        int runs = Integer.getInteger("runs", Seeds.count(800));
        int withFailedTrial = 0;
        for (long seed = Seeds.first(); seed < Seeds.first() + runs; seed++) {
            try (Cluster cluster = new Cluster()) {
                Subject shared = new Subject(cluster.shared(config(seed)));
                Subject control = new Subject(cluster.unshared(config(seed)));
                Random random = new Random(~seed * 0x9E3779B97F4A7C15L);
                int pause = 1 << random.nextInt(12);
                int failing = 0;
                for (int step = 0; step < 300; step++) {
                    failing = step % 60 == 0 ? random.nextInt(120) : failing;
                    cluster.pass(random.nextInt(pause + 1));
                    long action = random.nextLong();
                    shared.step(new Random(action), failing);
                    control.step(new Random(action), failing);
                }
                assertThat(shared.log).as("QUORATE_SEED=%d", seed).isEqualTo(control.log);
                withFailedTrial += control.log.stream().anyMatch(line -> line.endsWith("HALF_OPEN to OPEN")) ? 1 : 0;
            }
        }
        assertThat(withFailedTrial).as("runs with a failed trial").isGreaterThanOrEqualTo(runs / 5);
    }

    /** The settings that start Resilience4j's own timers are missing, because those run in real time. */
    private static CircuitBreakerConfig.Builder config(long seed) {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        SlidingWindowType type = random.nextBoolean() ? SlidingWindowType.COUNT_BASED : SlidingWindowType.TIME_BASED;
        int wait = 1 + random.nextInt(5_000);
        int backOff = random.nextInt(2) * 500;
        int jitter = 1 + random.nextInt(2) * 500;
        return CircuitBreakerConfig.custom()
                .slidingWindow(1 + random.nextInt(20), 1 + random.nextInt(20), type)
                .failureRateThreshold(1 + random.nextInt(100))
                .slowCallRateThreshold(1 + random.nextInt(100))
                .slowCallDurationThreshold(Duration.ofMillis(1 + random.nextInt(150)))
                .permittedNumberOfCallsInHalfOpenState(1 + random.nextInt(6))
                .waitIntervalFunctionInOpenState(attempt -> (long) wait + backOff * attempt + random.nextInt(jitter))
                .initialState(random.nextInt(8) == 0 ? List.of(State.values()).get(random.nextInt(6)) : State.CLOSED)
                .ignoreExceptions(IllegalArgumentException.class)
                .recordResult("bad"::equals)
                .transitionOnResult(result -> result.isLeft() && "busy".equals(result.getLeft())
                        ? TransitionCheckResult.transitionToOpenAndWaitFor(Duration.ofSeconds(7))
                        : TransitionCheckResult.noTransition());
    }

    /** Logs all that an application can see of a breaker. */
    private static final class Subject {

        final List<String> log = new ArrayList<>();
        private final CircuitBreaker breaker;
        private int running;

        Subject(CircuitBreaker breaker) {
            this.breaker = breaker;
            // The text begins with the real time.
            breaker.getEventPublisher()
                    .onEvent(event -> log.add(event.toString().split(": ", 2)[1]));
        }

        void step(Random random, int failingPercent) {
            try {
                act(random, failingPercent);
            } catch (IllegalStateTransitionException | ArithmeticException e) {
                // Resilience4j divides by zero if a call ends after a transition from DISABLED or FORCED_OPEN to OPEN.
                log.add(e.getClass().getName());
            }
        }

        private void act(Random random, int failingPercent) {
            if (random.nextInt(50) == 0) {
                intervene(random);
            } else if (breaker.tryAcquirePermission()) {
                running++;
            }
            while (running > 0 && random.nextInt(4) > 0) {
                running--;
                int millis = random.nextInt(100);
                switch (random.nextInt(60)) {
                    case 0 -> breaker.releasePermission();
                    case 1 -> breaker.onError(millis, MILLISECONDS, new IllegalArgumentException());
                    case 2 -> breaker.onResult(millis, MILLISECONDS, random.nextBoolean() ? "busy" : "bad");
                    default -> {
                        if (random.nextInt(100) < failingPercent) {
                            breaker.onError(millis, MILLISECONDS, new IOException());
                        } else {
                            breaker.onSuccess(millis, MILLISECONDS);
                        }
                    }
                }
            }
            CircuitBreaker.Metrics metrics = breaker.getMetrics();
            log.add(List.of(
                            running,
                            breaker.getState(),
                            metrics.getNumberOfBufferedCalls(),
                            metrics.getNumberOfNotPermittedCalls(),
                            metrics.getNumberOfFailedCalls(),
                            metrics.getNumberOfSlowCalls(),
                            metrics.getFailureRate(),
                            metrics.getSlowCallRate())
                    .toString());
        }

        private void intervene(Random random) {
            switch (random.nextInt(10)) {
                case 0 -> breaker.transitionToDisabledState();
                case 1 -> breaker.transitionToForcedOpenState();
                case 2 -> breaker.transitionToMetricsOnlyState();
                case 3 -> breaker.transitionToOpenState();
                case 4 -> breaker.transitionToOpenStateFor(Duration.ofMillis(random.nextInt(10_000)));
                case 5 -> breaker.transitionToHalfOpenState();
                case 6, 7 -> breaker.transitionToClosedState();
                default -> breaker.reset();
            }
        }
    }
}
