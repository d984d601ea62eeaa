package io.quorate.embedded.internal.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.internal.zookeeper.PendingConnections.Limits;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PendingConnectionsTest {

    private static final long SECOND = 1_000_000_000;

    private final PendingConnections<Integer> pendingConnections =
            new PendingConnections<>(new Limits(Duration.ofSeconds(5), 3, 4), connection -> false);

    @Test
    void silentConnectionExpires() {
        assertThat(pendingConnections.add(1, "10.0.0.1", 0)).isEmpty();
        assertThat(pendingConnections.add(2, "10.0.0.1", SECOND)).isEmpty();
        assertThat(pendingConnections.add(3, "10.0.0.1", 2 * SECOND)).isEmpty();
        pendingConnections.greet(2);
        assertThat(pendingConnections.expire(5 * SECOND)).isEmpty();
        assertThat(pendingConnections.expire(6 * SECOND + 1)).containsExactly(1);
        pendingConnections.remove(1);
        assertThat(pendingConnections.expire(8 * SECOND)).containsExactly(3);
    }

    @Test
    void oldestLeavesIfThereAreTooMany() {
        for (int i = 1; i <= 3; i++) {
            assertThat(pendingConnections.add(i, "10.0.0." + i, 0)).isEmpty();
        }
        assertThat(pendingConnections.add(4, "10.0.0.4", 0)).contains(1);
    }

    @Test
    void addressIsRefusedAfterManyFailures() {
        for (int i = 0; i < 4; i++) {
            assertThat(pendingConnections.admits("2001:db8:0:1:0:0:0:" + i)).isTrue();
            assertThat(pendingConnections.add(i, "2001:db8:0:1:0:0:0:" + i, 0)).isEmpty();
            pendingConnections.remove(i);
        }
        assertThat(pendingConnections.admits("2001:db8:0:1:0:0:0:5")).isFalse();
        assertThat(pendingConnections.admits("2001:db8:0:2:0:0:0:5")).isTrue();
        assertThat(pendingConnections.expire(SECOND)).isEmpty();
        assertThat(pendingConnections.admits("2001:db8:0:1:0:0:0:5")).isTrue();
        assertThat(pendingConnections.isEmpty()).isFalse();
        assertThat(pendingConnections.expire(2 * SECOND)).isEmpty();
        assertThat(pendingConnections.isEmpty()).isTrue();
    }

    @Test
    void connectionThatHasSentARequestIsNoFailure() {
        for (int i = 0; i < 100; i++) {
            assertThat(pendingConnections.add(i, "10.0.0.1", 0)).isEmpty();
            pendingConnections.greet(i);
            pendingConnections.remove(i);
        }
        assertThat(pendingConnections.admits("10.0.0.1")).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"10.0.0.2, true", "10.0.0.2, false", "10.0.0.1, true"})
    void floodDoesNotPushOutAHandshake(String attacker, boolean silent) {
        PendingConnections<Integer> crowded =
                new PendingConnections<>(PendingConnections.withTls(32 << 20), each -> silent && each != 0);
        assertThat(crowded.add(0, "10.0.0.1", 0)).isEmpty();
        for (int i = 1; i <= 600; i++) {
            assertThat(crowded.add(i, attacker, i).orElse(-1)).isNotZero();
        }
        assertThat(crowded.expire(60 * SECOND))
                .hasSize(crowded.limits().connections())
                .allSatisfy(crowded::remove);
        assertThat(crowded.admits("10.0.0.1")).isTrue();
    }
}
