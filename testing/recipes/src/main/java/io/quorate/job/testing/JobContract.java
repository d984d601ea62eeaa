package io.quorate.job.testing;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.job.JobRun;
import io.quorate.job.JobSnapshot;
import io.quorate.job.JobSnapshot.Outcome;
import io.quorate.job.JobSnapshot.Run;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.lease.AsyncLeaseTask;
import io.quorate.lease.Lease;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The instances, clocks and waits that the tests of scheduled jobs share. */
public abstract class JobContract extends RecipeContract {

    static final String NAME = "billing/invoices";
    static final Key ENTRY = Key.of("/jobs/entries/billing~/invoices");
    static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");
    static final Schedule EACH_MINUTE = Schedule.every(Duration.ofMinutes(1));
    static final Schedule EACH_HOUR = Schedule.every(Duration.ofHours(1));

    /** A close timeout that leaves a task the full second to react to its stop signal. */
    static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);

    /** Longer than any test takes. */
    static final Duration LONG_TIMEOUT = Duration.ofMinutes(5);

    final ManualClock clock = new ManualClock(NOON);
    final RunLog log = new RunLog();
    final List<Instance> instances = new ArrayList<>();

    /** Looks at the job, and takes no part in it. */
    private @Nullable Quorate operator;

    private @Nullable Watcher<JobSnapshot> watcher;

    /** A job on one instance, and its clock. */
    record Instance(ScheduledJob job, ManualClock clock) {

        /** Returns whether it leads, and nothing to do. */
        boolean isIdle(JobSnapshot state) {
            return job.leadership().isPresent()
                    && state.revision() > 0
                    && state.running().isEmpty()
                    && state.nextDueAt().map(clock.instant()::isBefore).orElse(true);
        }
    }

    static Instant minute(int minute) {
        return NOON.plus(Duration.ofMinutes(minute));
    }

    ScheduledJob start(String owner, Schedule schedule, AsyncLeaseTask<JobRun> task) {
        return start(owner, schedule, task, options -> options);
    }

    ScheduledJob start(
            String owner, Schedule schedule, AsyncLeaseTask<JobRun> task, UnaryOperator<ScheduledJob.Builder> change) {
        return start(open(owner), schedule, task, change);
    }

    ScheduledJob start(
            Quorate client,
            Schedule schedule,
            AsyncLeaseTask<JobRun> task,
            UnaryOperator<ScheduledJob.Builder> change) {
        return start(
                client,
                clock,
                change.apply(
                        ScheduledJob.builder(NAME, schedule).asyncTask(task).clock(clock)));
    }

    /** Starts an instance with a clock of its own. */
    ScheduledJob start(String owner, Schedule schedule, AsyncLeaseTask<JobRun> task, ManualClock own) {
        return start(
                open(owner),
                own,
                ScheduledJob.builder(NAME, schedule).asyncTask(task).clock(own));
    }

    private ScheduledJob start(Quorate client, ManualClock own, ScheduledJob.Builder builder) {
        ScheduledJob job = builder.build(client);
        start(job, own);
        return job;
    }

    void start(ScheduledJob job, ManualClock own) {
        instances.add(new Instance(job, own));
        if (operator == null) {
            operator = open("operator");
            watcher = operator.watchJob(NAME);
            await(watcher.awaitAsync(state -> true));
        }
        job.start();
    }

    JobSnapshot current() {
        return requireNonNull(watcher, "started").current();
    }

    /**
     * Sets the clock that most instances share, and touches the entry of the job: then they look at their clocks at
     * once, and not up to a second later.
     */
    void setClocks(Instant now) {
        clock.set(now);
        Quorate client = requireNonNull(operator, "started");
        await(client.getAsync(ENTRY)
                .thenCompose(entry -> client.commitAsync(Commit.builder()
                        .update(entry.orElseThrow(), entry.orElseThrow().value())
                        .build()))
                .handle((done, failure) -> true));
    }

    /** Waits until the instance that leads has nothing to do. */
    void eventuallyIdle() {
        eventually(
                () -> {
                    JobSnapshot state = current();
                    return instances.stream().anyMatch(each -> each.isIdle(state));
                },
                "nothing is to be done");
    }

    /**
     * Waits until a later term than that of the last run has nothing to do. If a test moved the clocks during the
     * handover, the job would rightly conclude that it was away for that long.
     */
    void eventuallyHandedOver() {
        eventually(
                () -> {
                    JobSnapshot state = current();
                    long lastToken = log.size() == 0 ? 0 : log.last().run.token();
                    // Due times that an instance has found overdue also run on one whose clock has not reached them.
                    boolean hasOverdue = state.runs().stream()
                            .anyMatch(run -> !state.nextDueAt().orElseThrow().isAfter(run.startedAt()));
                    return !hasOverdue
                            && instances.stream()
                                    .anyMatch(each -> each.isIdle(state)
                                            && each.job()
                                                            .leadership()
                                                            .map(Lease::token)
                                                            .orElse(0L)
                                                    > lastToken);
                },
                "the next instance leads, and has nothing to do");
    }

    /** Makes a whole exchange with the backend, in which a run would begin if it could. */
    void exchange(ScheduledJob job) {
        await(job.resumeAsync());
    }

    /** Waits until nothing is to be done, and then for the run of the next due time. */
    void advanceToRun(Instant dueAt) {
        eventuallyIdle();
        int before = log.size();
        setClocks(dueAt);
        eventually(() -> log.size() > before, "the job runs");
        assertThat(log.last().run.dueAt()).isEqualTo(dueAt);
        // Otherwise the state before this run would pass for idle, and the next due time could pass during the run.
        eventually(
                () -> current().runs().stream().anyMatch(run -> run.dueAt().equals(dueAt)),
                "the watcher shows the run");
    }

    List<Run> runs(Outcome outcome) {
        return current().runs().stream().filter(run -> run.outcome() == outcome).toList();
    }
}
