package io.quorate.embedded.sim;

import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.Phase;
import io.quorate.embedded.internal.zab.RecordType;
import java.util.List;

/** A leader proposes transactions only once its epoch is established. */
final class ProposalsInBroadcast extends Property {

    @Override
    void onProposed(ObservedMember leader, List<LogRecord> records) {
        require(
                records.get(records.size() - 1).type() == RecordType.NEWLEADER
                        || leader.peer().phase() == Phase.BROADCAST,
                () -> "member " + leader.id() + " proposes " + records + " in "
                        + leader.peer().phase());
    }
}
