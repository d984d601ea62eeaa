package io.quorate.lock.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Key;
import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.lease.Contender;
import io.quorate.lease.FencingGate;
import io.quorate.lease.Lease;
import io.quorate.lease.Lease.LossCause;
import io.quorate.lease.Lease.SuspensionPolicy;
import io.quorate.lease.LockLease;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.testing.FaultKind;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Contract of locks under faults: sessions expire, connections break, replies are lost, leaders die, and operators
 * delete entries. Part of {@link LockContract}.
 */
abstract class LockFaultContract extends BlockingLockContract {

    @Test
    void expiredHolderIsLostBeforeTheNextOneHoldsIt() {
        fixture().require(FaultKind.CUT, FaultKind.EXPIRE);
        Quorate a = open("a");
        Quorate b = open("b");
        LockLease stale = acquire(a);
        List<LossCause> losses = new CopyOnWriteArrayList<>();
        stale.onLost(losses::add);
        CompletableFuture<Boolean> staleHeldAtGrant = new CompletableFuture<>();
        CompletableFuture<LockLease> next = b.lock(NAME).acquireAsync();
        next.thenAccept(lease -> staleHeldAtGrant.complete(stale.isHeld()));
        Session sessionOfA = session(a);

        fixture().cut(sessionOfA);
        eventually(() -> !stale.isHeld(), "the proof of a's ownership ends while it is cut off");
        fixture().expire(sessionOfA);
        LockLease current = await(next);

        assertThat(await(staleHeldAtGrant)).isFalse();
        assertThat(current.token()).isGreaterThan(stale.token());
        assertThatThrownBy(stale::ensureHeld)
                .isInstanceOf(OwnershipLostException.class)
                .hasMessageContaining("token " + stale.token());
        eventually(() -> losses.size() == 1, "the loss was reported once");
        FencingGate gate = FencingGate.create();
        gate.run(current.token(), () -> {});
        assertThatThrownBy(() -> gate.run(stale.token(), () -> {})).isInstanceOf(OwnershipLostException.class);
        fixture().restore(sessionOfA);
        eventually(() -> sessionOfA.state() == SessionState.EXPIRED, "a learns that its session expired");
        assertThat(stale.isHeld()).isFalse();
    }

    @Test
    void clientContinuesWithANewSessionAfterAnExpiry() {
        fixture().require(FaultKind.EXPIRE);
        Quorate a = open("a");
        LockLease lost = acquire(a);
        Session old = session(a);

        fixture().expire(old);
        eventually(() -> old.state() == SessionState.EXPIRED, "the session expired");
        LockLease again = acquire(a);

        assertThat(lost.isHeld()).isFalse();
        assertThat(again.isHeld()).isTrue();
        assertThat(again.token()).isGreaterThan(lost.token());
        assertThat(session(a).id()).isNotEqualTo(old.id());
    }

    /**
     * In which order is not promised: a backend may notify each of them of its ticket's end before it reports the
     * session's.
     */
    @Test
    void waitersOfOneClientAreAllGrantedAfterTheirSessionExpired() {
        fixture().require(FaultKind.EXPIRE);
        Quorate a = open("a");
        Quorate b = open("b");
        LockLease holder = acquire(a);
        List<CompletableFuture<LockLease>> waiting = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            waiting.add(b.lock(NAME).acquireAsync());
        }
        eventually(() -> contenders(a).size() == 6, "all wait");
        Session old = session(b);

