package io.quorate.breaker.sharing;

import io.quorate.Key;
import io.quorate.breaker.sharing.BreakerEntries.Peer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides when an open breaker may make its next trial. It covers the time from one trial of its instance to the next.
 *
 * <p>The trial of another failing instance counts like an own one, so the wait begins again. Only the instances that
 * were there at the own trial can cause that, and each only once, so none waits forever. After the wait, the instance
 * whose last trial is the oldest goes first. No instance holds a permit: if the first one has no calls or has crashed,
 * the next one follows a moment later.
 *
 * <p>Not thread-safe.
 */
final class TrialTurns {

    /** The time between two places in the order. A report should reach the other instances sooner. */
    private static final long SLOT_NANOS = Duration.ofMillis(250).toNanos();

    /**
     * One in so many instances may begin a trial with any call. If rare calls of all instances arrive together, no
     * report comes in time. So the others begin only after a rejected call has shown that the turn is still free.
     */
    private static final int READY_ONE_IN = 4;

    private final long turn;

    /** The instances whose trial can still restart the wait. */
    private final Set<Key> awaited = new HashSet<>();

    private long lastTrialNanos;
    private long rejectedNanos;

    /** Begins with the trial of the given number. */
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
     * Returns the earliest time of the next trial. Call it after each change of the reports, and once a second.
     *
     * @param others the other instances that are open for the same reason
     * @param waitNanos this instance's own wait in the open state
     * @param lastCallNanos the time of this instance's latest call, even a rejected one
     */
    long notBefore(Key own, List<Peer> others, long waitNanos, long lastCallNanos, long now) {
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
