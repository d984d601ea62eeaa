package io.quorate.job;

import static java.util.Objects.requireNonNull;

import io.quorate.ForAuthors;
import io.quorate.job.JobSnapshot.Pause;
import io.quorate.recipe.RecipeHost;
import java.util.Optional;

/** Lets a tool refuse a change of a job whose state differs from the one that its operator has seen. */
@ForAuthors
@FunctionalInterface
public interface JobPrecondition {

    /**
     * Checks the state that a change would replace, and throws an unchecked exception to refuse the change. It runs on
     * the event loop and must not block. It runs again if another client changes the job before the commit.
     *
     * @param isRunRequested whether an extra run has been requested and has not begun
     */
    void check(Optional<Pause> pause, boolean isRunRequested);

    /**
     * Returns a {@link JobControl} that pauses, resumes or triggers a job only if a precondition holds.
     *
     * @throws io.quorate.SessionClosedException if the client is closed
     */
    static JobControl control(RecipeHost host, String name, JobPrecondition precondition) {
        return EntryJobControl.byName(host.context(), name, requireNonNull(precondition, "precondition"));
    }
}
