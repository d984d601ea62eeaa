package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.tree.txn.TreeLimits;
import io.quorate.embedded.internal.zab.ZabConfig;
import java.util.function.LongSupplier;
import org.slf4j.ILoggerFactory;

/**
 * The configuration of a {@link Member}, and the clocks and loggers that it uses.
 *
 * @param zab the ensemble and the times of the protocol
 * @param limits what the state may grow to
 * @param snapshotRecords a snapshot is taken after this many records, or more if the state is large
 * @param snapshotBytes a snapshot is taken after this many bytes of records at the latest
 * @param heap how much the member may keep in memory
 * @param tickNanos the pace of {@link Member#tick}
 * @param monotonicNanos the clock that silence is measured with
 * @param wallMillis the clock for creation times
 * @param loggers the factory of its loggers
 */
public record MemberSettings(
        ZabConfig zab,
        TreeLimits limits,
        int snapshotRecords,
        long snapshotBytes,
        HeapBudget heap,
        long tickNanos,
        LongSupplier monotonicNanos,
        LongSupplier wallMillis,
        ILoggerFactory loggers) {}
