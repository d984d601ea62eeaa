package io.quorate.embedded.sim;

import io.quorate.embedded.internal.zab.LogRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** A committed record is on the disks of a quorum, according to the list of members with which its leader counted. */
final class CommittedByQuorum extends Property {

    /** A record that is on no quorum of a list that the leader has written. */
    private record Doubt(ObservedMember leader, long incarnation, LogRecord record) {}

    private final Holders holders;
    private final List<Doubt> doubtful = new ArrayList<>();

    CommittedByQuorum(Holders holders) {
        this.holders = holders;
    }

    @Override
    void onCommitted(ObservedMember leader, LogRecord record) {
        if (!isOnQuorum(record, holders.voters()) && !isOnQuorum(record, holders.votersIn(leader, Long.MAX_VALUE))) {
            doubtful.add(new Doubt(leader, leader.incarnation(), record));
        }
    }

    /** Judges what the leader has counted with a new list that it wrote to its log at the end of the same event. */
    @Override
    @SuppressWarnings("ReferenceEquality")
    void afterEvent(ObservedMember node) {
        if (doubtful.isEmpty()) {
            return;
        }
        List<Doubt> own =
                doubtful.stream().filter(doubt -> doubt.leader() == node).toList();
        doubtful.removeAll(own);
        for (Doubt doubt : own) {
            LogRecord record = doubt.record();
            require(
                    doubt.incarnation() != node.incarnation()
                            || isOnQuorum(record, holders.votersIn(node, Long.MAX_VALUE)),
                    () -> record + " is committed by member " + node.id() + " on "
                            + holders.of(record.index(), holders.voters()) + " disks of " + holders.voters());
        }
    }

    private boolean isOnQuorum(LogRecord record, Set<Integer> voters) {
        return holders.of(record.index(), voters) > voters.size() / 2;
    }
}
