package io.quorate.backup;

import io.quorate.Incubating;
import io.quorate.internal.Printable;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The state in which an interrupt or a failure has left a restore or a move. The same call finishes it.
 *
 * @param state says which places serve clients, and with which data
 * @param canBeCancelled whether a cancellation may open a place that is still closed
 * @param replaced the backup of the target's former entries, if their deletion has begun
 */
@Incubating
public record UnfinishedTransfer(String state, boolean canBeCancelled, Optional<Path> replaced) {

    @Override
    public String toString() {
        return Printable.describe(this);
    }
}
