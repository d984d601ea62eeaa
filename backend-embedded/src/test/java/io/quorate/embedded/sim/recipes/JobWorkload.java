package io.quorate.embedded.sim.recipes;

import static java.util.Objects.requireNonNull;

import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.embedded.sim.SimulatedEngine;
import io.quorate.job.JobRun;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.recipe.RecipeState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Instances of one scheduled job with different wall clocks. They close and start again, get requests for additional
 * runs, and are paused. In some runs, an operator deletes tickets and the entry of the job instead. Then the clocks are
 * equal, because only the entry corrects them.
 *
 * <p>Each release may have another schedule and other options. Tasks fail or hang. In some runs, one instance has an
 * hourly schedule that never becomes due. It keeps its term until it runs the due time of a waiting instance.
 *
 * <p>Checks that, at any real time, at most one task works under a proven term. No due time runs twice, unless lost
 * runs are repeated, and then with a larger token. The claimed due times in the entry increase. No due time runs that
 * lies before the deployment of its schedule. An instance takes back a claim whose task it never began. After the
 * faults, the job runs again, and each due time of the running instances has a run or a recorded reason.
 */
final class JobWorkload implements Workload {

    private static final String NAME = "nightly";
    private static final Key ENTRY = Key.of("/jobs/entries").child(NAME);
    private static final Instant BEGINNING = Instant.parse("2026-01-01T00:00:00Z");
    private static final List<Interval> SCHEDULES = List.of(new Interval(50), new Interval(1_300), new Interval(70));
    private static final Interval HOURLY = new Interval(3_600_000);
    private static final int LARGEST_SKEW_MILLIS = 400;

    private final SimulatedEngine engine;
    private final QueueTruth truth;
    private final boolean hasOperator;
    private final boolean repeatsLostRuns;
    private final boolean restartsAndPauses;
    private final boolean changesSchedule;
    private final boolean hasHourlyInstance;
    private final int firstVariant;
    private final Duration tolerance;
    private final JobLedger ledger = new JobLedger();

    /** The time of the first start of each schedule. */
    private final Map<Interval, Instant> deployed = new HashMap<>();

    private final List<Instance> instances = new ArrayList<>();

    /** The tokens of the started runs by due time. */
    private final Map<Instant, Long> begun = new HashMap<>();

    private @Nullable Instant lastDecided;
    private @Nullable Instant firstDecided;
    private Instant faultsEnd = Instant.MAX;
    private long lastCreation;
    private long checkedIndex;
    private boolean hasRunSince;

    JobWorkload(SimulatedEngine engine) {
        this.engine = engine;
        this.truth = new QueueTruth(engine, Key.of("/jobs/queues").child(NAME), (ticket, ahead) -> ahead.isEmpty());
        this.hasOperator = engine.random().chance(0.3);
        this.repeatsLostRuns = engine.random().chance(0.4);
        this.restartsAndPauses = engine.random().chance(0.6);
        this.changesSchedule = engine.random().chance(0.7);
        this.firstVariant = engine.random().below(6);
        this.tolerance = Duration.ofMillis(engine.random().between(100, 10_000));
        // A further random number would make the pinned seeds of mutants stale.
        this.hasHourlyInstance = tolerance.toMillis() % 7 == 0;
    }

    /** A schedule that may be shorter than {@link Schedule#every} allows. */
    private record Interval(long millis) implements Schedule {
        @Override
        public Optional<Instant> next(Instant after) {
            return Optional.of(Instant.ofEpochMilli((after.toEpochMilli() / millis + 1) * millis));
        }
    }

    private Instant trueTime() {
        return BEGINNING.plusMillis(engine.now() / 1_000);
    }

    private boolean hasLiveInstance(Predicate<Interval> schedule) {
        return instances.stream().anyMatch(each -> each.isLive() && schedule.test(each.schedule));
    }

    /** The job instance of one client. */
    private final class Instance {
        private final RecipeClient client;
        private final Interval schedule;

        /** The tokens of the terms of the present job. */
        private final Set<Long> terms = new HashSet<>();

        private Instant startedAt = Instant.MAX;
        private long skewMillis;
        private @Nullable ScheduledJob job;
        private @Nullable JobRun working;

        Instance(RecipeClient client) {
            this.client = client;
            // The third release rolls the schedule back.
            Interval released = SCHEDULES.get((firstVariant / 2 + (changesSchedule ? client.release() % 2 : 0)) % 3);
            this.schedule = hasHourlyInstance && !hasLiveInstance(HOURLY::equals) ? HOURLY : released;
            setClock();
        }