        fixture().expire(old);
        eventually(
                () -> {
                    List<Contender> now = contenders(a);
                    return now.size() == 6
                            && now.stream().noneMatch(one -> one.session().equals(old.id()));
                },
                "all wait again, under a new session");
        while (!waiting.isEmpty()) {
            await(holder.closeAsync());
            eventually(() -> waiting.stream().anyMatch(CompletableFuture::isDone), "one of them is granted");
            List<LockLease> granted = waiting.stream()
                    .filter(CompletableFuture::isDone)
                    .map(fixture()::await)
                    .toList();
            assertThat(granted).hasSize(1).allMatch(LockLease::isHeld);
            holder = granted.get(0);
            waiting.removeIf(CompletableFuture::isDone);
        }
    }

    @Test
    void failFastLeaseIsLostWithTheConnectionAndFreesTheLock() {
        fixture().require(FaultKind.CUT);
        Quorate a = open("a");
        LockLease lease = acquire(a, SuspensionPolicy.FAIL_FAST);
        AtomicReference<@Nullable LossCause> loss = new AtomicReference<>();
        lease.onLost(loss::set);
        Session session = session(a);

        fixture().cut(session);
        eventually(() -> session.state() != SessionState.CONNECTED, "the connection is lost");
        assertThat(lease.isHeld()).isFalse();
        eventually(() -> loss.get() == LossCause.CONNECTION_LOST, "the loss is reported with its cause");
        lease.closeAsync();
        fixture().restore(session);
        Quorate b = open("b");
        assertThat(await(b.lock(NAME).acquireAsync()).isHeld()).isTrue();
        assertThat(lease.isHeld()).isFalse();
    }

    @Test
    void leaseUntilDeadlineSurvivesAShortLossOfTheConnection() {
        fixture().require(FaultKind.CUT);
        // Long enough for the pause that a client may make before it connects again.
        Quorate a = open("a", fixture().sessionTimeout().multipliedBy(3));
        LockLease lease = acquire(a, SuspensionPolicy.UNTIL_DEADLINE);
        Session session = session(a);

        fixture().cut(session);
        eventually(() -> session.state() == SessionState.SUSPENDED, "the connection is lost");
        eventually(() -> lease.state() != Lease.State.HELD, "the lease is in doubt");
        assertThat(lease.state()).isEqualTo(Lease.State.SUSPENDED);
        assertThat(lease.isHeld()).isTrue();
        fixture().restore(session);

        eventually(() -> lease.state() == Lease.State.HELD, "the lease is held again");
        assertThat(contenders(a)).hasSize(1);
    }

    @Test
    void leaseIsLostWhenItsProofEndsAndItsEntryIsRemovedLater() {
        fixture().require(FaultKind.CUT);
        Quorate a = open("a");
        LockLease lease = acquire(a, SuspensionPolicy.UNTIL_DEADLINE);
        AtomicInteger losses = new AtomicInteger();
        lease.onLost(cause -> losses.incrementAndGet());
        Session session = session(a);

        fixture().cut(session);
        eventually(() -> losses.get() == 1, "the deadline passes and is reported without a call");
        assertThat(lease.isHeld()).isFalse();
        lease.closeAsync();
        fixture().restore(session);

        LockLease next = await(open("b").lock(NAME).acquireAsync());
        assertThat(next.token()).isGreaterThan(lease.token());
        assertThat(lease.isHeld()).isFalse();
        assertThat(losses).hasValue(1);
    }

    @Test
    void holderWhoseEntryAnOperatorDeletedLosesTheLock() {
        fixture().require(FaultKind.DELETE_RAW);
        Quorate a = open("a");
        LockLease lease = acquire(a);
        AtomicReference<@Nullable LossCause> loss = new AtomicReference<>();
        lease.onLost(loss::set);

        fixture().deleteRaw(lease.guard().key());

        eventually(() -> !lease.isHeld(), "the lease is lost");
        eventually(() -> loss.get() == LossCause.ENTRY_DELETED, "the loss is reported with its cause");
        assertThat(acquire(open("b")).token()).isGreaterThan(lease.token());
    }

    @Test
    void nextHolderKeepsTheLockThatAnOperatorTookFromTheOneBefore() {
        fixture().require(FaultKind.DELETE_RAW);
        Quorate a = open("a");
        Quorate b = open("b");
        LockLease deleted = acquire(a);
        CompletableFuture<LockLease> waiting = b.lock(NAME).acquireAsync();
        eventually(() -> contenders(b).size() == 2, "b waits");

        fixture().deleteRaw(deleted.guard().key());
        LockLease next = await(waiting);
        eventually(() -> !deleted.isHeld(), "a's lease is lost");
        await(deleted.closeAsync());

        assertThat(contenders(a)).extracting(Contender::token).containsExactly(next.token());
        assertThat(next.isHeld()).isTrue();
    }

    @Test
    void waiterWhoseEntryWasDeletedQueuesUpAgain() {
        fixture().require(FaultKind.DELETE_RAW);
        Quorate a = open("a");
        LockLease holder = acquire(a);
        CompletableFuture<LockLease> waiting = open("b").lock(NAME).acquireAsync();
        eventually(() -> contenders(a).size() == 2, "b waits");
        long token = contenders(a).get(1).token();

        fixture().deleteRaw(lastTicket(a));
        eventually(
                () -> {
                    List<Contender> now = contenders(a);
                    return now.size() == 2 && now.get(1).token() > token;
                },
                "b waits again");
        await(holder.closeAsync());

        assertThat(await(waiting).isHeld()).isTrue();
    }

    @Test
    void acquisitionWhoseReplyWasLostIsGrantedOnce() {
        fixture().require(FaultKind.LOSE_REPLY);
        Quorate a = open("a");
        fixture().loseNextReply(session(a));

        LockLease lease = acquire(a);

        assertThat(lease.isHeld()).isTrue();
        assertThat(contenders(a)).extracting(Contender::token).containsExactly(lease.token());
    }

    @Test
    void releaseWhoseReplyWasLostFreesTheLock() {
        fixture().require(FaultKind.LOSE_REPLY);
        Quorate a = open("a");
        LockLease lease = acquire(a);
        fixture().loseNextReply(session(a));
        await(lease.closeAsync());

        assertThat(acquire(open("b")).token()).isGreaterThan(lease.token());
    }

    @Test
    void releaseWhileCutOffHappensOnceTheConnectionIsBack() {
        fixture().require(FaultKind.CUT);
        Quorate a = open("a");
        LockLease lease = acquire(a);
        CompletableFuture<LockLease> next = open("b").lock(NAME).acquireAsync();
        Session session = session(a);
        fixture().cut(session);
        eventually(() -> session.state() != SessionState.CONNECTED, "the connection is lost");

        CompletableFuture<Void> released = lease.closeAsync();
        assertThat(lease.isHeld()).isFalse();
        fixture().restore(session);

        await(released);
        assertThat(await(next).token()).isGreaterThan(lease.token());
    }

    @Test
    void lossIsReportedAtOnceButNotAfterARelease() {
        fixture().require(FaultKind.EXPIRE);
        Quorate a = open("a");
        List<String> events = new CopyOnWriteArrayList<>();
        LockLease released = acquire(a);
        released.onLost(cause -> events.add("released " + cause));
        await(released.closeAsync());
        LockLease lost = acquire(a);
        // Closed before the loss: a callback that is registered after it may run before it can be closed.
        lost.onLost(cause -> events.add("forgotten")).close();
        Session session = session(a);
        fixture().expire(session);
        eventually(() -> !lost.isHeld(), "the lease is lost");

        lost.onLost(cause -> {
            throw new IllegalStateException("a user's callback fails");
        });
        lost.onLost(cause -> events.add("lost"));

        eventually(() -> events.contains("lost"), "the loss is reported");
        assertThat(events).doesNotContain("forgotten").noneMatch(line -> line.startsWith("released"));
    }

    @Test
    void lockWorksThroughTheDeathOfTheLeader() {
        fixture().require(FaultKind.KILL_LEADER);
        Quorate a = open("a");
        Quorate b = open("b");
        LockLease lease = acquire(a, SuspensionPolicy.UNTIL_DEADLINE);
        CompletableFuture<LockLease> waiting = b.lock(NAME).acquireAsync();
        eventually(() -> contenders(a).size() == 2, "b waits");

        fixture().killLeader();
        await(lease.closeAsync());

        assertThat(await(waiting).token()).isGreaterThan(lease.token());
    }

    private Key lastTicket(Quorate client) {
        List<Key> tickets = await(session(client).list(Key.of("/locks/orders~/42"), Listing.Content.KEYS, Read.LATEST))
                .keys();
        return tickets.get(tickets.size() - 1);
    }
}
