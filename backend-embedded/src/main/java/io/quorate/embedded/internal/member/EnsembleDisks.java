package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.log.LogLimits;
import io.quorate.embedded.internal.log.disk.Disk;
import java.io.IOException;

/**
 * Opens the data directories of an ensemble: a top one, and one for each member. Production uses the file system, and
 * simulations use disks in memory. Thread-safe.
 */
public interface EnsembleDisks {

    /** Returns the top directory, whose files identify the ensemble. */
    Disk ensemble() throws IOException;

    /** Returns the directory of a member. */
    Disk member(int id) throws IOException;

    /** Returns the sizes of the members' logs. */
    default LogLimits limits() {
        return LogLimits.DEFAULT;
    }
}
