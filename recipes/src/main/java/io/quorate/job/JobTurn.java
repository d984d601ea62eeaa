package io.quorate.job;

import io.quorate.BackendUnavailableException;
import io.quorate.QuorateException;
import io.quorate.QuorateListener;
import io.quorate.internal.EscapingLogger;
import io.quorate.job.DueTimes.Decision;
import io.quorate.job.DueTimes.Runner;
import io.quorate.job.JobSnapshot.Outcome;
import io.quorate.job.JobSnapshot.Run;
import io.quorate.leader.BodyRun;
import io.quorate.leader.Term;
import io.quorate.lease.Lease;
import io.quorate.recipe.Failures;
import io.quorate.recipe.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One turn of an instance: it waits for a due time, claims it, runs the body, and records how that ended. Then the next
 * instance has its turn.
 *
 * <p>Confined to the flow of the job, except for the methods of {@link BodyRun}.
 */
final class JobTurn implements BodyRun {

    private static final Logger log = EscapingLogger.of(JobTurn.class);

    /** After this time without a run, another instance has its turn: the clock of this one may be wrong. */
    private static final Duration LONGEST_TURN = Duration.ofMinutes(10);

    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    /**
     * How long a turn that is to stop waits for the answer to a claim. It does not give up at once: a run that was
     * claimed and not begun is recorded as lost, unless the claim is taken back.
     */
    private static final Duration CLAIM_GRACE = Duration.ofSeconds(2);

    /**
     * How long a turn waits for the entry of the job. An instance that cannot watch the entry must leave the runs to
     * the others.
     */
    private static final Duration ENTRY_GRACE = Duration.ofSeconds(2);

    private final Job job;
    private final Term term;
    private final Executor callbacks;
    private final Standby standby;
    private final Runner runner;
    private final Timer timer;

    private End end = failure -> {};
    private long begunNanos;

    /** Whether an answer of the backend or the end of the body is awaited. */
    private boolean isBusy = true;

    /** Whether it is the answer to a claim that is awaited, so that no body runs. */
    private boolean isClaiming;

    /** Whether something has changed while this turn was busy. */
    private boolean hasToLookAgain;

    /** The last claim of this turn, while the backend may have it and its body has not begun. */
    private @Nullable Decision claim;

    /** The run of this turn, if it has succeeded and the backend has not confirmed that. */
    private @Nullable Run succeeded;

    private boolean isOver;
    private boolean hasWarned;
    private volatile @Nullable BodyRun body;

    JobTurn(Job job, Term term, Executor callbacks, Standby standby) {
        this.job = job;
        this.standby = standby;
        this.term = term;
        this.callbacks = callbacks;
        this.runner = new Runner(job.instance(), term.token());
        this.timer = new Timer(job.context(), job.serialExecutor());
    }

    @Override
    public void start(End whenOver) {
        step(() -> {
            end = whenOver;
            begunNanos = nanos();
            isBusy = false;
            look();
        });
    }

    @Override
    public void stop() {
        BodyRun running = body;
        if (running != null) {
            running.stop();
        }
        step(this::look);
    }

    @Override
    public boolean finishesOnClose() {
        return body != null;
    }

    /** Returns whether this turn decides about due times. */
    boolean isActive() {
        return !isOver && term.isHeld();
    }

    @Override
    public boolean isOnBody() {
        BodyRun running = body;
        return running != null && running.isOnBody();
    }

    /**
     * Runs a step in the flow of the job. If it fails, perhaps because of the user's clock, this turn ends, and the
     * next instance has its own.
     */
    private void step(Runnable step) {
        job.serialExecutor().execute(() -> {
            try {
                step.run();
            } catch (Throwable e) {
                finish(e);
            }
        });
    }

    /** Claims a run if there is one to do. Called when the entry has changed, or the time may have come. */
    void look() {
        if (isBusy) {
            hasToLookAgain = true;
            if (isClaiming && term.shouldStop()) {
                timer.set(CLAIM_GRACE, () -> finish(null));
            }
        } else if (term.shouldStop()) {
            finish(null);
        } else if (!job.entry().isKnown()) {
            timer.set(ENTRY_GRACE, () -> finish(null));
        } else {
            timer.cancel();
            isBusy = true;
            isClaiming = true;
            hasToLookAgain = false;
            job.entry()
                    .change(term.guard(), this::claim)
                    .whenComplete((decision, failure) -> step(() -> looked(decision, failure)));
        }
    }

    private Decision claim(JobRecord record) {
        Instant now = job.now();
        if (isOver || term.shouldStop() || isDisconnected()) {
            // A claim would reach the backend when this instance may no longer be able to begin the run.
            return Decision.of(record);
        }
        standby.noteAdvances(now);
        Decision decision = job.dueTimes().claim(job.corrections().applyTo(record), runner, now);
        Decision earlier = claim;
        if (earlier != null && earlier.run().equals(decision.run())) {
            // The reply to the earlier attempt was lost.
            decision = new Decision(decision.record(), decision.run(), earlier.requested());
        }
        claim = decision.run().isPresent() ? decision : earlier;
        return decision;
    }

    private boolean isDisconnected() {
        return term.state() == Lease.State.SUSPENDED;
    }

