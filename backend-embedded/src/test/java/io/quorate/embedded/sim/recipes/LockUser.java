package io.quorate.embedded.sim.recipes;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.embedded.sim.SimulatedEngine;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedReadWriteLock.WriteLease;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * A user that repeatedly acquires a lock, works and releases it. Sometimes it stops waiting, asks the holders to
 * release the lock, or waits for such a request itself.
 */
final class LockUser {

    private final LockWorkload workload;
    private final SimulatedEngine engine;
    private final RecipeClient client;
    private final LockKind.Claim claim;
    private @Nullable CompletableFuture<? extends LockLease> asked;
    private @Nullable LockLease lease;
    private boolean gaveUp;
    private boolean shares;
    private boolean seen;
    private int turns;

    LockUser(LockWorkload workload, SimulatedEngine engine, RecipeClient client, LockKind.Claim claim) {
        this.workload = workload;
        this.engine = engine;
        this.client = client;
        this.claim = claim;
    }

    RecipeClient client() {
        return client;
    }

    LockKind.Claim claim() {
        return claim;
    }

    @Nullable
    LockLease lease() {
        return lease;
    }

    /** Returns its weight for each lock. */
    int weight() {
        return shares ? 1 : claim.weight();
    }

    /** Returns whether a check has already shown its lease as held. Marks it as seen. */
    boolean seen() {
        boolean before = seen;
        seen = true;
        return before;
    }

    boolean isSeen() {
        return seen;
    }

    /** Returns whether it may hold a lock now. */
    boolean mayHold() {
        return lease != null && client.isAlive();
    }

    boolean hasProgressed() {
        return turns > 0 || lease != null || !client.isAlive();
    }

    void beginToCount() {
        turns = 0;
    }

    // ---- asking

    void askSoon(int maxMillis) {
        client.later(maxMillis, this::ask);
    }

    private void ask() {
        if (client.isClosing()) {
            return;
        }
        if (client.random().chance(0.2)) {
            tryIt();
            return;
        }
        gaveUp = false;
        CompletableFuture<? extends LockLease> result = claim.how().acquireAsync();
        asked = result;
        if (client.random().chance(0.15)) {
            giveUpWithin(150);
        }
        client.later(400, () -> hurryOthers(result));
        result.whenComplete((granted, failure) -> {
            asked = null;
            if (granted == null && failure == null) {
                engine.violated("AcquiringGrants", "an acquisition of " + claim.names() + " ends with nothing");
            }
            answered(granted, failure);
        });
    }

    private void tryIt() {
        long emptySince = workload.emptyNow(claim);
        CompletableFuture<? extends Optional<? extends LockLease>> tried =
                claim.how().tryAcquireAsync();
        tried.whenComplete((granted, failure) -> {
            if (granted != null && granted.isEmpty() && workload.wasEmptySince(claim, emptySince)) {
                engine.violated(
                        "TryingSucceeds", client.name() + " tried " + claim.names() + " in vain, and nobody was there");
            }
            answered(granted == null ? null : granted.orElse(null), failure);
        });
    }

    private void answered(@Nullable LockLease granted, @Nullable Throwable failure) {
        if (granted != null) {
            if (!granted.isHeld()) {
                engine.violated(
                        "GrantedIsHeld", client.name() + " was given " + shown(granted) + ", which is not held");
            }
            hold(granted);
        } else {
            mayFail(failure);
            askSoon(60);
        }
    }

    private void mayFail(@Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        boolean known = cause == null
                || cause instanceof QuorateException
                || (cause instanceof CancellationException && gaveUp);
        if (!known) {
            engine.violated("KnownFailures", "an attempt failed with " + cause);
        }
    }

    /** Stops waiting within some time, if it still waits then. */
    void giveUpWithin(int millis) {
        CompletableFuture<? extends LockLease> result = asked;
        if (result != null && !engine.areFaultsOver()) {
            client.later(millis, () -> {
                if (!result.isDone()) {
                    gaveUp = true;
                    client.trace(() -> "gives up waiting for " + claim.names());
                    result.cancel(false);
                }
            });
        }
    }

    /** Asks the holders to release the lock while it waits. */
    private void hurryOthers(CompletableFuture<? extends LockLease> result) {
        if (!result.isDone() && !client.isClosing()) {
            var unused = claim.revocation().get();
            client.later(400, () -> hurryOthers(result));
        }
    }

