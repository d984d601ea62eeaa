package io.quorate.breaker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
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
            tally.add(isBad);

            List<Boolean> latest = all.subList(Math.max(0, all.size() - size), all.size());
            assertThat(tally.calls()).isEqualTo(latest.size());
            assertThat(tally.bad()).isEqualTo(Collections.frequency(latest, true));
            assertThat(tally.streak()).isEqualTo(latest.size() - 1 - latest.lastIndexOf(false));
        }
    }
}
