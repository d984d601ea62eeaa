package io.quorate.lock.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.InvalidKeyException;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.TimeoutExceededException;
import io.quorate.TooLargeException;
import io.quorate.lease.Contender;
import io.quorate.lease.Lease;
import io.quorate.lease.Lease.LossCause;
import io.quorate.lease.LockLease;
import io.quorate.spi.testing.FaultKind;
import io.quorate.spi.testing.VirtualTime;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Contract of multi-locks, for every backend. */
public abstract class MultiLockContract extends RecipeContract {

    private static final List<String> NAMES = List.of("accounts/1", "accounts/2", "accounts/3");
    private static final Key DATA = Key.of("/data/transfer");

    @Test
    void allAreHeldByOneLeaseWithOneToken() {
        Quorate a = open("a");
        LockLease lease = await(all(a));

        assertThat(lease.isHeld()).isTrue();
        assertThat(lease.state()).isEqualTo(Lease.State.HELD);
        assertThat(lease.toString()).contains(NAMES);
        assertThat(lease.remaining()).isPositive();
        for (String name : NAMES) {
            assertThat(contenders(a, name)).extracting(Contender::token).containsExactly(lease.token());
            assertThat(await(a.lock(name).tryAcquireAsync())).isEmpty();
        }
    }

    @Test
    void tooManyNamesAreRefusedWithoutTheAdviceToSplit() {
        Quorate a = open("a");
        List<String> names =
                IntStream.rangeClosed(0, 128).mapToObj(i -> "accounts/" + i).toList();
        LockLease most = await(a.multiLock(names.subList(0, 128)).acquireAsync());

        for (CompletableFuture<?> attempt : List.<CompletableFuture<?>>of(
                a.multiLock(names).acquireAsync(), a.multiLock(names).tryAcquireAsync())) {
            assertThatThrownBy(() -> await(attempt))
                    .isInstanceOf(TooLargeException.class)
                    .hasMessageContainingAll("multi-lock", "128", "129", "use fewer locks")
                    .hasMessageNotContaining("split");
        }
        assertThat(most.isHeld()).isTrue();
    }

    @Test
    void multiLockWaitsForTheHolderOfOneOfItsLocks() {
        Quorate a = open("a");
        Quorate b = open("b");
        LockLease second = await(a.lock(NAMES.get(1)).acquireAsync());
        CompletableFuture<LockLease> waiting = all(b);
        eventually(() -> contenders(a, NAMES.get(1)).size() == 2, "b waits");
        CompletableFuture<LockLease> behind = a.lock(NAMES.get(0)).acquireAsync();
        eventually(() -> contenders(a, NAMES.get(0)).size() == 2, "a waits behind b");
        assertThat(waiting).isNotDone();

        await(second.closeAsync());
        LockLease lease = await(waiting);
        assertThat(lease.token()).isGreaterThan(second.token());
        assertThat(behind).isNotDone();
        await(lease.closeAsync());
        assertThat(await(behind).token()).isGreaterThan(lease.token());
    }

    @Test
    void differentOrdersOfNamesCannotDeadlock() {
        List<Quorate> owners = List.of(open("a"), open("b"), open("c"));
        List<CompletableFuture<LockLease>> all = new ArrayList<>();
        List<Long> tokens = new CopyOnWriteArrayList<>();
        for (int i = 0; i < 18; i++) {
            List<String> names = new ArrayList<>(NAMES);
            Collections.rotate(names, i % 3);
            if (i % 2 == 0) {
                Collections.reverse(names);
            }
            List<String> some = i % 3 == 0 ? names.subList(0, 2) : names;
            all.add(owners.get(i % 3).multiLock(some).acquireAsync().whenComplete((lease, failure) -> {
                if (lease != null) {
                    tokens.add(lease.token());
                    lease.close();
                }
            }));
        }
        all.forEach(this::await);

        assertThat(tokens).hasSize(18).doesNotHaveDuplicates();
    }

