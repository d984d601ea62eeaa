package io.quorate.embedded.sim;

import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.Message;
import java.util.List;
import java.util.function.Supplier;

/** A condition that must hold during the whole run. It receives all events, and throws if it is violated. */
abstract class Property {

    void onSend(ObservedMember node, Message message) {}

    /** Called when a leader has proposed records. */
    void onProposed(ObservedMember leader, List<LogRecord> records) {}

    /** Called when a leader has committed a record for the first time. */
    void onCommitted(ObservedMember leader, LogRecord record) {}

    /** Called before a member applies {@code (from, through]}. */
    void onApply(ObservedMember node, long from, long through) {}

    /** Called when a member has restored its state from a snapshot. */
    void onRestored(ObservedMember node, long index) {}

    /** Called when a leader has reached broadcast. */
    void onEstablished(ObservedMember leader) {}

    /** Called when the durable data of a member has changed. */
    void onDiskChanged(ObservedMember node) {}

    /** Called when an empty disk has replaced a member's disk. */
    void onWiped(ObservedMember node) {}

    /** Called after each event of a member. */
    void afterEvent(ObservedMember node) {}

    final void require(boolean holds, Supplier<String> detail) {
        if (!holds) {
            throw new PropertyViolated(getClass().getSimpleName(), detail.get());
        }
    }
}
