package io.quorate.breaker;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The limits on the entries of one client's breakers. */
final class EntryQuotaTest {

    private final EntryQuota quota = new EntryQuota();

    @Test
    void healthyServicesLeaveRoomForThoseThatFail() {
        assertThat(reserve("/healthy", false)).isEqualTo(100);
        assertThat(reserve("/failing", true)).isEqualTo(100);

        quota.settle(Key.of("/healthy/0"), false);
        assertThat(reserve("/later", true)).isOne();
        quota.forgetWindows();
        assertThat(reserve("/failing", true)).isEqualTo(200);
    }

    @Test
    void openBreakerMayChangeItsStateAtTheLimit() {
        for (int i = 0; i < EntryQuota.LIMIT; i++) {
            quota.setOpen(Key.of("/open/" + i), true);
        }

        assertThat(quota.mayOpen(Key.of("/open/0"))).isTrue();
        assertThat(quota.mayOpen(Key.of("/other"))).isFalse();
        quota.setOpen(Key.of("/open/0"), false);
        assertThat(quota.mayOpen(Key.of("/other"))).isTrue();
    }

    private long reserve(String parent, boolean isUrgent) {
        return IntStream.range(0, 300)
                .filter(i -> quota.reserve(Key.of(parent + "/" + i), isUrgent))
                .count();
    }
}
