package io.quorate.embedded.internal.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.internal.log.DiskCoincidence;
import io.quorate.support.Seeds;
import java.util.EnumSet;
import java.util.PrimitiveIterator;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StoreRunTest {

    private static final int RUNS = 300;

    @Test
    void reportedOperationsSurviveCrashesWhateverIsQueued() throws InterruptedException {
        Set<DiskCoincidence> met = EnumSet.noneOf(DiskCoincidence.class);
        PrimitiveIterator.OfLong seeds = Seeds.until(() -> met.size() == DiskCoincidence.values().length, RUNS)
                .iterator();
        while (seeds.hasNext()) {
            long seed = seeds.nextLong();
            StoreRun run = new StoreRun(seed);
            try {
                run.run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
            met.addAll(run.met);
        }
        // A check that is never reached proves nothing.
        assertThat(met).containsExactlyInAnyOrder(DiskCoincidence.values());
    }
}
