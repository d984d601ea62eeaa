package io.quorate.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.internal.client.TestContext;
import io.quorate.lease.AsyncLeaseTask;
import io.quorate.lease.Contender;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeState;
import io.quorate.spi.EventLoop;
import io.quorate.spi.Session;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Leader elections and latches in virtual time: restarts, releases side by side, outages, and user code that fails or
 * hangs.
 */
@ParameterizedClass
@MethodSource("io.quorate.support.Seeds#ofContracts")
final class LeaderDeploymentTest extends RecipeContract {

    private static final String NAME = "billing";

    /** A task that ignores its stop signal, and ends when the test completes its future. */
    private static final class HangingTask implements AsyncLeaseTask<Leadership> {
        final List<Leadership> terms = new ArrayList<>();
        CompletableFuture<@Nullable Void> end = new CompletableFuture<>();

        @Override
        public CompletionStage<?> run(Leadership leadership) {
            terms.add(leadership);
            end = new CompletableFuture<>();
            return end;
        }
    }

    private final ModelFixture model;

    LeaderDeploymentTest(long seed) {
        this.model = new ModelFixture(seed, Duration.ofMillis(seed % 4 * 3));
    }

    @Override
    public BackendFixture newFixture() {
        return model;
    }

    @Test
    void taskThatHangsAfterAStepDownKeepsItsTerm() {
        HangingTask task = new HangingTask();
        LeaderElection hanging = leader(open("a"), task);
        LeaderLatch next = waiter(open("b"));

        task.terms.get(0).stepDown();

        pass(600);
        assertThat(next.hasLeadership()).isFalse();
        assertThat(hanging.state()).isEqualTo(RecipeState.DEGRADED);

        task.end.complete(null);
        pass(1);
        assertThat(next.hasLeadership()).isTrue();
        assertThat(hanging.state()).isEqualTo(RecipeState.ACTIVE);
    }

    @Test
    void soleElectionAbandonsATaskThatHangsAfterALoss() {
        HangingTask task = new HangingTask();
        Quorate client = open("a");
        LeaderElection election = leader(client, task);
        CompletableFuture<?> hanging = task.end;

        model.expire(session(client));
        eventually(task.terms.get(0)::shouldStop, "the task has to stop");
        pass(9);
        assertThat(task.terms).as("no second task within the close timeout").hasSize(1);
        pass(3);

        assertThat(task.terms).hasSize(2);
        assertThat(task.terms.get(1).term()).isGreaterThan(task.terms.get(0).term());
        assertThat(election.state()).isEqualTo(RecipeState.DEGRADED);
        assertThat(election.lastFailure().orElseThrow()).hasMessageContaining("ignored the request to stop");

        hanging.complete(null);
        pass(60);
        assertThat(election.state()).isEqualTo(RecipeState.ACTIVE);
        assertThat(election.lastFailure()).isEmpty();
        assertThat(task.terms).hasSize(2);
    }

    /** The election stops its task before the term ends. If the connection returns in that time, the term survives. */
    @Test
    void taskThatHangsAfterAShortOutageKeepsItsTerm() {
        HangingTask task = new HangingTask();
        Quorate client = open("a", Duration.ofSeconds(30));
        leader(client, task);
        LeaderLatch next = waiter(open("b"));
        Leadership term = task.terms.get(0);
        Session session = session(client);

        model.cut(session);
        eventually(term::shouldStop, "the task has to stop");
        model.restore(session);
        pass(600);
        assertThat(term.isHeld()).isTrue();

        task.end.complete(null);
        pass(1);

        assertThat(next.hasLeadership()).isTrue();
    }

    @Test
    void evictedLeaderWhoseTaskHangsIsReplacedAtOnce() {
        HangingTask task = new HangingTask();
        LeaderElection hanging = leader(open("a"), task);
        Quorate other = open("b");
        LeaderLatch next = waiter(other);

        await(other.admin().evictAsync(await(next.viewAsync()).holders().get(0)));
        pass(1);

        assertThat(next.hasLeadership()).isTrue();
        assertThat(hanging.hasLeadership()).isFalse();
        assertThat(await(next.viewAsync()).all()).extracting(Contender::owner).containsExactly("b");
        task.end.complete(null);
        eventually(() -> hanging.isWaiting(), "it takes part again");
    }

    @Test
    void taskThatFailsForLongRunsSoonAfterItWorksAgain() {
        AtomicInteger failures = new AtomicInteger();
        HangingTask working = new HangingTask();
        boolean[] down = {true};
        LeaderElection election = LeaderElection.builder(NAME)
                .asyncTask(term -> down[0]
                        ? CompletableFuture.failedFuture(
                                new IllegalStateException("failure " + failures.incrementAndGet()))
                        : working.run(term))
                .build(open("a"));
        election.start();
        pass(60);
        assertThat(failures).hasValueBetween(5, 15);

        down[0] = false;
        pass(11);

        assertThat(working.terms).hasSize(1);
    }

    @Test
    void electionLeadsAgainAfterAnOutageLongerThanASession() {
        List<Leadership> terms = new ArrayList<>();
        LeaderElection election = leader(open("a"), term -> {
            CompletableFuture<@Nullable Void> end = new CompletableFuture<>();
            terms.add(term);
            term.onStop(() -> end.complete(null));
            return end;
        });

        model.stopService();
        pass(300);
        model.startService();
        pass(20);

        assertThat(election.hasLeadership()).isTrue();
        assertThat(terms).hasSize(2);
    }

    @Test
    void termThatEndsBeforeItsTaskBeginsIsNotTheOnlyOne() {
        List<Runnable> workers = new ArrayList<>();
        EventLoop eventLoop = model.time().newEventLoop("callbacks");
        RecipeContext client = TestContext.on(model.backend(), model.options("a"), eventLoop, workers::add);
        AtomicInteger runs = new AtomicInteger();
        LeaderElection once = LeaderElection.builder(NAME)
                .task(term -> runs.incrementAndGet())
                .requeue(LeaderElection.Requeue.NEVER)
                .build(client);
        once.start();
        eventually(once::hasLeadership, "it leads");

        model.expire(await(client.context().session()));
        eventually(() -> !once.hasLeadership(), "the term is lost before a thread runs the task");
        for (int i = 0; i < 10; i++) {
            pass(1);
            if (!workers.isEmpty()) {
                workers.remove(0).run();
            }
        }

        RecipeState state = once.state();
        await(TestContext.close(client));
        assertThat(runs).hasValue(1);
        assertThat(state).isEqualTo(RecipeState.CLOSED);
    }

    private LeaderElection leader(Quorate client, AsyncLeaseTask<Leadership> task) {
        LeaderElection election = LeaderElection.builder(NAME).asyncTask(task).build(client);
        election.start();
        eventually(election::hasLeadership, "it leads");
        pass(1);
        return election;
    }

    private LeaderLatch waiter(Quorate client) {
        LeaderLatch latch = client.leaderLatch(NAME);
        latch.start();
        eventually(() -> latch.isWaiting(), "it waits");
        return latch;
    }

    private void pass(int seconds) {
        model.time().advance(Duration.ofSeconds(seconds));
    }
}
