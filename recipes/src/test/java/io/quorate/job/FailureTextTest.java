package io.quorate.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

final class FailureTextTest {

    @Test
    void causeIsNamedOnlyOnce() {
        IOException cause = new IOException("full");

        assertThat(FailureText.of(cause)).isEqualTo("java.io.IOException: full");
        assertThat(FailureText.of(new RuntimeException(cause)))
                .isEqualTo("java.lang.RuntimeException: java.io.IOException: full");
    }

    @Test
    void longMessagesLeaveRoomForTheRootCause() {
        Throwable failure = new RuntimeException("a\n".repeat(500), new IOException("b".repeat(500)));

        assertThat(FailureText.of(failure))
                .hasSizeLessThanOrEqualTo(JobSnapshot.Run.MAX_REASON)
                .startsWith("java.lang.RuntimeException: a")
                .contains("; caused by java.io.IOException: bbb");
    }

    @Test
    void cycleOfCausesEnds() {
        Throwable first = new IOException("first");
        first.initCause(new IOException("second", first));

        assertThat(FailureText.of(first)).startsWith("java.io.IOException: first");
    }
}
