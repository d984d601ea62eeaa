package io.quorate.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Subscription;
import io.quorate.spi.SessionState;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class SessionTimerTest {

    private final ScriptedSession session = new ScriptedSession();
    private int runs;

    private Subscription start() {
        return SessionTimer.start(session, () -> runs++, Duration.ofSeconds(1));
    }

    @Test
    void taskRunsOnceAfterItsDelay() {
        start();
        session.becomes(SessionState.SUSPENDED);
        assertThat(runs).isZero();

        session.runTimers();

        assertThat(runs).isOne();
        assertThat(session.stateListeners).isEmpty();
    }

    @Test
    void taskRunsIfTheSessionEndsOrHasEnded() {
        start();
        session.becomes(SessionState.EXPIRED);
        assertThat(runs).isOne();

        start();

        assertThat(runs).isEqualTo(2);
        assertThat(session.timers).isEmpty();
    }

    @Test
    void taskRunsIfTheEventLoopRejectsTheTimer() {
        session.isStopped = true;

        start();

        assertThat(runs).isOne();
    }

    @Test
    void closedTimerLeavesNothing() {
        start().close();

        assertThat(session.timers).isEmpty();
        assertThat(session.stateListeners).isEmpty();
        assertThat(runs).isZero();
    }
}
