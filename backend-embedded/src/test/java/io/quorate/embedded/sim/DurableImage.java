package io.quorate.embedded.sim;

import io.quorate.embedded.internal.zab.EpochPromise;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import java.util.List;

/** The data on a member's disk after a power failure. */
interface DurableImage {

    EpochPromise promise();

    /** Returns the number of the disk, which changes with each replacement. */
    long disk();

    LogPoint base();

    LogPoint snapshot();

    LogPoint end();

    /** Returns the records after {@link #base}. */
    List<LogRecord> records();

    /** Returns the record at an index of the log. */
    LogRecord record(long index);

    /** Returns the chain hash at an index from {@code base} to {@code end}. */
    long hashAt(long index);
}
