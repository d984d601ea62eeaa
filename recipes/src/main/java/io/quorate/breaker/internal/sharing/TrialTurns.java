package io.quorate.breaker.internal.sharing;

import io.quorate.Key;
import io.quorate.breaker.internal.sharing.BreakerEntries.Peer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides when an open breaker may make its next trial. A trial is the half-open state, in which calls test the failing
 * service. The breaker creates a new object at each trial, which covers the time until the next one.
 *
 * <p>Each instance publishes a <i>report</i> in the backend, with its state and its <i>turn</i>, the number of its
 * latest trial. A trial takes the highest turn in all reports plus one, as in a Lamport clock, so a lower turn means an
 * older trial. Simultaneous trials may get the same turn; the keys of the reports then decide.
 *
 * <p>The trial of another failing instance counts like an own one, so the wait begins again. Only the instances that
 * were there at the own trial can cause that, and each only once, so none waits forever. After the wait, the instance
 * whose last trial is the oldest goes first. No instance holds a permit: if the first one has no calls or has crashed,
 * the next one follows a moment later. {@link Sharing} limits the whole delay.
 *
 * <p>Not thread-safe.
 */
final class TrialTurns {

    /** The time between two places in the order. A report should reach the other instances sooner. */
    private static final long SLOT_NANOS = Duration.ofMillis(250).toNanos();

    /**
     * Only the first quarter of the order counts its delay from the end of the wait. The others count it from the first
     * call that they reject after the wait. Otherwise, if calls are rare and reach all instances together, all delays
     * would be over, and each instance would begin a trial before it sees another one's report.
     */
    private static final int READY_ONE_IN = 4;

    private final long turn;

    /** The instances whose trial can still restart the wait. */
    private final Set<Key> awaited = new HashSet<>();

    /** When the wait began: at the own trial, or when this instance last noticed another one's. */
    private long lastTrialNanos;

    /**
     * The time of the first call that was noticed after the wait; until then, an earlier time. The breaker is open, so
     * it has rejected that call.
     */
    private long rejectedNanos;

    /**
     * Begins the wait at a trial. The turn is 0 if the breaker has opened on the failures of other instances, and has
     * made no trial yet.
     */
    TrialTurns(long turn, Collection<Peer> present, long now) {
        present.forEach(peer -> awaited.add(peer.key()));
        this.turn = turn;
        this.lastTrialNanos = now;
        this.rejectedNanos = now;
    }

    long turn() {
        return turn;
    }

    /**
     * Restarts the wait if another instance has made a trial, notes a rejected call, and returns the earliest time of
     * the next trial. Call it after each change of the reports, and once a second.
     *
     * @param others the other instances that are open for the same reason
     * @param waitNanos this instance's own wait in the open state
     * @param lastCallNanos the time of this instance's latest call, even a rejected one
     */
    long notBefore(Key own, List<Peer> others, long waitNanos, long lastCallNanos, long now) {
        // The place in the order is the number of instances with an older trial.
        int place = 0;
        for (Peer other : others) {
            long otherTurn = other.report().turn();
            if (otherTurn < turn || (otherTurn == turn && other.key().name().compareTo(own.name()) < 0)) {
                place++;
            } else if (awaited.remove(other.key())) {
                lastTrialNanos = now;
            }
        }
        long freeNanos = lastTrialNanos + waitNanos;
        long delay = Math.min(place * SLOT_NANOS, waitNanos);
        if (place * READY_ONE_IN <= others.size()) {
            return freeNanos + delay;
        }
        if (rejectedNanos - freeNanos < 0) {
            rejectedNanos = lastCallNanos;
        }
        // Until a call is rejected after the wait, return a time beyond the next tick, which asks again.
        return rejectedNanos - freeNanos >= 0
                ? rejectedNanos + delay
                : Math.max(now, freeNanos) + 2 * BreakerWatch.TICK.toNanos();
    }
}
