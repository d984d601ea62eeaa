package io.quorate.spi.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Commit;
import io.quorate.Subscription;
import io.quorate.spi.EventLoop;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.Ticket;
import io.quorate.spi.Watch;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The event loop: one thing at a time, in order, until the session has ended. */
interface EventLoopContract extends ContractWorld {

    @Test
    default void resultsBatchesAndStatesArriveOnTheEventLoop() {
        Session session = open();
        EventLoop eventLoop = session.eventLoop();
        Queue<String> elsewhere = new ConcurrentLinkedQueue<>();
        session.onState(state -> noteUnlessOn(eventLoop, "state", elsewhere));
        session.watch(A, Watch.Scope.ENTRY, batch -> noteUnlessOn(eventLoop, "batch", elsewhere));
        // Issued on the event loop, so that no operation can be done before its dependent is there.
        CompletableFuture<List<CompletableFuture<?>>> issued = new CompletableFuture<>();
        eventLoop.execute(() -> issued.complete(List.of(
                session.commit(Commit.builder().create(A, null).build())
                        .thenRun(() -> noteUnlessOn(eventLoop, "commit", elsewhere)),
                session.get(A, Read.LATEST).thenRun(() -> noteUnlessOn(eventLoop, "get", elsewhere)),
                session.snapshot(A).thenRun(() -> noteUnlessOn(eventLoop, "snapshot", elsewhere)),
                session.enqueue(QUEUE, "w", null).thenRun(() -> noteUnlessOn(eventLoop, "enqueue", elsewhere)),
                session.commit(Commit.builder().create(A, null).build()).handle((result, failure) -> {
                    noteUnlessOn(eventLoop, "failure", elsewhere);
                    return null;
                }))));
        List<CompletableFuture<?>> dependents = await(issued);
        dependents.forEach(this::await);
        CompletableFuture<CompletableFuture<?>> closing = new CompletableFuture<>();
        eventLoop.execute(() ->
                closing.complete(session.closeAsync().thenRun(() -> noteUnlessOn(eventLoop, "close", elsewhere))));
        CompletableFuture<?> end = await(closing);
        await(end);
        assertThat(elsewhere).isEmpty();
    }

    private static void noteUnlessOn(EventLoop eventLoop, String what, Queue<String> elsewhere) {
        if (!eventLoop.inEventLoop()) {
            elsewhere.add(what);
        }
    }

    @Test
    default void openCompletesOnTheEventLoop() {
        CompletableFuture<Boolean> onEventLoop = fixture()
                .backend()
                .open(fixture().options("tester"))
                .thenApply(session -> session.eventLoop().inEventLoop());
        // A dependent that is added after the completion runs in the thread that adds it, so only an earlier one proves
        // anything.
        if (fixture().virtualTime().isPresent()) {
            assertThat(await(onEventLoop)).isTrue();
        } else {
            await(onEventLoop);
        }
    }

    @Test
    default void tasksRunOneAtATimeInOrder() {
        EventLoop eventLoop = open().eventLoop();
        Queue<Integer> seen = new ConcurrentLinkedQueue<>();
        AtomicInteger running = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        CompletableFuture<Void> last = new CompletableFuture<>();
        IntStream.range(0, 100)
                .forEach(i -> eventLoop.execute(() -> {
                    most.accumulateAndGet(running.incrementAndGet(), Math::max);
                    seen.add(i);
                    running.decrementAndGet();
                }));
        eventLoop.execute(() -> last.complete(null));
        await(last);
        assertThat(seen)
                .containsExactlyElementsOf(IntStream.range(0, 100).boxed().toList());
        assertThat(most).hasValue(1);
    }

    @Test
    default void tasksFromSeveralThreadsRunOneAtATime() {
        EventLoop eventLoop = open().eventLoop();
        int[] counter = new int[1];
        Runnable hundred = () -> IntStream.range(0, 100).forEach(i -> eventLoop.execute(() -> counter[0]++));
        fixture().concurrently(List.of(hundred, hundred, hundred));
        CompletableFuture<Integer> result = new CompletableFuture<>();
        eventLoop.execute(() -> result.complete(counter[0]));
        assertThat(await(result)).isEqualTo(300);
    }

    /** A refused caller asks for the next session. It would loop if this one still looked open. */
    @Test
    @Guarantee(10)
    default void eventLoopAcceptsTasksUntilTheEndOfItsSessionIsSeen() {
        fixture().require(FaultKind.EXPIRE);
        Session session = open();
        Ticket ticket = enqueue(session);
        CompletableFuture<Void> begun = new CompletableFuture<>();
        Queue<SessionState> refused = new ConcurrentLinkedQueue<>();
        session.watch(ticket.key(), Watch.Scope.ENTRY, batch -> {
            begun.complete(null);
            try {
                session.eventLoop().execute(() -> {});
            } catch (RejectedExecutionException e) {
                refused.add(session.state());
            }
        });
        await(begun);
        fixture().expire(session);
        eventually(() -> session.state() == SessionState.EXPIRED, "the expiry is seen");
        assertThat(refused).allMatch(SessionState::isTerminal);
    }

