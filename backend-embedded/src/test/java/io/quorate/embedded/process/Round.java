package io.quorate.embedded.process;

import io.quorate.embedded.sim.Oracle;
import io.quorate.embedded.sim.PropertyViolated;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** The life of one ensemble of processes, with its clients and faults, and the checks of the answers to the clients. */
final class Round {

    private static final long ELECTION_MILLIS = 1_000;
    private static final long SETTLE_SECONDS = 60;
    private static final long POLL_MILLIS = 100;
    private static final int LOCKS_AFTER_RECOVERY = 5;

    /**
     * The settings of a round.
     *
     * @param members the number of members
     * @param nanos the time after which no more faults are injected
     * @param kinds the faults to inject in turn, repeatedly, or empty for a random choice
     * @param maxFaults the largest number of faults
     * @param earlierJars the jars of the release with which the members begin; empty for the present classes
     */
    record Plan(
            int members, long seed, long nanos, List<FaultInjection.Kind> kinds, int maxFaults, String earlierJars) {

        Plan(int members, long seed, long nanos, List<FaultInjection.Kind> kinds, int maxFaults) {
            this(members, seed, nanos, kinds, maxFaults, "");
        }

        /** Returns whether the quorum is lost after all other faults. Each round with random faults ends like that. */
        boolean endsWithRecovery() {
            return kinds.isEmpty() || kinds.contains(FaultInjection.Kind.LOSE_QUORUM);
        }
    }

    /**
     * The result of a round.
     *
     * @param gaps for each killed leader, the milliseconds until a survivor acknowledged a write sent after the kill
     * @param events how often the events that checks depend on occurred
     */
    record Result(
            long operations,
            Map<String, Integer> faults,
            List<Long> gaps,
            Map<String, Long> events,
            List<String> violations) {
        int faultCount() {
            return faults.values().stream().mapToInt(Integer::intValue).sum();
        }
    }

    private final ProcessEnsemble ensemble;
    private final Plan plan;
    private final Random random;
    private final Workload workload;
    private final FaultInjection injection;
    private final CommittedSequence committed = new CommittedSequence();
    private final List<String> violations = new ArrayList<>();
    private final Map<String, Long> events = new TreeMap<>();

    private Round(ProcessEnsemble ensemble, Plan plan, Optional<SmallDisk> disk) {
        this.ensemble = ensemble;
        this.plan = plan;
        this.random = new Random(plan.seed());
        this.workload = new Workload(ensemble);
        this.injection = new FaultInjection(ensemble, random, ELECTION_MILLIS, disk.orElse(null));
    }

    /** Runs a round with its own directory. */
    static Result run(Path directory, Plan plan) throws Exception {
        ProcessEnsemble ensemble = new ProcessEnsemble(directory, plan.members(), ELECTION_MILLIS / 1000.0 + "s");
        SmallDisk.Made made = SmallDisk.at(ensemble.data(plan.members()));
        if (made.disk().isEmpty()) {
            System.out.println("no disk is filled, because none can be mounted: " + made.reason());
        }
        try {
            Round round = new Round(ensemble, plan, made.disk());
            round.run();
            if (!round.violations.isEmpty()) {
                round.writeEvidence(directory);
            }
            return new Result(
                    round.workload.answered(), round.injection.counts(), round.gaps(), round.events, round.violations);
        } finally {
            ensemble.close();
            if (made.disk().isPresent()) {
                made.disk().get().unmount();
            }
        }
    }

    /**
     * Writes the operations of all clients with their answers, in the order of the calls, as evidence of violations.
     */
    private void writeEvidence(Path directory) throws IOException {
        Files.write(directory.resolve("violations.txt"), violations);
        Files.write(directory.resolve("faults.txt"), injection.history());
        Files.write(
                directory.resolve("operations.txt"),
                workload.operations().stream()
                        .sorted(Comparator.comparingLong(ClientOperation::called))
                        .map(ClientOperation::toString)
                        .toList());
    }

