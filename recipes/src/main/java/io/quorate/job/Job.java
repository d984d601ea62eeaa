package io.quorate.job;

import io.quorate.leader.BodyRun;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.SerialExecutor;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The settings that all terms of a job on one instance share.
 *
 * @param name the name of the job
 * @param context the client of the instance
 * @param options how the job behaves
 * @param schedule the due times of this instance
 * @param dueTimes decides what becomes of each due time
 * @param corrections the facts about own runs that the entry may lack
 * @param entry what all instances agree on
 * @param serialExecutor runs one task at a time, on the callback executor: the schedule and the clock are the user's
 * @param bodies makes a run of the user's body
 */
record Job(
        String name,
        RecipeContext context,
        JobOptions options,
        DeployedSchedule schedule,
        DueTimes dueTimes,
        Corrections corrections,
        JobEntry entry,
        SerialExecutor serialExecutor,
        Bodies bodies) {

    private static final Duration LONGEST_WAIT = Duration.ofSeconds(1);

    /** Makes a run of the user's body that has not started. */
    interface Bodies {
        /**
         * Makes a run.
         *
         * @param callbacks the serial executor of the callbacks of this term
         */
        BodyRun create(JobTerm term, Progress progress, Executor callbacks);
    }

    /** How far a body has got. */
    static final class Progress {
        volatile boolean begun;
        volatile boolean done;
    }

    String instance() {
        return context.ownerName();
    }

    /** Returns how long to wait before the next look at the clock, which may be set meanwhile. */
    static Duration waitFor(Optional<Instant> dueAt, Instant now) {
        return dueAt.map(due -> due.isAfter(now) ? Duration.between(now, due) : Duration.ZERO)
                .filter(time -> time.compareTo(LONGEST_WAIT) < 0)
                .orElse(LONGEST_WAIT);
    }

    Instant now() {
        return options.clock().instant();
    }
}
