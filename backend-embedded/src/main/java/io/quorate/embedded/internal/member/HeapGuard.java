package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.transport.PeerMessage;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;

/**
 * Keeps the replicated state small enough for the member with the smallest heap. Each {@link Member} has one guard.
 *
 * <p>Each follower reports its limit to the leader together with the room on its disk. The leader refuses writes that
 * would exceed the smallest limit, and reports that limit to all, so that each member can warn before writes are
 * refused. The limit is not stored: a new leader knows only the limit that the former leader reported, and the limits
 * of the members that follow it.
 *
 * <p>Confined to the member's thread.
 */
final class HeapGuard {

    private static final int ALERT_PERCENT = 80;

    private final Logger log;
    private final Member member;
    /** How much state this member can hold. */
    final long own;

    /** On a leader, the limit of each member that has followed it. On a follower, the smallest limit of all. */
    private final Map<Integer, Long> others = new TreeMap<>();

    private PeerMessage.StateRoom smallest;
    private long maxProposedBytes;
    private boolean warned;

    HeapGuard(Logger log, Member member) {
        this.log = log;
        this.member = member;
        this.own = Math.min(
                member.settings.limits().totalBytes(), member.settings.heap().stateBytes());
        changed();
    }

    /** Returns how much state all members can hold. */
    PeerMessage.StateRoom smallest() {
        return smallest;
    }

    private void changed() {
        smallest = new PeerMessage.StateRoom(member.id(), own);
        others.forEach((id, bytes) -> {
            if (bytes < smallest.bytes()) {
                smallest = new PeerMessage.StateRoom(id, bytes);
            }
        });
        maxProposedBytes = Math.min(member.settings.heap().queueBytes(), smallest.bytes() / 2);
    }

    /** Returns how many proposed bytes may be uncommitted. Each member has to queue them for its disk. */
    long maxProposedBytes() {
        return maxProposedBytes;
    }

    void followerReports(int id, long bytes) {
        long before = smallest.bytes();
        others.put(id, bytes);
        changed();
        // If the smallest limit is unchanged, only this follower may not know it yet.
        if (smallest.bytes() == before) {
            member.sessionService().sendTo(id, smallest);
        } else {
            member.sessionService().sendToAll(smallest);
        }
    }

    /** Forgets the limits of members that are not on the list any more. */
    void forgetOthersThan(Set<Integer> ids) {
        if (others.keySet().retainAll(ids)) {
            changed();
            if (member.takesWrites()) {
                member.sessionService().sendToAll(smallest);
            }
        }
    }

    void leaderReports(PeerMessage.StateRoom reported) {
        others.clear();
        if (reported.member() != member.id()) {
            others.put(reported.member(), reported.bytes());
        }
        changed();
    }

    /** Returns a warning if the state fills most of the smallest limit. */
    Optional<String> alert() {
        long used = member.state().totalBytes();
        if (used / ALERT_PERCENT < smallest.bytes() / 100) {
            return Optional.empty();
        }
        boolean heapDecides = smallest.bytes() < member.settings.limits().totalBytes();
        return Optional.of("member " + smallest.member() + " can hold " + mebibytes(smallest.bytes())
                + " MiB of entries, and they take " + mebibytes(used)
                + " MiB: writes are refused beyond that. Delete entries"
                + (heapDecides ? ", or restart member " + smallest.member() + " with a larger heap (-Xmx)" : ""));
    }

    private static String mebibytes(long bytes) {
        return Long.toString((bytes + (1 << 19)) >> 20);
    }

    void tick() {
        Optional<String> alert = alert();
        if (alert.isPresent() != warned) {
            warned = alert.isPresent();
            if (warned) {
                log.warn("member {} warns: {}", member.id(), alert.get());
            } else {
                log.info("member {}: the entries take less than {} % of the limit again", member.id(), ALERT_PERCENT);
            }
        }
    }
}
