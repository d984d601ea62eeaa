package io.quorate.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.AccessDeniedException;
import io.quorate.SessionExpiredException;
import io.quorate.internal.client.ScriptedSession;
import io.quorate.spi.SessionState;
import io.quorate.spi.WatchBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests when a ticket is granted, one interleaving at a time. */
final class LocalQueueTest extends ScriptedQueues {

    @Test
    void handOverFromTheOnlyOneAheadCostsNoRequest() {
        Recorder own = waitsBehindAnother();
        session.gone(QUEUE, 0);

        assertThat(own.events).containsExactly("waits", "granted");
        assertThat(session.listings).isEmpty();
        assertThat(session.reads).isEmpty();
    }

    @Test
    void earlierHandOverCostsTheNextTicketNoReading() {
        waitsBehindAnother();
        session.gone(QUEUE, 0);
        CompletableFuture<Void> given = owned.get(0).closeAsync();
        session.answerDequeues();

        Recorder again = join(QUEUE);
        session.ticket(1, QUEUE, 3, 2);
        assertThat(session.listings).as("the ticket came with a list").isEmpty();
        session.gone(QUEUE, 2);

        assertThat(given).isCompleted();
        assertThat(again.events).containsExactly("waits", "granted");
    }

    @Test
    void listThatIsOlderThanADepartureBlocksNoTicket() {
        waitsBehindAnother();
        Recorder second = join(QUEUE);
        session.gone(QUEUE, 0);
        CompletableFuture<Void> given = owned.get(0).closeAsync();
        session.answerDequeues();

        session.ticket(1, QUEUE, 2, 0, 1);
        session.absent(QUEUE, 1);
        session.listed(0, QUEUE, 2);

        assertThat(given).isCompleted();
        assertThat(second.events).containsExactly("waits", "granted");
    }

    @Test
    void turnIsGrantedWithoutWaitingForTheWatchOnTheTicket() {
        Recorder own = join(QUEUE);
        session.ticket(0, QUEUE, 0);

        assertThat(own.events).containsExactly("granted");
        assertThat(session.watched).as("it may be released in a moment").isEmpty();
        session.runTimers();
        assertThat(session.isWatched(QUEUE, 0))
                .as("the watch is asked for, and has not reported anything yet")
                .isTrue();
    }

    @Test
    void ticketFromALaterConnectionIsSeenBeforeItsGrant() {
        Recorder own = join(QUEUE);
        session.becomes(SessionState.SUSPENDED);
        session.becomes(SessionState.CONNECTED);
        session.ticket(0, QUEUE, 1);

        assertThat(own.events).as("the tickets ahead may have left after it").isEmpty();
        session.seen(QUEUE, 1, true);
        assertThat(own.events).containsExactly("granted");
    }

    @Test
    void ticketDeletedBeforeItsArrivalIsNotGranted() {
        Recorder own = join(QUEUE);
        session.becomes(SessionState.SUSPENDED);
        session.becomes(SessionState.CONNECTED);
        session.ticket(0, QUEUE, 1);
        session.absent(QUEUE, 1);

        assertThat(own.events).containsExactly("removed");
    }

    @Test
    void nextOfTheSameSessionIsGrantedWhenTheRemovalIsConfirmed() {
        join(QUEUE);
        session.ticket(0, QUEUE, 0);
        Recorder next = join(QUEUE);
        session.ticket(1, QUEUE, 1, 0);
        session.seen(QUEUE, 1, true);

        CompletableFuture<Void> given = owned.get(0).closeAsync();
        assertThat(next.events).as("the ticket may be there still").containsExactly("waits");
        session.answerDequeues();

        assertThat(given).isCompleted();
        assertThat(next.events).containsExactly("waits", "granted");
    }

