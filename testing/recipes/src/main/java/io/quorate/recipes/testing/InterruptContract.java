package io.quorate.recipes.testing;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.leader.LeaderElection;
import io.quorate.leader.Leadership;
import io.quorate.lease.Lease;
import io.quorate.lease.LeaseTask;
import io.quorate.recipe.CompetingRecipe;
import io.quorate.shard.ShardOwner;
import io.quorate.spi.Session;
import io.quorate.spi.testing.FaultKind;
import io.quorate.support.ThreadKind;
import io.quorate.testing.RecipeContract;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a task which has to stop gets its interrupt, whatever it calls inside.
 *
 * <p>Each cell of the table is a batch: a loop that repeats one {@link BlockingCall}, and continues after any unchecked
 * exception. The batch runs in one {@code Way}, and an {@code End} arrives while it is inside the call. The table
 * checks that the batch ends, and that a lock's caller is not interrupted afterwards. The other ways have no caller.
 *
 * <p>The Spring starter has a table of its own for the annotations.
 */
public abstract class InterruptContract extends RecipeContract {

    /** So long that no lease ends by accident while a busy machine starts the batches. */
    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(12);

    private static final long PAUSE_MILLIS = 200;

    /** The API through which a blocking task runs. */
    enum Way {
        LOCK,
        ELECTION,
        JOB,
        SHARD
    }

    /** The event that asks the task to stop. */
    enum End {
        EXPIRY,
        OUTAGE,
        STEP_DOWN,
        CLOSE
    }

    /** The work inside a call. */
    enum Work {
        /** Waits, and throws {@link InterruptedException}. */
        WAIT,
        /** Reads from a socket, which ignores the interrupt and leaves the flag set. */
        SOCKET,
        /** The call runs no work, and waits for the backend. */
        NONE
    }

    private final ExecutorService threads =
            Executors.newCachedThreadPool(task -> ThreadKind.current().factory().newThread(task));
    private final List<Batch> batches = new ArrayList<>();
    private final List<Socket> peers = new ArrayList<>();
    private final Set<String> failures = new ConcurrentSkipListSet<>();
    private final CountDownLatch backendHangs = new CountDownLatch(1);
    private final CountDownLatch testEnded = new CountDownLatch(1);
    private final AtomicInteger laterTerms = new AtomicInteger();
    private Quorate client;
    private Duration closeTimeout = HandleTable.LONG;

    /** Returns whether to try each blocking call. Otherwise the table has only the usual ways to use a lock. */
    protected boolean hasAllCalls() {
        return false;
    }

    @BeforeEach
    final void openClient() {
        fixture().require(FaultKind.HANG, FaultKind.EXPIRE);
        client = open("holder", SESSION_TIMEOUT);
    }

    @AfterEach
    final void endTasks() throws IOException {
        testEnded.countDown();
        backendHangs.countDown();
        endReads();
        threads.shutdown();
    }

    // On the class, this annotation would lose against that of a fixture's interface.
    @Execution(value = ExecutionMode.SAME_THREAD, reason = "One table has about 1,000 threads")
    @ParameterizedTest
    @EnumSource
    void batchStopsWhateverItCalls(End end) throws IOException {
        // A closing client lets a job continue for this time.
        closeTimeout = Duration.ofMillis(100);
        startBatches(end);
        expect("does not begin", Batch::isReady);
        assertThat(failures).as("the cells that have not begun").isEmpty();
        Session session = session(client);
        fixture().hang(session);
        backendHangs.countDown();
        expect("does not make its call", batch -> batch.isInCall);

        switch (end) {
            case EXPIRY -> fixture().expire(session);
            case OUTAGE -> eventually(() -> batches.stream().noneMatch(Batch::isHeld), "the leases have expired");
            case STEP_DOWN -> batches.forEach(Batch::stepDown);
            case CLOSE -> client.closeAsync();
        }
        fixture().restore(session);

        expect("is not interrupted", batch -> batch.work != Work.SOCKET || batch.isInterrupted());
        endReads();
        expect("does not stop", batch -> batch.hasEnded);
        assertThat(failures).as("the failed cells among %d", batches.size()).isEmpty();
    }

