package io.quorate.lease;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.SessionExpiredException;
import io.quorate.internal.client.ScriptedSession;
import io.quorate.spi.Read;
import io.quorate.spi.SessionState;
import io.quorate.spi.WatchBatch;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the queues of a session react to its state, to their settings and to idle time. */
final class SessionQueuesTest extends ScriptedQueues {

    @Test
    void grantAtTheDeadlineWaitsForALinearizableRead() {
        session.nanos = session.provenUntilNanos();
        Recorder own = join(QUEUE);

        session.ticket(0, QUEUE, 0);
        session.runTimers();

        assertThat(own.events).isEmpty();
        assertThat(session.modes).containsExactly(Read.LATEST);
        assertThat(session.isWatched(QUEUE, 0)).isTrue();
    }

    @Test
    void ticketFromASuspendedSessionIsSeenBeforeItsGrant() {
        session.becomes(SessionState.SUSPENDED);
        Recorder own = join(QUEUE);
        session.ticket(0, QUEUE, 1, 0);
        session.becomes(SessionState.CONNECTED);

        session.gone(QUEUE, 0);
        assertThat(own.events).containsExactly("waits");

        session.seen(QUEUE, 1, true);
        assertThat(own.events).containsExactly("waits", "granted");
    }

    @Test
    void leaseIsSuspendedUntilItsTicketIsSeenAgain() {
        waitsBehindAnother();
        session.gone(QUEUE, 0);

        session.becomes(SessionState.SUSPENDED);
        session.becomes(SessionState.CONNECTED);
        assertThat(owned.get(0).state()).isEqualTo(Lease.State.SUSPENDED);

        session.seen(QUEUE, 1, false);
        assertThat(owned.get(0).state()).isEqualTo(Lease.State.HELD);
    }

    @Test
    void watchMayReportTheEndOfTheSessionFirst() {
        waitsBehindAnother();
        session.gone(QUEUE, 0);
        Recorder next = join(QUEUE);
        session.ticket(1, QUEUE, 2, 1);

        session.watchEnds(ScriptedSession.place(QUEUE, 1).key(), new SessionExpiredException(ScriptedSession.ID));
        assertThat(next.events).containsExactly("waits", "failed");

        session.becomes(SessionState.EXPIRED);
        assertThat(owned.get(0).lossCause()).contains(Lease.LossCause.SESSION_EXPIRED);
    }

    @Test
    void sessionThatHasEndedSendsNoRequest() {
        joinsBehindTwoOthers();

        session.silently(SessionState.EXPIRED);
        session.gone(QUEUE, 1);

        assertThat(session.listings).isEmpty();
    }

    @Test
    void ruleMayRefuseATicketWhenItsBlockerLeaves() {
        Recorder own = join(
                QUEUE, queue -> queue.ahead().isEmpty() ? GrantRule.Decision.refused(refused) : ALL.evaluate(queue));
        session.ticket(0, QUEUE, 1, 0);

        session.gone(QUEUE, 0);

        assertThat(own.events).containsExactly("waits", "failed");
        assertThat(session.dequeued).hasSize(1);
    }

    @Test
    void settingRefusesWaitersBehindTheFirstAtOnce() {
        GrantRule tooLarge =
                queue -> queue.setting().isPresent() ? GrantRule.Decision.refused(refused) : ALL.evaluate(queue);
        live.watchSetting(QUEUE, SETTING);
        session.noTerms(SETTING);
        Recorder first = waitsBehindAnother();
        Recorder before = join(QUEUE, tooLarge);
        session.ticket(1, QUEUE, 2, 0, 1);

        session.termsAre(SETTING, "1");
        Recorder after = join(QUEUE, tooLarge);
        session.ticket(2, QUEUE, 3, 0, 1, 2);

        assertThat(first.events).containsExactly("waits");
        assertThat(before.events).containsExactly("waits", "failed");
        assertThat(after.events).containsExactly("failed");
        assertThat(session.dequeued).hasSize(2);
    }

    /** A try would never return without this notification. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void waiterLearnsFromTheSettingThatItHasToWait(boolean isValid) {
        live.watchSetting(QUEUE, SETTING);
        Recorder own = join(
                QUEUE,
                queue -> queue.setting().isPresent() && isValid
                        ? ALL.evaluate(queue)
                        : GrantRule.Decision.blockedBy(List.of()));
        session.ticket(0, QUEUE, 1, 0);
        assertThat(own.events).isEmpty();

        session.termsAre(SETTING, "1");

        assertThat(own.events).containsExactly("waits");
    }

    @Test
    void deletedSettingLetsTheWaiterIn() {
        live.watchSetting(QUEUE, SETTING);
        session.termsAre(SETTING, "0");
        Recorder own = join(QUEUE, BY_SETTING);
        session.ticket(0, QUEUE, 0);
        assertThat(own.events).containsExactly("waits");

        requireNonNull(session.watched.get(SETTING))
                .onBatch(new WatchBatch(9, false, false, List.of(new WatchBatch.Change.Removed(SETTING))));

        assertThat(own.events).containsExactly("waits", "granted");
    }

    @Test
    void idleQueueEndsWithTheSecondSweep() {
        live.watchSetting(QUEUE, SETTING);

        session.runTimers();
        assertThat(session.watched).hasSize(1);
        session.runTimers();

        assertThat(session.watched).isEmpty();
        assertThat(session.timers).isEmpty();
    }

    @Test
    void queueIsKeptWhileItsTicketIsUnderWay() {
        join(QUEUE);
        sweepTwice();
        session.ticket(0, QUEUE, 0);

        live.end();

        assertThat(owned.get(0).lossCause()).contains(Lease.LossCause.SESSION_CLOSED);
    }

    @Test
    void onlyTheOldestIdleQueuesAreDroppedEarly() {
        waitsBehindAnother();
        Key oldest = Key.of("/locks/oldest");
        Recorder left = join(oldest);
        session.ticket(1, oldest, 1, 0);
        live.leave(left);
        for (int i = 0; i < 64; i++) {
            live.watchSetting(Key.of("/locks/" + i), Key.of("/permits/" + i));
        }

        join(Key.of("/locks/newest"));

        assertThat(live.sizeOf(oldest)).isZero();
        assertThat(live.sizeOf(QUEUE)).isEqualTo(2);
        assertThat(session.watched).hasSize(64 + 2);
    }

    @Test
    void waiterThatLeavesDuringASuspensionRemovesItsTicket() {
        Recorder own = waitsBehindAnother();
        session.becomes(SessionState.SUSPENDED);

        live.leave(own);
        live.leave(own);

        assertThat(session.dequeued).hasSize(1);
    }

    @Test
    void ticketThatArrivesAfterItsWaiterHasLeftIsRemoved() {
        LocalQueue queue = new LocalQueue(session, QUEUE);
        Recorder own = new Recorder(QUEUE, ALL);
        queue.expect(own, session.enqueue(QUEUE, "x", null), true);
        queue.leave(own);

        session.ticket(0, QUEUE, 1, 0);

        assertThat(session.dequeued).hasSize(1);
        assertThat(own.events).isEmpty();
    }
}