    @Test
    void onlyTheNearestAheadIsWatchedAndItsDepartureReadsTheQueueOnce() {
        Recorder own = join(QUEUE);
        session.ticket(0, QUEUE, 3, 0, 1, 2);
        assertThat(session.isWatched(QUEUE, 2)).isTrue();
        assertThat(session.isWatched(QUEUE, 1)).isFalse();

        session.seen(QUEUE, 2, true);
        session.gone(QUEUE, 2);
        assertThat(own.events).as("others may be ahead still").containsExactly("waits");
        session.listed(0, QUEUE, 1, 3);

        assertThat(session.isWatched(QUEUE, 1)).isTrue();
        session.seen(QUEUE, 1, true);
        session.gone(QUEUE, 1);
        assertThat(own.events)
                .as("the reading has shown that no other ticket is ahead")
                .containsExactly("waits", "granted");
        assertThat(session.listings).hasSize(1);
    }

    @Test
    void ticketIsGrantedWithoutAReadingIfTheBackendSaysThatItIsTheFirst() {
        Recorder own = joinsBehindTwoOthers();
        session.gone(QUEUE, 1, 2);

        assertThat(own.events).containsExactly("waits", "granted");
        assertThat(session.listings).isEmpty();
    }

    @Test
    void queueIsReadIfTheBackendSaysThatAnotherTicketIsTheFirst() {
        Recorder own = joinsBehindTwoOthers();
        session.gone(QUEUE, 1, 0);
        assertThat(own.events).containsExactly("waits");
        session.listed(0, QUEUE, 0, 2);

        assertThat(session.isWatched(QUEUE, 0)).isTrue();
        assertThat(own.events).containsExactly("waits");
    }

    @Test
    void ownTicketAheadOfTheFirstOneWasDeleted() {
        Recorder deleted = joinsBehindTwoOthers();
        Recorder next = join(QUEUE);
        session.ticket(1, QUEUE, 3, 0, 1, 2);
        session.gone(QUEUE, 1, 3);

        assertThat(deleted.events).containsExactly("waits", "removed");
        assertThat(next.events).containsExactly("waits", "granted");
    }

    @Test
    void firstTicketThatTheSessionDoesNotKnowGrantsNothing() {
        Recorder own = joinsBehindTwoOthers();
        session.gone(QUEUE, 1, 3);
        assertThat(own.events).containsExactly("waits");
        session.listed(0, QUEUE, 3);

        assertThat(own.events).containsExactly("waits", "removed");
    }

    @Test
    void unwatchedTicketIsSeenBeforeItsGrant() {
        Recorder own = joinsBehindTwoOthers();
        session.gone(QUEUE, 1);
        session.listed(0, QUEUE, 0);

        assertThat(own.events)
                .as("an operator has deleted it unseen, and 0 as well was there still")
                .containsExactly("waits", "removed");
    }

    @Test
    void watchThatWasAskedForTooLateDoesNotVouchForATicket() {
        Recorder own = join(QUEUE);
        session.ticket(0, QUEUE, 1, 0);
        Recorder next = join(QUEUE);
        session.ticket(1, QUEUE, 2, 0, 1);
        session.gone(QUEUE, 0);
        assertThat(own.events).as("it was watched before 0 was").containsExactly("waits", "granted");

        owned.get(0).closeAsync();
        session.answerDequeues();
        assertThat(next.events).as("nothing has shown that it is there").containsExactly("waits");
        session.seen(QUEUE, 2, true);
        assertThat(next.events).containsExactly("waits", "granted");
    }

    @Test
    void predecessorThatHadLeftBeforeItWasWatchedIsNotWaitedFor() {
        Recorder own = join(QUEUE);
        session.ticket(0, QUEUE, 1, 0);

        session.absent(QUEUE, 0);

        assertThat(own.events).containsExactly("waits", "granted");
    }

    @Test
    void staleReadingKeepsTheTicketsAheadOfALaterOne() {
        Recorder first = joinsBehindTwoOthers();
        session.gone(QUEUE, 1);
        Recorder second = join(QUEUE);
        session.ticket(1, QUEUE, 4, 2, 3);
        session.listed(0, QUEUE, 2);
        assertThat(first.events).containsExactly("waits", "granted");
        session.runTimers();

        session.gone(QUEUE, 2);

        assertThat(session.isWatched(QUEUE, 3) || session.listings.size() == 2).isTrue();
        assertThat(second.events)
                .as("3 is ahead, though the reading did not show it")
                .containsExactly("waits");
    }