    private void run() throws Exception {
        if (!plan.earlierJars().isEmpty()) {
            injection.beginWith(plan.earlierJars());
        }
        ensemble.startAll();
        try {
            injection.awaitAllServe();
            workload.start(plan.seed());
            try {
                causeFaults();
            } finally {
                workload.stop();
            }
            workload.readAll();
            awaitSame();
            awaitLastConfiguration();
            awaitEndOfDeadSessions();
            judge();
            if (violations.isEmpty() && plan.endsWithRecovery()) {
                recoverUnderLoad();
            }
        } catch (FaultInjection.NoProgressException e) {
            violations.add("liveness: " + e.getMessage());
        }
    }

    /** The committed sequence ends here, but the checks of locks and leaderships need none. */
    private void recoverUnderLoad() throws Exception {
        workload.start(plan.seed() + 1);
        try {
            injection.cause(FaultInjection.Kind.LOSE_QUORUM);
            long limit = System.nanoTime() + TimeUnit.SECONDS.toNanos(SETTLE_SECONDS);
            int before = workload.guarded().size();
            while (workload.guarded().size() < before + LOCKS_AFTER_RECOVERY) {
                if (System.nanoTime() - limit > 0) {
                    throw new FaultInjection.NoProgressException("the recovered cluster grants no locks");
                }
                FaultInjection.pause(POLL_MILLIS);
            }
        } finally {
            workload.stop();
        }
        judgeHeld();
    }

    private void causeFaults() throws Exception {
        long end = System.nanoTime() + plan.nanos();
        FaultInjection.pause(1_000);
        for (int i = 0; System.nanoTime() - end < 0 && i < plan.maxFaults(); i++) {
            List<FaultInjection.Kind> kinds = plan.kinds();
            FaultInjection.Kind kind = kinds.isEmpty() ? FaultInjection.Kind.any(random) : kinds.get(i % kinds.size());
            if (kind != FaultInjection.Kind.LOSE_QUORUM) {
                injection.cause(kind);
            }
            committed.catchUp(ensemble);
            FaultInjection.pause(200 + random.nextInt(600));
        }
    }

    private List<Long> gaps() {
        List<Long> gaps = new ArrayList<>();
        List<ClientOperation> operations = workload.operations();
        for (long killed : injection.killedLeaders()) {
            // The clients of the killed member fail immediately, so an answer comes from a survivor.
            OptionalLong first = operations.stream()
                    .filter(each -> each.revision() > 0 && each.called() - killed > 0)
                    .mapToLong(each -> TimeUnit.NANOSECONDS.toMillis(each.returned() - killed))
                    .min();
            first.ifPresent(gaps::add);
        }
        return gaps;
    }

    // ---- the end

    /**
     * Waits until all members have applied all committed transactions on their disks, and at least those that clients
     * know of, because the reported status may be slightly old.
     */
    private void awaitSame() throws IOException, InterruptedException {
        long limit = System.nanoTime() + TimeUnit.SECONDS.toNanos(SETTLE_SECONDS);
        long reported = workload.lastTold();
        while (true) {
            committed.catchUp(ensemble);
            List<Long> applied = new ArrayList<>();
            for (int id : ensemble.ids()) {
                ensemble.status(id).ifPresent(status -> applied.add(status.applied()));
            }
            long last = Math.max(reported, committed.oracle().lastIndex());
            // The ensemble always commits some records, such as renewals of leaderships.
            if (applied.size() == ensemble.size() && applied.stream().allMatch(each -> each >= last)) {
                return;
            }
            if (!committed.violations().isEmpty()) {
                return;
            }
            if (System.nanoTime() - limit > 0) {
                throw new FaultInjection.NoProgressException("members have applied " + applied
                        + ", but should have applied " + last + " in " + SETTLE_SECONDS + " s");
            }
            FaultInjection.pause(POLL_MILLIS);
        }
    }

    /** Waits until the sessions of dead processes have ended. */
    private void awaitEndOfDeadSessions() throws IOException, InterruptedException {
        long limit = System.nanoTime() + TimeUnit.SECONDS.toNanos(SETTLE_SECONDS);
        ExpiryChecks checks = new ExpiryChecks(committed.oracle());
        while (committed.violations().isEmpty()
                && !checks.leftByTheDead(alive()).isEmpty()) {
            if (System.nanoTime() - limit > 0) {
                addAll(checks.leftByTheDead(alive()));
                return;
            }
            FaultInjection.pause(POLL_MILLIS);
            committed.catchUp(ensemble);
        }
    }

