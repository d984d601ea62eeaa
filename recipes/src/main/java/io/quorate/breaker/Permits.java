package io.quorate.breaker;

import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.Op;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The probes of one instance in a half-open round. Guarded by the lock of the circuit.
 *
 * <p>A round has as many slots as the cluster may make probes. A probe needs the permit of a slot: an entry that is
 * created on the condition that the state has not changed, that can exist only once, and that disappears with its
 * owner's session. When a probe succeeds, one commit marks the slot in the state and removes the permit. An instance
 * requests a permit only after a call has asked for a probe.
 *
 * <p>That call is rejected, and a later one uses the permit. If none comes in time, the instance returns the permit so
 * that others can probe. It requests the permit again if no other instance does. Otherwise rare calls would all be
 * rejected, for ever.
 */
final class Permits {

    private static final long NOT_SET = Long.MAX_VALUE;

    private final StateSync sync;
    private final BreakerEntries entries;
    private final Map<Key, Permit> held = new LinkedHashMap<>();
    private boolean wanted;

    /** Whether a permit has expired unused, and no call has taken one since. */
    private boolean missed;

    /** The time at which this instance requests a free slot after a miss; {@link #NOT_SET} if it sees none. */
    private long renewalNanos = NOT_SET;

    Permits(StateSync sync, BreakerEntries entries) {
        this.sync = sync;
        this.entries = entries;
    }

    private enum Stage {
        REQUESTED,
        FREE,
        IN_USE,
        PASSED,
        FAILED,
        REPORTING,
        GONE
    }

    /** One permit of this instance, and the probe that uses it. */
    private final class Permit implements Probe {

        private final Key key;
        private final long epoch;
        private final int slot;

        /** The time at which the permit expires if no call takes it, and at which the call fails that took it. */
        private long endNanos;

        private Stage stage = Stage.REQUESTED;

        Permit(long epoch, int slot, long endNanos) {
            this.key = entries.permitKey(epoch, slot);
            this.epoch = epoch;
            this.slot = slot;
            this.endNanos = endNanos;
        }

        @Override
        public void passed() {
            settle(Stage.PASSED);
        }

        @Override
        public void failed() {
            settle(Stage.FAILED);
        }

        @Override
        public void release() {
            settle(Stage.FREE);
        }

        private void settle(Stage outcome) {
            sync.circuit().locked(() -> {
                long now = sync.nanos();
                if (stage == Stage.IN_USE) {
                    stage = outcome == Stage.PASSED && now >= endNanos ? Stage.FAILED : outcome;
                    progress(now);
                }
            });
        }
    }

    /** Returns a probe if this instance has a free permit; otherwise requests one. */
    @Nullable
    Probe take(CircuitState.HalfOpen half, long now) {
        for (Permit permit : held.values()) {
            if (permit.stage == Stage.FREE && permit.epoch == half.epoch() && now < permit.endNanos) {
                permit.stage = Stage.IN_USE;
                missed = false;
                permit.endNanos = now + probeTimeoutNanos();
                return permit;
            }
        }
        wanted = true;
        progress(half, now);
        return null;
    }

    private long probeTimeoutNanos() {
        return sync.options().probeTimeout().toNanos();
    }

    private void progress(long now) {
        if (sync.isInSync()
                && sync.options().enabled()
                && !entries.isOverridden()
                && entries.circuitState() instanceof CircuitState.HalfOpen half) {
            progress(half, now);
        }
    }

    /** Reports outcomes, and requests, returns and removes permits as the entries and the time require. */
    void progress(CircuitState.HalfOpen half, long now) {
        for (Permit permit : List.copyOf(held.values())) {
            if (permit.epoch != half.epoch()) {
                release(permit);
            } else {
                check(permit, now);
            }
        }
        reap(now);
        boolean enough = held.values().stream()
                .anyMatch(permit -> permit.stage == Stage.FREE || permit.stage == Stage.REQUESTED);
        if (wanted && !enough) {
            request(half, now);
        } else if (missed && !enough && freeSlot(half) >= 0) {
            renew(half, now);
        } else {
            renewalNanos = NOT_SET;
        }
    }

    /** Requests a free slot after a delay, in which instances whose calls wait for a permit come first. */
    private void renew(CircuitState.HalfOpen half, long now) {
        if (renewalNanos == NOT_SET) {
            renewalNanos = now + StateSync.STAGGER_NANOS + sync.ownShare(StateSync.STAGGER_NANOS, entries.revision());
        }
        if (now >= renewalNanos) {
            renewalNanos = NOT_SET;
            request(half, now);
        } else {
            sync.wakeUp(renewalNanos, now);
        }
    }