    @Test
    void ticketsOfDifferentLivesOfTheQueueAreNotCompared() {
        Recorder before = join(QUEUE);
        session.ticketAt(12, 0, QUEUE, Integer.MIN_VALUE + 2, Integer.MIN_VALUE + 1);
        session.gone(QUEUE, Integer.MIN_VALUE + 2);
        assertThat(before.events).as("the whole queue was deleted").containsExactly("waits", "removed");

        Recorder after = join(QUEUE);
        session.ticketAt(14, 1, QUEUE, 1, 0);

        assertThat(after.events)
                .as("0 is ahead, whatever the left-over of the deleted queue is")
                .containsExactly("waits");
        session.gone(QUEUE, 0);
        assertThat(after.events).containsExactly("waits", "granted");
    }

    @Test
    void listOfANewTicketShowsThatAnOlderOneOfTheSessionWasDeleted() {
        Recorder before = join(QUEUE);
        session.ticketAt(10, 0, QUEUE, 5, 4);
        Recorder after = join(QUEUE);
        session.ticketAt(20, 1, QUEUE, 1, 0);

        assertThat(before.events).containsExactly("waits", "removed");
        assertThat(session.isWatched(QUEUE, 5)).isFalse();
        session.gone(QUEUE, 0);
        assertThat(after.events).containsExactly("waits", "granted");
    }

    @Test
    void holderHearsOfTheDeletionOfItsTicketByTheListOfANewerOne() {
        Recorder before = join(QUEUE);
        session.ticketAt(10, 0, QUEUE, 5);
        assertThat(before.events).containsExactly("granted");
        Recorder after = join(QUEUE);
        session.ticketAt(20, 1, QUEUE, 0);

        assertThat(owned.get(0).isHeld()).isFalse();
        assertThat(after.events).containsExactly("granted");
    }

    @Test
    void lateListOfAnOlderTicketRemovesNone() {
        Recorder older = join(QUEUE);
        Recorder newer = join(QUEUE);
        session.ticketAt(20, 1, QUEUE, 2, 0);
        session.ticketAt(10, 0, QUEUE, 7);

        assertThat(older.events).as("it is not in the newer list").containsExactly("removed");
        assertThat(newer.events).containsExactly("waits");
    }

    @Test
    void olderTicketThatArrivesLateIsGrantedFirst() {
        Recorder older = join(QUEUE);
        Recorder newer = join(QUEUE);
        session.ticketAt(20, 1, QUEUE, 2, 0, 1);
        session.ticketAt(10, 0, QUEUE, 1, 0);

        session.gone(QUEUE, 0);

        assertThat(older.events).containsExactly("waits", "granted");
        assertThat(newer.events).containsExactly("waits");
    }

    @Test
    void firstQueueBatchKeepsTheTicketsOfALaterList() {
        Recorder first = join(QUEUE, ALL);
        session.ticket(0, QUEUE, 9, IntStream.range(0, 9).toArray());
        Recorder second = join(QUEUE, ALL);
        session.ticket(1, QUEUE, 11, IntStream.range(0, 11).toArray());

        session.tellOfAll(QUEUE, true, List.of(new WatchBatch.Change.Joined(ScriptedSession.place(QUEUE, 9))));

        assertThat(first.events).containsExactly("waits", "granted");
        assertThat(second.events)
                .as("10 is ahead, though the batch did not show it")
                .containsExactly("waits");
        session.listed(0, QUEUE, 9, 10, 11);
        assertThat(session.isWatched(QUEUE, 10)).isTrue();
    }

    @Test
    void departureReportedBeforeAListIsFoundByAReading() {
        Recorder first = join(QUEUE, ALL);
        session.ticket(0, QUEUE, 10, IntStream.range(0, 10).toArray());
        session.tellOfAll(QUEUE, true, joined(IntStream.rangeClosed(0, 10)));
        Recorder second = join(QUEUE, ALL);
        session.tellOfAll(QUEUE, false, List.of(new WatchBatch.Change.Left(ScriptedSession.place(QUEUE, 0))));

        session.ticket(1, QUEUE, 11, IntStream.rangeClosed(0, 10).toArray());

        assertThat(session.listings).hasSize(1);
        session.listed(0, QUEUE, IntStream.rangeClosed(1, 11).toArray());
        session.tellOfAll(
                QUEUE,
                false,
                IntStream.rangeClosed(1, 9)
                        .<WatchBatch.Change>mapToObj(
                                each -> new WatchBatch.Change.Left(ScriptedSession.place(QUEUE, each)))
                        .toList());
        assertThat(first.events).containsExactly("waits", "granted");
        assertThat(second.events).containsExactly("waits");
    }

