package io.quorate.job;

import static io.quorate.job.JobSteps.EACH_HOUR;
import static io.quorate.job.JobSteps.EACH_MINUTE;
import static io.quorate.job.JobSteps.NOON;
import static io.quorate.job.JobSteps.at;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FingerprintsTest {

    /** Returns a lambda that is due each minute, except in a period. */
    private static Schedule without(Instant from, Instant until) {
        return after -> EACH_MINUTE.next(after).map(due -> due.isBefore(from) || due.isAfter(until) ? due : until);
    }

    /** Returns a lambda that fails for instants after tomorrow. */
    private static Schedule withShortCalendar(Schedule schedule) {
        return after -> {
            if (after.isAfter(NOON.plus(Duration.ofDays(1)))) {
                throw new IllegalArgumentException("the calendar ends here");
            }
            return schedule.next(after);
        };
    }

    private static boolean isSame(Schedule one, Schedule other) {
        return new Fingerprints(one).matches(new Fingerprints(other).at(NOON), NOON);
    }

    @ParameterizedTest
    @CsvSource({"PT10M, PT1M", "P3DT5H, PT2H", "P30D, P1D"})
    void lambdaWithAGapIsAnotherSchedule(Duration start, Duration length) {
        assertThat(isSame(without(NOON.plus(start), NOON.plus(start).plus(length)), EACH_MINUTE))
                .isFalse();
    }

    @Test
    void lambdaWhoseCalendarEndsSoonIsRecognised() {
        assertThat(isSame(withShortCalendar(EACH_MINUTE), withShortCalendar(EACH_MINUTE)))
                .isTrue();
        assertThat(isSame(withShortCalendar(EACH_MINUTE), withShortCalendar(EACH_HOUR)))
                .isFalse();
    }

    /** Entries store the fingerprint. If it changed, an upgraded job would not catch up on its missed runs. */
    @Test
    void fingerprintIsTheSameInEachRelease() {
        assertThat(new Fingerprints(Schedule.every(Duration.ofMillis(1_001))).at(NOON))
                .isEqualTo("e59f88b197218a50/2df4e316-52e6-31df-90a3-bc9ea546669b");
    }

    @Test
    void onlyRecentFingerprintsAreCached() {
        AtomicInteger calls = new AtomicInteger();
        Fingerprints fingerprints = new Fingerprints(after -> {
            calls.incrementAndGet();
            return EACH_MINUTE.next(after);
        });
        String first = fingerprints.at(NOON);
        fingerprints.at(at(1, 0));

        calls.set(0);
        assertThat(fingerprints.at(NOON)).isEqualTo(first);
        assertThat(calls).hasValue(0);

        IntStream.range(2, 50).forEach(minute -> fingerprints.at(at(minute, 0)));
        calls.set(0);
        assertThat(fingerprints.at(NOON)).isEqualTo(first);
        assertThat(calls).hasPositiveValue();
    }
}
