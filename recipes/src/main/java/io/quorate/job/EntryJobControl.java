package io.quorate.job;

import static io.quorate.internal.Printable.printable;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.SessionClosedException;
import io.quorate.Subscription;
import io.quorate.job.JobSnapshot.Pause;
import io.quorate.recipe.AuditLog;
import io.quorate.recipe.AuditedAction;
import io.quorate.recipe.Failures;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeKeys;
import io.quorate.recipe.RecipeRoots;
import io.quorate.recipe.Update;
import io.quorate.recipe.UserCode;
import io.quorate.spi.Read;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Implements {@link JobControl} on the backend entry in which all instances of a job share its state, a
 * {@link JobRecord}. Each change is a compare-and-set with a record in the audit log. The instances watch the entry,
 * and act on the change.
 *
 * <p>A change runs on the event loop, because the user may wait for it on the callback executor.
 */
final class EntryJobControl implements JobControl {

    /**
     * How long a change waits for the entry of a job that another client may just have started.
     * {@link ScheduledJob#start} does not block, so it returns before any entry can exist.
     */
    private static final Duration START_DELAY = Duration.ofSeconds(1);

    private final RecipeContext context;
    private final String name;
    private final Key key;
    private final InstantSource clock;
    private final Runnable ensureOpen;
    private final BooleanSupplier mayCreateEntry;
    private final JobPrecondition precondition;

    /**
     * Creates the control of one job.
     *
     * @param ensureOpen throws if the caller has closed the client or the job
     * @param mayCreateEntry whether the job is known to exist although it has no entry yet
     */
    EntryJobControl(
            RecipeContext context,
            String name,
            InstantSource clock,
            Runnable ensureOpen,
            BooleanSupplier mayCreateEntry,
            JobPrecondition precondition) {
        this.precondition = precondition;
        this.context = context;
        this.name = name;
        this.key = RecipeKeys.of(RecipeRoots.JOBS, name);
        this.clock = clock;
        this.ensureOpen = ensureOpen;
        this.mayCreateEntry = mayCreateEntry;
    }