    @Test
    void ticketWithoutAListWaitsForAStrangerBetweenOwnTickets() {
        Recorder last = joinsACrowd(8, 10);
        assertThat(last.events).as("others of the session are ahead").containsExactly("waits");

        for (int i = 1; i <= 8; i++) {
            handOver(i);
        }
        assertThat(session.listings).as("the queue is read once").hasSize(1);
        session.listed(0, QUEUE, 9, 10);

        assertThat(last.events).as("9 is another client's").containsExactly("waits");
        session.gone(QUEUE, 9);
        session.seen(QUEUE, 10, true);
        assertThat(last.events).containsExactly("waits", "granted");
    }

    @Test
    void ticketWithoutAListIsFoundDeletedByAReading() {
        Recorder last = joinsACrowd(8, 9);
        for (int i = 1; i <= 8; i++) {
            handOver(i);
        }

        session.listed(0, QUEUE);

        assertThat(last.events).containsExactly("waits", "removed");
    }

    /** If an operator has removed all tickets, the newest one may have left before those for which it waited. */
    @Test
    void ticketThatArrivesDuringAReadingIsCheckedAgain() {
        Recorder older = join(QUEUE);
        Recorder newer = join(QUEUE);
        session.ticket(0, QUEUE, 5, 3, 4);
        session.gone(QUEUE, 4);
        assertThat(session.listings).as("the queue is being read").hasSize(1);
        session.ticket(1, QUEUE, 6, 3, 5);

        session.listed(0, QUEUE);

        assertThat(older.events).containsExactly("waits", "removed");
        assertThat(newer.events).containsExactly("waits");
        session.absent(QUEUE, 6);
        assertThat(newer.events).containsExactly("waits", "removed");
    }

    @Test
    void oneReadingServesAllTicketsWithoutAList() {
        joinsACrowd(8, 9);
        List<Recorder> later = new ArrayList<>();
        for (int i = 10; i <= 30; i++) {
            later.add(join(QUEUE));
            session.ticket(i - 1, QUEUE, i);
        }
        for (int i = 1; i <= 8; i++) {
            handOver(i);
        }
        session.listed(0, QUEUE, IntStream.rangeClosed(9, 30).toArray());
        for (int i = 9; i < 30; i++) {
            handOver(i);
        }

        assertThat(later).allSatisfy(each -> assertThat(each.events).contains("granted"));
        assertThat(session.listings).hasSize(1);
    }

    @Test
    void turnIsNotGrantedWhileTheSessionIsSuspended() {
        Recorder own = waitsBehindAnother();

        session.silently(SessionState.SUSPENDED);
        session.gone(QUEUE, 0);
        assertThat(own.events).containsExactly("waits");

        session.becomes(SessionState.SUSPENDED);
        session.becomes(SessionState.CONNECTED);
        session.seen(QUEUE, 1, false);
        assertThat(own.events).containsExactly("waits", "granted");
    }

    @Test
    void ticketThatWasNotSeenSinceAReconnectionIsGrantedNothing() {
        Recorder own = waitsBehindAnother();
        session.proven = false;
        session.gone(QUEUE, 0);
        assertThat(session.reads).hasSize(1);

        session.becomes(SessionState.SUSPENDED);
        session.becomes(SessionState.CONNECTED);
        session.proven = true;
        session.reads.get(0).complete(Optional.empty());
        assertThat(own.events)
                .as("an operator may have deleted the ticket meanwhile")
                .containsExactly("waits");

        session.gone(QUEUE, 1);
        assertThat(own.events).containsExactly("waits", "removed");
    }

