package io.quorate.resilience4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.resilience4j.circuitbreaker.CallNotPermittedException;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreaker.State;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig.SlidingWindowType;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig.TransitionCheckResult;
import io.github.resilience4j.circuitbreaker.IllegalStateTransitionException;
import io.github.resilience4j.kotlin.circuitbreaker.CircuitBreakerKt;
import io.github.resilience4j.reactor.circuitbreaker.operator.CircuitBreakerOperator;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import kotlin.coroutines.EmptyCoroutineContext;
import kotlinx.coroutines.BuildersKt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

final class SharedBreakerTest extends TwoInstances {

    private final CircuitBreaker one = registry.circuitBreaker("bank");
    private final CircuitBreaker other = otherRegistry.circuitBreaker("bank");

    @Test
    void breakersOpenAndCloseTogether() {
        CircuitBreaker failing = registry.circuitBreaker("mail", config().build());
        CircuitBreaker spared = otherRegistry.circuitBreaker("mail", config().build());
        List<String> events = eventsOf(spared);

        fail(failing, WINDOW);
        pass(55);
        assertThat(events).containsExactly("CLOSED_TO_OPEN");
        assertThatThrownBy(spared::acquirePermission).isInstanceOf(CallNotPermittedException.class);

        ensemble.runUntil(spared::tryAcquirePermission);
        spared.onSuccess(0, TimeUnit.MILLISECONDS);
        assertSettles(State.CLOSED, failing, spared);
        assertThat(events).contains("OPEN_TO_HALF_OPEN").endsWith("HALF_OPEN_TO_CLOSED");
    }

    @ParameterizedTest
    @CsvSource({
        "COUNT_BASED, 4, 100, 50",
        "COUNT_BASED, 10, 10, 30",
        "COUNT_BASED, 10, 3, 70",
        "COUNT_BASED, 20, 5, 65",
        "TIME_BASED, 3600, 8, 60"
    })
    void oneInstanceOpensAsResilience4jDoes(SlidingWindowType type, int size, int minimum, int rate) {
        CircuitBreakerConfig config = CircuitBreakerConfig.from(CONFIG)
                .slidingWindowType(type)
                .slidingWindowSize(size)
                .minimumNumberOfCalls(minimum)
                .failureRateThreshold(rate)
                .slowCallRateThreshold(50)
                .recordExceptions(IOException.class)
                .ignoreExceptions(IllegalArgumentException.class)
                .recordResult("bad"::equals)
                .build();
        List<Consumer<CircuitBreaker>> outcomes = List.of(
                breaker -> breaker.onResult(1, TimeUnit.SECONDS, "good"),
                breaker -> breaker.onResult(1, TimeUnit.SECONDS, "bad"),
                breaker -> breaker.onSuccess(1, TimeUnit.HOURS),
                breaker -> breaker.onError(1, TimeUnit.SECONDS, new CompletionException(new IOException())),
                breaker -> breaker.onError(1, TimeUnit.SECONDS, new IllegalArgumentException()),
                breaker -> breaker.onError(1, TimeUnit.SECONDS, new IllegalStateException()));
        for (int seed = 0; seed < 30; seed++) {
            Random random = new Random(seed);
            CircuitBreaker plain = CircuitBreaker.of("plain", config);
            CircuitBreaker shared = registry.circuitBreaker("seed" + seed, config);
            List<String> expected = eventsOf(plain);
            List<String> events = eventsOf(shared);
            for (int call = 0; call < 60; call++) {
                Stream.of(plain, shared)
                        .filter(CircuitBreaker::tryAcquirePermission)
                        .forEach(outcomes.get(random.nextInt(outcomes.size())));
                assertThat(describe(shared))
                        .as("seed %d after %s", seed, expected)
                        .isEqualTo(describe(plain));
            }
            assertThat(events).isEqualTo(expected);
        }
    }

    private static List<Object> describe(CircuitBreaker breaker) {
        CircuitBreaker.Metrics metrics = breaker.getMetrics();
        return List.of(
                breaker.getState(),
                metrics.getFailureRate(),
                metrics.getSlowCallRate(),
                metrics.getNumberOfBufferedCalls(),
                metrics.getNumberOfFailedCalls(),
                metrics.getNumberOfSuccessfulCalls(),
                metrics.getNumberOfSlowCalls(),
                metrics.getNumberOfSlowFailedCalls(),
                metrics.getNumberOfSlowSuccessfulCalls(),
                metrics.getNumberOfNotPermittedCalls());
    }