    /** Returns the control for a caller that knows only the name, and may have misspelt it. */
    static JobControl byName(RecipeContext context, String name, JobPrecondition precondition) {
        context.ensureNotClosing();
        Key key = RecipeKeys.of(RecipeRoots.JOBS, name);
        StartedJobs started = StartedJobs.of(context);
        return new EntryJobControl(
                context, name, context.clock(), context::ensureNotClosing, () -> started.contains(key), precondition);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public JobSnapshot view() throws InterruptedException {
        return context.await("reading the state of " + this, this::read);
    }

    @Override
    public CompletableFuture<JobSnapshot> viewAsync() {
        return context.readAsync("reading the state of " + this, this::read);
    }

    private CompletableFuture<JobSnapshot> read() {
        return context.call(session -> session.get(key, Read.SYNCED)
                .thenApply(found -> found.flatMap(
                                entry -> JobRecord.of(entry).map(record -> record.snapshot(entry.modRevision())))
                        .orElse(JobProjection.NOTHING)));
    }

    @Override
    public void runNow() throws InterruptedException {
        change(requesting(clock.instant()), "the request for a run of " + this);
    }

    @Override
    public CompletableFuture<Void> runNowAsync() {
        return changeAsync(EntryJobControl::requesting, "the request for a run of " + this);
    }

    private static UnaryOperator<JobRecord> requesting(Instant now) {
        return record -> record.requestedAt().isPresent() ? record : record.withRequest(Optional.of(now));
    }

    @Override
    public void pause(String reason) throws InterruptedException {
        change(pausing(reason, clock.instant()), "pausing " + this);
    }

    @Override
    public CompletableFuture<Void> pauseAsync(String reason) {
        return changeAsync(now -> pausing(reason, now), "pausing " + this);
    }

    private UnaryOperator<JobRecord> pausing(String reason, Instant now) {
        Pause pause = new Pause(reason, context.auditLog().actor(), now);
        return record -> record.withPause(Optional.of(pause));
    }

    @Override
    public void resume() throws InterruptedException {
        change(resuming(clock.instant()), "resuming " + this);
    }

    @Override
    public CompletableFuture<Void> resumeAsync() {
        return changeAsync(EntryJobControl::resuming, "resuming " + this);
    }

    private static UnaryOperator<JobRecord> resuming(Instant now) {
        return record -> {
            if (record.pause().isEmpty()) {
                return record;
            }
            JobRecord next = record.withPause(Optional.empty());
            return record.hasBegun() && now.isAfter(record.decidedUntil()) ? next.resumed(now) : next;
        };
    }

    private void change(UnaryOperator<JobRecord> change, String subject) throws InterruptedException {
        ensureOpen.run();
        context.awaitChange(subject, "check the job's state before retrying", () -> store(change));
    }

    /** Reads the user's clock on the caller's thread, because the change runs on the event loop. */
    private CompletableFuture<Void> changeAsync(Function<Instant, UnaryOperator<JobRecord>> changeAt, String subject) {
        Instant now;
        try {
            now = clock.instant();
        } catch (Throwable e) {
            return CompletableFuture.failedFuture(UserCode.readable(e));
        }
        // An invalid argument throws here instead of failing the future.
        UnaryOperator<JobRecord> change = changeAt.apply(now);
        try {
            ensureOpen.run();
        } catch (SessionClosedException | IllegalStateException e) {
            return CompletableFuture.failedFuture(e);
        }
        return context.completionOf(subject, () -> store(change));
    }

    /** Stores a change. If the job is unknown, it tries once more after a delay. Cancelling the future stops it. */
    private CompletableFuture<JobRecord> store(UnaryOperator<JobRecord> change) {
        CompletableFuture<JobRecord> result = new CompletableFuture<>();
        attempt(change, result)
                .exceptionallyCompose(failure -> Failures.cause(failure) instanceof UnknownJobException
                        ? startDelay().thenCompose(over -> result.isDone() ? result : attempt(change, result))
                        : CompletableFuture.failedFuture(failure))
                .thenAccept(result::complete)
                .exceptionally(failure -> {
                    result.completeExceptionally(Failures.cause(failure));
                    return null;
                });
        return result;
    }

    /** Returns a future that completes after the delay, or when the client closes and may drop its timers. */
    private CompletableFuture<Void> startDelay() {
        CompletableFuture<Void> over = new CompletableFuture<>();
        // The refusal must arrive before the timeout, which would report that the change may have happened.
        Duration delay =
                Collections.min(List.of(START_DELAY, context.operationTimeout().dividedBy(2)));
        Subscription timer = context.schedule(delay, () -> over.complete(null));
        Subscription closing = context.onClose(() -> CompletableFuture.completedFuture(over.complete(null)));
        return over.thenRun(() -> List.of(timer, closing).forEach(Subscription::close));
    }

    private CompletableFuture<JobRecord> attempt(UnaryOperator<JobRecord> change, CompletableFuture<?> result) {
        CompletableFuture<JobRecord> update = Update.run(context, key, entry -> {
            JobRecord before = recordOf(entry);
            precondition.check(before.pause(), before.requestedAt().isPresent());
            JobRecord after = change.apply(before);
            return after.equals(before)
                    ? Update.keep(after)
                    : Update.put(after.format(), after).recordedAs(action(before.pause(), after.pause()));
        });
        result.whenComplete((done, failure) -> update.cancel(false));
        return update;
    }

    private JobRecord recordOf(Optional<Entry> entry) {
        Optional<JobRecord> stored = entry.flatMap(JobRecord::of);
        if (stored.isEmpty() && !mayCreateEntry.getAsBoolean()) {
            throw new UnknownJobException(name);
        }
        return stored.orElseGet(JobRecord::notBegun);
    }

    /** A user either changes the pause, or requests a run. */
    private AuditedAction action(Optional<Pause> before, Optional<Pause> after) {
        AuditLog audit = context.auditLog();
        if (after.equals(before)) {
            return audit.routineAction("job run", name);
        }
        return after.map(pause -> audit.action("job pause", name).because(pause.reason()))
                .orElseGet(() -> audit.action("job resume", name))
                .replacing(before.map(pause -> "paused by " + pause.by() + ": " + pause.reason())
                        .orElse("not paused"));
    }

    @Override
    public String toString() {
        return printable("scheduled job '" + name + "'");
    }

    /** The job has no entry, and this client has not started it. */
    private static final class UnknownJobException extends IllegalArgumentException {

        private static final long serialVersionUID = 1L;

        UnknownJobException(String name) {
            super(printable(
                    "no instance has ever started a job '" + name + "', or none was eligible yet; check the name"));
        }
    }
}
