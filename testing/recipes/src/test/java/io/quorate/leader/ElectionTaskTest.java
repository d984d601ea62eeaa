package io.quorate.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.TimeoutExceededException;
import io.quorate.internal.client.TestContext;
import io.quorate.recipe.ModelClients;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The end of an election's task: the pauses that follow it, and the time that closing gives it. */
final class ElectionTaskTest extends ModelClients {

    private final List<Leadership> terms = new ArrayList<>();
    private final CompletableFuture<Boolean> end = new CompletableFuture<>();

    /** Its task ignores the request to stop, and ends with {@link #end}. */
    private final LeaderElection.Builder builder = LeaderElection.builder("billing")
            .asyncTask(term -> {
                terms.add(term);
                return end;
            });

    @Test
    void pausesGrowWithFailuresAndASuccessResetsThem() {
        List<Long> starts = new ArrayList<>();
        builder.retryDelay(Duration.ofSeconds(1), MINUTE).asyncTask(term -> {
            starts.add(time().ticker().nanos());
            return starts.size() == 4
                    ? CompletableFuture.completedFuture(true)
                    : CompletableFuture.failedFuture(refusal());
        });

        builder.build(open("a")).start();
        eventually(() -> starts.size() == 7, "the task runs again and again");

        assertThat(IntStream.range(1, 7)
                        .mapToObj(i -> Duration.ofNanos(starts.get(i) - starts.get(i - 1))
                                .toSeconds()))
                .containsExactly(1L, 2L, 4L, 1L, 1L, 2L);
    }

    @Test
    void clientThatClosesAfterItsElectionWaitsForTheTaskAgain() {
        LeaderElection election = leading(builder);

        election.close();
        CompletableFuture<Void> closed = clients().get(0).closeAsync();
        time().advance(Duration.ofSeconds(9));
        assertThat(terms.get(0).isHeld()).isTrue();
        time().advance(Duration.ofSeconds(2));

        assertThat(terms.get(0).isHeld()).isFalse();
        assertThat(closed).isDone();
    }

    @Test
    void finishOnCloseLetsATaskEndByItself() {
        LeaderElection election = leading(builder.finishOnClose(true));

        CompletableFuture<Boolean> inTime = election.stopAsync();
        time().advance(Duration.ofSeconds(9));
        assertThat(terms.get(0).shouldStop()).isFalse();
        end.complete(true);

        assertThat(await(inTime)).isTrue();
        assertThat(election.lastFailure()).isEmpty();
    }

    @Test
    void finishOnCloseStopsATaskAndAbandonsItASecondLater() {
        LeaderElection election = leading(builder.finishOnClose(true));

        CompletableFuture<Boolean> inTime = election.stopAsync();
        time().advance(Duration.ofMillis(10_900));
        assertThat(terms.get(0).shouldStop()).isTrue();
        assertThat(terms.get(0).isHeld()).isTrue();
        time().advance(Duration.ofMillis(200));

        assertThat(inTime).isCompletedWithValue(false);
        assertThat(election.lastFailure()).containsInstanceOf(TimeoutExceededException.class);
    }

    /** A closing job steps down when its election's close timeout ends. A second interrupt would abort its cleanup. */
    @Test
    @SuppressWarnings("InterruptedInCatchBlock")
    void stepDownAndCloseTimeoutInterruptATaskOnlyOnce() throws InterruptedException {
        LeaderElection election = leading(builder.finishOnClose(true));
        Semaphore steps = new Semaphore(0);
        Semaphore mayEnd = new Semaphore(0);
        CompletableFuture<Boolean> isInterruptedAgain = new CompletableFuture<>();
        terms.get(0).runOnThread(term -> {
            try {
                steps.release();
                mayEnd.acquire();
            } catch (InterruptedException e) {
                steps.release();
                mayEnd.acquireUninterruptibly();
                isInterruptedAgain.complete(Thread.interrupted());
            }
        });
        steps.acquire();
        terms.get(0).stepDown();
        settle();
        steps.acquire();

        terms.get(0).stepDown();
        election.closeAsync();
        time().advance(Duration.ofMillis(10_500));
        mayEnd.release();

        assertThat(isInterruptedAgain.join()).isFalse();
        end.complete(true);
    }