    @Test
    void cancelledWaiterLeavesNothingInAnyQueue() {
        Quorate a = open("a");
        LockLease third = await(a.lock(NAMES.get(2)).acquireAsync());
        CompletableFuture<LockLease> waiting = all(open("b"));
        eventually(() -> contenders(a, NAMES.get(2)).size() == 2, "b waits");

        waiting.cancel(false);

        eventually(() -> contenders(a, NAMES.get(2)).size() == 1, "b has left");
        eventually(() -> contenders(a, NAMES.get(0)).isEmpty(), "b has released what it had");
        assertThat(third.isHeld()).isTrue();
    }

    @Test
    void tryAcquireTakesAllOrNothing() {
        Quorate a = open("a");
        Quorate b = open("b");
        LockLease second = await(a.lock(NAMES.get(1)).acquireAsync());
        assertThat(await(b.multiLock(NAMES).tryAcquireAsync())).isEmpty();
        assertThat(contenders(a, NAMES.get(0))).isEmpty();

        await(second.closeAsync());
        catchUp(b);
        assertThat(await(b.multiLock(NAMES).tryAcquireAsync())).isPresent();
    }

    @Test
    void guardChecksEachOfThem() {
        fixture().require(FaultKind.DELETE_RAW);
        Quorate a = open("a");
        LockLease lease = await(all(a));
        await(session(a)
                .commit(Commit.builder()
                        .guard(lease.guard())
                        .create(DATA, Bytes.utf8("1"))
                        .build()));
        fixture().deleteRaw(lastTicket(a));

        assertThatThrownBy(() -> await(session(a)
                        .commit(Commit.builder()
                                .guard(lease.guard())
                                .update(DATA, Bytes.utf8("2"))
                                .build())))
                .matches(CommitFailedException.Reason.GUARD_FAILED::isReasonOf, "GUARD_FAILED");
    }

    @Test
    void lossOfOneLockEndsTheWholeLease() {
        fixture().require(FaultKind.DELETE_RAW);
        Quorate a = open("a");
        LockLease lease = await(all(a));
        List<LossCause> losses = new CopyOnWriteArrayList<>();
        lease.onLost(losses::add);

        fixture().deleteRaw(lastTicket(a));

        eventually(() -> !lease.isHeld(), "the lease is lost");
        assertThat(lease.state()).isEqualTo(Lease.State.LOST);
        eventually(() -> losses.equals(List.of(LossCause.ENTRY_DELETED)), "the loss is reported once");
        lease.closeAsync();
        assertThat(await(all(open("b"))).token()).isGreaterThan(lease.token());
    }

    @Test
    void waiterRejoinsAllQueuesIfOneTicketWasDeleted() {
        fixture().require(FaultKind.DELETE_RAW);
        Quorate a = open("a");
        LockLease holder = await(a.lock(NAMES.get(2)).acquireAsync());
        CompletableFuture<LockLease> waiting = all(open("b"));
        eventually(() -> contenders(a, NAMES.get(2)).size() == 2, "b waits");
        long before = contenders(a, NAMES.get(2)).get(1).token();

        fixture().deleteRaw(lastTicket(a));
        eventually(
                () -> {
                    List<Contender> now = contenders(a, NAMES.get(2));
                    return now.size() == 2 && now.get(1).token() > before;
                },
                "b waits again");
        await(holder.closeAsync());

        assertThat(await(waiting).isHeld()).isTrue();
        eventually(() -> contenders(a, NAMES.get(0)).size() == 1, "nothing of the first attempt is left");
    }

