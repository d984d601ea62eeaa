package io.quorate.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.AccessDeniedException;
import io.quorate.Key;
import io.quorate.internal.client.ScriptedSession;
import io.quorate.spi.SessionState;
import io.quorate.spi.WatchBatch;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when a session's watches begin and end, their limits and failures, and reports that arrive late. */
final class QueueTrackerTest extends ScriptedQueues {

    @Test
    void queueIsWatchedAsAWholeAboveEightBlockers() {
        joinsBehindNine(ALL);
        session.tellOfAll(QUEUE, true, joined(IntStream.range(0, 9)));
        assertThat(session.watched).containsOnlyKeys(QUEUE, key(9));

        session.tellOfAll(QUEUE, false, List.of(new WatchBatch.Change.Left(ScriptedSession.place(QUEUE, 0))));

        assertThat(session.watched).hasSize(9).doesNotContainKey(QUEUE);
        assertThat(session.listings).isEmpty();
    }

    @Test
    void olderWatchOnTheQueueDoesNotProveALaterTicket() {
        GrantRule behindOthers = queue -> queue.ahead().size() < 9 ? GrantRule.Decision.granted() : ALL.evaluate(queue);
        Recorder first = joinsBehindNine(behindOthers);
        Recorder deleted = join(QUEUE, behindOthers);
        session.ticket(1, QUEUE, 10, IntStream.range(0, 10).toArray());

        session.tellOfAll(QUEUE, true, joined(IntStream.of(9)));
        session.absent(QUEUE, 10);

        assertThat(first.events).containsExactly("waits", "granted");
        assertThat(deleted.events).containsExactly("waits", "removed");
    }

