package io.quorate.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.internal.client.ScriptedSession;
import io.quorate.lease.Lease.SuspensionPolicy;
import io.quorate.spi.Ticket;
import io.quorate.spi.WatchBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The queues of a scripted session, and waiters that record their events. */
abstract class ScriptedQueues {

    static final Key QUEUE = Key.of("/locks/orders");

    /** Waits for each ticket ahead, like a caller that needs all permits of a semaphore. */
    static final GrantRule ALL = queue ->
            queue.ahead().isEmpty() ? GrantRule.Decision.granted() : GrantRule.Decision.blockedBy(queue.ahead());

    /** Grants unless the setting exists. */
    static final GrantRule BY_SETTING =
            queue -> queue.setting().isEmpty() ? GrantRule.Decision.granted() : GrantRule.Decision.blockedBy(List.of());

    static final Key SETTING = Key.of("/permits/orders");

    final QuorateException refused = new BackendUnavailableException(
            BackendUnavailableException.Reason.OVERLOADED, "too much is in flight", null);

    final ScriptedSession session = new ScriptedSession();
    final SessionQueues live = SessionQueues.of(session);

    final List<GrantedTicket> owned = new ArrayList<>();

    final class Recorder extends Waiter {

        final List<String> events = new ArrayList<>();

        Recorder(Key queue, GrantRule rule) {
            super(queue, rule);
        }

        @Override
        void hasToWait() {
            events.add("waits");
        }

        @Override
        GrantedTicket own(Ticket granted) {
            GrantedTicket grantedTicket = new GrantedTicket(
                    "a lock",
                    session,
                    granted,
                    SuspensionPolicy.UNTIL_DEADLINE,
                    Runnable::run,
                    ScriptedQueues::withoutWaiting,
                    cause -> {});
            owned.add(grantedTicket);
            return grantedTicket;
        }

        @Override
        void granted(GrantedTicket grantedTicket) {
            events.add("granted");
        }

        @Override
        void removed() {
            events.add("removed");
        }

        @Override
        void failed(QuorateException cause) {
            events.add("failed");
        }
    }

    /** Takes tickets 1 to the given one, which are the first of the queue, and another one without a list. */
    Recorder joinsACrowd(int listed, int unlisted) {
        for (int i = 1; i <= listed; i++) {
            join(QUEUE);
        }
        Recorder last = join(QUEUE);
        for (int i = 1; i <= listed; i++) {
            session.ticket(i - 1, QUEUE, i, IntStream.range(1, i).toArray());
        }
        session.ticket(listed, QUEUE, unlisted);
        return last;
    }

    /** Releases the lease of a ticket, and shows the next one if that is asked for. */
    void handOver(int sequence) {
        owned.get(sequence - 1).closeAsync();
        session.answerDequeues();
        if (session.isWatched(QUEUE, sequence + 1)) {
            session.seen(QUEUE, sequence + 1, true);
        }
    }

    Recorder joinsBehindTwoOthers() {
        Recorder own = join(QUEUE);
        session.ticket(0, QUEUE, 2, 0, 1);
        return own;
    }

    Recorder waitsBehindAnother() {
        Recorder own = join(QUEUE);
        session.ticket(0, QUEUE, 1, 0);
        session.seen(QUEUE, 1, true);
        session.seen(QUEUE, 0, true);
        assertThat(own.events).containsExactly("waits");
        return own;
    }

    Recorder join(Key queue) {
        return join(queue, GrantRule.FIRST_ONLY);
    }

    Recorder join(Key queue, GrantRule rule) {
        Recorder waiter = new Recorder(queue, rule);
        live.join(List.of(waiter), "x", Bytes.EMPTY);
        return waiter;
    }

    static List<WatchBatch.Change> joined(IntStream sequences) {
        return sequences
                .<WatchBatch.Change>mapToObj(each -> new WatchBatch.Change.Joined(ScriptedSession.place(QUEUE, each)))
                .toList();
    }

    void sweepTwice() {
        session.runTimers();
        session.runTimers();
    }

    /** Begins a release, which the script answers later. */
    static void withoutWaiting(Supplier<CompletableFuture<Void>> release) {
        var unused = release.get();
    }
}
