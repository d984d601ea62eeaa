package io.quorate.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.internal.client.ScriptedSession;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A session with many holders in one queue needs no list for each ticket, and shares its event loop. */
final class ManyHoldersTest extends ScriptedQueues {

    private static final int MANY = QueueTracker.LONG_QUEUE;
    private static final GrantRule SHARED = queue -> GrantRule.Decision.granted();

    @Test
    void successorIsGrantedAfterOneReadOfItsPredecessor() {
        Recorder next = joinsBehindManyHolders(MANY + 1, SHARED);
        assertThat(next.events).isEmpty();

        session.reads.get(0).complete(Optional.of(lastHolder()));

        assertThat(next.events).containsExactly("granted");
        assertThat(session.listings).isEmpty();
    }

    /** PostgreSQL gives the number of a departed last ticket to the next client, which may be a writer. */
    @Test
    void queueIsListedIfThePredecessorHasLeft() {
        Recorder next = joinsBehindManyHolders(MANY + 1, SHARED);

        session.reads.get(0).complete(Optional.empty());

        assertThat(next.events).isEmpty();
        assertThat(session.listings).hasSize(1);
    }

    @Test
    void queueIsListedIfThePredecessorCannotBeRead() {
        Recorder next = joinsBehindManyHolders(MANY + 1, SHARED);

        session.reads.get(0).completeExceptionally(refused);

        assertThat(next.events).isEmpty();
        assertThat(session.listings).hasSize(1);
    }

    @Test
    void queueIsListedIfAnotherTicketMayBeBetween() {
        Recorder next = joinsBehindManyHolders(MANY + 2, SHARED);

        assertThat(next.events).isEmpty();
        assertThat(session.reads).isEmpty();
        assertThat(session.listings).hasSize(1);
    }

    /** The known tickets may have left, and {@code tryAcquire} must not give up because of them. */
    @Test
    void queueIsListedBeforeATicketHasToWait() {
        Recorder next = joinsBehindManyHolders(MANY + 1, GrantRule.FIRST_ONLY);

        assertThat(next.events).isEmpty();
        assertThat(session.reads).isEmpty();
        assertThat(session.listings).hasSize(1);
    }

    @Test
    void oneTaskOfTheEventLoopGrantsABoundedNumber() {
        live.watchSetting(QUEUE, SETTING);
        List<Recorder> waiters =
                IntStream.range(0, 200).mapToObj(i -> join(QUEUE, BY_SETTING)).toList();
        // The last ticket arrives first, so that one list places all the others.
        for (int i = 200; i >= 1; i--) {
            session.ticket(i - 1, QUEUE, i, IntStream.range(1, i).toArray());
            if (i == 200) {
                session.listed(0, QUEUE, IntStream.rangeClosed(1, 200).toArray());
            }
        }
        session.atOnce = false;

        session.noTerms(SETTING);
        assertThat(owned).hasSize(64);

        session.runTasks();
        assertThat(waiters).allSatisfy(waiter -> assertThat(waiter.events).endsWith("granted"));
        assertThat(owned).extracting(GrantedTicket::token).isSorted();
    }

    private Recorder joinsBehindManyHolders(int sequence, GrantRule rule) {
        for (int i = 1; i <= MANY; i++) {
            join(QUEUE, SHARED);
            session.ticket(i - 1, QUEUE, i, IntStream.range(1, i).toArray());
        }
        assertThat(owned).hasSize(MANY);
        Recorder next = join(QUEUE, rule);
        session.ticket(MANY, QUEUE, sequence);
        return next;
    }

    private static Entry lastHolder() {
        return new Entry(
                ScriptedSession.place(QUEUE, MANY).key(), Bytes.EMPTY, 1, 1, ScriptedSession.ID, Instant.EPOCH);
    }
}
