package io.quorate.breaker.internal.circuit;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.breaker.CircuitBreaker.CallCounts;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.breaker.CircuitBreakerOptions.SlidingWindowType;
import io.quorate.breaker.internal.circuit.Circuit.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the ordinary breaker of one instance with a fake clock. */
final class CircuitTest {

    private static final CircuitBreakerOptions SENSITIVE =
            CircuitBreakerOptions.builder().minimumNumberOfCalls(1).build();

    /** Overflows during a test. */
    private long nanos = Long.MAX_VALUE - TimeUnit.SECONDS.toNanos(20);

    private record Pair(Circuit.Call real, NaiveCircuit.Call naive) {}

    @Test
    void circuitDecidesLikeItsNaiveTwin() {
        Set<String> changes = new HashSet<>();
        for (int seed = 0; seed < 400; seed++) {
            compare(seed, changes);
        }
        assertThat(changes)
                .contains("CLOSED OPEN", "OPEN HALF_OPEN", "HALF_OPEN OPEN", "HALF_OPEN CLOSED", "OPEN CLOSED");
    }

    private void compare(int seed, Set<String> changes) {
        SplittableRandom random = new SplittableRandom(seed);
        CircuitBreakerOptions options = anyOptions(random);
        Circuit real = circuit(options);
        NaiveCircuit naive = new NaiveCircuit(options);
        List<Pair> running = new ArrayList<>();
        int failurePercent = random.nextInt(70);
        for (int step = 0; step < 300; step++) {
            State before = real.state();
            int action = random.nextInt(10);
            if (action == 0) {
                int seconds = random.nextInt(1, 4);
                pass(seconds);
                real.advance();
                naive.pass(seconds);
            } else if (action < 6 || running.isEmpty()) {
                Circuit.Call call = real.tryAcquire();
                NaiveCircuit.Call twin = naive.tryAcquire();
                assertThat(call == null)
                        .as("rejects, seed %s, step %s", seed, step)
                        .isEqualTo(twin == null);
                if (call != null && twin != null) {
                    running.add(new Pair(call, twin));
                }
            } else {
                // Most answers are for the latest call, so that others hang and outlast their state.
                Pair pair = running.remove(action == 6 ? random.nextInt(running.size()) : running.size() - 1);
                Outcome answer = random.nextInt(100) < failurePercent ? Outcome.FAILURE : Outcome.SUCCESS;
                Outcome uncounted = random.nextBoolean() ? Outcome.IGNORED : Outcome.WITHDRAWN;
                Outcome outcome = random.nextInt(6) == 0 ? uncounted : answer;
                real.end(pair.real(), outcome);
                naive.end(pair.naive(), outcome);
            }
            assertThat(real.state()).as("seed %s, step %s", seed, step).isEqualTo(naive.state());
            // A reading refreshes the window, so frequent ones could hide a mistake.
            if (real.state() == State.CLOSED && step % 7 == 0) {
                assertThat(real.counts()).as("seed %s, step %s", seed, step).isEqualTo(naive.counts());
            }
            changes.add(before + " " + real.state());
        }
    }

    private static CircuitBreakerOptions anyOptions(SplittableRandom random) {
        int rate = random.nextInt(20, 101);
        int wait = random.nextInt(1, 4);
        return CircuitBreakerOptions.builder()
                .slidingWindowType(random.nextBoolean() ? SlidingWindowType.COUNT_BASED : SlidingWindowType.TIME_BASED)
                .slidingWindowSize(random.nextInt(1, 15))
                .minimumNumberOfCalls(random.nextInt(1, 10))
                .failureRateThreshold(rate)
                .slowCallRateThreshold(random.nextInt(20, rate + 1))
                .slowCallDurationThreshold(Duration.ofSeconds(random.nextBoolean() ? 0 : random.nextInt(1, 6)))
                .consecutiveFailureThreshold(random.nextInt(5))
                .waitIntervalFunctionInOpenState(attempt -> Duration.ofSeconds((long) wait * attempt))
                .permittedNumberOfCallsInHalfOpenState(random.nextInt(1, 6))
                .trialTimeout(Duration.ofSeconds(random.nextInt(1, 4)))
                .build();
    }

    @Test
    void serviceThatIsSlowerThanTheTrialTimeoutClosesIt() {
        Circuit circuit = circuit(SENSITIVE);
        circuit.transitionTo(State.HALF_OPEN);
        Circuit.Call trial = requireNonNull(circuit.tryAcquire());
        pass(4);
        circuit.advance();
        assertThat(circuit.state()).isEqualTo(State.OPEN);

        circuit.end(trial, Outcome.SUCCESS);

        assertThat(circuit.state()).isEqualTo(State.CLOSED);
    }