    @Tag("virtual-time")
    @Test
    void leaseIsHeldThoughALockWasLostDuringTheWait() {
        fixture().require(FaultKind.DELETE_RAW);
        assumeThat(fixture().virtualTime())
                .as("only virtual time can make sure that the client has noticed the loss before its grant")
                .isPresent();
        VirtualTime time = fixture().virtualTime().orElseThrow();
        Quorate a = open("a");
        for (int lost = 0; lost < 2; lost++) {
            LockLease holder = await(a.lock(NAMES.get(2)).acquireAsync());
            CompletableFuture<LockLease> waiting = all(open("b" + lost));
            CompletableFuture<Boolean> heldWhenGranted = waiting.thenApply(LockLease::isHeld);
            eventually(() -> contenders(a, NAMES.get(2)).size() == 2, "b waits for the last lock, and has the others");
            fixture().deleteRaw(lastTicket(a, NAMES.get(lost)));
            time.advance(Duration.ofSeconds(1));

            await(holder.closeAsync());

            assertThat(await(heldWhenGranted)).isTrue();
            await(await(waiting).closeAsync());
        }
    }

    @Test
    void waitersOfAnExpiredSessionQueueUpOnTheNextOne() {
        fixture().require(FaultKind.EXPIRE);
        Quorate a = open("a");
        Quorate b = open("b");
        LockLease held = await(all(b));
        List<CompletableFuture<Void>> grants = new ArrayList<>();
        // A waiter behind the second client has a different ticket ahead than a waiter behind the holder.
        for (Quorate client : List.of(a, b, a)) {
            grants.add(all(client).thenCompose(LockLease::closeAsync));
            int tickets = grants.size() + 1;
            for (String name : NAMES) {
                eventually(() -> contenders(b, name).size() == tickets, "it waits");
            }
        }

        fixture().expire(session(a));
        await(held.closeAsync());

        for (CompletableFuture<Void> grant : grants) {
            await(grant);
        }
    }

    @Test
    void acquisitionWhoseReplyWasLostIsGrantedOnce() {
        fixture().require(FaultKind.LOSE_REPLY);
        Quorate a = open("a");
        fixture().loseNextReply(session(a));

        LockLease lease = await(all(a));

        assertThat(lease.isHeld()).isTrue();
        for (String name : NAMES) {
            assertThat(contenders(a, name)).extracting(Contender::token).containsExactly(lease.token());
        }
    }

    @Test
    void badNamesAreRefusedBeforeAnythingHappens() {
        Quorate a = open("a");

        assertThatThrownBy(() -> a.multiLock(List.of())).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> a.multiLock(List.of("x", "x"))).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> a.multiLock(List.of("x", "/x"))).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> a.multiLock(List.of("x", ""))).isInstanceOf(InvalidKeyException.class);
    }

    @Tag("real-time")
    @Test
    void limitHoldsForTheWholeAndLeavesNothing() throws Exception {
        assumeRealTime();
        Quorate a = open("a");
        Quorate b = open("b");
        try (LockLease second = a.lock(NAMES.get(1)).acquire(Duration.ofSeconds(10))) {
            assertThatThrownBy(() -> b.multiLock(NAMES).acquire(Duration.ofSeconds(2)))
                    .isInstanceOf(TimeoutExceededException.class)
                    .hasMessageContaining("others hold it");
            eventually(() -> contenders(a, NAMES.get(1)).size() == 1, "b has left");
            assertThat(second.isHeld()).isTrue();
            assertThat(b.multiLock(NAMES).tryAcquire()).isEmpty();
        }
        try (LockLease lease = b.multiLock(NAMES).acquire(Duration.ofSeconds(10))) {
            assertThat(lease.isHeld()).isTrue();
        }
    }

    private static CompletableFuture<LockLease> all(Quorate client) {
        return client.multiLock(NAMES).acquireAsync();
    }

    private List<Contender> contenders(Quorate client, String name) {
        return await(client.lock(name).viewAsync()).all();
    }

    private Key lastTicket(Quorate client) {
        return lastTicket(client, NAMES.get(2));
    }

    private Key lastTicket(Quorate client, String name) {
        List<Key> tickets = await(session(client)
                        .list(
                                Key.of("/locks").resolve(name.replace("/", "~/")),
                                io.quorate.spi.Listing.Content.KEYS,
                                io.quorate.spi.Read.LATEST))
                .keys();
        return tickets.get(tickets.size() - 1);
    }
}