        boolean isLive() {
            return client.isAlive() && !client.isClosing();
        }

        private void setClock() {
            if (!hasOperator) {
                skewMillis = client.random().between(0, LARGEST_SKEW_MILLIS);
                client.trace(() -> "has a clock that is ahead by " + skewMillis + " ms");
            }
        }

        Instant now() {
            return trueTime().plusMillis(engine.areFaultsOver() ? 0 : skewMillis);
        }

        void start() {
            if (client.isClosing()) {
                return;
            }
            ScheduledJob started = ScheduledJob.builder(NAME, schedule)
                    .asyncTask(this::run)
                    .tolerance(tolerance)
                    .repeatLostRuns(repeatsLostRuns)
                    .closeTimeout(Duration.ofMillis(300))
                    .missedRuns(List.of(ScheduledJob.MissedRuns.values()).get((firstVariant + client.release()) % 3))
                    .clock(this::now)
                    .build(client.quorate());
            deployed.putIfAbsent(schedule, trueTime());
            startedAt = now();
            terms.clear();
            job = started;
            // A job that was closed has given up a task that did not end in time.
            working = null;
            started.start();
            client.later(1_000, this::change);
        }

        private void change() {
            ScheduledJob current = job;
            if (client.isClosing() || current == null) {
                return;
            }
            CompletableFuture<?> done = CompletableFuture.completedFuture(null);
            switch (nextChange()) {
                case 0 -> {
                    client.trace(() -> "closes its job and starts another");
                    job = null;
                    // Its task may still work. The next run gets another one.
                    done = current.closeAsync().whenComplete((closed, failure) -> {
                        if (!client.isClosing()) {
                            start();
                        }
                    });
                }
                case 1 -> done = current.runNowAsync();
                case 2 -> done = engine.areFaultsOver() ? current.resumeAsync() : current.pauseAsync("maintenance");
                case 3 -> done = current.resumeAsync();
                default -> setClock();
            }
            done.whenComplete((result, failure) -> {
                if (job != null) {
                    client.later(1_000, this::change);
                }
            });
        }

        private int nextChange() {
            if (hasHourlyInstance && engine.areFaultsOver() && hasLiveInstance(SCHEDULES::contains)) {
                // Only resume. A request or a restart would end the hourly term, and let a waiting instance lead.
                return 3;
            }
            return restartsAndPauses
                    ? client.random().below(6)
                    : 1 + 3 * client.random().below(4);
        }

        private CompletableFuture<?> run(JobRun run) {
            client.trace(() -> "runs for " + run.dueAt() + " under token " + run.token());
            // A job abandons a task that hangs, but only after its term, and it says so.
            if (working != null && (working.isHeld() || (job != null && job.state() == RecipeState.ACTIVE))) {
                engine.violated("OneTask", client.name() + " begins " + run.dueAt() + " before the end of another run");
            }
            working = run;
            checkBegun(this, run);
            CompletableFuture<@Nullable Void> end = new CompletableFuture<>();
            if (client.userCode() != RecipeClient.UserCode.WORKS) {
                client.whenNotHanging(() -> end(run, end, false));
                return end;
            }
            client.later(
                    client.random().chance(0.1) ? 600 : 20,
                    () -> end(run, end, client.random().chance(0.8)));
            run.onStop(() -> client.later(client.random().chance(0.3) ? 600 : 20, () -> end(run, end, false)));
            return end;
        }

        @SuppressWarnings("ReferenceEquality")
        private void end(JobRun run, CompletableFuture<@Nullable Void> end, boolean done) {
            if (end.isDone()) {
                return;
            }
            working = working == run ? null : working;
            if (done) {
                end.complete(null);
            } else {
                end.completeExceptionally(new IllegalStateException("a task fails"));
            }
        }
    }

    private void checkBegun(Instance instance, JobRun run) {
        ledger.begun(run.dueAt(), run.token());
        checkEntry();
        checkDeployed(run.dueAt());
        checkClaimsTakenBack(instance);
        if (truth.isTakenAway(run.token())) {
            // An operator has removed the ticket, and the instance does not know it yet.
            return;
        }
        Long before = begun.put(run.dueAt(), run.token());
        if (before != null && (!run.isRepeated() || !repeatsLostRuns || before >= run.token())) {
            engine.violated(
                    "OneRunForEachDueTime",
                    instance.client.name() + " runs for " + run.dueAt() + " under token " + run.token()
                            + ", as did token " + before);
        }
        if (engine.areFaultsOver()) {
            hasRunSince = true;
        }
    }

