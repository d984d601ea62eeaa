package io.quorate.breaker;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.breaker.BackendHealth.Sign;
import io.quorate.breaker.CircuitBreaker.CallCounts;
import org.junit.jupiter.api.Test;

/** The counts by which a guard judges its backend. */
final class OperationWindowTest {

    private static final long SECOND = 1_000_000_000;
    private static final long START = 100 * SECOND;

    private final OperationWindow window = new OperationWindow(2 * SECOND, 10 * SECOND, START);

    @Test
    void unansweredOperationIsSlowOnceItsTimeIsSurelyOver() {
        OperationWindow.Bucket bucket = window.advance(START);
        for (int i = 0; i < 6; i++) {
            bucket.begin();
        }

        assertThat(bucket.end(Sign.ANSWERED, false)).isFalse();
        assertThat(bucket.end(Sign.NOTHING, false)).isFalse();
        assertThat(bucket.end(Sign.NOTHING, true)).isTrue();
        assertThat(bucket.end(Sign.FAILED, false)).isTrue();

        assertThat(window.counts(START + 3 * SECOND - 1)).isEqualTo(new CallCounts(3, 1, 1));
        assertThat(window.counts(START + 3 * SECOND)).isEqualTo(new CallCounts(5, 1, 3));
    }

    @Test
    void operationsLeaveTheWindowWithTheirSecond() {
        for (long begun : new long[] {0, SECOND - 1, SECOND}) {
            window.advance(START + begun).begin();
        }

        assertThat(window.counts(START + 10 * SECOND - 1).calls()).isEqualTo(3);
        assertThat(window.counts(START + 10 * SECOND).calls()).isEqualTo(1);
        assertThat(window.counts(START + 11 * SECOND).calls()).isZero();
    }

    @Test
    void cancelledOperationIsNoSuccess() {
        OperationWindow.Bucket bucket = window.advance(START);
        bucket.begin();

        bucket.end(Sign.NOTHING, false);

        assertThat(window.counts(START)).isEqualTo(CallCounts.NONE);
    }
}