    @Test
    void halfOpenCircuitClosesIfNewOptionsNeedFewerCalls() {
        Circuit circuit = circuit(CircuitBreakerOptions.builder().build());
        circuit.transitionTo(State.HALF_OPEN);
        call(circuit, Outcome.SUCCESS);
        Circuit.Call second = requireNonNull(circuit.tryAcquire());

        circuit.reconfigure(
                SENSITIVE.toBuilder().permittedNumberOfCallsInHalfOpenState(1).build());

        circuit.end(second, Outcome.FAILURE);
        assertThat(circuit.state()).isEqualTo(State.CLOSED);
    }

    @Test
    void newOptionsKeepTheCountsUnlessTheWindowChanges() {
        Circuit circuit = circuit(SENSITIVE);
        call(circuit, Outcome.SUCCESS);

        circuit.reconfigure(SENSITIVE.toBuilder().failureRateThreshold(10).build());
        assertThat(circuit.counts()).isEqualTo(new CallCounts(1, 0, 0));
        circuit.reconfigure(SENSITIVE.toBuilder().slidingWindowSize(7).build());
        assertThat(circuit.counts()).isEqualTo(CallCounts.NONE);
    }

    @ParameterizedTest
    @CsvSource({"20, 0, 5", "20, 3, 3", "20, 1, 1", "4, 0, 2", "1, 0, 1"})
    void thresholdsOfTheUserEndATrialAsEarly(int minimum, int inARow, int failuresUntilOpen) {
        Circuit circuit = circuit(CircuitBreakerOptions.builder()
                .minimumNumberOfCalls(minimum)
                .consecutiveFailureThreshold(inARow)
                .build());
        circuit.transitionTo(State.HALF_OPEN);

        for (int failures = 0; failures < failuresUntilOpen; failures++) {
            assertThat(circuit.state()).isEqualTo(State.HALF_OPEN);
            call(circuit, Outcome.FAILURE);
        }

        assertThat(circuit.state()).isEqualTo(State.OPEN);
    }

    @Test
    void hangingCallsTakeThePlacesOfTheNextTrialUntilTheyEnd() {
        Circuit circuit = circuit(CircuitBreakerOptions.builder().build());
        circuit.transitionTo(State.HALF_OPEN);
        List<Circuit.Call> hanging = acquireAll(circuit);
        pass(3);
        circuit.advance();
        pass(5);

        assertThat(hanging).hasSize(10);
        assertThat(acquireAll(circuit)).hasSize(1);
        hanging.forEach(call -> circuit.end(call, Outcome.FAILURE));
        assertThat(acquireAll(circuit)).hasSize(9);
    }

    @Test
    void callsThatNeverEndGrowByOneWithEachTrial() {
        Circuit circuit = circuit(CircuitBreakerOptions.builder().build());
        circuit.transitionTo(State.HALF_OPEN);
        int hanging = 0;

        for (int trial = 0; trial < 4; trial++) {
            hanging += acquireAll(circuit).size();
            pass(3);
            circuit.advance();
            assertThat(circuit.state()).isEqualTo(State.OPEN);
            pass(5);
        }

        assertThat(hanging).isEqualTo(13);
    }

    @Test
    void lateSuccessesCloseItOnlyIfTheirTrialWouldHavePassed() {
        Circuit circuit = circuit(CircuitBreakerOptions.builder().build());
        circuit.transitionTo(State.HALF_OPEN);
        List<Circuit.Call> late = acquireAll(circuit);
        pass(4);

        late.subList(0, 5).forEach(call -> circuit.end(call, Outcome.SUCCESS));
        assertThat(circuit.state()).isEqualTo(State.OPEN);
        circuit.end(late.get(5), Outcome.SUCCESS);
        assertThat(circuit.state()).isEqualTo(State.CLOSED);
    }

    @Test
    void runningCallsAreNotSlowOnceTheThresholdIsSwitchedOff() {
        CircuitBreakerOptions untimed = CircuitBreakerOptions.builder().build();
        Circuit circuit = circuit(untimed.toBuilder()
                .slowCallDurationThreshold(Duration.ofSeconds(10))
                .build());
        Stream.generate(circuit::tryAcquire)
                .limit(30)
                .forEach(call -> assertThat(call).isNotNull());

        circuit.reconfigure(untimed);
        pass(2);
        circuit.advance();

        assertThat(circuit.state()).isEqualTo(State.CLOSED);
    }

    private static List<Circuit.Call> acquireAll(Circuit circuit) {
        List<Circuit.Call> calls = new ArrayList<>();
        for (Circuit.Call call = circuit.tryAcquire(); call != null; call = circuit.tryAcquire()) {
            calls.add(call);
        }
        return calls;
    }

    private Circuit circuit(CircuitBreakerOptions options) {
        return new Circuit(options, new CallbackLock(), () -> nanos, () -> {});
    }

    private static void call(Circuit circuit, Outcome outcome) {
        circuit.end(requireNonNull(circuit.tryAcquire()), outcome);
    }

    private void pass(int seconds) {
        nanos += TimeUnit.SECONDS.toNanos(seconds);
    }
}
