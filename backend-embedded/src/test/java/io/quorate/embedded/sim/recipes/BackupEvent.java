package io.quorate.embedded.sim.recipes;

/** The situations that a {@link BackupRun} counts. */
public enum BackupEvent {
    BACKUP_COMPLETED,
    /** Clients changed the data while a completed backup ran. */
    BACKUP_DURING_WRITES,
    RESTORE_IN_PLACE_COMPLETED,
    RESTORE_AFTER_LOSS_COMPLETED,
    RESTORE_CANCELLED,
    MOVE_COMPLETED,
    MOVE_BACK_COMPLETED,
    MOVE_CANCELLED,
    /** A command succeeded before the end of the faults. */
    COMMAND_COMPLETED_DURING_FAULTS,
    COMMAND_FAILED,
    COMMAND_INTERRUPTED,
    COMMAND_KILLED
}
