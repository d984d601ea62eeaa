package io.quorate.job;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.Key;
import io.quorate.Subscription;
import io.quorate.internal.EscapingLogger;
import io.quorate.job.JobSnapshot.Pause;
import io.quorate.leader.AsyncRun;
import io.quorate.leader.BlockingRun;
import io.quorate.leader.BodyRun;
import io.quorate.leader.Candidate;
import io.quorate.leader.LeaderElectionOptions;
import io.quorate.leader.QueueLeaderElection;
import io.quorate.leader.Term;
import io.quorate.lease.Lease.SuspensionPolicy;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.SerialExecutor;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** A job whose runs are claimed in one entry, by the instance whose ticket is the first of a queue. */
public final class QueueScheduledJob implements ScheduledJob {

    private static final Logger log = EscapingLogger.of(QueueScheduledJob.class);

    private final Job job;
    private final QueueLeaderElection election;
    private final Standby standby;
    private final String what;

    /** The turn of this instance, or its last one. Touched by the flow. */
    private @Nullable JobTurn turn;

    /** Ends the standby with the client. Touched by the flow. */
    private Subscription registration = () -> {};

    private QueueScheduledJob(
            RecipeContext context,
            String name,
            Key queue,
            Key entry,
            Schedule schedule,
            Job.Bodies bodies,
            JobOptions options) {
        this.what = "scheduled job '" + name + "'";
        DeployedSchedule deployed = new DeployedSchedule(requireNonNull(schedule, "schedule"));
        DueTimes dueTimes = new DueTimes(deployed, options);
        SerialExecutor serialExecutor = new SerialExecutor(what, context.callbackExecutor());
        JobEntry state = new JobEntry(name, entry, context, options, serialExecutor);
        this.job = new Job(
                name, context, options, deployed, dueTimes, new Corrections(options), state, serialExecutor, bodies);
        this.standby = new Standby(job, () -> turn != null && turn.isActive());
        this.election = new QueueLeaderElection(
                context.forParts(),
                what,
                "the turn of scheduled job '" + name + "'",
                name,
                queue,
                this::nextTurn,
                context.callbackExecutor()::isCurrent,
                LeaderElectionOptions.builder()
                        // A connection that breaks for a moment must not interrupt a run.
                        .suspensionPolicy(SuspensionPolicy.UNTIL_DEADLINE)
                        .closeGrace(options.closeGrace())
                        .build());
    }

    /** Returns the job of the given name with a body that blocks. */
    public static QueueScheduledJob blocking(
            RecipeContext context,
            String name,
            Key queue,
            Key entry,
            Schedule schedule,
            Body body,
            JobOptions options) {
        requireNonNull(body, "body");
        Job.Bodies bodies = (run, progress, callbacks) -> new BlockingRun(
                leadership -> {
                    progress.begun = true;
                    body.run(run);
                    progress.done = true;
                },
                run,
                context.taskExecutor());
        return new QueueScheduledJob(context, name, queue, entry, schedule, bodies, options);
    }

    /** Returns the job of the given name with a body that does not block. */
    public static QueueScheduledJob async(
            RecipeContext context,
            String name,
            Key queue,
            Key entry,
            Schedule schedule,
            AsyncBody body,
            JobOptions options) {
        requireNonNull(body, "body");
        Job.Bodies bodies = (run, progress, callbacks) -> new AsyncRun(
                leadership -> {
                    progress.begun = true;
                    return body.run(run).thenRun(() -> progress.done = true);
                },
                run,
                callbacks);
        return new QueueScheduledJob(context, name, queue, entry, schedule, bodies, options);
    }

    private BodyRun nextTurn(Term term, Executor callbacks) {
        JobTurn next = new JobTurn(job, term, callbacks, standby);
        job.serialExecutor().execute(() -> turn = next);
        return next;
    }

    private void changed() {
        standby.look();
        JobTurn current = turn;
        if (current != null) {
            current.look();
        }
    }

    @Override
    public String name() {
        return job.name();
    }

    @Override
    public void start() {
        noteStart();
        election.start();
        job.serialExecutor().execute(this::follow);
    }

    private void follow() {
        if (job.entry().isClosed()) {
            return;
        }
        registration.close();
        registration = job.context().onClose(() -> {
            stopFollowing();
            return CompletableFuture.completedFuture(null);
        });
        job.entry().follow(this::changed);
    }

    private void noteStart() {
        try {
            Instant unused = job.schedule().started(job.now());
        } catch (RuntimeException e) {
            // The first reading that succeeds counts as the start.
            log.error("The clock of {} failed", what, e);
        }
    }

    @Override
    public Candidate.State state() {
        return election.state();
    }

    @Override
    public JobSnapshot view() throws InterruptedException {
        return job.context().await("the state of " + what, job.entry()::view);
    }

    @Override
    public CompletableFuture<JobSnapshot> viewAsync() {
        return job.context().onCallbackExecutor(job.entry().view());
    }

    @Override
    public void runNow() throws InterruptedException {
        change(this::request, "the request for a run of " + what);
    }

    @Override
    public CompletableFuture<Void> runNowAsync() {
        return changeAsync(this::request);
    }

    private JobRecord request(JobRecord record) {
        return record.requestedAt().isPresent() ? record : record.withRequest(Optional.of(job.now()));
    }

    @Override
    public void pause(String reason) throws InterruptedException {
        change(pausing(reason), "the pause of " + what);
    }

    @Override
    public CompletableFuture<Void> pauseAsync(String reason) {
        return changeAsync(pausing(reason));
    }

    private Function<JobRecord, JobRecord> pausing(String reason) {
        Pause pause = new Pause(reason, job.instance(), job.now());
        return record -> record.withPause(Optional.of(pause));
    }

    @Override
    public void resume() throws InterruptedException {
        change(this::resumed, "the end of the pause of " + what);
    }

    @Override
    public CompletableFuture<Void> resumeAsync() {
        return changeAsync(this::resumed);
    }

    private JobRecord resumed(JobRecord record) {
        if (record.pause().isEmpty()) {
            return record;
        }
        JobRecord next = record.withPause(Optional.empty());
        if (!record.hasBegun()) {
            return next;
        }
        Instant now = job.now();
        return now.isAfter(record.decidedUntil()) ? next.resumed(now) : next;
    }

    private void change(Function<JobRecord, JobRecord> change, String subject) throws InterruptedException {
        job.context()
                .awaitChange(
                        subject,
                        "look at the job before you repeat it",
                        () -> job.entry().change(change));
    }

    private CompletableFuture<Void> changeAsync(Function<JobRecord, JobRecord> change) {
        return job.context().onCallbackExecutor(job.entry().change(change).thenApply(done -> null));
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        stopFollowing();
        return election.closeAsync();
    }

    @Override
    public void close() {
        stopFollowing();
        election.close();
    }

    private void stopFollowing() {
        job.serialExecutor().execute(() -> {
            job.entry().close();
            standby.close();
            registration.close();
        });
    }

    @Override
    public String toString() {
        return printable(what);
    }
}