    @Test
    void turnIsNotGrantedBeforeTheSessionIsProven() {
        session.proven = false;
        Recorder own = join(QUEUE);
        session.ticket(0, QUEUE, 0);
        assertThat(own.events).isEmpty();
        assertThat(session.reads).as("one read asks for a proof").hasSize(1);

        session.reads.get(0).complete(Optional.empty());
        assertThat(own.events).as("it came too late to prove anything").isEmpty();
        assertThat(session.reads)
                .as("not at once, because a proof may take time")
                .hasSize(1);
        session.runTimers();
        assertThat(session.reads).as("another read asks").hasSize(2);

        session.proven = true;
        session.reads.get(1).complete(Optional.empty());
        assertThat(own.events).containsExactly("granted");
    }

    @Test
    void proofThatWasRefusedIsAskedForAgain() {
        session.proven = false;
        Recorder own = join(QUEUE);
        session.ticket(0, QUEUE, 0);

        session.reads.get(0).completeExceptionally(refused);
        assertThat(session.reads).as("not at once").hasSize(1);
        session.runTimers();
        assertThat(session.reads).hasSize(2);

        session.proven = true;
        session.reads.get(1).complete(Optional.empty());
        assertThat(own.events).containsExactly("granted");
    }

    @Test
    void readingThatWasRefusedIsRepeated() {
        Recorder own = joinsBehindTwoOthers();
        session.seen(QUEUE, 1, true);
        session.gone(QUEUE, 1);

        session.listings.get(0).completeExceptionally(refused);
        assertThat(session.listings).as("not at once").hasSize(1);
        session.runTimers();
        session.listed(1, QUEUE, 2);

        assertThat(own.events).containsExactly("waits", "granted");
    }

    @Test
    void readingIsNotRepeatedForASessionThatHasEnded() {
        Recorder own = joinsBehindTwoOthers();
        session.seen(QUEUE, 1, true);
        session.gone(QUEUE, 1);
        session.becomes(SessionState.EXPIRED);

        session.listings.get(0).completeExceptionally(new SessionExpiredException(ScriptedSession.ID));
        session.runTimers();

        assertThat(session.listings).hasSize(1);
        assertThat(own.events).containsExactly("waits", "failed");
    }

    @Test
    void ticketIsNotGrantedBeforeTheSettingIsKnown() {
        live.watchSetting(QUEUE, SETTING);
        Recorder own = join(QUEUE, BY_SETTING);
        session.ticket(0, QUEUE, 0);
        assertThat(own.events).isEmpty();

        session.noTerms(SETTING);

        assertThat(own.events).containsExactly("granted");
        assertThat(session.commits).isEmpty();
    }

    @Test
    void deniedReadOfTheTermsFailsAlsoIfTheTicketArrivesLater() {
        live.watchSetting(QUEUE, SETTING);
        Recorder first = join(QUEUE, BY_SETTING);
        Recorder second = join(QUEUE, BY_SETTING);
        session.ticket(0, QUEUE, 0);

        session.watchEnds(SETTING, new AccessDeniedException("the setting are not for you", null));
        session.ticket(1, QUEUE, 1, 0);

        assertThat(first.events).endsWith("failed");
        assertThat(second.events).containsExactly("failed");
        assertThat(session.dequeued)
                .contains(
                        ScriptedSession.place(QUEUE, 0).key(),
                        ScriptedSession.place(QUEUE, 1).key());
    }

    @Test
    void ticketThatIsFoundDeletedIsNotWaitedFor() {
        Recorder own = join(QUEUE);
        session.ticket(0, QUEUE, 1, 0);

        session.absent(QUEUE, 1);

        assertThat(own.events).containsExactly("waits", "removed");
        assertThat(session.watched).as("the queue is empty").isEmpty();
    }

    @Test
    void nothingIsGrantedOnceTheClientCloses() {
        Recorder own = waitsBehindAnother();
        Recorder late = join(QUEUE);

        live.end();
        session.gone(QUEUE, 0);
        session.ticket(1, QUEUE, 2);

        assertThat(own.events).containsExactly("waits", "failed");
        session.becomes(SessionState.CLOSED);
        assertThat(late.events).doesNotContain("granted").contains("failed");
    }
}
