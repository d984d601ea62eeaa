package io.quorate.embedded.sim;

import io.quorate.embedded.internal.zab.Message;

/** A member acknowledges only records on its disk. */
final class AcknowledgedIsDurable extends Property {

    @Override
    void onSend(ObservedMember node, Message message) {
        if (message instanceof Message.Ack m) {
            require(
                    m.index() <= node.disk().end().index(),
                    () -> node.id() + " says " + m + ", on disk is "
                            + node.disk().end());
        }
    }
}
