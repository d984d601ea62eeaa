package io.quorate.breaker;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.breaker.CircuitBreakerOptions.SlidingWindowType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the counters of a count-based window with a list of all outcomes. */
final class TallyTest {

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7, 100})
    void windowHoldsExactlyTheLatestCalls(int size) {
        Tally tally = new Tally(
                CircuitBreakerOptions.builder().slidingWindowSize(size).build());
        SplittableRandom random = new SplittableRandom(size);
        List<Boolean> all = new ArrayList<>();
        for (int call = 0; call < 1_000; call++) {
            boolean isBad = random.nextInt(900) < call;
            all.add(isBad);
            if (isBad) {
                tally.addBad();
            } else {
                tally.addGood();
            }

            List<Boolean> latest = all.subList(Math.max(0, all.size() - size), all.size());
            assertThat(tally.calls()).isEqualTo(latest.size());
            assertThat(tally.bad()).isEqualTo(Collections.frequency(latest, true));
            assertThat(tally.streak()).isEqualTo(latest.size() - 1 - latest.lastIndexOf(false));
        }
    }

    @Test
    void windowHoldsExactlyTheLatestSeconds() {
        Tally tally = new Tally(CircuitBreakerOptions.builder()
                .slidingWindowType(SlidingWindowType.TIME_BASED)
                .slidingWindowSize(3)
                .build());
        List<String> seconds = List.of("gb", "bb", "", "b", "g", "", "", "", "bgb", "", "", "");
        for (int second = 0; second < seconds.size(); second++) {
            seconds.get(second).chars().forEach(call -> {
                if (call == 'b') {
                    tally.addBad();
                } else {
                    tally.addGood();
                }
            });
            tally.advance(TimeUnit.SECONDS.toNanos(100L + second));

            String latest = String.join("", seconds.subList(Math.max(0, second - 2), second + 1));
            assertThat(tally.calls()).isEqualTo(latest.length());
            assertThat(tally.bad()).isEqualTo(latest.replace("g", "").length());
            assertThat(tally.streak()).isEqualTo(latest.length() - 1 - latest.lastIndexOf('g'));
        }
    }
}
