package io.quorate.lock.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.lease.Contended;
import io.quorate.lease.Contender;
import io.quorate.lease.Lease.LossCause;
import io.quorate.lease.Lease.SuspensionPolicy;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedLock;
import io.quorate.lock.DistributedSemaphore;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.testing.FaultKind;
import io.quorate.testing.RecipeContract;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Contract of revocation requests, for every kind of lock and every backend. */
public abstract class RevocationContract extends RecipeContract {

    private static final String NAME = "orders/42";

    @Test
    void holderLearnsTheRequesterAndTheReason() {
        Quorate a = open("a");
        Quorate b = open("b");
        LockLease lease = await(a.lock(NAME).acquireAsync());
        List<LockLease.RevocationRequest> events = new CopyOnWriteArrayList<>();
        lease.onRevokeRequested(request -> {
            events.add(request);
            lease.close();
        });
        CompletableFuture<LockLease> next = b.lock(NAME).acquireAsync();
        eventually(() -> await(a.lock(NAME).viewAsync()).all().size() == 2, "b waits");

        assertThat(await(b.lock(NAME).requestRevocationAsync("maintenance\nat noon")))
                .isEqualTo(1);

        assertThat(await(next).token()).isGreaterThan(lease.token());
        Entry stored =
                await(b.getAsync(Key.of("/locks/orders~/42/~revocation"))).orElseThrow();
        assertThat(events).singleElement().satisfies(request -> {
            assertThat(request.requestedBy()).isEqualTo("b");
            // Holders log the reason, so that control characters arrive escaped.
            assertThat(request.reason()).isEqualTo("maintenance\\u000aat noon");
            assertThat(request.since()).isEqualTo(stored.createdAt());
        });
    }

    @Test
    void evictedHolderLosesItsLeaseToTheNextClient() {
        Quorate a = open("a");
        Quorate operator = open("operator");
        LockLease lease = await(a.lock(NAME).acquireAsync());
        List<LossCause> lost = new CopyOnWriteArrayList<>();
        lease.onLost(lost::add);
        CompletableFuture<LockLease> next = open("b").lock(NAME).acquireAsync();
        eventually(() -> await(operator.lock(NAME).viewAsync()).all().size() == 2, "b waits");
        Contender holder = await(operator.lock(NAME).viewAsync()).holder().orElseThrow();

        assertThat(await(operator.admin().evictAsync(holder))).isTrue();

        assertThat(await(next).token()).isGreaterThan(lease.token());
        eventually(() -> lost.equals(List.of(LossCause.ENTRY_DELETED)), "the holder learns why");
        assertThat(lease.isHeld()).isFalse();
        assertThat(await(operator.admin().evictAsync(holder))).as("it has left").isFalse();
    }

    @Test
    void requestDoesNotEndALease() {
        Quorate a = open("a");
        LockLease lease = await(a.lock(NAME).acquireAsync());

        assertThat(await(open("b").lock(NAME).requestRevocationAsync("please"))).isEqualTo(1);

        assertThat(lease.isHeld()).isTrue();
        assertThat(await(a.lock(NAME).viewAsync()).all()).hasSize(1);
    }