    // ---- holding

    /** Describes a lease without checking whether it is held, because the check could end it. */
    private String shown(LockLease shown) {
        return claim.names() + " (token " + shown.token() + ")";
    }

    private void hold(LockLease granted) {
        client.trace(() -> "holds " + shown(granted));
        begin(granted, false);
        workload.noteOwner(this, granted);
        boolean untilAsked = client.random().chance(0.1);
        if (untilAsked || client.random().chance(0.3)) {
            granted.onRevokeRequested(request -> {
                client.trace(() -> "is asked to let go of " + shown(granted));
                client.later(20, () -> letGo(granted));
                if (client.userCode() == RecipeClient.UserCode.FAILS) {
                    throw new IllegalStateException("a listener fails");
                }
            });
        }
        work(granted, client.random().below(3), untilAsked);
    }

    private void begin(LockLease granted, boolean asReader) {
        lease = granted;
        shares = asReader;
        seen = asReader;
        turns++;
        granted.onLost(cause -> {
            client.trace(() -> "lost " + shown(granted) + ": " + cause);
            // The work needs a moment to stop, and keeps its ticket until then.
            client.later(60, granted::closeAsync);
            over(granted);
        });
    }

    /** Checks the lock, works under it some time later, and finally releases it, unless it waits for a request. */
    private void work(LockLease granted, int times, boolean untilAsked) {
        if (times == 0) {
            if (granted instanceof WriteLease writing && client.random().chance(0.3)) {
                client.later(40, () -> downgrade(writing));
            } else if (!untilAsked) {
                client.later(client.random().chance(0.1) ? 600 : 40, () -> letGo(granted));
            }
            return;
        }
        client.later(30, () -> {
            if (granted.isHeld()) {
                client.later(client.random().chance(0.2) ? 300 : 10, () -> workload.act(this, granted));
            }
            work(granted, times - 1, untilAsked);
        });
    }

    /** Becomes a reader, so that other readers can enter. */
    @SuppressWarnings("ReferenceEquality")
    private void downgrade(WriteLease writing) {
        if (lease != writing || !writing.isHeld()) {
            return;
        }
        client.trace(() -> "goes on as a reader instead of " + shown(writing));
        lease = null;
        writing.downgradeAsync().whenComplete((reading, failure) -> {
            if (reading == null) {
                mayFail(failure);
                askSoon(60);
                return;
            }
            client.trace(() -> "holds " + shown(reading));
            begin(reading, true);
            client.later(200, () -> letGo(reading));
        });
    }

    /** Writes under the guard of a lease. */
    void writeUnderGuard(LockLease granted) {
        Key data = Key.of("/data").child(claim.names().get(0));
        Bytes token = Bytes.utf8(Long.toString(granted.token()));
        client.quorate().context().session().thenCompose(session -> {
            Commit.Builder commit = Commit.builder().guard(granted.guard());
            boolean exists = engine.committed(data) != null;
            return session.commit((exists ? commit.update(data, token) : commit.create(data, token)).build())
                    .thenAccept(result -> workload.noteGuardedWrite(this, result.revision(), granted.token()));
        });
    }

    private void letGo(LockLease granted) {
        client.whenNotHanging(() -> release(granted));
    }

    @SuppressWarnings("ReferenceEquality")
    private void release(LockLease granted) {
        if (lease != granted) {
            return;
        }
        Key ticket = granted.guard().key();
        var entry = engine.committed(ticket);
        long session =
                entry == null || entry.owner() == null ? 0 : entry.owner().value();
        client.trace(() -> "lets go of " + shown(granted));
        granted.closeAsync().thenRun(() -> {
            // A client that closes during the faults may not reach the backend. Its ticket then ends with its session.
            boolean mayBeLeft = client.isClosing() && !engine.areFaultsOver();
            if (!mayBeLeft && session != 0 && engine.isOpen(session) && engine.committed(ticket) != null) {
                engine.violated("ReleaseIsDone", granted + " was released, and its ticket is there");
            }
        });
        over(granted);
        workload.released();
    }

    @SuppressWarnings("ReferenceEquality")
    private void over(LockLease ended) {
        if (lease == ended) {
            lease = null;
            askSoon(50);
        }
    }
}
