package io.quorate.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Key;
import io.quorate.OwnershipLostException;
import io.quorate.SessionClosedException;
import io.quorate.Subscription;
import io.quorate.internal.client.ScriptedSession;
import io.quorate.lease.Lease.SuspensionPolicy;
import io.quorate.spi.EventLoop;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.SessionState;
import io.quorate.spi.Ticket;
import io.quorate.spi.testing.ModelFixture;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that a granted ticket leaves nothing on the event loop of its session. */
final class GrantedTicketTest {

    private static final Key QUEUE = Key.of("/locks/orders");

    private final ModelFixture fixture = new ModelFixture(1, Duration.ZERO);
    private int timers;

    @AfterEach
    void closeWorld() {
        fixture.close();
    }

    /** A busy lock would otherwise keep every lease of the last seconds in memory. */
    @Test
    void releasedTicketKeepsNoTimer() {
        Session session = fixture.await(fixture.backend()
                .open(SessionOptions.builder("a")
                        .timeout(fixture.sessionTimeout())
                        .build()));
        Ticket ticket = fixture.await(session.enqueue(Key.of("queue"), "x", null));
        GrantedTicket grantedTicket = new GrantedTicket(
                "a lock",
                counting(session),
                ticket,
                SuspensionPolicy.UNTIL_DEADLINE,
                Runnable::run,
                ScriptedQueues::withoutWaiting,
                cause -> {});
        session.eventLoop().execute(() -> grantedTicket.start(() -> {}, () -> {}));
        fixture.eventually(() -> timers == 1, "the deadline is awaited");

        fixture.await(grantedTicket.closeAsync());

        assertThat(timers).isZero();
    }

    /**
     * The listeners of a session run a little later than its state changes, and the lease must not seem held in
     * between.
     */
    @Test
    void failFastLeaseEndsWithTheStateOfTheSession() {
        ScriptedSession session = new ScriptedSession();
        GrantedTicket grantedTicket = owned(session, SuspensionPolicy.FAIL_FAST);
        assertThat(grantedTicket.isHeld()).isTrue();

        session.silently(SessionState.SUSPENDED);
        assertThat(grantedTicket.isHeld()).isFalse();
        session.silently(SessionState.CONNECTED);
        assertThat(grantedTicket.isHeld()).as("lost is lost").isFalse();
    }

    @Test
    void leaseEndsWithTheSessionEvenIfItsProofLastsLonger() {
        for (SessionState end : List.of(SessionState.EXPIRED, SessionState.CLOSED)) {
            ScriptedSession session = new ScriptedSession();
            GrantedTicket grantedTicket = owned(session, SuspensionPolicy.UNTIL_DEADLINE);

            session.silently(end);

            assertThat(grantedTicket.isHeld()).isFalse();
            assertThat(grantedTicket.remaining()).isZero();
            assertThatThrownBy(grantedTicket::ensureHeld).isInstanceOf(OwnershipLostException.class);
        }
    }

    @Test
    void leaseWhoseProofHasEndedIsLostEvenIfALaterProofArrives() {
        ScriptedSession session = new ScriptedSession();
        GrantedTicket grantedTicket = owned(session, SuspensionPolicy.UNTIL_DEADLINE);

        session.proven = false;
        assertThat(grantedTicket.isHeld()).isFalse();
        session.proven = true;

        assertThat(grantedTicket.isHeld()).isFalse();
        assertThat(session.dequeued).isEmpty();
        grantedTicket.close();
        assertThat(session.dequeued)
                .containsExactly(ScriptedSession.place(QUEUE, 0).key());
    }

    @Test
    void leaseEndsExactlyAtItsDeadline() {
        ScriptedSession session = new ScriptedSession();
        GrantedTicket grantedTicket = owned(session, SuspensionPolicy.UNTIL_DEADLINE);

        session.nanos = session.provenUntilNanos() - 1;
        assertThat(grantedTicket.remaining()).isEqualTo(Duration.ofNanos(1));
        session.nanos++;

        assertThat(grantedTicket.isHeld()).isFalse();
    }

    @Test
    void firstCheckAfterTheSessionsEndNamesTheCause() {
        ScriptedSession session = new ScriptedSession();
        GrantedTicket grantedTicket = owned(session, SuspensionPolicy.UNTIL_DEADLINE);

        session.silently(SessionState.EXPIRED);

        assertThatThrownBy(grantedTicket::ensureHeld).hasMessageContaining("the session expired");
    }

