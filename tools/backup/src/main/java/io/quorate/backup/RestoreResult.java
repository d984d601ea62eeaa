package io.quorate.backup;

import io.quorate.Incubating;
import io.quorate.internal.Printable;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The result of a restore or a move.
 *
 * @param entries the number of entries that this call has written; 0 if an earlier call had done all the work. A move
 *     does not count the audit log and the marks of use
 * @param revision each token of the namespace is larger from now on
 * @param notes remarks for the operator, one sentence each
 * @param replaced the backup of the entries that the target had, if it had any
 */
@Incubating
public record RestoreResult(long entries, long revision, List<String> notes, Optional<Path> replaced) {

    /** Copies the list. */
    public RestoreResult {
        notes = List.copyOf(notes);
    }

    @Override
    public String toString() {
        return Printable.describe(this);
    }
}
