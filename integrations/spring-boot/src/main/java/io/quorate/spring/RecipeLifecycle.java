package io.quorate.spring;

import static java.util.Objects.requireNonNull;

import io.quorate.Quorate;
import io.quorate.internal.Durations;
import io.quorate.internal.EscapingLogger;
import io.quorate.job.ScheduledJob;
import io.quorate.leader.Candidate;
import io.quorate.leader.LeaderElection;
import io.quorate.shard.ShardOwner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Starts the beans and annotated methods that compete with other instances, and hands them over first when the
 * application shuts down.
 *
 * <p>It has the highest phase. It therefore starts after the web server, and stops before the server waits for its
 * requests, so that another instance leads meanwhile. Locks stay held: the client releases them when Spring destroys
 * it, after all phases.
 */
final class RecipeLifecycle implements SmartLifecycle {

    private static final Logger log = EscapingLogger.of(RecipeLifecycle.class);

    /** How long an interrupted {@link LeaderOnly} method may take to end before another instance leads. */
    private static final Duration LEADER_ONLY_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration ELECTION_POLL = Duration.ofMillis(5);

    private final Quorate quorate;
    private final ConfigurableListableBeanFactory beans;
    private final AnnotatedMethods methods;
    private final Duration leaderOnlyGrace;
    private final boolean autoStartup;
    private final List<Started> started = new ArrayList<>();
    private final Map<LeaderOnlyWork, Candidate> elections = new HashMap<>();
    private volatile boolean running;

    /** The jobs of annotated methods. The map's monitor guards it and the next field. */
    private final Map<JobMethod, ScheduledJob> jobs = new HashMap<>();

    private boolean runsJobs;

    /** The replaced jobs, whose last runs may still be in progress. */
    private final Set<ScheduledJob> closing = ConcurrentHashMap.newKeySet();

    /**
     * Something that competes with other instances.
     *
     * @param handOver begins to end it
     * @param awaitEnd waits until its body has ended, at most for the grace that its options name, and not for the
     *     backend
     */
    private record Started(Runnable handOver, Runnable awaitEnd) {}

    RecipeLifecycle(
            Quorate quorate,
            ConfigurableListableBeanFactory beans,
            AnnotatedMethods methods,
            QuorateProperties properties) {
        this.leaderOnlyGrace = properties.leaderOnlyGrace();
        this.autoStartup = properties.autoStartup();
        if (leaderOnlyGrace.isNegative()) {
            throw new IllegalArgumentException(
                    "quorate.leader-only-grace must not be negative, but is " + Durations.format(leaderOnlyGrace));
        }

        this.quorate = quorate;
        this.beans = beans;
        this.methods = methods;
    }

    @Override
    public void start() {
        // Not isAutoStartup(): Spring ignores it when code calls start() on the context.
        if (!autoStartup) {
            log.info("This instance runs no jobs and joins no elections, because quorate.auto-startup is false");
            return;
        }
        Collection<Candidate> candidates = beansOf(Candidate.class);
        candidates.forEach(this::start);
        beansOf(ShardOwner.class).forEach(owner -> start(owner::start, owner::closeAsync, owner::close));
        beansOf(ScheduledJob.class).forEach(this::start);
        Map<LeaderOnlyWork, Candidate> undecided = new HashMap<>();
        methods.markStarted();
        synchronized (jobs) {
            runsJobs = true;
            updateJobs();
        }
        methods.leaderOnly().forEach((name, work) -> {
            Optional<Candidate> bean = candidates.stream()
                    .filter(candidate ->
                            candidate.name().equals(name) || candidate.name().equals("/" + name))
                    .findFirst();
            if (bean.isPresent()) {
                bean.get().onElected(work::follow);
                undecided.put(work, bean.get());
            } else {
                Candidate election = LeaderElection.builder(name)
                        .asyncTask(work::lead)
                        .closeTimeout(LEADER_ONLY_TIMEOUT)
                        .build(quorate);
                work.resume();
                election.start();
                elections.put(work, election);
            }
        });
        undecided.putAll(elections);
        awaitElections(undecided);
        running = true;
    }

    /** Lets the jobs of annotated methods follow changed properties. */
    void followProperties() {
        synchronized (jobs) {
            try {
                methods.resolveJobsAgain();
            } finally {
                updateJobs();
            }
        }
    }

    /** A new job waits in the queue behind the one that it replaces, so their runs do not overlap. */
    private void updateJobs() {
        if (!runsJobs) {
            return;
        }
        for (JobMethod method : List.copyOf(jobs.keySet())) {
            if (!methods.jobs().contains(method)) {
                ScheduledJob old = requireNonNull(jobs.remove(method));
                closing.add(old);
                old.closeAsync().thenRun(() -> closing.remove(old));
            }
        }
        for (JobMethod method : methods.jobs()) {
            jobs.computeIfAbsent(method, same -> method.build(quorate, beansOf(ScheduledJob.class)))
                    .start();
        }
    }

    /** Waits until this instance leads or follows, because {@code @Scheduled} makes its first calls right away. */
    private void awaitElections(Map<LeaderOnlyWork, Candidate> undecided) {
        long polls = quorate.context().openSession() == null
                ? 0
                : TimeUnit.NANOSECONDS.convert(quorate.context().operationTimeout()) / ELECTION_POLL.toNanos();
        for (long poll = 0; poll < polls && !undecided.isEmpty(); poll++) {
            LockSupport.parkNanos(ELECTION_POLL.toNanos());
            undecided
                    .entrySet()
                    .removeIf(each -> each.getKey().leads() || each.getValue().isWaiting());
        }
    }

    private <T> Collection<T> beansOf(Class<T> type) {
        return beans.getBeansOfType(type, false, true).values();
    }

    private void start(Candidate candidate) {
        start(candidate::start, candidate::closeAsync, candidate::close);
    }

    private void start(ScheduledJob job) {
        start(job::start, job::closeAsync, job::close);
    }

    private void start(Runnable start, Runnable handOver, Runnable awaitEnd) {
        start.run();
        started.add(new Started(handOver, awaitEnd));
    }

    // ---------------------------------------------------------------- shutdown

    /**
     * Hands over everything at the same time. Then waits for the bodies, which may need beans that Spring destroys
     * later.
     */
    @Override
    public void stop() {
        running = false;
        synchronized (jobs) {
            runsJobs = false;
            Stream.concat(jobs.values().stream(), closing.stream())
                    .forEach(job -> started.add(new Started(job::closeAsync, job::close)));
            jobs.clear();
        }
        started.forEach(one -> one.handOver().run());
        endLeaderOnlyWork();
        started.forEach(one -> one.awaitEnd().run());
        started.clear();
    }

    /** Hands over each leadership when its methods have ended. Interrupts those that still run after the grace. */
    private void endLeaderOnlyWork() {
        List<CompletableFuture<?>> drained = new ArrayList<>();
        elections.forEach((work, election) -> drained.add(work.drain().thenRun(election::closeAsync)));
        try {
            CompletableFuture.allOf(drained.toArray(CompletableFuture<?>[]::new))
                    .get(TimeUnit.NANOSECONDS.convert(leaderOnlyGrace), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // Closing an election interrupts its methods.
        }
        elections.values().forEach(Candidate::closeAsync);
        elections.values().forEach(Candidate::close);
        elections.clear();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /**
     * Spring 7 asks this before it pauses the context of a test that is not in use. A closed latch could not resume, so
     * the beans keep running.
     */
    public boolean isPauseable() {
        return false;
    }
}
