package io.quorate.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Phaser;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RelayExecutorTest {

    /** A pool whose workers the test runs by hand. */
    private static final class Pool implements Executor {
        final Queue<Runnable> workers = new ArrayDeque<>();
        Runnable onSubmit = () -> {};
        int submitted;

        @Override
        public void execute(Runnable worker) {
            onSubmit.run();
            submitted++;
            workers.add(worker);
        }

        void refuseWorkers() {
            onSubmit = () -> {
                throw new OutOfMemoryError("unable to create native thread");
            };
        }

        void runWorkers() {
            for (Runnable worker = workers.poll(); worker != null; worker = workers.poll()) {
                worker.run();
            }
        }
    }

    private final Pool pool = new Pool();
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private final Delays delays = (task, delay) -> {
        timers.add(task);
        return () -> timers.remove(task);
    };
    private final RelayExecutor relay = new RelayExecutor(pool, delays);
    private final List<String> ran = new ArrayList<>();

    private Runnable task(String name) {
        return () -> ran.add(name);
    }

    /** Returns a task that blocks until the other workers have ended. */
    private Runnable blockingTask(String name) {
        return () -> {
            pool.runWorkers();
            ran.add(name);
        };
    }

    @Test
    void burstOfShortTasksNeedsTwoWorkers() {
        IntStream.range(0, 1_000).forEach(i -> relay.execute(task("task " + i)));
        pool.runWorkers();

        assertThat(ran).hasSize(1_000).doesNotHaveDuplicates();
        assertThat(pool.submitted).isEqualTo(2);
    }

    @Test
    void singleTasksNeedOneWorkerEach() {
        for (int i = 1; i <= 3; i++) {
            relay.execute(task("task"));
            pool.runWorkers();

            assertThat(ran).hasSize(i);
            assertThat(pool.submitted).isEqualTo(i);
        }
    }

    @Test
    void waitingTasksOvertakeThoseThatBlock() {
        relay.execute(blockingTask("first"));
        relay.execute(blockingTask("second"));
        relay.execute(task("third"));
        pool.runWorkers();

        assertThat(ran).containsExactly("third", "second", "first");
    }

    @Test
    void newTaskOvertakesOneThatBlocks() {
        relay.execute(() -> {
            relay.execute(task("second"));
            blockingTask("first").run();
        });
        pool.runWorkers();

        assertThat(ran).containsExactly("second", "first");
    }

    @Test
    void tasksOvertakeThoseThatBlockAfterAShutdown() {
        relay.execute(blockingTask("first"));
        relay.execute(blockingTask("second"));
        relay.execute(task("third"));
        relay.beforeShutdown();
        pool.refuseWorkers();
        pool.runWorkers();

        assertThat(ran).containsExactly("third", "second", "first");
    }

    @Test
    void refusedTaskNeverRuns() {
        pool.refuseWorkers();
        assertThatThrownBy(() -> relay.execute(task("refused"))).isInstanceOf(OutOfMemoryError.class);

        pool.onSubmit = () -> {};
        relay.execute(task("accepted"));
        pool.runWorkers();

        assertThat(ran).containsExactly("accepted");
    }

    @Test
    void taskDoesNotRelyOnAWorkerThatMayBeRefused() {
        pool.onSubmit = () -> {
            pool.onSubmit = () -> {};
            relay.execute(task("concurrent"));
            throw new RejectedExecutionException();
        };
        assertThatThrownBy(() -> relay.execute(task("refused"))).isInstanceOf(RejectedExecutionException.class);
        pool.runWorkers();

        assertThat(ran).containsExactly("concurrent");
    }

    @Test
    void acceptedTasksRunWithoutFurtherThreads() {
        relay.execute(() -> {
            throw new AssertionError("a mistake of the user");
        });
        relay.execute(task("second"));
        relay.execute(task("third"));
        pool.refuseWorkers();
        pool.runWorkers();

        assertThat(ran).containsExactly("second", "third");
        assertThat(timers).hasSize(1);
    }

    @Test
    void waitingTaskGetsAWorkerOnceThePoolRecovers() {
        relay.execute(() -> {
            timers.remove().run();
            pool.onSubmit = () -> {};
            timers.remove().run();
            blockingTask("first").run();
        });
        relay.execute(task("second"));
        pool.refuseWorkers();
        pool.runWorkers();

        assertThat(ran).containsExactly("second", "first");
        assertThat(timers).isEmpty();
    }

    @Test
    void taskIsRefusedAfterAShutdownWhileAWorkerStarts() {
        relay.execute(task("first"));
        pool.refuseWorkers();
        relay.beforeShutdown();

        assertThatThrownBy(() -> relay.execute(task("late"))).isInstanceOf(OutOfMemoryError.class);
        pool.runWorkers();
        assertThat(ran).containsExactly("first");
        assertThat(timers).isEmpty();
    }

    @Test
    void interruptDoesNotReachTheNextTask() {
        relay.execute(() -> Thread.currentThread().interrupt());
        relay.execute(() -> ran.add(Thread.interrupted() ? "interrupted" : "undisturbed"));
        pool.runWorkers();

        assertThat(ran).containsExactly("undisturbed");
    }

    @Test
    void callbacksThatWaitForEachOtherAllFinish() throws InterruptedException {
        CallbackThreads threads = new CallbackThreads("test", delays);
        try {
            for (int round = 0; round < 500; round++) {
                int parties = 2 + round % 15;
                Phaser together = new Phaser(parties);
                CountDownLatch finished = new CountDownLatch(parties);
                IntStream.range(0, parties)
                        .parallel()
                        .forEach(party -> threads.callbacks().execute(() -> {
                            together.arriveAndAwaitAdvance();
                            finished.countDown();
                        }));

                boolean inTime = finished.await(30, TimeUnit.SECONDS);
                together.forceTermination();
                assertThat(inTime).as("round %d", round).isTrue();
            }
        } finally {
            threads.shutdown();
            threads.awaitEnd(Duration.ofSeconds(30));
        }
    }
}
