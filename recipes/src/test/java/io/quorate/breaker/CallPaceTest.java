package io.quorate.breaker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The pause that an instance publishes, and the time for which it stays active. */
final class CallPaceTest {

    private static final long SECOND = 1_000_000_000;

    private final CallPace pace = new CallPace();
    private long now = 1_000 * SECOND;

    @Test
    void instanceIsActiveForTenSecondsAfterItsFirstCall() {
        assertThat(pace.pause(0)).isEqualTo(CallPace.INACTIVE);
        pace.onCalls(now);

        assertThat(pace.pause(now)).isEqualTo(16);
        assertActiveFor(10);
    }

    @ParameterizedTest
    @CsvSource({
        "0, 1, 10, false",
        "2 2 2, 2, 10, false",
        "3 3, 4, 12, false",
        "3 1 1, 4, 12, true",
        "30 1 1 1, 1, 120, false",
        "100, 128, 300, false",
        "30 14 14 14 14 14 14 14 14, 16, 120, true",
        "30 15 15 15 15 15 15 15 15, 16, 60, true"
    })
    void estimatesFollowTheLatestPauses(String pauses, int published, int activeSeconds, boolean isRare) {
        pace.onCalls(now);
        Stream.of(pauses.split(" ", -1)).map(Integer::valueOf).forEach(this::callAfter);

        assertThat(pace.pause(now)).isEqualTo(published);
        assertThat(pace.isRare()).isEqualTo(isRare);
        assertActiveFor(activeSeconds);
    }

    @Test
    void longPauseIsRememberedForFiveMinutes() {
        pace.onCalls(now);
        callAfter(30);
        for (int i = 0; i < 300; i++) {
            callAfter(1);
        }
        assertActiveFor(120);

        callAfter(1);

        assertActiveFor(10);
    }

    @Test
    void pauseGrowsWhileNoCallArrives() {
        pace.onCalls(now);
        callAfter(1);

        assertThat(pace.pause(now + 5 * SECOND)).isEqualTo(8);
    }

    private void callAfter(int seconds) {
        now += seconds * SECOND;
        pace.onCalls(now);
    }

    private void assertActiveFor(int seconds) {
        assertThat(pace.pause(now + (seconds - 1) * SECOND)).isLessThan(CallPace.INACTIVE);
        assertThat(pace.pause(now + seconds * SECOND)).isEqualTo(CallPace.INACTIVE);
    }
}
