package io.quorate.embedded.internal.transport;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The recovery to which a member belongs: the index at which that began, or 0 if the cluster was never recovered.
 *
 * <p>The members from before a recovery may be a quorum of their own list, and would grant the same locks again. So a
 * member that learns of a later generation makes no more connections. It halts if it has data, and otherwise adopts the
 * generation. It believes only a member that it has called at its known address. Thread-safe.
 */
public final class ClusterGeneration {

    private final AtomicLong newest = new AtomicLong();
    private final Set<Integer> claimants = ConcurrentHashMap.newKeySet();
    private volatile long current;

    /** Returns this member's generation. */
    public long current() {
        return current;
    }

    /** Returns the latest generation that another member has shown; 0 if none. */
    public long newest() {
        return newest.get();
    }

    /** Sets this member's generation, which its directory has stored. */
    public void set(long generation) {
        current = generation;
    }

    /** Sets this member's generation, and forgets those that other members have shown. */
    void reset(long generation) {
        newest.set(0);
        current = generation;
    }

    /** Returns whether another member belongs to a later generation. */
    public boolean isOutdated() {
        return newest.get() > current;
    }

    /** Records a generation that another member has reported. The highest one is kept. */
    public void learn(long generation) {
        newest.accumulateAndGet(generation, Math::max);
    }

    /** Returns whether a caller may join, and notes it if it claims a later generation. */
    public boolean admits(int member, long generation) {
        if (generation > current) {
            claimants.add(member);
        }
        return generation == current && !isOutdated();
    }

    /** Returns the callers that have claimed a later generation since the last call. This member must ask them. */
    public List<Integer> takeClaimants() {
        List<Integer> taken = List.copyOf(claimants);
        taken.forEach(claimants::remove);
        return taken;
    }
}
