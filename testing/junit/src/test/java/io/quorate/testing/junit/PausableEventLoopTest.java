package io.quorate.testing.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Subscription;
import io.quorate.embedded.internal.session.ClosableEventLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A pause loses no task and preserves the order. */
class PausableEventLoopTest {

    /** An event loop whose tasks the test executes. */
    private static final class Stepped implements ClosableEventLoop {
        final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
        boolean ended;

        void run() {
            for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                task.run();
            }
        }

        @Override
        public String name() {
            return "stepped";
        }

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }

        @Override
        public boolean offer(Runnable task) {
            return tasks.add(task);
        }

        @Override
        public void finish(Runnable task) {
            tasks.add(() -> {
                task.run();
                ended = true;
            });
        }

        @Override
        public Subscription schedule(Runnable task, Duration delay) {
            tasks.add(task);
            return () -> tasks.remove(task);
        }

        @Override
        public boolean inEventLoop() {
            return false;
        }

        @Override
        public void join(long millis) {}
    }

    private final Stepped stepped = new Stepped();
    private final PausableEventLoop eventLoop = new PausableEventLoop(stepped);
    private final List<Integer> ran = new ArrayList<>();

    @Test
    void tasksThatAreDueInAPauseRunAfterwardsInOrder() {
        eventLoop.execute(() -> ran.add(1));
        stepped.run();
        eventLoop.pause();
        eventLoop.offer(() -> ran.add(2));
        eventLoop.schedule(() -> ran.add(3), Duration.ZERO);
        stepped.run();
        assertThat(ran).containsExactly(1);

        eventLoop.execute(() -> ran.add(4));
        eventLoop.resume();
        stepped.run();

        assertThat(ran).containsExactly(1, 2, 3, 4);
    }

    @Test
    void timerCancelledInAPauseDoesNotRun() {
        eventLoop.pause();
        Subscription timer = eventLoop.schedule(() -> ran.add(1), Duration.ZERO);
        stepped.run();
        timer.close();
        eventLoop.resume();
        stepped.run();
        assertThat(ran).isEmpty();
    }

    @Test
    void failedTaskDoesNotStopTheOthers() {
        eventLoop.pause();
        eventLoop.execute(() -> {
            throw new IllegalStateException("on purpose");
        });
        eventLoop.execute(() -> ran.add(1));
        stepped.run();
        eventLoop.resume();

        assertThatThrownBy(stepped::run).hasMessage("on purpose");
        stepped.run();

        assertThat(ran).containsExactly(1);
    }

    @Test
    void eventLoopEndsAfterTheKeptTasks() {
        eventLoop.pause();
        eventLoop.execute(() -> ran.add(1));
        eventLoop.finish(() -> ran.add(2));
        stepped.run();
        assertThat(stepped.ended).isFalse();

        eventLoop.resume();
        stepped.run();

        assertThat(ran).containsExactly(1, 2);
        assertThat(stepped.ended).isTrue();
    }
}