    @Test
    default void taskThatIsHandedOverByATaskRunsAfterIt() {
        EventLoop eventLoop = open().eventLoop();
        Queue<String> seen = new ConcurrentLinkedQueue<>();
        CompletableFuture<Void> last = new CompletableFuture<>();
        eventLoop.execute(() -> {
            eventLoop.execute(() -> {
                seen.add("inner");
                last.complete(null);
            });
            seen.add("outer");
        });
        await(last);
        assertThat(seen).containsExactly("outer", "inner");
    }

    @Test
    default void eventLoopKnowsWhetherTheCallerIsOnIt() {
        EventLoop one = open("one").eventLoop();
        EventLoop two = open("two").eventLoop();
        assertThat(one.inEventLoop()).isFalse();
        CompletableFuture<List<Boolean>> seen = new CompletableFuture<>();
        one.execute(() -> seen.complete(List.of(one.inEventLoop(), two.inEventLoop())));
        assertThat(await(seen)).containsExactly(true, false);
        CompletableFuture<Boolean> timed = new CompletableFuture<>();
        one.schedule(() -> timed.complete(one.inEventLoop()), Duration.ofMillis(1));
        assertThat(await(timed)).isTrue();
    }

    @Test
    default void delayedTaskRunsNoEarlierThanItsDelay() {
        Session session = open();
        EventLoop eventLoop = session.eventLoop();
        Duration delay = Duration.ofMillis(30);
        AtomicLong ranAt = new AtomicLong();
        CompletableFuture<Void> done = new CompletableFuture<>();
        long before = session.ticker().nanos();
        eventLoop.schedule(
                () -> {
                    ranAt.set(session.ticker().nanos());
                    done.complete(null);
                },
                delay);
        await(done);
        assertThat(ranAt.get() - before).isGreaterThanOrEqualTo(delay.toNanos());
    }

    @Test
    default void delayedTaskWithoutDelayRuns() {
        EventLoop eventLoop = open().eventLoop();
        CompletableFuture<Void> done = new CompletableFuture<>();
        eventLoop.schedule(() -> done.complete(null), Duration.ZERO);
        await(done);
    }

    @Test
    default void cancelledTaskDoesNotRun() {
        EventLoop eventLoop = open().eventLoop();
        Queue<String> seen = new ConcurrentLinkedQueue<>();
        Subscription timer = eventLoop.schedule(() -> seen.add("cancelled"), Duration.ofMillis(200));
        CompletableFuture<Void> later = new CompletableFuture<>();
        timer.close();
        timer.close();
        eventLoop.schedule(() -> later.complete(null), Duration.ofMillis(250));
        await(later);
        assertThat(seen).isEmpty();
    }

    @Test
    default void taskThatThrowsHurtsNoOther() {
        Session session = open();
        CompletableFuture<Void> next = new CompletableFuture<>();
        for (UserFailure failure : UserFailure.values()) {
            session.eventLoop().execute(failure::raise);
            session.eventLoop().schedule(failure::raise, Duration.ofMillis(1));
        }
        session.eventLoop().execute(() -> next.complete(null));
        await(next);
        create(session, A, "a");
    }

    @Test
    default void dependentThatThrowsHurtsNoOther() {
        Session session = open();
        CompletableFuture<?> throwing = session.get(A, Read.LATEST).thenRun(() -> {
            throw new IllegalStateException("this dependent throws, on purpose");
        });
        failure(IllegalStateException.class, throwing);
        create(session, A, "a");
    }

    @Test
    @Guarantee(11)
    default void eventLoopTakesNoTasksAfterTheEnd() {
        Session session = open();
        EventLoop eventLoop = session.eventLoop();
        await(session.closeAsync());
        assertThatThrownBy(() -> eventLoop.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
        assertThatThrownBy(() -> eventLoop.schedule(() -> {}, Duration.ofMillis(1)))
                .isInstanceOf(RejectedExecutionException.class);
    }

    @Test
    @Guarantee(11)
    default void closeCompletesAsTheLastTaskOfTheEventLoop() {
        Session session = open();
        EventLoop eventLoop = session.eventLoop();
        Queue<String> seen = new ConcurrentLinkedQueue<>();
        session.onState(state -> {
            seen.add("state");
            eventLoop.execute(() -> seen.add("task of the state listener"));
        });
        eventLoop.schedule(() -> seen.add("not due"), Duration.ofHours(1));
        // Both on the event loop, so that the session cannot have ended before the task is handed over.
        CompletableFuture<CompletableFuture<?>> closing = new CompletableFuture<>();
        eventLoop.execute(() -> {
            CompletableFuture<?> end = session.closeAsync().thenRun(() -> seen.add("end"));
            eventLoop.execute(() -> seen.add("task"));
            closing.complete(end);
        });
        await(await(closing));
        // The backend chooses when it reports the state, but must do so before any other client can see the end.
        assertThat(seen)
                .containsExactlyInAnyOrder("task", "state", "task of the state listener", "end")
                .containsSubsequence("state", "task of the state listener")
                .endsWith("end");
    }

    @Test
    default void delayMustNotBeNegative() {
        EventLoop eventLoop = open().eventLoop();
        assertThatThrownBy(() -> eventLoop.schedule(() -> {}, Duration.ofMillis(-1)))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
