package io.quorate.embedded.sim;

import io.quorate.embedded.internal.zab.LogRecord;

/** A leader commits by counting copies of a record of its own epoch. Older records are committed with it. */
final class CommitsByOwnEpoch extends Property {

    @Override
    void onCommitted(ObservedMember leader, LogRecord record) {
        long epoch = leader.isEstablishedLeader()
                ? leader.peer().epoch()
                : leader.written().end().epoch();
        require(
                record.epoch() == epoch,
                () -> "member " + leader.id() + " commits up to " + record + " by counting, in epoch " + epoch);
    }
}
