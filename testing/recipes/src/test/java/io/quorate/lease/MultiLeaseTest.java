package io.quorate.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Key;
import io.quorate.OwnershipLostException;
import io.quorate.internal.client.ScriptedSession;
import io.quorate.internal.client.TestContext;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.Ticket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class MultiLeaseTest {

    private static final Key FIRST = Key.of("/locks/a");
    private static final Key SECOND = Key.of("/locks/b");

    private final ScriptedSession session = new ScriptedSession();
    private final List<Runnable> callbacks = new ArrayList<>();
    private final GrantedTicket second = owned(SECOND);
    private final MultiLease lease = new MultiLease(
            TestContext.on(
                    new OneSession(session, () -> CompletableFuture.completedFuture(session)),
                    SessionOptions.builder("a").build()),
            "two locks",
            List.of(owned(FIRST), second));

    @Test
    void leaseEndsWithOneLockBeforeAnyCallbackRuns() {
        second.lose(Lease.LossCause.ENTRY_DELETED);

        assertThat(lease.isHeld()).isFalse();
        assertThat(lease.remaining()).isZero();
        assertThat(lease.state()).isEqualTo(Lease.State.LOST);
        assertThatThrownBy(lease::ensureHeld).isInstanceOf(OwnershipLostException.class);
    }

    @Test
    void lossKeepsItsCauseAfterTheOtherLocksAreReleased() {
        second.lose(Lease.LossCause.ENTRY_DELETED);

        assertThat(session.dequeued).hasSize(1);
        lease.closeAsync();

        assertThat(session.dequeued).hasSize(2);
        assertThatThrownBy(lease::ensureHeld).hasMessageContaining("deleted its entry");
    }

    @Test
    void releaseCompletesWhenAllLocksAreFree() {
        CompletableFuture<Void> released = lease.closeAsync();

        session.removals.get(0).complete(null);
        assertThat(released).isNotDone();

        session.removals.get(1).complete(null);
        assertThat(released).isCompleted();
    }

    @Test
    void requestsForSeveralLocksArriveOneAtATime() {
        List<String> reasons = new ArrayList<>();
        lease.onRevokeRequested(request -> {
            reasons.add("begin " + request.reason());
            // A pool would run the next task meanwhile.
            if (!callbacks.isEmpty()) {
                callbacks.remove(0).run();
            }
            reasons.add("end " + request.reason());
        });

        for (Key queue : List.of(FIRST, SECOND)) {
            session.termsAre(
                    Revocation.key(queue),
                    new Revocation(100, "other", queue.name()).toBytes().utf8());
        }

        callbacks.remove(0).run();
        assertThat(reasons).containsExactly("begin a", "end a", "begin b", "end b");
    }

    private GrantedTicket owned(Key queue) {
        Ticket ticket = new Ticket(queue, ScriptedSession.place(queue, 0), 100, ScriptedSession.ID, List.of());
        return new GrantedTicket(
                "two locks",
                session,
                ticket,
                Lease.SuspensionPolicy.UNTIL_DEADLINE,
                callbacks::add,
                ScriptedQueues::withoutWaiting,
                cause -> {});
    }
}
