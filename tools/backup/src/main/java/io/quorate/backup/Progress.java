package io.quorate.backup;

import io.quorate.Incubating;

/**
 * How far a backup, a restore or a move has come.
 *
 * @param done how much of the phase is done, in the phase's unit
 * @param total how much the phase has to do; 0 if that is not known yet
 */
@Incubating
public record Progress(Phase phase, long done, long total) {

    /** The phases. Each counts entries, unless it names another unit. */
    public enum Phase {
        /** Reads the entries of a backend. */
        READING,
        /** Writes the file. */
        SAVING,
        /** Waits until clients have given up their locks and other leases; counts tickets. */
        WAITING_FOR_HOLDERS,
        /** Deletes the former entries of the namespace. */
        DELETING,
        /** Writes the entries into the backend. */
        RESTORING,
        /** Waits until the leases of the lost backend have ended; counts seconds. */
        WAITING_FOR_OLD_SESSIONS
    }
}