    @Test
    void leaseIsLostIfItsEventLoopHasStopped() {
        ScriptedSession session = new ScriptedSession();
        GrantedTicket grantedTicket = owned(session, SuspensionPolicy.UNTIL_DEADLINE);
        session.isStopped = true;

        grantedTicket.start(() -> {}, () -> {});

        assertThat(grantedTicket.lossCause()).contains(Lease.LossCause.SESSION_CLOSED);
        assertThat(grantedTicket.closeAsync()).isCompleted();
    }

    @Test
    void releaseDuringTheSessionsCloseWaitsForItsEnd() {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        ScriptedSession session = new ScriptedSession() {
            @Override
            public CompletableFuture<Void> closeAsync() {
                return closed;
            }
        };
        GrantedTicket grantedTicket = owned(session, SuspensionPolicy.UNTIL_DEADLINE);
        AtomicBoolean isRemoved = new AtomicBoolean();
        grantedTicket.start(() -> {}, () -> isRemoved.set(true));
        CompletableFuture<Void> released = grantedTicket.closeAsync();

        session.removals.get(0).completeExceptionally(new SessionClosedException(ScriptedSession.ID));
        assertThat(released).isNotDone();
        assertThat(isRemoved).as("the ticket still blocks the next one").isFalse();

        closed.complete(null);
        assertThat(released).isCompleted();
    }

    @Test
    void cancelledReleaseDoesNotAffectOtherCallers() {
        ScriptedSession session = new ScriptedSession();
        GrantedTicket grantedTicket = owned(session, SuspensionPolicy.UNTIL_DEADLINE);

        grantedTicket.closeAsync().cancel(false);

        assertThat(grantedTicket.closeAsync()).isNotDone();
    }

    @Test
    void onlyTheHolderMayShareItsTicket() {
        ScriptedSession session = new ScriptedSession();
        GrantedTicket grantedTicket = owned(session, SuspensionPolicy.UNTIL_DEADLINE);

        grantedTicket.share(TicketNote.ownedBy("a"));

        assertThat(session.committed.get(0).guards()).containsExactly(grantedTicket.guard());
    }

    @Test
    void releasedLeaseReceivesNoRevocationRequest() {
        ScriptedSession session = new ScriptedSession();
        GrantedTicket grantedTicket = owned(session, SuspensionPolicy.UNTIL_DEADLINE);
        List<Object> requests = new ArrayList<>();
        grantedTicket.onRevokeRequested(requests::add);
        session.atOnce = false;

        grantedTicket.close();
        session.termsAre(
                Revocation.key(QUEUE),
                new Revocation(100, "b", "urgent").toBytes().utf8());

        assertThat(requests).isEmpty();
    }

    @Test
    void forwardingLeaseEndsWithItsDelegate() {
        ScriptedSession session = new ScriptedSession();
        GrantedTicket grantedTicket = owned(session, SuspensionPolicy.UNTIL_DEADLINE);
        Lease forwarding = new ForwardingLease("a printer", grantedTicket) {};

        grantedTicket.close();

        assertThatThrownBy(forwarding::ensureHeld).isInstanceOf(OwnershipLostException.class);
    }

    private static GrantedTicket owned(ScriptedSession session, SuspensionPolicy policy) {
        Ticket ticket = new Ticket(QUEUE, ScriptedSession.place(QUEUE, 0), 100, ScriptedSession.ID, List.of());
        return new GrantedTicket(
                "a lock", session, ticket, policy, Runnable::run, ScriptedQueues::withoutWaiting, cause -> {});
    }

    /** Returns the session with a scheduler that counts its open timers. */
    private Session counting(Session session) {
        EventLoop scheduler = new CountingScheduler(session.eventLoop());
        return (Session) Proxy.newProxyInstance(
                Session.class.getClassLoader(), new Class<?>[] {Session.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("eventLoop")) {
                        return scheduler;
                    }
                    try {
                        return method.invoke(session, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private final class CountingScheduler implements EventLoop {

        private final EventLoop delegate;

        CountingScheduler(EventLoop delegate) {
            this.delegate = delegate;
        }

        @Override
        public void execute(Runnable task) {
            delegate.execute(task);
        }

        @Override
        public Subscription schedule(Runnable task, Duration delay) {
            timers++;
            Subscription timer = delegate.schedule(
                    () -> {
                        timers--;
                        task.run();
                    },
                    delay);
            return () -> {
                timers--;
                timer.close();
            };
        }

        @Override
        public boolean inEventLoop() {
            return delegate.inEventLoop();
        }
    }
}
