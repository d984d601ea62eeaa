package io.quorate.embedded.internal.transport;

import java.util.OptionalLong;
import java.util.random.RandomGenerator;

/**
 * The random number that tells this member's cluster from an earlier one with the same name, as PostgreSQL's system
 * identifier does. Members with different identities refuse each other, so that neither overwrites the other's data.
 *
 * <p>Member 1 chooses the identity when a cluster begins, and the other founders learn it from their probes. A member
 * without data takes the first identity that it meets. Until it has data, it changes to the identity of any member that
 * serves, because only such a member can give it data. A member with data never changes its identity.
 *
 * <p>A member stores an identity before it {@linkplain #set uses} it. Thread-safe.
 */
public final class ClusterIdentity {

    /** The identity of a member that has none yet, and of an operator's command. */
    public static final long NONE = 0;

    /** The identity of all directories that were used without the file for it. No random one equals it. */
    public static final long UNRECORDED = 1;

    private final ClusterGeneration generation = new ClusterGeneration();
    private volatile long current = NONE;
    private volatile boolean serves;

    /** The identity that this member takes if it has no data. */
    private volatile long offered = NONE;

    private volatile long ofFounders = NONE;

    /** Returns a new identity. */
    public static long random(RandomGenerator random) {
        return random.nextLong() | Long.MIN_VALUE;
    }

    /** Returns an identity as an operator sees it. */
    public static String format(long identity) {
        return Long.toHexString(identity);
    }

    /** Returns this member's identity, or {@link #NONE}. */
    public long current() {
        return current;
    }

    /** Returns the last recovery of the cluster with this identity. */
    public ClusterGeneration generation() {
        return generation;
    }

    /** Sets this member's identity and generation, and forgets the recoveries of its former cluster. */
    public synchronized void set(long identity, long ownGeneration) {
        current = identity;
        offered = NONE;
        generation.reset(ownGeneration);
    }

    /** Returns whether this member leads or follows an established leader. */
    public boolean serves() {
        return serves;
    }

    public void setServes(boolean value) {
        serves = value;
    }

    /** Notes the identity of an authenticated member. */
    public synchronized void meet(long identity, boolean otherServes) {
        if (identity != NONE && identity != current && (otherServes || (current == NONE && offered == NONE))) {
            offered = identity;
        }
    }

    /** Notes the answer of a member that this one has called. The recoveries of another cluster do not count. */
    public synchronized void learn(long identity, BootstrapStatus status, long otherGeneration) {
        if (identity != NONE && status == BootstrapStatus.NEW) {
            ofFounders = identity;
        }
        if (identity == current) {
            generation.learn(otherGeneration);
        }
    }

    /** Returns the identity that this member should take if it has no data, and forgets that offer. */
    public OptionalLong takeOffer() {
        if (offered == NONE) {
            return OptionalLong.empty();
        }
        synchronized (this) {
            long taken = offered;
            offered = NONE;
            return present(taken);
        }
    }

    /** Returns the identity with which other members have begun a new cluster that has no data yet. */
    public OptionalLong ofFounders() {
        return present(ofFounders);
    }

    private static OptionalLong present(long identity) {
        return identity == NONE ? OptionalLong.empty() : OptionalLong.of(identity);
    }
}
