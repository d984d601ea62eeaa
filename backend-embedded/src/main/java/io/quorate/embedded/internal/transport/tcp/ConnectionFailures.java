package io.quorate.embedded.internal.transport.tcp;

import io.quorate.embedded.internal.transport.wire.FrameException;
import io.quorate.embedded.internal.transport.wire.RefusedException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;

/**
 * Keeps the last reason why the connection to each member failed, for alerts. A <i>misconfiguration</i> needs an
 * operator, and any other <i>failure</i> may end by itself. It also remembers which ones were logged, so that each is
 * logged once until a connection is stable. There are only a few kinds of reasons, so other members cannot fill the
 * memory. Thread-safe.
 */
final class ConnectionFailures {

    private final Map<Integer, Set<String>> logged = new ConcurrentHashMap<>();
    private final Map<Integer, String> misconfigurations = new ConcurrentSkipListMap<>();
    private final Map<Integer, String> failures = new ConcurrentSkipListMap<>();

    /** The members at whose address another cluster has answered since the last connection, each with that mistake. */
    private final Map<Integer, String> otherClusters = new ConcurrentHashMap<>();

    /** Counts the refusals by members that are connected to another process with this member's id. */
    final AtomicLong refusedAsTwin = new AtomicLong();

    /** Returns whether a reason was not logged for a member yet, and marks it as logged. */
    boolean isNew(int member, String reason) {
        return logged.computeIfAbsent(member, each -> ConcurrentHashMap.newKeySet())
                .add(reason);
    }

    /** Called when a connection to a member is stable. Later failures are logged again. */
    void forget(int member) {
        logged.remove(member);
    }

    /** Stores a configuration mistake that prevents a connection, until {@link #isCleared} or {@link #isAway}. */
    void obstructs(int member, String what) {
        misconfigurations.put(member, what);
    }

    /** Stores the mistake that another cluster answers at a member's address. It lasts only while that one answers. */
    void isOfOtherCluster(int member, String what) {
        otherClusters.put(member, what);
        obstructs(member, what);
    }

    /** Called when no other cluster has answered at a member's address. */
    void isNotOfOtherCluster(int member) {
        String what = otherClusters.get(member);
        if (what != null) {
            misconfigurations.remove(member, what);
        }
    }

    /** Returns the members at whose address another cluster has answered since the last connection. */
    Set<Integer> withOtherCluster() {
        return Set.copyOf(otherClusters.keySet());
    }

    /** Stores a failure that may end without a correction. */
    void hasFailed(int member, String what) {
        isNotOfOtherCluster(member);
        failures.put(member, what);
    }

    /** Called when a member is not running. Its operator may have corrected an earlier mistake. */
    void isAway(int member, String what) {
        misconfigurations.remove(member);
        failures.put(member, what);
    }

    /** Called when a connection to a member is possible. */
    void isCleared(int member) {
        otherClusters.remove(member);
        misconfigurations.remove(member);
        failures.remove(member);
    }

    /** Returns the last failures of connections without a known mistake. */
    Optional<String> failures() {
        return describe(failures, member -> !misconfigurations.containsKey(member));
    }

    /** Returns the known mistakes that prevent connections to some other members. */
    Optional<String> misconfigurations(IntPredicate members) {
        return describe(misconfigurations, members);
    }

    private static Optional<String> describe(Map<Integer, String> reasons, IntPredicate members) {
        return reasons.entrySet().stream()
                .filter(each -> members.test(each.getKey()))
                .map(each -> "cannot connect to member " + each.getKey() + ": " + each.getValue())
                .reduce((first, second) -> first + "; " + second);
    }

    /** Returns the kind of a failure, which does not depend on its message. */
    static String kind(Exception failure) {
        if (failure instanceof FrameException broken) {
            return broken.reason().name();
        } else if (failure instanceof RefusedException refused) {
            return refused.refusal().name();
        }
        return failure.getClass().getName();
    }
}
