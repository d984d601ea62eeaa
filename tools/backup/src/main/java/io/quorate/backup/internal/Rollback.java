package io.quorate.backup.internal;

import io.quorate.OutcomeUnknownException;
import io.quorate.QuorateException;
import io.quorate.backup.BackupOptions;
import io.quorate.backup.RestoreResult;
import io.quorate.backup.TransferRefusedException;
import io.quorate.backup.UnfinishedTransfer;
import io.quorate.internal.EscapingLogger;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;

/** Opens the places that a restore or a move has closed, as far as that is safe after an interrupt or a failure. */
final class Rollback {

    private static final Logger log = EscapingLogger.of(Rollback.class);

    /** A blocking part of an operation. */
    @FunctionalInterface
    interface Work<T> {
        T run() throws IOException, InterruptedException;
    }

    /** The state after an undo, and whether clients find all places as they were before the operation. */
    record Undone(UnfinishedTransfer report, boolean isComplete) {}

    private Rollback() {}

    /** Runs the writes of an operation. If they fail, it runs their undo and reports the state. */
    static RestoreResult around(Work<RestoreResult> writes, Work<Undone> undo, BackupOptions options)
            throws IOException, InterruptedException {
        try {
            return writes.run();
        } catch (InternalError crash) {
            // A broken JVM must not write. The operator continues as after a crash.
            throw crash;
        } catch (Throwable failure) {
            // An interrupt during file access stays set, and would end the undo at once.
            boolean isInterrupted = Thread.interrupted();
            UnfinishedTransfer state = new UnfinishedTransfer(
                    "the state is unknown, and clients may still be refused", true, Optional.empty());
            boolean isUndone = false;
            try {
                Undone undone = undo.run();
                state = undone.report();
                isUndone = undone.isComplete();
            } catch (IOException | InterruptedException | RuntimeException e) {
                isInterrupted |= e instanceof InterruptedException;
                failure.addSuppressed(e);
            }
            try {
                options.onUnfinished().accept(state);
            } catch (Throwable e) {
                log.error("The listener for an unfinished transfer threw; {}", state.state(), e);
            }
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
            if (!isUndone && failure instanceof QuorateException known) {
                throw afterWrites(known, state.state());
            }
            throw failure;
        }
    }

    /** Returns the failure of an operation for that of one request. Its earlier requests may have had an effect. */
    static QuorateException afterWrites(QuorateException failure, String state) {
        boolean deniesEffect = failure.outcome() == QuorateException.Outcome.DID_NOT_HAPPEN
                && !(failure instanceof TransferRefusedException);
        return deniesEffect
                ? new OutcomeUnknownException(state + ". The cause: " + failure.getMessage(), failure)
                : failure;
    }
}