    /**
     * The second of two quick interrupts hits the cleanup only at times, so many tasks run at once. A shard has an
     * election inside, but its owner also hands the shard over if the task outlasts the loss by a second.
     */
    @ParameterizedTest
    @EnumSource(names = {"ELECTION", "JOB"})
    void expiryInterruptsATaskOnce(Way way) {
        List<Counter> counters = startCounters(way, 30);

        fixture().expire(session(client));

        counters.forEach(Counter::finishAfterLoss);
        assertThat(counters).allSatisfy(counter -> assertThat(counter.total()).isEqualTo(1));
    }

    @ParameterizedTest
    @EnumSource(names = {"ELECTION", "JOB"})
    void lossAfterAStepDownInterruptsAgain(Way way) {
        Counter counter = startCounters(way, 1).get(0);
        requireNonNull(counter.term).stepDown();
        eventually(() -> counter.interrupts.get() == 1, "the task is asked to stop");

        fixture().expire(session(client));

        counter.finishAfterLoss();
        assertThat(counter.total()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void taskThatOutlastsItsLossIsInterruptedAgain(boolean byClose) {
        closeTimeout = byClose ? HandleTable.LONG : Duration.ofSeconds(1);
        Counter counter = startCounters(Way.ELECTION, 1).get(0);
        fixture().expire(session(client));
        eventually(() -> counter.interrupts.get() > 0, "the loss interrupts the task");

        if (byClose) {
            client.closeAsync();
        }

        eventually(() -> counter.interrupts.get() == 2, "the close or the close timeout interrupts the task");
    }

    @Test
    void stepDownInterruptsFurtherWorkOfTheTermOnce() {
        Counter task = startCounters(Way.ELECTION, 1).get(0);
        Leadership term = requireNonNull(task.term);
        Counter helper = new Counter();
        term.runOnThread(helper::count);
        eventually(() -> helper.term != null, "the further work has begun");
        term.stepDown();
        eventually(() -> helper.interrupts.get() == 1, "the further work is asked to stop");

        task.mayFinish.countDown();
        eventually(() -> laterTerms.get() > 0, "the next term has begun");

        helper.mayFinish.countDown();
        assertThat(helper.total()).isEqualTo(1);
    }

    private void startBatches(End end) throws IOException {
        List<BlockingCall> calls = BlockingCall.usual(client);
        if (hasAllCalls()) {
            Quorate other = open("other", SESSION_TIMEOUT);
            calls = BlockingCall.all(new Handle.Setup(fixture(), client, () -> other));
            assertThat(calls).hasSizeGreaterThan(150);
        }
        for (Way way : Way.values()) {
            for (BlockingCall call : calls) {
                for (Work work : Work.values()) {
                    if (call.runsWork() == (work != Work.NONE) && !(way == Way.LOCK && end == End.STEP_DOWN)) {
                        batches.add(new Batch(way, call, work, end));
                    }
                }
            }
        }
        batches.forEach(Batch::start);
    }

    private List<Counter> startCounters(Way way, int count) {
        List<Counter> counters = new ArrayList<>();
        while (counters.size() < count) {
            Counter counter = new Counter();
            counters.add(counter);
            lead(way, "counter-" + counters.size(), counter::count);
        }
        eventually(() -> counters.stream().allMatch(counter -> counter.term != null), "each task has begun");
        return counters;
    }

    /** Starts a recipe that runs a task in its first term. Later terms only wait. */
    private void lead(Way way, String name, LeaseTask<Leadership> first) {
        AtomicBoolean hasRun = new AtomicBoolean();
        LeaseTask<Leadership> task = term -> {
            if (hasRun.getAndSet(true)) {
                laterTerms.incrementAndGet();
                testEnded.await();
            } else {
                first.run(term);
            }
        };
        CompetingRecipe recipe = switch (way) {
            case ELECTION ->
                LeaderElection.builder(name)
                        .task(task)
                        .closeTimeout(closeTimeout)
                        .build(client);
            case JOB ->
                ScheduledJob.builder(name, Schedule.every(Duration.ofSeconds(1)))
                        .task(task)
                        .closeTimeout(closeTimeout)
                        .build(client);
            case SHARD ->
                ShardOwner.builder(name, 1)
                        .task(task)
                        .closeTimeout(closeTimeout)
                        .build(client);
            case LOCK -> throw new AssertionError(way);
        };
        recipe.start();
    }

    /**
     * Waits until all running batches meet a condition, and records those that do not. So one run reports all failures.
     * On an overloaded machine, a leader may have been stopped early, because its lease was about to expire.
     */
    private void expect(String failure, Predicate<Batch> whileRunning) {
        Predicate<Batch> condition = whileRunning.or(batch -> batch.hasEnded);
        try {
            eventually(() -> batches.stream().allMatch(condition), failure);
        } catch (AssertionError e) {
            batches.stream().filter(condition.negate()).forEach(batch -> failures.add(batch + " " + failure));
        }
    }

    /** Returns a socket from which nothing arrives until {@link #endReads}. */
    private Socket connect() throws IOException {
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Socket socket = new Socket(port.getInetAddress(), port.getLocalPort());
            peers.add(port.accept());
            return socket;
        }
    }

    private void endReads() throws IOException {
        for (Socket peer : peers) {
            peer.close();
        }
    }

    /** One cell of the table. */
    private final class Batch {
        private final String name = "batch-" + batches.size();
        private final Way way;
        private final BlockingCall call;
        private final Work work;
        private final End end;
        private final @Nullable Socket socket;
        private volatile @Nullable Thread thread;
        private volatile @Nullable Lease lease;
        private volatile boolean isInCall;
        private volatile boolean hasEnded;

        Batch(Way way, BlockingCall call, Work work, End end) throws IOException {
            this.way = way;
            this.call = call;
            this.work = work;
            this.end = end;
            this.socket = work == Work.SOCKET ? connect() : null;
        }

        void start() {
            if (way == Way.LOCK) {
                threads.execute(this::runUnderLock);
                return;
            }
            lead(way, name, term -> {
                try {
                    loop(term);
                } finally {
                    hasEnded = true;
                }
            });
        }

        private void runUnderLock() {
            try {
                client.lock(name).run(this::loop);
            } catch (InterruptedException | RuntimeException stopped) {
                // The interrupt of a closing client stays, because no exception has to report it.
                if (Thread.interrupted() && end != End.CLOSE) {
                    failures.add(this + " leaves its caller interrupted");
                }
            }
            hasEnded = true;
        }

        private void loop(Lease held) throws InterruptedException {
            thread = Thread.currentThread();
            lease = held;
            try (socket) {
                if (work == Work.NONE) {
                    backendHangs.await();
                    isInCall = true;
                }
                do {
                    callOnce();
                } while (!testEnded.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private void callOnce() throws InterruptedException {
            try {
                call.body().run("in-" + name, this::work);
            } catch (RuntimeException skipped) {
                // An ordinary batch logs this failure, and continues with its next item.
            } catch (InterruptedException e) {
                throw e;
            } catch (Throwable e) {
                failures.add(this + " throws " + e);
            }
        }

        private void work() throws InterruptedException {
            isInCall = true;
            if (socket == null) {
                testEnded.await();
                return;
            }
            try {
                assertThat(socket.getInputStream().read()).isEqualTo(-1);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        boolean isReady() {
            return work == Work.NONE ? lease != null : isInCall;
        }

        boolean isHeld() {
            return !requireNonNull(lease).remaining().isZero();
        }

        boolean isInterrupted() {
            return requireNonNull(thread).isInterrupted();
        }

        void stepDown() {
            ((Leadership) requireNonNull(lease)).stepDown();
        }

        @Override
        public String toString() {
            return way + " around " + call.name() + " with " + work;
        }
    }

    /** A task that counts its interrupts, and continues after each, as a long cleanup does. */
    private final class Counter {
        private final AtomicInteger interrupts = new AtomicInteger();
        private final CountDownLatch mayFinish = new CountDownLatch(1);
        private volatile @Nullable Leadership term;
        private volatile boolean hasFinished;

        void count(Leadership begun) {
            term = begun;
            while (!hasFinished && testEnded.getCount() > 0) {
                try {
                    hasFinished = mayFinish.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS)
                            && !Thread.currentThread().isInterrupted();
                } catch (InterruptedException e) {
                    interrupts.incrementAndGet();
                }
            }
        }

        /** The callback runs after the interrupts of the loss. */
        void finishAfterLoss() {
            requireNonNull(term).onLost(cause -> mayFinish.countDown());
        }

        int total() {
            eventually(() -> hasFinished, "the task has finished");
            return interrupts.get();
        }
    }
}
