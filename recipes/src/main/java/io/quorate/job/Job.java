package io.quorate.job;

import io.quorate.recipe.RecipeContext;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The parts that all terms of a job on one instance share.
 *
 * @param name the name of the job
 * @param context the client of the instance
 * @param settings how the job behaves
 * @param schedule the due times of this instance
 * @param dueTimes decides what becomes of each due time
 * @param corrections the facts about own runs that the entry may lack
 * @param entry what all instances agree on
 * @param serialExecutor runs one task at a time, on the callback executor: the schedule and the clock are the user's
 * @param task the user's task
 * @param health whether this instance should leave the runs to others
 */
record Job(
        String name,
        RecipeContext context,
        JobSettings settings,
        DeployedSchedule schedule,
        DueTimes dueTimes,
        Corrections corrections,
        JobEntry entry,
        Executor serialExecutor,
        JobTask task,
        Health health) {

    private static final Duration LONGEST_WAIT = Duration.ofSeconds(1);

    String instance() {
        return context.sessionOptions().ownerName();
    }

    /** Returns how long to wait before the next look at the clock, which may be set meanwhile. */
    static Duration waitFor(Optional<Instant> dueAt, Instant now) {
        return dueAt.map(due -> due.isAfter(now) ? Duration.between(now, due) : Duration.ZERO)
                .filter(time -> time.compareTo(LONGEST_WAIT) < 0)
                .orElse(LONGEST_WAIT);
    }

    Instant now() {
        return settings.clock().instant();
    }
}
