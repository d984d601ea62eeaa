package io.quorate.embedded.sim;

import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.MembershipState;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Tracks which members count, and how much of the committed history the disk of each has. */
final class Holders {

    private final CommittedHistory committed;
    private final ObservedMember[] nodes;
    private final List<Integer> initial;
    private final Set<Integer> initialVoters;
    private boolean membersChanged;

    /** Creates the record for an ensemble that begins with some members. */
    Holders(CommittedHistory committed, ObservedMember[] nodes, List<Integer> initial) {
        this.committed = committed;
        this.nodes = nodes;
        this.initial = initial;
        this.initialVoters = new TreeSet<>(initial);
    }

    /** Called when a leader has proposed another list of members for the first time. */
    void membersChanged() {
        membersChanged = true;
    }

    /** Returns the members that count according to the committed history. */
    Set<Integer> voters() {
        return membersChanged ? voters(committed.membership()) : initialVoters;
    }

    /** Returns all members according to the committed history, also those that do not count. */
    Set<Integer> members() {
        return membersChanged
                ? committed.membership().members(initial).members().keySet()
                : initialVoters;
    }

    /** Returns the members that count according to the log of a member, before a record. */
    Set<Integer> votersIn(ObservedMember node, long before) {
        if (!membersChanged) {
            return initialVoters;
        }
        WrittenLog log = node.written();
        return voters(
                log.membershipBefore(before, committed.membershipAt(log.base().index())));
    }

    /** Returns the members that count according to the durable log of a member. */
    Set<Integer> votersOnDisk(ObservedMember node) {
        if (!membersChanged) {
            return initialVoters;
        }
        MembershipState membership = committed.membershipAt(node.disk().base().index());
        for (LogRecord record : node.disk().records()) {
            membership = membership.after(record);
        }
        return voters(membership);
    }

    private Set<Integer> voters(MembershipState membership) {
        return membership.members(initial).voters();
    }

    /** Returns the number of members whose disks have the committed history up to an index, among those that count. */
    int of(long index, Set<Integer> voters) {
        int holders = 0;
        for (ObservedMember node : nodes) {
            if (voters.contains(node.id()) && (isForgetful(node) || holds(node.disk(), index))) {
                holders++;
            }
        }
        return holders;
    }

    private boolean holds(DurableImage disk, long index) {
        return disk.base().index() > index
                || (disk.end().index() >= index && disk.hashAt(index) == committed.hashAt(index));
    }

    /** Returns whether a member does not count because its disk was lost or replaced. */
    private boolean isForgetful(ObservedMember node) {
        DurableImage disk = node.disk();
        return !disk.promise().voter() || committed.membership().isReplaced(node.id(), disk.disk());
    }
}
