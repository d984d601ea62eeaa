package io.quorate.embedded.internal.log;

import io.quorate.embedded.internal.log.disk.CorruptStorageException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The findings and repairs of the last start.
 *
 * @param repairs the changes to files, one sentence each
 * @param damage the reason why the files were set aside, or {@code null}
 */
public record RecoveryReport(
        Outcome outcome, List<String> repairs, @Nullable CorruptStorageException damage) {

    /** The result of a start. */
    public enum Outcome {
        /** The directory was empty. */
        CREATED,
        /** The files were as the last run left them. */
        CLEAN,
        /** A crash had interrupted a change. No acknowledged record was lost. */
        REPAIRED,
        /** The files were damaged and set aside. The member starts without data and without a vote. */
        QUARANTINED
    }
}