    private void checkDeployed(Instant dueAt) {
        boolean isDue = deployed.entrySet().stream()
                .anyMatch(each -> dueAt.isAfter(each.getValue())
                        && dueAt.toEpochMilli() % each.getKey().millis() == 0);
        if (!isDue && !ledger.isRequested(dueAt)) {
            engine.violated("NoRunBeforeDeployment", dueAt + " runs, but the deployments were " + deployed);
        }
    }

    /** A repeated run has made up for the loss. */
    private void checkClaimsTakenBack(Instance instance) {
        Entry entry = engine.committed(ENTRY);
        if (entry == null || repeatsLostRuns || hasOperator) {
            return;
        }
        for (long token : ledger.lostWithoutTask(requireNonNull(entry.value()).utf8())) {
            if (instance.terms.contains(token)) {
                engine.violated(
                        "LostOnlyIfBegun",
                        instance.client.name() + " never began the run of token " + token + ", which is lost");
            }
        }
    }

    @Override
    public void join(RecipeClient client) {
        Instance instance = new Instance(client);
        instances.add(instance);
        client.soon(instance::start);
        if (hasOperator) {
            client.repeat(2_000, () -> !engine.areFaultsOver(), () -> operate(client));
        }
    }

    private void operate(RecipeClient operator) {
        if (operator.random().chance(0.5)) {
            truth.removeSome(operator);
        } else if (engine.committed(ENTRY) != null) {
            operator.trace(() -> "as operator removes " + ENTRY);
            operator.quorate()
                    .context()
                    .session()
                    .thenCompose(session ->
                            session.commit(Commit.builder().delete(ENTRY).build()));
        }
    }

    @Override
    public void check() {
        List<JobRun> working = new ArrayList<>();
        for (Instance instance : instances) {
            if (instance.job != null) {
                instance.job.leadership().ifPresent(term -> instance.terms.add(term.token()));
            }
            if (instance.client.isAlive() && instance.working != null) {
                working.add(instance.working);
            }
        }
        if (working.size() > 1) {
            // The instance with the removed ticket does not know it yet.
            working.removeIf(run -> !run.isHeld() || truth.isTakenAway(run.token()));
            if (working.size() > 1) {
                engine.violated("OneRunAtATime", "at one instant run " + working);
            }
        }
        checkEntry();
    }

    /** Checks each value of the entry since the last call. */
    private void checkEntry() {
        long index = engine.committedIndex();
        if (index == checkedIndex || !engine.hasChangedSince(ENTRY, checkedIndex)) {
            checkedIndex = index;
            return;
        }
        for (Entry version : engine.versionsSince(ENTRY, checkedIndex)) {
            String value = requireNonNull(version.value()).utf8();
            ledger.read(value);
            Instant decidedUntil =
                    Instant.parse(JobLedger.values(value, "decidedUntil").get(0));
            if (firstDecided == null && decidedUntil.isAfter(Instant.MIN)) {
                firstDecided = decidedUntil;
            }
            if (lastDecided != null && decidedUntil.isBefore(lastDecided) && version.createRevision() == lastCreation) {
                engine.violated("DueTimesIncrease", version + " goes back from " + lastDecided + " to " + decidedUntil);
            }
            lastDecided = decidedUntil;
            lastCreation = version.createRevision();
        }
        checkedIndex = index;
    }

    @Override
    public void faultsEnded() {
        faultsEnd = trueTime();
    }

    /** Up to 100 due times wait for a late run. They run one by one, between requested runs and restarts. */
    @Override
    public long backlogMicros() {
        return 100 * 500_000L;
    }

    @Override
    public boolean hasProgressed() {
        return hasRunSince && unexplained().isEmpty();
    }

    /** Returns a due time before the end of the faults that has neither a run nor a recorded reason. */
    private Optional<Instant> unexplained() {
        Instant first = firstDecided;
        if (hasOperator || first == null) {
            return Optional.empty();
        }
        return instances.stream()
                .filter(each -> each.isLive() && each.job != null)
                .flatMap(each -> {
                    // If the schedule has never changed, an instance also answers for the time before its start.
                    boolean isLater = deployed.size() > 1 && each.startedAt.isAfter(first);
                    return ledger.firstUnexplained(each.schedule, isLater ? each.startedAt : first, faultsEnd).stream();
                })
                .findFirst();
    }

    @Override
    public String describe() {
        String missing = hasRunSince
                ? "the due time " + unexplained().orElse(null) + " has neither a run nor a recorded reason"
                : "no run has begun since the faults ended";
        return missing + "; the entry is " + engine.committed(ENTRY);
    }
}