    @Test
    void closeWaitsForTheTask() {
        LeaderElection election = leading(builder);
        time().after(Duration.ofSeconds(3), () -> end.cancel(false));

        election.close();

        assertThat(end).isDone();
        assertThat(election.state()).isEqualTo(RecipeState.CLOSED);
    }

    @Test
    void cancelledTaskHasFailedUnlessItWasAskedToStop() {
        LeaderElection election = leading(builder.requeue(LeaderElection.Requeue.UNTIL_FAILURE));
        terms.get(0).stepDown();
        settle();

        end.cancel(false);
        time().advance(MINUTE);

        assertThat(terms).as("the second task is cancelled from its start").hasSize(2);
        assertThat(election.state()).isEqualTo(RecipeState.FAILED);
        assertThat(election.lastFailure()).containsInstanceOf(CancellationException.class);
    }

    @Test
    void forwardedTermStopsWithItsTermAndRunsNoLaterTask() {
        leading(builder);
        Leadership view = new ForwardingLeadership("the view", terms.get(0)) {};
        List<String> notified = new ArrayList<>();
        view.onStop(() -> notified.add("stop"));
        view.onStop(() -> notified.add("closed")).close();
        view.onLost(cause -> notified.add("closed")).close();
        assertThat(view.shouldStop()).isFalse();

        view.stepDown();
        settle();

        assertThat(view.shouldStop()).isTrue();
        assertThat(notified).containsExactly("stop");
        assertThatThrownBy(view.runOnThread(term -> notified.add("task"))::join)
                .isInstanceOf(CancellationException.class);
    }

    /** The task is interrupted unless it may finish, and {@code close()} does not wait for its own caller. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void blockingTaskMayCloseItsElection(boolean finishOnClose) {
        List<Runnable> workers = new ArrayList<>();
        RecipeContext client = TestContext.on(
                fixture().backend(), fixture().options("a"), time().newEventLoop("callbacks"), workers::add);
        CompletableFuture<LeaderElection> own = new CompletableFuture<>();
        LeaderElection election = builder.finishOnClose(finishOnClose)
                .task(term -> {
                    own.join().close();
                    end.complete(Thread.currentThread().isInterrupted());
                })
                .build(client);
        own.complete(election);
        election.start();
        eventually(() -> !workers.isEmpty(), "the task waits for a thread");

        workers.get(0).run();

        assertThat(end).isCompletedWithValue(!finishOnClose);
        assertThat(await(election.stopAsync())).isTrue();
        await(TestContext.close(client));
    }

    @Test
    void otherExceptionIsAFailureAlsoAfterTheRequestToStop() {
        LeaderElection election = leading(builder.requeue(LeaderElection.Requeue.UNTIL_FAILURE));
        terms.get(0).stepDown();
        settle();

        end.completeExceptionally(refusal());
        settle();

        assertThat(election.state()).isEqualTo(RecipeState.FAILED);
    }

    @Test
    void closeBetweenTwoTermsForgetsTheLastFailure() {
        LeaderElection election = leading(builder.retryDelay(MINUTE, MINUTE));
        end.completeExceptionally(refusal());
        settle();
        assertThat(terms.get(0).shouldStop()).isTrue();
        assertThat(election.lastFailure()).isPresent();

        election.close();

        assertThat(election.lastFailure()).isEmpty();
    }

    private LeaderElection leading(LeaderElection.Builder settings) {
        LeaderElection election = settings.build(open("a"));
        election.start();
        eventually(() -> !terms.isEmpty(), "the task runs");
        return election;
    }
}
