package io.quorate.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.internal.client.ScriptedSession;
import io.quorate.internal.client.TestContext;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.GrantRule.Decision;
import io.quorate.lease.Lease.SuspensionPolicy;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeRoots;
import io.quorate.spi.Listing;
import io.quorate.spi.QueueEntry;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.Ticket;
import io.quorate.support.Full;
import java.lang.ref.WeakReference;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Callers that give up, again and again, leave nothing in the client's memory that grows with their number. */
@Full
final class GivenUpTest {

    private static final Key QUEUE = Key.of("/locks/orders");
    private static final int TIMES = 10_000;

    /** How many of the last attempts may be remembered until the next one comes. */
    private static final int REMEMBERED = 8;

    private final ScriptedSession session = new ScriptedSession();
    private CompletableFuture<Session> opened = CompletableFuture.completedFuture(session);
    private final RecipeContext context = TestContext.on(
            new OneSession(session, () -> opened), SessionOptions.builder("a").build());
    private final List<WeakReference<?>> traces = new ArrayList<>();

    @AfterEach
    void nothingIsLeft() {
        assertThat(traces).hasSizeGreaterThanOrEqualTo(TIMES);
        long left = countLeft();
        for (int i = 0; i < 10 && left > REMEMBERED; i++) {
            System.gc();
            left = countLeft();
        }
        assertThat(left).isLessThanOrEqualTo(REMEMBERED);
        // Looked at last, so that the client itself cannot have been collected.
        assertThat(context.isClosed()).isFalse();
    }

    private long countLeft() {
        return traces.stream().filter(trace -> trace.get() != null).count();
    }

    private <T> T traced(T object) {
        traces.add(new WeakReference<>(object));
        return object;
    }

    private Acquisition<String> acquisition(GrantRule rule, boolean onlyAtOnce) {
        return acquisition(rule, onlyAtOnce, grantedTickets -> "granted");
    }

    private <T> Acquisition<T> acquisition(
            GrantRule rule, boolean onlyAtOnce, Function<Optional<List<GrantedTicket>>, T> toResult) {
        TicketSpec claim = new TicketSpec(
                "orders",
                "a lock",
                List.of(QUEUE),
                "x",
                Bytes.EMPTY,
                rule,
                null,
                SuspensionPolicy.UNTIL_DEADLINE,
                false);
        return new Acquisition<>(context, claim, onlyAtOnce, Runnable::run, WaitQueue.Observer.NONE, toResult);
    }

    /** Drops what the script itself remembers. */
    private void forgetTheScript() {
        session.answerDequeues();
        session.enqueued.clear();
        session.dequeued.clear();
        session.listings.clear();
        session.reads.clear();
    }

    @Test
    void waitersThatLeaveTheQueueLeaveNothing() {
        for (int i = 0; i < TIMES; i++) {
            CompletableFuture<String> result =
                    traced(acquisition(GrantRule.FIRST_ONLY, false).begin());
            QueueEntry holder = ScriptedSession.place(QUEUE, 1);
            QueueEntry mine = traced(ScriptedSession.place(QUEUE, 10 + i));
            session.enqueued.get(0).complete(new Ticket(QUEUE, mine, 100 + i, ScriptedSession.ID, List.of(holder)));
            assertThat(result).isNotDone();

            result.cancel(false);

            assertThat(session.dequeued).containsExactly(mine.key());
            forgetTheScript();
        }
    }

    @Test
    void waitersThatGiveUpBeforeTheirTicketArrivesLeaveNothing() {
        for (int i = 0; i < TIMES; i++) {
            traced(acquisition(GrantRule.FIRST_ONLY, false).begin()).cancel(false);
            forgetTheScript();
        }
    }

    @Test
    void waitersThatGiveUpBeforeThereIsASessionLeaveNothing() {
        opened = new CompletableFuture<>();
        for (int i = 0; i < TIMES; i++) {
            traced(acquisition(GrantRule.FIRST_ONLY, false).begin()).cancel(false);
        }
        opened.complete(session);
        assertThat(session.enqueued).isEmpty();
    }

    /** Each attempt finds another writer that shares its grant, which has left when the attempt has its own ticket. */
    @Test
    void ticketsThatWereSeenToShareTheirGrantAreForgotten() {
        GrantRule reader = queue -> queue.sharing().containsAll(queue.ahead())
                ? Decision.granted()
                : Decision.blockedBy(queue.ahead().subList(0, 1));
        for (int i = 0; i < TIMES; i++) {
            CompletableFuture<String> result = acquisition(reader, true).begin();
            Key writer = traced(ScriptedSession.place(QUEUE, 2 * i)).key();
            traced(writer);
            session.listings.get(0).complete(new Listing(QUEUE, true, List.of(writer), List.of()));
            Entry sharing = new Entry(
                    writer, TicketNote.ownedBy("b").shared().toBytes(), 1, 1, ScriptedSession.ID, Instant.EPOCH);
            session.reads.get(0).complete(Optional.of(sharing));
            QueueEntry blocker = ScriptedSession.place(QUEUE, 2 * i + 1);
            session.enqueued
                    .get(0)
                    .complete(new Ticket(
                            QUEUE,
                            ScriptedSession.place(QUEUE, 2 * i + 2),
                            100 + i,
                            ScriptedSession.ID,
                            List.of(blocker)));
            assertThat(result).isCompletedWithValue("granted");
            forgetTheScript();
        }
    }

    @Test
    void callbacksOfALeaseThatAreClosedAreForgotten() {
        GrantedTicket[] lease = new GrantedTicket[1];
        acquisition(
                        GrantRule.FIRST_ONLY,
                        false,
                        grantedTickets ->
                                lease[0] = grantedTickets.orElseThrow().get(0))
                .begin();
        session.ticket(0, QUEUE, 1);
        assertThat(lease[0].isHeld()).isTrue();
        for (int i = 0; i < TIMES; i++) {
            Object user = traced(new Object());
            lease[0].onLost(cause -> assertThat(user).isNotNull()).close();
            lease[0].onRevokeRequested(request -> assertThat(user).isNotNull()).close();
        }
        assertThat(lease[0].isHeld()).isTrue();
    }

    @Test
    void callersThatStopWaitingForALeadershipLeaveNothing() {
        LeaderLatch latch = newLatch();
        latch.start();
        session.ticket(0, RecipeRoots.LEADERS.resolve("orders"), 1, 0);
        for (int i = 0; i < TIMES; i++) {
            traced(latch.awaitAsync()).cancel(false);
            Object user = traced(new Object());
            latch.onElected(leadership -> assertThat(user).isNotNull()).close();
        }
        assertThat(latch.hasLeadership()).isFalse();
    }

    @Test
    void closedLatchesLeaveNothing() {
        for (int i = 0; i < TIMES; i++) {
            LeaderLatch latch = traced(newLatch());
            latch.start();
            latch.close();
            forgetTheScript();
        }
    }

    private LeaderLatch newLatch() {
        return LeaderLatch.builder("orders").build(context);
    }
}
