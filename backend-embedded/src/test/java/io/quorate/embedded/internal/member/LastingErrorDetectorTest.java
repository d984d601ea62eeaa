package io.quorate.embedded.internal.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class LastingErrorDetectorTest {

    private static List<Boolean> errorsAt(long... millis) {
        LastingErrorDetector detector = new LastingErrorDetector(TimeUnit.MILLISECONDS.toNanos(100));
        return LongStream.of(millis)
                .map(TimeUnit.MILLISECONDS::toNanos)
                .mapToObj(detector::add)
                .toList();
    }

    @Test
    void errorsWithinOneTickCountOnce() {
        assertThat(errorsAt(0, 1, 99, 100, 199, 200, 201))
                .containsExactly(false, false, false, false, false, true, true);
    }

    @Test
    void quietMinuteResetsTheCount() {
        assertThat(errorsAt(0, 1_000, 62_000, 120_000, 180_000)).containsExactly(false, false, false, false, true);
    }
}