    private void looked(@Nullable Decision decision, @Nullable Throwable failure) {
        if (isOver) {
            return;
        }
        isClaiming = false;
        timer.cancel();
        if (decision == null) {
            failed(failure, this::lookNow);
        } else if (decision.run().isPresent()) {
            begin(decision, decision.run().get());
        } else if (hasToLookAgain) {
            lookNow();
        } else {
            isBusy = false;
            await(decision.record());
        }
    }

    private void lookNow() {
        isBusy = false;
        look();
    }

    private void await(JobRecord record) {
        if (nanos() - begunNanos > LONGEST_TURN.toNanos()) {
            finish(null);
            return;
        }
        Instant now = job.now();
        warnOfClocks(record, now);
        Optional<Instant> dueAt =
                record.nextDueAt().filter(due -> record.pause().isEmpty());
        timer.set(isDisconnected() ? RETRY_DELAY : Job.waitFor(dueAt, now), this::look);
    }

    private void warnOfClocks(JobRecord record, Instant now) {
        if (!hasWarned && record.decidedUntil().isAfter(now.plus(job.options().tolerance()))) {
            hasWarned = true;
            log.warn(
                    "Scheduled job '{}' has run for {} already, but the clock of this instance says {}: it runs again after that"
                            + " time. Compare the clocks of the instances. If that run was wrong, delete {}",
                    job.name(),
                    record.decidedUntil(),
                    now,
                    job.entry().key());
        }
    }

    // ---- the run

    private void begin(Decision decision, Run run) {
        Job.Progress progress = new Job.Progress();
        if (term.shouldStop()) {
            ended(decision, run, progress, null);
            return;
        }
        boolean isRepeated = DueTimes.isRepeated(decision.record(), run.dueAt());
        BodyRun created = job.bodies().create(new JobTerm(term, run.dueAt(), isRepeated), progress, callbacks);
        Duration late = Duration.between(run.dueAt(), run.startedAt());
        job.context()
                .emit(new JobEvent.Started(QuorateListener.Event.familyOf(job.name()), run.dueAt(), run.token(), late));
        long startedNanos = nanos();
        claim = null;
        body = created;
        created.start(thrown -> step(() -> {
            Duration took = Duration.ofNanos(nanos() - startedNanos);
            ended(decision, ended(run, progress, thrown, took), progress, thrown);
        }));
        if (term.shouldStop()) {
            created.stop();
        }
    }

    private Run ended(Run run, Job.Progress progress, @Nullable Throwable thrown, Duration took) {
        Outcome outcome = progress.done ? Outcome.SUCCEEDED : term.shouldStop() ? Outcome.STOPPED : Outcome.FAILED;
        String reason = thrown == null ? "" : thrown.toString();
        return DueTimes.withOutcome(run, outcome, took, reason);
    }

    private void ended(Decision decision, Run run, Job.Progress progress, @Nullable Throwable thrown) {
        body = null;
        if (thrown != null) {
            log.error("Scheduled job '{}' failed in its run of {}", job.name(), run.dueAt(), thrown);
        }
        boolean requested = decision.requested();
        if (!progress.begun) {
            claim = decision;
            record(record -> job.corrections().takenBack(record, run.token(), requested));
            return;
        }
        succeeded = run.outcome() == Outcome.SUCCEEDED && !term.shouldStop() ? run : null;
        Instant now = nowOr(run.startedAt());
        record(record -> job.dueTimes().ended(record, run, requested, runner, now));
    }

    /** Returns the time, or another one if the user's clock fails. A run that has ended must be recorded. */
    private Instant nowOr(Instant other) {
        try {
            return job.now();
        } catch (RuntimeException e) {
            log.error("The clock of scheduled job '{}' failed", job.name(), e);
            return other;
        }
    }

    private void record(Function<JobRecord, JobRecord> change) {
        job.entry()
                .change(term.guard(), record -> Decision.of(change.apply(record)))
                .whenComplete((done, failure) -> step(() -> {
                    if (failure == null) {
                        claim = null;
                        succeeded = null;
                        finish(null);
                    } else {
                        failed(failure, () -> record(change));
                    }
                }));
    }

    // ---- the end

    /**
     * Repeats what the backend could not serve. Any other failure ends the turn; if that is not because it was lost, it
     * is reported.
     */
    private void failed(@Nullable Throwable failure, Runnable again) {
        Throwable cause = failure == null ? null : Failures.cause(failure);
        if (!term.isHeld()) {
            finish(null);
        } else if (cause instanceof BackendUnavailableException) {
            timer.set(RETRY_DELAY, again);
        } else {
            finish(
                    cause instanceof QuorateException lost && lost.outcome() == QuorateException.Outcome.GONE
                            ? null
                            : cause);
        }
    }

    private void finish(@Nullable Throwable failure) {
        isOver = true;
        isBusy = true;
        timer.cancel();
        if (claim != null) {
            job.corrections().neverBegan(runner.token(), claim.requested());
        } else if (succeeded != null) {
            job.corrections().succeeded(succeeded);
        }
        claim = null;
        succeeded = null;
        end.ended(failure);
        standby.look();
    }

    private long nanos() {
        return job.context().ticker().nanos();
    }
}
