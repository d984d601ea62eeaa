package io.quorate.embedded.internal.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RequestSchedulerTest {

    private static final int READS = 100;

    private final PortServerTest.NoMembers ensemble = new PortServerTest.NoMembers();
    private final AtomicBoolean pause = new AtomicBoolean();
    private final RequestScheduler scheduler =
            new RequestScheduler(PausingEnsemble.of(ensemble, () -> pause.getAndSet(false)));

    private void exceedTheTime() {
        scheduler.runNow(() -> pause.set(true));
    }

    private long admittedReadsOf(long bytes) {
        return IntStream.range(0, READS)
                .filter(_ -> scheduler.admitsNow(() -> bytes))
                .count();
    }

    @Test
    void allReadsRunWithinTheTime() {
        assertThat(admittedReadsOf(1 << 20)).isEqualTo(READS);
    }

    @Test
    void onlyCheapReadsRunBeyondTheTimeAndSixteenMebibytes() {
        exceedTheTime();
        assertThat(admittedReadsOf(1 << 20)).isEqualTo(16);
        assertThat(admittedReadsOf((64 << 10) + 1)).isZero();
        assertThat(admittedReadsOf(64 << 10)).isEqualTo(READS);
    }

    @Test
    void eachIterationHasItsOwnBudget() {
        for (int iteration = 0; iteration < 2; iteration++) {
            exceedTheTime();
            assertThat(admittedReadsOf(1 << 20)).isEqualTo(16);
            ensemble.advance(Duration.ofSeconds(1));
        }
    }
}