    @Test
    void requestForAFreeLockReachesNoListener() {
        Quorate a = open("a");

        assertThat(await(a.lock(NAME).requestRevocationAsync("please"))).isZero();
        assertThatThrownBy(() -> a.lock(NAME).requestRevocationAsync("x".repeat(Contended.MAX_REASON + 1)))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void callbackReceivesAnEarlierRequest() {
        Quorate a = open("a");
        LockLease lease = await(a.lock(NAME).acquireAsync());
        await(open("b").lock(NAME).requestRevocationAsync("first"));
        await(open("c").lock(NAME).requestRevocationAsync("second"));
        // A server that lags would show the first request before the second.
        catchUp(a);

        List<String> events = new CopyOnWriteArrayList<>();
        lease.onRevokeRequested(request -> events.add(request.reason()));

        eventually(() -> events.equals(List.of("second")), "the last request is delivered");
    }

    @Test
    void laterHolderIsNotConcernedByARequestToAnEarlierOne() {
        Quorate a = open("a");
        Quorate b = open("b");
        LockLease first = await(a.lock(NAME).acquireAsync());
        await(b.lock(NAME).requestRevocationAsync("to the first"));
        await(first.closeAsync());
        LockLease second = await(a.lock(NAME).acquireAsync());
        List<String> events = new CopyOnWriteArrayList<>();
        second.onRevokeRequested(request -> events.add(request.reason()));

        catchUp(b);
        await(b.lock(NAME).requestRevocationAsync("to the second"));

        eventually(() -> !events.isEmpty(), "the second is notified");
        assertThat(events).containsExactly("to the second");
    }

    @Test
    void allHoldersAreAsked() {
        Quorate a = open("a");
        Quorate b = open("b");
        List<String> events = new CopyOnWriteArrayList<>();
        for (Quorate client : List.of(a, b)) {
            await(client.readWriteLock(NAME).readLock().acquireAsync())
                    .onRevokeRequested(request -> events.add("reader"));
            await(DistributedSemaphore.builder(NAME, 2).build(client).acquireAsync())
                    .onRevokeRequested(request -> events.add("permit"));
        }
        catchUp(a);
        catchUp(b);

        assertThat(await(a.readWriteLock(NAME).requestRevocationAsync("write"))).isEqualTo(2);
        assertThat(await(b.semaphore(NAME, 1).requestRevocationAsync("shrink"))).isEqualTo(2);

        eventually(() -> events.size() == 4, "all are notified");
        assertThat(events).containsExactlyInAnyOrder("reader", "reader", "permit", "permit");
    }

    @Test
    void requestReachesADisconnectedHolderLater() {
        fixture().require(FaultKind.CUT);
        Quorate a = open("a");
        LockLease lease = await(DistributedLock.builder(NAME)
                .suspensionPolicy(SuspensionPolicy.UNTIL_DEADLINE)
                .build(a)
                .acquireAsync());
        List<String> events = new CopyOnWriteArrayList<>();
        lease.onRevokeRequested(request -> events.add(request.reason()));
        Session session = session(a);
        fixture().cut(session);
        eventually(() -> session.state() != SessionState.CONNECTED, "a is cut off");
        await(open("b").lock(NAME).requestRevocationAsync("please"));
        fixture().restore(session);

        eventually(() -> !events.isEmpty() || !lease.isHeld(), "it is notified, unless the lease was lost meanwhile");
    }

    @Test
    void requestOutlivesTheSessionOfAnEarlierRequester() {
        Quorate a = open("a");
        LockLease lease = await(a.lock(NAME).acquireAsync());
        Quorate predecessor = open("b");
        await(predecessor.lock(NAME).requestRevocationAsync("before the restart"));
        await(open("b").lock(NAME).requestRevocationAsync("after the restart"));
        await(predecessor.closeAsync());
        catchUp(a);

        List<String> reasons = new CopyOnWriteArrayList<>();
        lease.onRevokeRequested(request -> reasons.add(request.reason()));

        eventually(() -> reasons.contains("after the restart"), "the holder receives the request");
    }

    @Test
    void nothingOfARequestOutlivesTheClientThatMadeIt() {
        Quorate a = open("a");
        LockLease lease = await(a.lock(NAME).acquireAsync());
        Quorate b = open("b");
        int asked = await(b.lock(NAME).requestRevocationAsync("please"));
        assertThat(asked).isOne();
        // The server that counts may apply the commit later than the one that has answered.
        eventually(() -> fixture().audit().sessionEntries() == 2, "the request is stored");
        await(b.closeAsync());

        eventually(() -> fixture().audit().sessionEntries() == 1, "only the ticket is left");
        assertThat(lease.isHeld()).isTrue();
    }
}
