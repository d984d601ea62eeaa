package io.quorate.embedded.internal.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.support.Seeds;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CrashConsistencyTest {
    private static final int SCRIPTS = 10;
    private static final int MANY = 1_000;
    private static final int ACTS = 25;
    private static final int SCHEDULES = 1_000;

    @Test
    void noAcknowledgedRecordIsLostWheneverThePowerFails() {
        long[] cuts = {0};
        Seeds.until(() -> cuts[0] > MANY, SCRIPTS).forEach(script -> {
            for (long effect = 1; crashAt(script, effect); effect++) {
                cuts[0]++;
            }
        });
        assertThat(cuts[0]).isGreaterThan(MANY);
    }

    private static boolean crashAt(long script, long effect) {
        try {
            return new CrashRun(script).liveUntil(ACTS, effect);
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("seed " + script + ", power failure at effect " + effect, e);
        }
    }

    @Test
    void noAcknowledgedRecordIsLostInRandomRunsWithManyCrashes() {
        Set<DiskCoincidence> met = EnumSet.noneOf(DiskCoincidence.class);
        Seeds.until(() -> met.size() == DiskCoincidence.values().length, SCHEDULES)
                .forEach(seed -> {
                    CrashRun run = new CrashRun(seed);
                    try {
                        run.live(6);
                    } catch (AssertionError | RuntimeException e) {
                        throw new AssertionError("seed " + seed, e);
                    }
                    met.addAll(run.met);
                });
        // A check that the runs never reach proves nothing.
        assertThat(met).containsExactlyInAnyOrder(DiskCoincidence.values());
    }
}
