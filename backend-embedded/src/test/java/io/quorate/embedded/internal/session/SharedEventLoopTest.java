package io.quorate.embedded.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.embedded.internal.member.EnsembleLoop;
import io.quorate.spi.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class SharedEventLoopTest {

    private static final Duration LONG = Duration.ofSeconds(50);
    private static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

    /** Serves the timers of the event loops. */
    private final class Work implements EnsembleLoop.Work {
        @Override
        public boolean runOnce() {
            return timers.run(ticker.nanos());
        }

        @Override
        public void tick() {
            threads.tick();
        }

        @Override
        public long nanosToTimer() {
            return timers.nanosToFirst(ticker.nanos());
        }

        @Override
        public boolean isDone() {
            return over.get();
        }
    }

    private final AtomicBoolean over = new AtomicBoolean();
    private final AtomicLong stoppedAt = new AtomicLong();
    private final Ticker ticker =
            () -> stoppedAt.get() != 0 ? stoppedAt.get() : Ticker.system().nanos();
    private final EnsembleLoop loop =
            new EnsembleLoop("event-loop-test-loop", new Work(), TimeUnit.MILLISECONDS.toNanos(5), ticker::nanos);
    private final Timers timers = new Timers(ticker, loop::wakeBy);
    private final EventLoopThreads threads = new EventLoopThreads(timers, loop, 1);
    private final ClosableEventLoop eventLoop = threads.open("event loop");

    @BeforeEach
    void startLoop() {
        loop.start();
    }

    @AfterEach
    void stopLoop() throws InterruptedException {
        over.set(true);
        loop.wakeUp();
        loop.join(10_000);
        threads.close(10_000);
    }

    private static <T> T get(CompletableFuture<T> future) {
        return future.orTimeout(50, TimeUnit.SECONDS).join();
    }

    @Test
    void callerThatWaitsRunsTheTasksItself() {
        CompletableFuture<Thread> ran = new CompletableFuture<>();
        AtomicBoolean wasOnEventLoop = new AtomicBoolean();
        CompletableFuture<Thread> carried = eventLoop.runUntil(
                () -> {
                    eventLoop.execute(() -> {
                        wasOnEventLoop.set(eventLoop.inEventLoop());
                        ran.complete(Thread.currentThread());
                    });
                    assertThat(ran)
                            .as("no task runs inside the call that hands it over")
                            .isNotDone();
                    return ran;
                },
                LONG);

        assertThat(carried).isCompletedWithValue(Thread.currentThread());
        assertThat(wasOnEventLoop).isTrue();
        assertThat(eventLoop.inEventLoop()).isFalse();
    }

    @Test
    void parkedCallerIsWokenForTasksOfOthers() {
        CompletableFuture<Thread> ran = new CompletableFuture<>();
        Thread waiting = Thread.currentThread();
        Thread other = new Thread(() -> {
            awaitParked(waiting);
            eventLoop.execute(() -> ran.complete(Thread.currentThread()));
        });
        other.start();

        eventLoop.runUntil(() -> ran, LONG);

        assertThat(ran).isCompletedWithValue(waiting);
    }

    private static void awaitParked(Thread thread) {
        while (thread.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
    }

    @Test
    void parkedCallerIsWokenWhenOthersCompleteItsOperation() {
        CompletableFuture<String> operation = new CompletableFuture<>();
        Thread waiting = Thread.currentThread();
        Thread other = new Thread(() -> {
            awaitParked(waiting);
            operation.complete("by another thread");
        });
        other.start();

        assertThat(eventLoop.runUntil(() -> operation, LONG)).isCompletedWithValue("by another thread");
    }

    @Test
    void carrierThatLeavesHandsTheRestOver() {
        CompletableFuture<Thread> first = new CompletableFuture<>();
        CompletableFuture<Thread> second = new CompletableFuture<>();
        eventLoop.runUntil(
                () -> {
                    eventLoop.execute(() -> first.complete(Thread.currentThread()));
                    eventLoop.execute(() -> second.complete(Thread.currentThread()));
                    return first;
                },
                LONG);

        assertThat(first).isCompletedWithValue(Thread.currentThread());
        assertThat(get(second)).isNotEqualTo(Thread.currentThread());
    }

    @Test
    void carrierThatLeavesWakesAnotherOne() throws InterruptedException {
        CompletableFuture<Thread> rest = new CompletableFuture<>();
        CountDownLatch entered = new CountDownLatch(1);
        AtomicReference<CompletableFuture<Thread>> seen = new AtomicReference<>();
        Thread other = new Thread(() -> seen.set(eventLoop.runUntil(
                () -> {
                    entered.countDown();
                    return rest;
                },
                LONG)));
        other.start();
        entered.await();
        awaitParked(other);

        CompletableFuture<Boolean> mine = new CompletableFuture<>();
        eventLoop.runUntil(
                () -> {
                    eventLoop.execute(() -> mine.complete(true));
                    eventLoop.execute(() -> rest.complete(Thread.currentThread()));
                    return mine;
                },
                LONG);

        assertThat(get(rest)).isEqualTo(other);
        other.join();
    }

    @Test
    void callerLeavesWhenItsTimeIsOverOrItIsInterrupted() {
        CompletableFuture<String> never = new CompletableFuture<>();
        assertThat(eventLoop.runUntil(() -> never, Duration.ofMillis(1))).isNotDone();
        assertThat(eventLoop.runUntil(() -> never, Duration.ZERO)).isNotDone();

        Thread.currentThread().interrupt();
        assertThat(eventLoop.runUntil(() -> never, LONG)).isNotDone();
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void callerWithoutALimitWaitsUntilItIsServedOrInterrupted() {
        CompletableFuture<String> operation = new CompletableFuture<>();
        whenParkedWithoutTimer(() -> eventLoop.execute(() -> operation.complete("served")));
        assertThat(eventLoop.runUntil(() -> operation, FOREVER)).isCompletedWithValue("served");

        whenParkedWithoutTimer(Thread.currentThread()::interrupt);
        assertThat(eventLoop.runUntil(CompletableFuture::new, FOREVER)).isNotDone();
        assertThat(Thread.interrupted()).isTrue();
    }

    private void whenParkedWithoutTimer(Runnable action) {
        Thread waiting = Thread.currentThread();
        Thread other = new Thread(() -> {
            while (waiting.getState() != Thread.State.WAITING || !eventLoop.equals(LockSupport.getBlocker(waiting))) {
                if (over.get()) {
                    return;
                }
                Thread.onSpinWait();
            }
            action.run();
        });
        other.start();
    }

    @Test
    void callerWhoseOperationFailsToBeginLeavesNothingBehind() {
        CompletableFuture<Thread> ran = new CompletableFuture<>();
        assertThatThrownBy(() -> eventLoop.runUntil(
                        () -> {
                            eventLoop.execute(() -> ran.complete(Thread.currentThread()));
                            throw new IllegalStateException("on purpose");
                        },
                        LONG))
                .isInstanceOf(IllegalStateException.class);

        assertThat(get(ran)).isNotEqualTo(Thread.currentThread());
        CompletableFuture<Thread> later = new CompletableFuture<>();
        eventLoop.execute(() -> later.complete(Thread.currentThread()));
        assertThat(get(later)).isNotEqualTo(Thread.currentThread());
    }

    @Test
    void tasksRunOneAtATimeAndInOrderOnAnyThread() throws InterruptedException {
        int clients = 4;
        int rounds = 2_000;
        AtomicInteger running = new AtomicInteger();
        AtomicInteger overlaps = new AtomicInteger();
        List<List<Integer>> orders = new ArrayList<>();
        List<Thread> callers = new ArrayList<>();
        for (int client = 0; client < clients; client++) {
            boolean carries = client % 2 == 0;
            List<Integer> order = new ArrayList<>();
            orders.add(order);
            callers.add(new Thread(() -> {
                for (int round = 0; round < rounds; round++) {
                    int number = round;
                    CompletableFuture<Boolean> done = new CompletableFuture<>();
                    Runnable task = () -> {
                        if (running.getAndIncrement() != 0 || !eventLoop.inEventLoop()) {
                            overlaps.incrementAndGet();
                        }
                        order.add(number);
                        running.decrementAndGet();
                        done.complete(true);
                    };
                    if (carries) {
                        eventLoop.runUntil(
                                () -> {
                                    eventLoop.execute(task);
                                    return done;
                                },
                                LONG);
                    } else {
                        eventLoop.execute(task);
                    }
                    get(done);
                }
            }));
        }
        callers.forEach(Thread::start);
        for (Thread caller : callers) {
            caller.join();
        }

        assertThat(overlaps).hasValue(0);
        assertThat(orders).allSatisfy(order -> assertThat(order).hasSize(rounds).isSorted());
    }

    @Test
    void eventLoopThatIsHeldUpHoldsUpNoOther() {
        CountDownLatch release = new CountDownLatch(1);
        ClosableEventLoop blocked = threads.open("blocked");
        CompletableFuture<Boolean> blocking = new CompletableFuture<>();
        blocked.execute(() -> {
            blocking.complete(true);
            try {
                release.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
        get(blocking);

        CompletableFuture<Boolean> ran = new CompletableFuture<>();
        eventLoop.execute(() -> ran.complete(true));

        assertThat(get(ran)).isTrue();
        release.countDown();
    }

    @Test
    void eventLoopThatATaskWaitsForGetsAThreadOfItsOwn() {
        ClosableEventLoop other = threads.open("other");
        CompletableFuture<String> asked = new CompletableFuture<>();
        eventLoop.execute(() -> {
            CompletableFuture<String> answered = new CompletableFuture<>();
            other.execute(() -> answered.complete("answer"));
            asked.complete(get(answered));
        });
        assertThat(get(asked)).isEqualTo("answer");
    }

    @Test
    void tasksOfferedTogetherStartAfterTheLastOffer() {
        idleThreadOf(threads);
        CompletableFuture<Boolean> ran = new CompletableFuture<>();

        threads.offerTogether(() -> {
            eventLoop.execute(() -> ran.complete(true));
            assertThat(ran).failsWithin(Duration.ofMillis(100));
        });

        assertThat(get(ran)).isTrue();
    }

    /** No tick reaches these threads, so only the backlog can add the second one. */
    @Test
    void manyEventLoopsOfferedTogetherGetASecondThread() throws InterruptedException {
        EventLoopThreads two = new EventLoopThreads(timers, loop, 2);
        idleThreadOf(two);
        CompletableFuture<Boolean> last = new CompletableFuture<>();
        try {
            two.offerTogether(() -> {
                two.open("blocked").execute(last::join);
                for (int i = 0; i < 20; i++) {
                    two.open("other").execute(() -> {});
                }
                two.open("last").execute(() -> last.complete(true));
            });

            assertThat(get(last)).isTrue();
        } finally {
            two.close(10_000);
        }
    }

    private static Thread idleThreadOf(EventLoopThreads eventLoops) {
        CompletableFuture<Thread> ran = new CompletableFuture<>();
        eventLoops.open("first").execute(() -> ran.complete(Thread.currentThread()));
        Thread thread = get(ran);
        while (thread.isAlive() && thread.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        return thread;
    }

    @Test
    void timerRunsOnTheEventLoopUnlessItIsCancelled() {
        AtomicBoolean cancelledRan = new AtomicBoolean();
        CompletableFuture<Boolean> onEventLoop = new CompletableFuture<>();
        stoppedAt.set(ticker.nanos());
        eventLoop.schedule(() -> cancelledRan.set(true), Duration.ofMillis(1)).close();
        eventLoop.schedule(() -> onEventLoop.complete(eventLoop.inEventLoop()), Duration.ofMillis(2));
        stoppedAt.addAndGet(TimeUnit.MILLISECONDS.toNanos(2));

        assertThat(get(onEventLoop)).isTrue();
        assertThat(cancelledRan).isFalse();
    }

    @Test
    void finishedEventLoopRunsWhatItTookAndTakesNoMore() throws InterruptedException {
        List<String> ran = new ArrayList<>();
        eventLoop.execute(() -> ran.add("before"));
        eventLoop.finish(() -> ran.add("last"));
        eventLoop.offer(() -> ran.add("after"));

        eventLoop.join(50_000);
        assertThat(ran).containsExactly("before", "last");
        assertThatThrownBy(() -> eventLoop.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
        assertThatThrownBy(() -> eventLoop.schedule(() -> {}, Duration.ZERO))
                .isInstanceOf(RejectedExecutionException.class);
    }
}
