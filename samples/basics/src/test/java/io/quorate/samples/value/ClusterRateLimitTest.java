package io.quorate.samples.value;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.value.ValueCodec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class ClusterRateLimitTest {

    private static final String NAME = "partner-api";

    private final AtomicLong second = new AtomicLong(1_000);

    @Test
    void threadsOfTwoClientsShareThePermitsOfEachSecond() throws Exception {
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1).start();
                Quorate a = Quorate.open(ensemble.backend());
                Quorate b = Quorate.open(ensemble.backend())) {
            List<ClusterRateLimit> limits = List.of(limit(a, 100, 0), limit(b, 100, 0));

            assertThat(grantedToThreads(limits)).isEqualTo(100);
            second.incrementAndGet();
            assertThat(grantedToThreads(limits)).isEqualTo(100);
        }
    }

    @Test
    void clockThatIsBehindGrantsNoExtraPermits() throws InterruptedException {
        try (Quorate quorate = Quorate.open("embedded:")) {
            ClusterRateLimit punctual = limit(quorate, 2, 0);
            ClusterRateLimit behind = limit(quorate, 2, -5);

            assertThat(List.of(punctual.tryAcquire(), behind.tryAcquire(), punctual.tryAcquire(), behind.tryAcquire()))
                    .containsExactly(true, true, false, false);
        }
    }

    @Test
    void clockThatIsAheadHoldsTheOthersBack() throws InterruptedException {
        try (Quorate quorate = Quorate.open("embedded:")) {
            ClusterRateLimit punctual = limit(quorate, 1, 0);
            assertThat(limit(quorate, 1, 5).tryAcquire()).isTrue();

            second.addAndGet(5);
            assertThat(punctual.tryAcquire()).isFalse();
            second.incrementAndGet();
            assertThat(punctual.tryAcquire()).isTrue();
        }
    }

    @Test
    void onlyTheFirstRefusalOfASecondWrites() throws InterruptedException {
        try (Quorate quorate = Quorate.open("embedded:")) {
            ClusterRateLimit limit = limit(quorate, 1, 0);

            assertThat(granted(limit)).isOne();

            assertThat(quorate.atomicValue(NAME, ValueCodec.text(), "").get()).isEqualTo("1000 2");
        }
    }

    private ClusterRateLimit limit(Quorate quorate, int permits, int clockError) {
        return new ClusterRateLimit(quorate, NAME, permits, () -> Instant.ofEpochSecond(second.get() + clockError));
    }

    private static int grantedToThreads(List<ClusterRateLimit> limits) throws Exception {
        List<Callable<Integer>> callers = new ArrayList<>();
        for (int i = 0; i < 24; i++) {
            limits.forEach(limit -> callers.add(() -> granted(limit)));
        }
        ExecutorService threads = Executors.newFixedThreadPool(callers.size());
        try {
            int sum = 0;
            for (Future<Integer> caller : threads.invokeAll(callers)) {
                sum += caller.get();
            }
            return sum;
        } finally {
            threads.shutdownNow();
        }
    }

    private static int granted(ClusterRateLimit limit) throws InterruptedException {
        int granted = 0;
        for (int i = 0; i < 10; i++) {
            granted += limit.tryAcquire() ? 1 : 0;
        }
        return granted;
    }
}
