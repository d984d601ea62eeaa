package io.quorate.embedded.internal.transport.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.internal.transport.wire.FrameException;
import io.quorate.embedded.internal.transport.wire.Refusal;
import io.quorate.embedded.internal.transport.wire.RefusedException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The log lines about failed connections. */
class ConnectionFailuresTest {

    private final ConnectionFailures reasons = new ConnectionFailures();

    @Test
    void reasonIsLoggedOncePerMemberWhateverItsMessage() {
        FrameException first = new FrameException(FrameException.Reason.CHECKSUM, "a frame of 70 bytes is damaged");
        FrameException second = new FrameException(FrameException.Reason.CHECKSUM, "a frame of 80 bytes is damaged");
        assertThat(reasons.isNew(1, ConnectionFailures.kind(first))).isTrue();
        assertThat(reasons.isNew(1, ConnectionFailures.kind(second))).isFalse();
        assertThat(reasons.isNew(2, ConnectionFailures.kind(second))).isTrue();
        assertThat(reasons.isNew(1, ConnectionFailures.kind(new RefusedException(Refusal.PROOF, 1, "why"))))
                .isTrue();
        assertThat(reasons.isNew(1, ConnectionFailures.kind(new IOException("any"))))
                .isTrue();
    }

    @Test
    void obstaclesDisappearWhenTheyAreCorrected() {
        assertThat(reasons.misconfigurations(member -> true)).isEmpty();
        reasons.obstructs(3, "it has another key");
        reasons.obstructs(1, "it is another member");
        assertThat(reasons.misconfigurations(member -> true))
                .contains(
                        "cannot connect to member 1: it is another member; cannot connect to member 3: it has another key");
        reasons.isAway(1, "host:1: Connection refused");
        assertThat(reasons.failures()).contains("cannot connect to member 1: host:1: Connection refused");
        assertThat(reasons.misconfigurations(member -> true))
                .contains("cannot connect to member 3: it has another key");
    }

    @Test
    void reasonIsLoggedAgainAfterAStableConnection() {
        assertThat(reasons.isNew(1, "any")).isTrue();
        reasons.forget(1);
        assertThat(reasons.isNew(1, "any")).isTrue();
    }
}