    /** Returns whether Resilience4j permits the transition. */
    private static boolean move(CircuitBreaker breaker, State state) {
        try {
            switch (state) {
                case CLOSED -> breaker.transitionToClosedState();
                case OPEN -> breaker.transitionToOpenState();
                case HALF_OPEN -> breaker.transitionToHalfOpenState();
                case DISABLED -> breaker.transitionToDisabledState();
                case METRICS_ONLY -> breaker.transitionToMetricsOnlyState();
                case FORCED_OPEN -> breaker.transitionToForcedOpenState();
            }
            return true;
        } catch (IllegalStateTransitionException e) {
            return false;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 5, 2_000})
    void manualTransitionsApplyAtOnceAndAreShared(int pauseMillis) {
        CircuitBreaker plain = CircuitBreaker.of("plain", CONFIG);
        List<String> expected = eventsOf(plain);
        List<String> events = eventsOf(one);
        for (State from : State.values()) {
            for (State to : State.values()) {
                for (State step : List.of(State.CLOSED, State.OPEN, from, to)) {
                    assertThat(move(one, step)).isEqualTo(move(plain, step));
                    assertThat(events).as("%s to %s", from, to).isEqualTo(expected);
                    ensemble.clock().advance(Duration.ofMillis(pauseMillis));
                }
                pass(2);
                assertThat(events).as("%s to %s", from, to).isEqualTo(expected);
                // A manually half-open instance probes by itself, and the others wait for the result.
                State ofOther = plain.getState() == State.HALF_OPEN ? State.OPEN : plain.getState();
                assertThat(other.getState()).as("%s to %s", from, to).isEqualTo(ofOther);
                events.clear();
                expected.clear();
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void resetEndsEachStateAndForgetsTheCalls(State state) {
        fail(one, WINDOW);
        move(one, state);
        pass(2);
        List<String> events = eventsOf(one);

        one.reset();
        fail(one, WINDOW - 1);
        one.reset();

        assertThat(events).endsWith("RESET");
        assertThat(one.getMetrics().getNumberOfBufferedCalls()).isZero();
        fail(one, WINDOW);
        assertThat(one.getState()).isEqualTo(State.OPEN);
        assertSettles(State.OPEN, one, other);
    }

    /** The tests of applications do this, with no time between the steps. */
    @Test
    void manuallyHalfOpenBreakerTakesProbesAtOnce() {
        one.transitionToOpenState();
        one.transitionToHalfOpenState();
        one.executeRunnable(() -> {});
        one.executeRunnable(() -> {});

        assertThat(one.getState()).isEqualTo(State.CLOSED);
        assertSettles(State.CLOSED, one, other);
    }

    @Test
    void cancelledAndIgnoredProbesReturnTheirPermission() {
        CircuitBreaker breaker = registry.circuitBreaker(
                "mail", config().ignoreExceptions(IOException.class).build());
        breaker.transitionToOpenState();
        breaker.transitionToHalfOpenState();

        Mono.never()
                .transformDeferred(CircuitBreakerOperator.of(breaker))
                .subscribe()
                .dispose();
        fail(breaker, 3);

        assertThat(breaker.getState()).isEqualTo(State.HALF_OPEN);
    }

    @ParameterizedTest
    @EnumSource
    void operatorSeesAndOverridesTheBreaker(ManualOverride.Mode mode) throws InterruptedException {
        Quorate operator = ensemble.client("operator").quorate();
        fail(one, 1);
        pass(2);
        try (var all = operator.admin().watchCircuitBreakers()) {
            assertThat(all.await(WAIT)).containsKey("bank");
        }

        operator.circuitBreaker("bank").override(new ManualOverride(mode, "maintenance", WAIT));
        assertSettles(State.valueOf(mode.name()), one, other);
        assertThat(other.tryAcquirePermission()).isEqualTo(mode != ManualOverride.Mode.FORCED_OPEN);

        one.transitionToForcedOpenState();
        pass(1);
        operator.circuitBreaker("bank").clearOverride();
        assertSettles(State.CLOSED, one, other);
    }

    @ParameterizedTest
    @ValueSource(strings = {"OPEN", "HALF_OPEN"})
    void leavingForcedOpenNeverClosesTheOtherInstance(State next) {
        one.transitionToForcedOpenState();
        assertSettles(State.FORCED_OPEN, one, other);
        List<String> events = eventsOf(other);

        move(one, next);

        assertSettles(next, one);
        assertThat(events).containsExactly("FORCED_OPEN_TO_OPEN");
    }

    @Test
    void resetReachesAnInstanceThatHasOpenedAlone() {
        one.executeRunnable(() -> {});
        fail(other, WINDOW);
        assertSettles(State.CLOSED, one);

        one.reset();

        assertSettles(State.CLOSED, one, other);
    }

    @Test
    void secondOpeningStartsTheWaitAgain() {
        CircuitBreaker brief = registry.circuitBreaker(
                "brief", config().waitDurationInOpenState(Duration.ofSeconds(7)).build());
        brief.transitionToOpenState();
        assertSettles(State.OPEN, brief);

        brief.transitionToOpenState();

        assertSettles(State.OPEN, brief);
        assertSettles(State.HALF_OPEN, brief);
    }

    @Test
    void transitionWithoutTheBackendIsSharedLater() {
        client.cut();
        pass(30);
        one.transitionToForcedOpenState();
        assertThat(one.tryAcquirePermission()).isFalse();
        assertSettles(State.CLOSED, other);
        client.restore();
        pass(30);
        assertSettles(State.FORCED_OPEN, one, other);

        client.cut();
        pass(30);
        one.reset();
        fail(one, WINDOW);
        assertThat(one.getState()).isEqualTo(State.OPEN);
        one.reset();
        client.restore();
        pass(30);
        assertSettles(State.CLOSED, one, other);
    }

    @ParameterizedTest
    @EnumSource
    void overrideExpiresWithoutTheBackend(ManualOverride.Mode mode) throws InterruptedException {
        client.quorate().circuitBreaker("bank").override(new ManualOverride(mode, "test", Duration.ofMinutes(1)));
        pass(1);
        client.cut();
        pass(70);

        assertSettles(State.CLOSED, one);
        fail(one, WINDOW);
        assertSettles(State.OPEN, one);
    }

    @Test
    void overrideSurvivesALostRequest() {
        pass(1);
        client.loseNextRequest();
        one.transitionToDisabledState();
        pass(30);
        assertSettles(State.DISABLED, one, other);
    }

    @Test
    void resultOpensAllInstancesForItsOwnTime() {
        CircuitBreakerConfig config = config().transitionOnResult(
                        result -> TransitionCheckResult.transitionToOpenAndWaitFor(Duration.ofMinutes(5)))
                .build();
        CircuitBreaker limited = registry.circuitBreaker("mail", config);

        limited.executeSupplier(() -> "retry later");

        assertThat(limited.tryAcquirePermission()).isFalse();
        pass(280);
        assertSettles(State.OPEN, limited, otherRegistry.circuitBreaker("mail", config));
        pass(20);
        assertSettles(State.CLOSED, limited, otherRegistry.circuitBreaker("mail"));
    }

    @Test
    void throwingConsumerDoesNotHideAFailure() {
        one.getEventPublisher().onEvent(event -> {
            throw new IllegalStateException();
        });
        fail(one, WINDOW);
        assertSettles(State.OPEN, one, other);
    }

    @Test
    void missedStatesArePublished() {
        List<String> published = eventsOf(one);
        new Events("bank", one.getEventPublisher()).transition(State.METRICS_ONLY, State.HALF_OPEN);
        assertThat(published).containsExactly("METRICS_ONLY_TO_CLOSED", "CLOSED_TO_OPEN", "OPEN_TO_HALF_OPEN");
    }

    @Test
    void suspendingFunctionsOfKotlinShareTheState() {
        for (int call = 0; call < WINDOW; call++) {
            assertThatThrownBy(() -> failInCoroutine(one)).hasMessage("down");
        }
        pass(5);
        assertThatThrownBy(() -> failInCoroutine(other)).isInstanceOf(CallNotPermittedException.class);
    }

    private static void failInCoroutine(CircuitBreaker breaker) throws InterruptedException {
        BuildersKt.runBlocking(
                EmptyCoroutineContext.INSTANCE,
                (scope, caller) -> CircuitBreakerKt.executeSuspendFunction(
                        breaker,
                        call -> {
                            throw new IllegalStateException("down");
                        },
                        caller));
    }

    @Test
    void extremeSettingsOfResilience4jWork() {
        Duration longest = Duration.ofMillis(Long.MAX_VALUE);
        List<CircuitBreakerConfig.Builder> configs = List.of(
                config().waitDurationInOpenState(longest),
                config().waitIntervalFunctionInOpenState(attempt -> -1L),
                config().maxWaitDurationInHalfOpenState(longest),
                config().maxWaitDurationInHalfOpenState(Duration.ofMillis(1)),
                config().slowCallDurationThreshold(Duration.ofNanos(Long.MAX_VALUE)),
                config().slowCallDurationThreshold(Duration.ofNanos(1)),
                config().permittedNumberOfCallsInHalfOpenState(Integer.MAX_VALUE),
                config().slidingWindowType(SlidingWindowType.TIME_BASED).minimumNumberOfCalls(Integer.MAX_VALUE));
        for (int i = 0; i < configs.size(); i++) {
            CircuitBreaker breaker = registry.circuitBreaker(
                    "x".repeat(1_000 * i), configs.get(i).build());
            breaker.acquirePermission();
            breaker.onSuccess(Long.MAX_VALUE, TimeUnit.DAYS);
            breaker.onSuccess(Long.MIN_VALUE, TimeUnit.DAYS);
            assertThat(breaker.getMetrics().getNumberOfSuccessfulCalls()).isEqualTo(2);
        }
    }

    @Test
    void breakerOpensForExtremeTimes() {
        one.transitionToOpenStateUntil(Instant.MIN);
        pass(5);
        assertThat(one.tryAcquirePermission()).isTrue();
        one.transitionToOpenStateUntil(Instant.MAX);
        one.transitionToOpenStateFor(ChronoUnit.FOREVER.getDuration());
        assertSettles(State.OPEN, one, other);
    }

    @Test
    void exceptionWithAnUnreadableMessageCounts() {
        @SuppressWarnings("serial")
        RuntimeException failure = new RuntimeException() {
            @Override
            public String getMessage() {
                throw new UnsupportedOperationException();
            }
        };
        one.getEventPublisher().onEvent(event -> {
            throw failure;
        });
        for (int call = 0; call < WINDOW; call++) {
            one.onError(1, TimeUnit.MILLISECONDS, failure);
        }
        assertSettles(State.OPEN, one, other);
    }
}
