package io.quorate.job;

import io.quorate.recipe.RecipeContext;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The collaborators of one scheduled job on this instance. They outlive a <i>term</i>, which is one leadership in the
 * job's election and executes at most one run.
 *
 * @param name the name of the job
 * @param context the client of the instance
 * @param settings how the job behaves
 * @param schedule the due times of this instance
 * @param dueTimes decides what becomes of each due time
 * @param corrections the facts about own runs that the entry may lack
 * @param entry reads and writes the job's entry in the backend, which all instances share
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

    /** Returns how long to wait before reading the clock again: a second at most, because the clock may be set. */
    static Duration waitFor(Optional<Instant> dueAt, Instant now) {
        return dueAt.map(due -> due.isAfter(now) ? Duration.between(now, due) : Duration.ZERO)
                .filter(time -> time.compareTo(LONGEST_WAIT) < 0)
                .orElse(LONGEST_WAIT);
    }

    Instant now() {
        return settings.clock().instant();
    }
}
