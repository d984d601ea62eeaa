package io.quorate.job;

import io.quorate.Key;
import io.quorate.recipe.RecipeContext;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The scheduled jobs that one client has started and not closed. A job creates its entry in the backend a moment after
 * its start, and the client must be able to control it before that. Safe for use by many threads.
 */
final class StartedJobs {

    /** The key of each job's entry. A client may start several jobs of one name. */
    private final Map<ScheduledJob, Key> entries = new ConcurrentHashMap<>();

    private StartedJobs() {}

    static StartedJobs of(RecipeContext context) {
        return context.shared(StartedJobs.class, client -> new StartedJobs());
    }

    void add(ScheduledJob job, Key entry) {
        entries.put(job, entry);
    }

    void remove(ScheduledJob job) {
        entries.remove(job);
    }

    boolean contains(Key entry) {
        return entries.containsValue(entry);
    }
}
