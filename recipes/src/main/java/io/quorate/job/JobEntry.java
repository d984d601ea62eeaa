package io.quorate.job;

import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.QuorateListener;
import io.quorate.Watcher;
import io.quorate.internal.EscapingLogger;
import io.quorate.job.DueTimes.Decision;
import io.quorate.job.JobSnapshot.Outcome;
import io.quorate.job.JobSnapshot.Run;
import io.quorate.recipe.Failures;
import io.quorate.recipe.RecipeContext;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The entry of a job, as this instance has seen it last, and the way to change it.
 *
 * <p>Every instance follows the entry. If an operator deletes it, the next leader creates it again and still knows
 * which due times have run.
 */
final class JobEntry {

    private static final Logger log = EscapingLogger.of(JobEntry.class);

    private final String name;
    private final Key key;
    private final RecipeContext context;
    private final JobSettings settings;
    private final Executor serialExecutor;
    private volatile @Nullable Watcher<SeenEntry> watcher;
    private volatile boolean known;

    /**
     * Creates an entry that is unknown until {@link #follow} is called.
     *
     * @param serialExecutor runs one task at a time, and decides about changes by this instance
     */
    JobEntry(String name, Key key, RecipeContext context, JobSettings settings, Executor serialExecutor) {
        this.name = name;
        this.key = key;
        this.context = context;
        this.settings = settings;
        this.serialExecutor = serialExecutor;
    }

    /** Begins to follow the entry. Called by the flow. */
    void follow(Runnable onChange) {
        // As a part, so that a run can still be recorded while the client is closing.
        Watcher<SeenEntry> started = context.forParts().watch("scheduled job", name, key, new SeenEntry.Follower());
        watcher = started;
        started.onChange(change -> {
            known = true;
            serialExecutor.execute(onChange);
        });
    }

    /** Stops following the entry. Called by the flow. */
    void close() {
        Watcher<SeenEntry> started = watcher;
        if (started != null) {
            started.close();
        }
    }

    Key key() {
        return key;
    }

    /** Returns whether the entry was seen, or seen to be missing. */
    boolean isKnown() {
        return known;
    }

    SeenEntry seen() {
        Watcher<SeenEntry> started = watcher;
        return started != null && known ? started.current() : SeenEntry.NOTHING;
    }

    /** Reads what users see of the job. */
    CompletableFuture<JobSnapshot> view() {
        return context.call(session -> session.get(key, Read.SYNCED)
                .thenApply(found -> found.flatMap(
                                entry -> JobRecord.of(entry).map(record -> record.snapshot(entry.modRevision())))
                        .orElse(JobProjection.NOTHING)));
    }

    // ---- changing

    /**
     * Decides on the record that was seen last, and commits the decision. Decides again if the entry has changed since.
     *
     * @param guard under which the commit happens
     */
    CompletableFuture<Decision> change(Guard guard, Function<JobRecord, Decision> decide) {
        Optional<Entry> last = seen().entry();
        return context.call(session -> CompletableFuture.completedFuture(last)
                .thenComposeAsync(
                        entry -> attempt(session, entry, Optional.of(guard), serialExecutor, decide), serialExecutor));
    }

    /** Changes a record that has begun, outside of a turn. The flow decides. */
    CompletableFuture<Decision> amend(UnaryOperator<JobRecord> change) {
        return context.call(session -> readAndAttempt(
                session,
                Optional.empty(),
                serialExecutor,
                record -> Decision.of(record.hasBegun() ? change.apply(record) : record)));
    }

    /**
     * Changes the record on behalf of a user, whose thread may wait for that: nothing depends on the callback executor.
     */
    CompletableFuture<Decision> change(Function<JobRecord, JobRecord> change) {
        return context.call(session ->
                readAndAttempt(session, Optional.empty(), Runnable::run, record -> Decision.of(change.apply(record))));
    }

    private CompletableFuture<Decision> readAndAttempt(
            Session session, Optional<Guard> guard, Executor executor, Function<JobRecord, Decision> decide) {
        return session.get(key, Read.SYNCED)
                .thenComposeAsync(entry -> attempt(session, entry, guard, executor, decide), executor);
    }

    private CompletableFuture<Decision> attempt(
            Session session,
            Optional<Entry> entry,
            Optional<Guard> guard,
            Executor executor,
            Function<JobRecord, Decision> decide) {
        Optional<JobRecord> record = entry.flatMap(JobRecord::of);
        JobRecord current = record.orElseGet(JobRecord::notBegun);
        if (guard.isPresent() && !current.hasBegun()) {
            current = current.withDecidedUntil(beginning());
        }
        Decision decision = decide.apply(current);
        if (record.orElseGet(JobRecord::notBegun).equals(decision.record())) {
            return CompletableFuture.completedFuture(decision);
        }
        Commit.Builder commit = Commit.builder();
        guard.ifPresent(commit::guard);
        if (entry.isPresent()) {
            commit.update(entry.get(), decision.record().format());
        } else {
            commit.create(key, decision.record().format());
        }
        return session.commit(commit.build())
                .thenApply(committed -> {
                    report(
                            record.map(JobRecord::runs).orElse(List.of()),
                            decision.record().runs());
                    return decision;
                })
                .exceptionallyCompose(Failures.ifOutdated(() -> readAndAttempt(session, guard, executor, decide)));
    }

    /** Reports the runs that have come to an end with a change of this instance. */
    private void report(List<Run> before, List<Run> after) {
        for (Run run : after) {
            if (run.outcome() == Outcome.RUNNING || before.contains(run)) {
                continue;
            }
            context.emit(new JobEvent.Ended(QuorateListener.Event.familyOf(name), run));
            if (run.outcome() == Outcome.SKIPPED) {
                log.warn(
                        "Scheduled job '{}' skipped its run of {}{}: {}",
                        name,
                        run.dueAt(),
                        run.dueAt().equals(run.lastDueAt()) ? "" : " and all up to " + run.lastDueAt(),
                        run.reason());
            } else if (run.outcome() == Outcome.LOST) {
                log.warn(
                        "Scheduled job '{}' lost its run of {} on instance '{}': {}",
                        name,
                        run.dueAt(),
                        run.instance(),
                        run.reason());
            }
        }
    }

    /**
     * Returns when a job begins that is new, or whose entry an operator deleted: now, but not before the due times that
     * have run. If those lie too far ahead, a clock was wrong, and that is why the entry was deleted.
     */
    private Instant beginning() {
        Instant now = settings.clock().instant();
        Optional<Instant> decidedUntil = seen().decidedUntil();
        if (decidedUntil.isPresent()) {
            log.warn("The entry of scheduled job '{}' was deleted; the job continues with its next due time", name);
        }
        return decidedUntil
                .filter(instant -> instant.isAfter(now) && !instant.isAfter(now.plus(settings.tolerance())))
                .orElse(now);
    }
}