    private void check(Permit permit, long now) {
        if (permit.stage != Stage.REQUESTED && !isValid(permit)) {
            // Another instance or an operator removed the permit or the state, so the outcome of the probe no longer
            // counts.
            release(permit);
            return;
        }
        boolean late = now >= permit.endNanos;
        if (permit.stage == Stage.FREE && late) {
            missed = true;
            release(permit);
        } else if (permit.stage == Stage.FREE) {
            // At a tick, the time without a permit could coincide with every call of a periodic caller.
            sync.wakeUp(permit.endNanos, now);
        } else if (permit.stage == Stage.IN_USE && late) {
            permit.stage = Stage.FAILED;
        }
        if (permit.stage == Stage.PASSED) {
            report(permit, new CircuitState.ProbePassed(permit.slot));
        } else if (permit.stage == Stage.FAILED) {
            report(permit, new CircuitState.ProbeFailed());
        }
    }

    /**
     * Returns whether the permit exists and belongs to the present state. Epochs start again after an operator has
     * deleted the state.
     */
    private boolean isValid(Permit permit) {
        Entry entry = entryOf(permit);
        Entry state = entries.state();
        return entry != null && state != null && entry.createRevision() > state.createRevision();
    }

    /**
     * Returns the entry of a permit, or null if there is none. The entry under the same key may belong to another
     * instance.
     */
    private @Nullable Entry entryOf(Permit permit) {
        BreakerEntries.Permit seen = entries.permits().get(permit.key);
        return seen != null && sync.owns(seen.entry()) ? seen.entry() : null;
    }

    private void report(Permit permit, CircuitState.Trigger outcome) {
        SharedState seen = entries.sharedState();
        Entry entry = entryOf(permit);
        if (seen == null || entry == null) {
            return;
        }
        Stage before = permit.stage;
        Op removal = new Op.Delete(permit.key, entry.modRevision());
        permit.stage = Stage.REPORTING;
        boolean underWay = sync.commitState(sync.next(seen, outcome), removal, failure -> {
            if (failure == null) {
                drop(permit);
            } else if (permit.stage == Stage.REPORTING) {
                permit.stage = before;
            }
        });
        if (!underWay) {
            permit.stage = before;
        }
    }

    private void request(CircuitState.HalfOpen half, long now) {
        Entry state = entries.state();
        int slot = freeSlot(half);
        if (slot < 0 || state == null) {
            return;
        }
        Permit permit = new Permit(half.epoch(), slot, now + probeTimeoutNanos());
        held.put(permit.key, permit);
        Commit request = Commit.builder()
                .guard(Guard.unchanged(state))
                .createOwned(permit.key, null)
                .build();
        sync.commit(request, failure -> {
            if (failure != null) {
                drop(permit);
            } else if (!sync.options().enabled()) {
                drop(permit);
                sync.commit(Commit.builder().delete(permit.key).build(), ignored -> {});
            } else if (permit.stage == Stage.REQUESTED) {
                permit.stage = Stage.FREE;
                wanted = false;
            }
        });
    }

    private int freeSlot(CircuitState.HalfOpen half) {
        int slots = sync.options().permittedProbes();
        int first = (int) sync.ownShare(slots, half.epoch());
        for (int i = 0; i < slots; i++) {
            int slot = (first + i) % slots;
            Key key = entries.permitKey(half.epoch(), slot);
            if (!half.hasPassed(slot) && !entries.permits().containsKey(key) && !held.containsKey(key)) {
                return slot;
            }
        }
        return -1;
    }

    /**
     * Removes permits that are too old: their owners have stopped, but their sessions live. A healthy owner returns a
     * permit earlier, because a call takes it within one probe timeout after the request, and ends or fails within
     * another.
     */
    private void reap(long now) {
        List<Entry> forgotten = new ArrayList<>();
        entries.permits().forEach((key, permit) -> {
            if (!held.containsKey(key) && now - permit.seenNanos() >= 2 * probeTimeoutNanos()) {
                forgotten.add(permit.entry());
            }
        });
        forgotten.forEach(entry -> sync.commit(Commit.builder().delete(entry).build(), failure -> {}));
    }

    /** Removes the permits that this instance has released and that still exist. */
    void removeLeftovers() {
        List<Entry> leftovers = entries.permits().values().stream()
                .map(BreakerEntries.Permit::entry)
                .filter(entry -> sync.owns(entry) && !held.containsKey(entry.key()))
                .toList();
        leftovers.forEach(entry -> sync.commit(Commit.builder().delete(entry).build(), failure -> {}));
    }

    /** Returns all permits of this instance, because the round is over. */
    void releaseAll() {
        wanted = false;
        missed = false;
        renewalNanos = NOT_SET;
        List.copyOf(held.values()).forEach(this::release);
    }

    private void release(Permit permit) {
        if (permit.stage == Stage.REQUESTED || permit.stage == Stage.REPORTING) {
            // A commit decides about it. When that ends, this method is called again.
            return;
        }
        Entry entry = entryOf(permit);
        drop(permit);
        if (entry != null) {
            sync.commit(Commit.builder().delete(entry).build(), failure -> {});
        }
    }

    private void drop(Permit permit) {
        permit.stage = Stage.GONE;
        held.remove(permit.key, permit);
    }
}
