package io.quorate.suite.testing;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.leader.LeaderElection;
import io.quorate.leader.Leadership;
import io.quorate.lease.Acquirable;
import io.quorate.lease.Lease;
import io.quorate.lease.LockLease;
import io.quorate.recipe.CompetingRecipe;
import io.quorate.shard.ShardOwner;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import io.quorate.support.RealTime;
import io.quorate.testing.AlteredBackend;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tries each way to hold against each way to end: a rival begins only after the holder's task has ended. The task
 * ignores interrupts, as a read from a socket does. The test counts the tasks that run, whatever their leases say.
 */
public abstract class HoldEndContract extends RecipeContract {
    private static final Duration LONG = Duration.ofMinutes(1);

    enum Way {
        RUN,
        RUN_ASYNC,
        ACQUIRE,
        JAVA_LOCK,
        WRITE_LOCK,
        SEMAPHORE,
        MULTI_LOCK,
        ELECTION,
        ASYNC_ELECTION,
        JOB,
        SHARD
    }

    enum End {
        /** The proof of the session runs out, but the session lives on, as when ZooKeeper's leader freezes. */
        OUTAGE,
        STEP_DOWN,
        CLOSED_RECIPE,
        CLOSED_CLIENT;

        /** A lock has neither a step-down nor a recipe to close. */
        boolean fits(Way way) {
            return this == OUTAGE || this == CLOSED_CLIENT || way.compareTo(Way.ELECTION) >= 0;
        }
    }

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Way> overlaps = new CopyOnWriteArrayList<>();
    private volatile boolean isProven = true;
    private volatile boolean mayEnd;

    @AfterEach
    final void endTasks() {
        isProven = true;
        mayEnd = true;
        threads.shutdown();
    }

    @ParameterizedTest
    @EnumSource
    void rivalWaitsUntilTheTaskHasEnded(End end) {
        List<Contest> contests = Stream.of(Way.values())
                .filter(end::fits)
                .map(way -> new Contest(way, end))
                .toList();
        contests.forEach(contest -> contest.compete(contest.holder));
        eventually(() -> contests.stream().allMatch(contest -> contest.begun.get() == 1), "each holder works");
        Quorate rival = open("rival", options -> options.sessionTimeout(patientTimeout()));
        contests.forEach(contest -> contest.compete(rival));

        contests.forEach(contest -> contest.end(end));
        if (end == End.OUTAGE) {
            eventually(() -> contests.stream().allMatch(contest -> contest.isLost), "each lease is lost");
            isProven = true;
        } else if (end == End.CLOSED_CLIENT) {
            eventually(
                    () -> contests.stream().anyMatch(contest -> contest.way == Way.ACQUIRE && contest.isLost),
                    "a lease from acquire tells its holder to stop");
        }
        RealTime.sleep(Duration.ofSeconds(4), "outlasts the close timeouts and the next due time of the job");
        mayEnd = true;

        contests.forEach(contest -> eventually(() -> contest.begun.get() > 1, "a second task of " + contest.way));
        assertThat(overlaps).as("the ways with two tasks at once").isEmpty();
    }

    /** The end of a session would permit a second task. */
    private Duration patientTimeout() {
        return fixture().sessionTimeout().multipliedBy(3);
    }

    private Backend withOutages() {
        return AlteredBackend.intercepting(
                fixture().backend(),
                (target, method, arguments, call) -> method.equals("provenUntilNanos") && !isProven
                        ? ((Session) target).ticker().nanos()
                        : call.get());
    }

    /** The holder and the rival of one name. */
    private final class Contest {
        private final Way way;
        private final Quorate holder;
        private final Duration closeTimeout;
        private final AtomicInteger running = new AtomicInteger();
        private final AtomicInteger begun = new AtomicInteger();
        private final List<CompetingRecipe> recipes = new CopyOnWriteArrayList<>();
        private volatile @Nullable Lease lease;
        private volatile boolean isLost;

        Contest(Way way, End end) {
            this.way = way;
            this.holder = open(
                    withOutages(),
                    options(way.name()).sessionTimeout(patientTimeout()).operationTimeout(LONG));
            // Only a closing client gives up after its timeouts.
            this.closeTimeout = end == End.CLOSED_CLIENT ? LONG : Duration.ofMillis(100);
        }

        void end(End end) {
            switch (end) {
                case OUTAGE -> isProven = false;
                case STEP_DOWN -> ((Leadership) requireNonNull(lease)).stepDown();
                case CLOSED_RECIPE -> recipes.get(0).closeAsync();
                case CLOSED_CLIENT -> holder.closeAsync();
            }
        }

        void compete(Quorate client) {
            String name = way.name();
            LeaderElection.Builder election = LeaderElection.builder(name).closeTimeout(closeTimeout);
            switch (way) {
                case RUN -> run(client.lock(name));
                case RUN_ASYNC -> client.lock(name).runAsync(this::workAsync);
                case ACQUIRE -> acquire(client.lock(name));
                case JAVA_LOCK ->
                    threads.submit(() -> workUnder(client.lock(name).asJavaLock()));
                case WRITE_LOCK -> run(client.readWriteLock(name).writeLock());
                case SEMAPHORE -> run(client.semaphore(name, 1));
                case MULTI_LOCK -> acquire(client.multiLock(List.of(name, "second")));
                case ELECTION -> start(election.task(this::work).build(client));
                case ASYNC_ELECTION -> start(election.asyncTask(this::workAsync).build(client));
                case JOB ->
                    start(ScheduledJob.builder(name, Schedule.every(Duration.ofSeconds(1)))
                            .task(this::work)
                            .closeTimeout(closeTimeout)
                            .build(client));
                case SHARD ->
                    start(ShardOwner.builder(name, 1)
                            .task(this::work)
                            .closeTimeout(closeTimeout)
                            .build(client));
            }
        }

        private void start(CompetingRecipe recipe) {
            recipes.add(recipe);
            recipe.start();
        }

        private void run(Acquirable<?> lock) {
            threads.submit(() -> lock.call(this::work));
        }

        private void acquire(Acquirable<?> lock) {
            threads.submit(() -> {
                try (LockLease held = lock.acquire()) {
                    return work(held);
                }
            });
        }

        private void workUnder(Lock lock) {
            lock.lock();
            try {
                workWhileChecking(() -> canReenter(lock));
            } finally {
                lock.unlock();
            }
        }

        private static boolean canReenter(Lock lock) {
            try {
                boolean isLocked = lock.tryLock();
                lock.unlock();
                return isLocked;
            } catch (OwnershipLostException e) {
                return false;
            }
        }

        private CompletableFuture<Void> workAsync(Lease held) {
            return CompletableFuture.runAsync(() -> work(held), threads);
        }

        private long work(Lease held) {
            lease = held;
            workWhileChecking(held::isHeld);
            return held.token();
        }

        private void workWhileChecking(BooleanSupplier isHeld) {
            if (running.incrementAndGet() > 1) {
                overlaps.add(way);
            }
            begun.incrementAndGet();
            while (!mayEnd) {
                Thread.interrupted();
                isLost = !isHeld.getAsBoolean();
                RealTime.sleep(Duration.ofMillis(20), "paces the task");
            }
            running.decrementAndGet();
        }
    }
}
