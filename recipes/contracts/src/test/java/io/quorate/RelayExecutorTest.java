package io.quorate;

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

    /** A pool whose threads the test runs by hand. */
    private static final class Pool implements Executor {
        final Queue<Runnable> called = new ArrayDeque<>();
        Runnable onCall = () -> {};
        int calls;

        @Override
        public void execute(Runnable thread) {
            onCall.run();
            calls++;
            called.add(thread);
        }

        void refuseCalls() {
            onCall = () -> {
                throw new OutOfMemoryError("unable to create native thread");
            };
        }

        void runThreads() {
            for (Runnable thread = called.poll(); thread != null; thread = called.poll()) {
                thread.run();
            }
        }
    }

    private final Pool pool = new Pool();
    private final RelayExecutor relay = new RelayExecutor(pool);
    private final List<String> ran = new ArrayList<>();

    private Runnable task(String name) {
        return () -> ran.add(name);
    }

    /** Returns a task that blocks until the other threads are idle. */
    private Runnable blockingTask(String name) {
        return () -> {
            pool.runThreads();
            ran.add(name);
        };
    }

    @Test
    void burstOfShortTasksCallsTwoThreads() {
        IntStream.range(0, 1_000).forEach(i -> relay.execute(task("task " + i)));
        pool.runThreads();

        assertThat(ran).hasSize(1_000).doesNotHaveDuplicates();
        assertThat(pool.calls).isEqualTo(2);
    }

    @Test
    void singleTasksCallOneThreadEach() {
        for (int i = 1; i <= 3; i++) {
            relay.execute(task("task"));
            pool.runThreads();

            assertThat(ran).hasSize(i);
            assertThat(pool.calls).isEqualTo(i);
        }
    }

    @Test
    void waitingTasksOvertakeThoseThatBlock() {
        relay.execute(blockingTask("first"));
        relay.execute(blockingTask("second"));
        relay.execute(task("third"));
        pool.runThreads();

        assertThat(ran).containsExactly("third", "second", "first");
    }

    @Test
    void newTaskOvertakesOneThatBlocks() {
        relay.execute(() -> {
            relay.execute(task("second"));
            blockingTask("first").run();
        });
        pool.runThreads();

        assertThat(ran).containsExactly("second", "first");
    }

    @Test
    void tasksOvertakeThoseThatBlockAfterAShutdown() {
        relay.execute(blockingTask("first"));
        relay.execute(blockingTask("second"));
        relay.execute(task("third"));
        relay.beforeShutdown();
        pool.refuseCalls();
        pool.runThreads();

        assertThat(ran).containsExactly("third", "second", "first");
    }

    @Test
    void refusedTaskNeverRuns() {
        pool.refuseCalls();
        assertThatThrownBy(() -> relay.execute(task("refused"))).isInstanceOf(OutOfMemoryError.class);

        pool.onCall = () -> {};
        relay.execute(task("accepted"));
        pool.runThreads();

        assertThat(ran).containsExactly("accepted");
    }

    @Test
    void taskDoesNotRelyOnACallThatMayStillFail() {
        pool.onCall = () -> {
            pool.onCall = () -> {};
            relay.execute(task("concurrent"));
            throw new RejectedExecutionException();
        };
        assertThatThrownBy(() -> relay.execute(task("refused"))).isInstanceOf(RejectedExecutionException.class);
        pool.runThreads();

        assertThat(ran).containsExactly("concurrent");
    }

    @Test
    void acceptedTasksRunWithoutFurtherThreads() {
        relay.execute(() -> {
            throw new AssertionError("a mistake of the user");
        });
        relay.execute(task("second"));
        pool.refuseCalls();
        pool.runThreads();

        assertThat(ran).containsExactly("second");
    }

    @Test
    void interruptDoesNotReachTheNextTask() {
        relay.execute(() -> Thread.currentThread().interrupt());
        relay.execute(() -> ran.add(Thread.interrupted() ? "interrupted" : "undisturbed"));
        pool.runThreads();

        assertThat(ran).containsExactly("undisturbed");
    }

    @Test
    void callbacksThatWaitForEachOtherAllFinish() throws InterruptedException {
        CallbackThreads threads = CallbackThreads.named("test");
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
