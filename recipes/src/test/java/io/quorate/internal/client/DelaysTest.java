package io.quorate.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DelaysTest {

    private final List<Runnable> timers = new ArrayList<>();
    private int runs;

    /** Keeps the first task although it throws, as a timer does that cannot start its thread. */
    private final Delays delays = (task, delay) -> {
        timers.add(task);
        if (timers.size() == 1) {
            throw new IllegalStateException("no thread");
        }
        return () -> timers.remove(task);
    };

    @Test
    void taskThatWasScheduledTwiceRunsOnce() {
        delays.scheduleWithRetry(() -> runs++, Duration.ZERO);

        timers.forEach(Runnable::run);

        assertThat(timers).hasSize(2);
        assertThat(runs).isOne();
    }

    @Test
    void taskThatWasScheduledTwiceCanBeCancelled() {
        delays.scheduleWithRetry(() -> runs++, Duration.ZERO).close();

        timers.forEach(Runnable::run);

        assertThat(timers).hasSize(1);
        assertThat(runs).isZero();
    }
}
