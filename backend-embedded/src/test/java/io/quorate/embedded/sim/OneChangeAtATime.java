package io.quorate.embedded.sim;

import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.RecordType;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A leader logs a list of members only after a commit of its own epoch, when the previous list is committed, and with
 * at most one other voter. It is a voter itself.
 */
final class OneChangeAtATime extends Property {

    private final CommittedHistory committed;
    private final Holders holders;

    OneChangeAtATime(CommittedHistory committed, Holders holders) {
        this.committed = committed;
        this.holders = holders;
    }

    @Override
    void onProposed(ObservedMember leader, List<LogRecord> records) {
        for (int i = 0; i < records.size(); i++) {
            if (records.get(i).type() == RecordType.MEMBERS) {
                check(leader, records.get(i));
            }
        }
    }

    private void check(ObservedMember leader, LogRecord record) {
        Set<Integer> before = holders.votersIn(leader, record.index());
        Set<Integer> after = holders.votersIn(leader, record.index() + 1);
        Set<Integer> changed = new HashSet<>(before);
        changed.addAll(after);
        changed.removeIf(id -> before.contains(id) && after.contains(id));
        require(changed.size() <= 1, () -> record + " changes " + before + " to " + after);
        require(after.contains(leader.id()), () -> "member " + leader.id() + " removes itself by " + record);
        LogRecord last = leader.written().last(RecordType.MEMBERS, record.index());
        require(
                last == null || isCommitted(last),
                () -> record + " is proposed before " + last + " is committed, which is the previous one");
        LogRecord own = leader.written().last(RecordType.NEWLEADER, record.index());
        require(
                own == null || isCommitted(own),
                () -> record + " is proposed before a commit of its epoch, which begins with " + own);
    }

    private boolean isCommitted(LogRecord record) {
        return committed.lastIndex() >= record.index() && committed.hashAt(record.index()) == record.hash();
    }
}
