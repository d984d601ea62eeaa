package io.quorate.embedded.sim;

import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;

/** A log with a record has all earlier proposals of the same leader, in order. */
final class LocalPrimaryOrder extends LogProperty {

    LocalPrimaryOrder(int members) {
        super(members);
    }

    @Override
    void check(ObservedMember node, LogPoint before, LogRecord record) {
        require(
                record.prevHash() == before.hash(),
                () -> record + " of member " + node.id() + " is not chained to " + before);
    }
}
