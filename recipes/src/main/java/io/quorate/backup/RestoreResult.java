package io.quorate.backup;

import io.quorate.internal.Printable;
import java.util.List;

/**
 * The result of a restore or a move.
 *
 * @param entries the number of entries that this call has written; 0 if an earlier call had done all the work
 * @param revision each token of the namespace is larger from now on
 * @param notes remarks for the operator, one sentence each
 */
public record RestoreResult(long entries, long revision, List<String> notes) {

    /** Copies the list. */
    public RestoreResult {
        notes = List.copyOf(notes);
    }

    @Override
    public String toString() {
        return Printable.describe(this);
    }
}
