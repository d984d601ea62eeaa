package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class PollScheduleTest {

    private long nanos;

    private int polls(PollSchedule schedule, int millis) {
        int count = 0;
        for (int i = 0; i < millis; i++) {
            nanos += 1_000_000;
            count += schedule.tryPoll() ? 1 : 0;
        }
        return count;
    }

    @Test
    void idleClientPollsOnceASecondUntilItIsActive() {
        PollSchedule schedule = new PollSchedule(() -> nanos, Duration.ofMillis(50));
        assertThat(polls(schedule, 500)).isEqualTo(10);
        assertThat(polls(schedule, 9_500)).isEqualTo(28);
        assertThat(polls(schedule, 60_000)).isEqualTo(60);

        schedule.onActivity();

        assertThat(polls(schedule, 500)).isEqualTo(10);
    }

    @Test
    void intervalAboveASecondIsKept() {
        assertThat(polls(new PollSchedule(() -> nanos, Duration.ofSeconds(5)), 60_000))
                .isEqualTo(12);
    }
}