    @Test
    void waiterFailsWithTheQueuesWatchAndTheNextOneWatchesAgain() {
        Recorder own = joinsBehindNine(ALL);

        session.watchEnds(QUEUE, refused);
        assertThat(own.events).containsExactly("waits", "failed");
        assertThat(session.dequeued).containsExactly(key(9));

        join(QUEUE, ALL);
        session.ticket(1, QUEUE, 10, IntStream.range(0, 9).toArray());
        assertThat(session.watched).containsKey(QUEUE);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void waiterThatLosesOneWatchFailsAndEndsTheOthers(int unwatched) {
        Recorder own = join(QUEUE, ALL);
        session.ticket(0, QUEUE, 2, 0, 1);

        session.watchEnds(key(unwatched), refused);

        assertThat(own.events).containsExactly("waits", "failed");
        assertThat(session.dequeued).containsExactly(key(2));
        assertThat(session.watched).isEmpty();
    }

    @Test
    void unreadableBlockerIsPolledUntilTheWaiterLeaves() {
        Recorder own = waitsBehindAnother();
        session.watchEnds(key(0), new AccessDeniedException("no right", null));
        session.runTimers();
        session.listed(0, QUEUE, 0, 1);

        live.leave(own);
        session.runTimers();

        assertThat(session.listings).hasSize(1);
    }

    @Test
    void holderAndTheSixteenOldestWaitersAreWatched() {
        joinsACrowd(8, 9);
        for (int i = 10; i <= 20; i++) {
            join(QUEUE);
            session.ticket(i - 1, QUEUE, i);
        }

        sweepTwice();

        assertThat(live.sizeOf(QUEUE)).isEqualTo(20);
        assertThat(session.watched)
                .containsOnlyKeys(IntStream.rangeClosed(1, 17)
                        .mapToObj(QueueTrackerTest::key)
                        .toList());
        assertThat(session.timers).as("the sweep and the holder's deadline").hasSize(2);
    }

    @Test
    void grantShortensTheDelayOfTheWatch() {
        joinsBehindTwoOthers();

        session.gone(QUEUE, 1, 2);

        assertThat(session.delays).containsSubsequence(Duration.ofMillis(100), Duration.ofMillis(10));
        assertThat(session.timers)
                .as("the sweep, the holder's deadline and the watch")
                .hasSize(3);
    }

    @Test
    void ticketIsNotWatchedDuringItsRemoval() {
        join(QUEUE);
        session.ticket(0, QUEUE, 0);

        owned.get(0).close();
        session.runTimers();

        assertThat(session.watched).isEmpty();
    }

    @Test
    void listingFromBeforeADepartureProvesNoTicket() {
        Recorder last = joinsACrowd(8, 9);
        IntStream.rangeClosed(1, 7).forEach(this::handOver);
        owned.get(7).close();
        session.answerDequeues();

        session.listed(0, QUEUE, 8, 9);
        assertThat(last.events).as("an operator may have deleted it since").containsExactly("waits");

        session.seen(QUEUE, 9, true);
        assertThat(last.events).containsExactly("waits", "granted");
    }

    @Test
    void ticketWithoutAListIsFoundDeletedByALaterList() {
        Recorder deleted = joinsACrowd(8, 9);
        handOver(1);

        join(QUEUE);
        session.ticket(9, QUEUE, 10, IntStream.rangeClosed(2, 8).toArray());

        assertThat(deleted.events).containsExactly("waits", "removed");
    }

    @Test
    void ticketThatIsReleasedAtOnceIsNeverWatched() {
        Recorder own = join(QUEUE);
        session.ticket(0, QUEUE, 0);

        CompletableFuture<Void> given = owned.get(0).closeAsync();
        session.answerDequeues();
        session.runTimers();

        assertThat(own.events).containsExactly("granted");
        assertThat(given).isCompleted();
        assertThat(session.watched).isEmpty();
        assertThat(live.sizeOf(QUEUE)).isZero();
    }

    @Test
    void ticketIsNotWatchedOnTheTimerOfAnEarlierOne() {
        join(QUEUE);
        session.ticket(0, QUEUE, 0);
        CompletableFuture<Void> given = owned.get(0).closeAsync();
        session.answerDequeues();
        join(QUEUE);
        session.ticket(1, QUEUE, 1);

        session.runTimers();
        assertThat(session.watched).as("it is new").isEmpty();

        session.runTimers();
        assertThat(session.isWatched(QUEUE, 1)).isTrue();
        assertThat(given).isCompleted();
    }

    @Test
    void waitingTicketDoesNotInheritTheShortDelayOfAReleasedOne() {
        join(QUEUE);
        session.ticket(0, QUEUE, 0);
        assertThat(session.delays).contains(Duration.ofMillis(10));
        CompletableFuture<Void> given = owned.get(0).closeAsync();
        session.answerDequeues();
        join(QUEUE);
        session.ticket(1, QUEUE, 3, 1, 2);

        session.runTimers();

        assertThat(given).isCompleted();
        assertThat(session.isWatched(QUEUE, 3)).isFalse();
        assertThat(session.delays).endsWith(Duration.ofMillis(100)).containsOnlyOnce(Duration.ofMillis(10));
    }

    @Test
    void waitingTicketIsWatchedBeforeItsBlocker() {
        Recorder own = join(QUEUE);
        session.ticket(0, QUEUE, 1, 0);

        assertThat(own.events).containsExactly("waits");
        assertThat(session.watched.keySet())
                .as("a ticket that was deleted is reported before its grant")
                .containsExactly(
                        ScriptedSession.place(QUEUE, 1).key(),
                        ScriptedSession.place(QUEUE, 0).key());
    }

    @Test
    void ticketThatIsReadAnywayIsNotWatchedForAWhile() {
        Recorder own = joinsBehindTwoOthers();
        assertThat(session.isWatched(QUEUE, 2)).isFalse();

        session.gone(QUEUE, 1);
        session.listed(0, QUEUE, 2);

        assertThat(own.events).containsExactly("waits", "granted");
        assertThat(session.isWatched(QUEUE, 2)).isFalse();
    }

    @Test
    void ticketThatWaitsForLongIsWatched() {
        Recorder own = joinsBehindTwoOthers();
        session.runTimers();
        assertThat(session.isWatched(QUEUE, 2)).isTrue();

        session.gone(QUEUE, 2);
        assertThat(own.events).containsExactly("waits", "removed");
    }

    @Test
    void ticketsAreWatchedAsSoonAsTheConnectionIsLost() {
        joinsBehindTwoOthers();
        session.becomes(SessionState.SUSPENDED);

        assertThat(session.isWatched(QUEUE, 2)).isTrue();
    }

    @Test
    void ticketWithoutAListIsWatchedAfterAWhile() {
        for (int i = 1; i <= 9; i++) {
            join(QUEUE);
        }
        for (int i = 1; i <= 8; i++) {
            session.ticket(i - 1, QUEUE, i, IntStream.range(1, i).toArray());
        }
        session.runTimers();

        session.ticket(8, QUEUE, 9);
        session.runTimers();

        assertThat(session.isWatched(QUEUE, 9)).isTrue();
    }

    @Test
    void ticketIsWatchedForAsLongAsItIsWaitedWithOrHeld() {
        Recorder own = waitsBehindAnother();
        sweepTwice();
        assertThat(session.isWatched(QUEUE, 1)).as("a ticket waits").isTrue();

        session.gone(QUEUE, 0);
        assertThat(own.events).containsExactly("waits", "granted");
        sweepTwice();
        assertThat(session.isWatched(QUEUE, 1)).as("a lease is held").isTrue();

        session.gone(QUEUE, 1);
        assertThat(session.watched).as("the queue is empty").isEmpty();
    }

    @Test
    void watchesEndWhenTheirWaiterLeaves() {
        Recorder waiter = join(QUEUE);
        session.ticket(0, QUEUE, 1, 0);
        assertThat(session.watched).hasSize(2);

        live.leave(waiter);

        assertThat(session.watched).isEmpty();
        assertThat(session.dequeued).hasSize(1);
    }

    private Recorder joinsBehindNine(GrantRule rule) {
        Recorder own = join(QUEUE, rule);
        session.ticket(0, QUEUE, 9, IntStream.range(0, 9).toArray());
        return own;
    }

    private static Key key(int sequence) {
        return ScriptedSession.place(QUEUE, sequence).key();
    }
}