    private List<String> alive() {
        return ensemble.ids().stream()
                .flatMap(id -> ensemble.member(id).stream())
                .map(RunningMember::name)
                .toList();
    }

    // ---- checks

    private void judge() throws IOException, InterruptedException {
        violations.addAll(committed.violations());
        if (!violations.isEmpty()) {
            // All other checks need the sequence.
            return;
        }
        Oracle oracle = committed.oracle();
        try {
            oracle.checkOwners();
        } catch (PropertyViolated violation) {
            violations.add("EphemeralOwnership: " + violation.getMessage());
        }
        List<ClientOperation> operations = workload.operations();
        addAll(new OperationChecks(operations, oracle).violations());
        judgeWatches(oracle);
        judgeHeld();
        judgeConfiguration();
        events.put("committed records", oracle.lastIndex());
        events.put(
                "acknowledged writes",
                operations.stream().filter(each -> each.revision() > 0).count());
        events.put(
                "writes of unknown outcome",
                operations.stream()
                        .filter(each -> !each.isRead() && each.outcome() == ClientOperation.Outcome.UNKNOWN)
                        .count());
        events.put(
                "writes of ZooKeeper clients",
                operations.stream()
                        .filter(each -> each.revision() > 0 && each.member() == Workload.ANY_MEMBER)
                        .count());
        events.put(
                "plain reads",
                operations.stream().filter(each -> !each.latest()).count());
        events.put("processes", (long) ensemble.lives().size());
        events.put(Chaos.CHANGES, (long) injection.changes());
    }

    private void addAll(Collection<String> found) {
        violations.addAll(found);
    }

    private void judgeWatches(Oracle oracle) {
        WatchChecks checks = new WatchChecks(oracle);
        ensemble.lives().forEach(incarnation -> checks.check(incarnation.name(), incarnation.lines()));
        addAll(checks.violations());
        events.put("batches of watches", checks.batches());
    }

    private void judgeHeld() {
        HeldChecks checks = new HeldChecks();
        List<GuardedWrite> guarded = workload.guarded();
        checks.checkGuarded(guarded);
        checks.checkAlone(
                "ExclusiveLock", guarded.stream().map(GuardedWrite::held).toList());
        List<Held> terms = new ArrayList<>();
        ensemble.lives()
                .forEach(incarnation -> terms.addAll(checks.checkTerms(incarnation.name(), incarnation.lines())));
        checks.checkAlone("ExclusiveLeadership", terms);
        addAll(checks.violations());
        events.put("guarded writes under the lock", (long) guarded.size());
        events.put("terms of leaders", (long) terms.size());
    }

    /** Gives the watchers time to show the last configuration, which their members have applied. */
    private void awaitLastConfiguration() throws IOException, InterruptedException {
        long limit = System.nanoTime() + TimeUnit.SECONDS.toNanos(SETTLE_SECONDS);
        while (!showLastConfiguration() && System.nanoTime() - limit < 0) {
            FaultInjection.pause(50);
        }
    }

    private boolean showLastConfiguration() {
        ConfigChecks checks = new ConfigChecks(committed.oracle());
        return ensemble.lives().stream()
                .filter(this::isAlive)
                .allMatch(incarnation -> checks.check(incarnation.name(), incarnation.lines()) >= lastPublished());
    }

    private long lastPublished() {
        return workload.published().stream().mapToLong(Long::longValue).max().orElse(0);
    }

    private boolean isAlive(RunningMember incarnation) {
        return ensemble.member(incarnation.id()).filter(incarnation::equals).isPresent();
    }

    /** Checks that every watcher finally shows the last configuration. */
    private void judgeConfiguration() throws IOException, InterruptedException {
        ConfigChecks checks = new ConfigChecks(committed.oracle());
        ensemble.lives().forEach(incarnation -> {
            long last = checks.check(incarnation.name(), incarnation.lines());
            if (isAlive(incarnation)) {
                checks.checkLast(incarnation.name(), last, lastPublished());
            }
        });
        addAll(checks.violations());
        events.put("configurations seen", checks.sightings());
    }
}
