package io.quorate.breaker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.quorate.breaker.CircuitBreaker.CallCounts;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which calls are timed, and how those that are stand for those that are not. */
final class CallTimingTest {

    @ParameterizedTest
    @CsvSource({"0,1", "20,1", "1999,1", "2000,2", "3999,2", "4000,4", "64000,64", "10000000,64"})
    void shareOfTimedCallsFallsWithTheRate(long callsPerSecond, int oneIn) {
        assertThat(CallSampler.timedOneIn(callsPerSecond)).isEqualTo(oneIn);
    }

    @Test
    void everyCallIsPickedUnlessThereAreMany() {
        CallSampler sampler = new CallSampler();
        for (int i = 0; i < 1_000; i++) {
            assertThat(sampler.picks(1)).isTrue();
        }
    }

    /** As in 4,000 calls a second of which every second, fourth, ... is slow. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 8, 16, 64})
    void shareOfSlowCallsIsRightForEveryPattern(int everyHowMany) {
        for (int oneIn = 2; oneIn <= 64; oneIn *= 2) {
            CallSampler sampler = new CallSampler();
            CircuitBreakerOptions options = CircuitBreakerOptions.builder()
                    .slidingWindowType(CircuitBreakerOptions.SlidingWindowType.TIME_BASED)
                    .build();
            CallWindow window = new CallWindow(options);
            int calls = oneIn * 10_000;
            for (int i = 0; i < calls; i++) {
                boolean slow = i % everyHowMany == 0;
                window.addOutcome(false);
                if (sampler.picks(oneIn)) {
                    window.addSpeed(slow, oneIn);
                }
            }

            CircuitBreaker.CallCounts counts = window.read(options).counts();
            assertThat(counts.calls()).isEqualTo(calls);
            assertThat((double) counts.slow() / calls)
                    .as("one in %d is timed", oneIn)
                    .isCloseTo(1.0 / everyHowMany, within(0.03));
        }
    }

    @Test
    void oneSampledSlowCallDoesNotFillASmallWindow() {
        CircuitBreakerOptions options = CircuitBreakerOptions.builder().build();
        CallWindow window = new CallWindow(options);
        for (int i = 0; i < 64; i++) {
            window.addOutcome(false);
        }
        window.addSpeed(true, 64);

        assertThat(window.read(options).counts()).isEqualTo(new CircuitBreaker.CallCounts(64, 0, 1));
    }

    @Test
    void samplerPicksItsShareOfTheCalls() {
        CallSampler sampler = new CallSampler();

        assertThat(IntStream.range(0, 16_000).filter(call -> sampler.picks(16)).count())
                .isBetween(700L, 1_300L);
    }

    @ParameterizedTest
    @CsvSource({"25, 20", "50, 20", "100, 10"})
    void higherRateOfSlowCallsToleratesALongerSeries(int slowRate, int streak) {
        CircuitBreakerOptions options =
                CircuitBreakerOptions.builder().slowCallRateThreshold(slowRate).build();
        CallWindow window = new CallWindow(options);
        for (int i = 1; i <= 20; i++) {
            window.addOutcome(false);
            window.addOutcome(false);
            window.addSpeed(true, 2);
            window.read(options);
            assertThat(window.lacksCalls()).isEqualTo(i < 10);
        }

        assertThat(window.read(options)).isEqualTo(new RecentCalls(new CallCounts(40, 0, 40), streak));
        assertThat(window.totals()).isEqualTo(new CallTotals(40, 0, 40, 0));
    }

    @Test
    void windowCountsTheFailuresOfAllThreads() {
        CallWindow window = new CallWindow(CircuitBreakerOptions.builder().build());
        window.addOutcome(true);

        assertThat(CompletableFuture.runAsync(() -> window.addOutcome(true))).succeedsWithin(Duration.ofMinutes(1));

        assertThat(window.totals().failed()).isEqualTo(2);
    }
}
