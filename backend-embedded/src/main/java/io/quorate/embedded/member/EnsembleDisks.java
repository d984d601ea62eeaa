package io.quorate.embedded.member;

import io.quorate.embedded.log.LogLimits;
import io.quorate.embedded.log.disk.Disk;
import java.io.IOException;

/** The directories of an ensemble: one of its own, and one for each member. Thread-safe. */
public interface EnsembleDisks {

    /** Returns the directory that says whose the others are. */
    Disk ensemble() throws IOException;

    /** Returns the directory of a member. */
    Disk member(int id) throws IOException;

    /** Returns the sizes of the members' logs. */
    default LogLimits limits() {
        return LogLimits.DEFAULT;
    }
}
