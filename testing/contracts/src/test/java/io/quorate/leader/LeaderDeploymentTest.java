package io.quorate.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.client.TestContext;
import io.quorate.lease.Contender;
import io.quorate.recipe.RecipeContext;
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
@MethodSource("io.quorate.testing.Seeds#ofContracts")
final class LeaderDeploymentTest extends RecipeContract {

    private static final String NAME = "billing";
    private static final LeaderElectionOptions DEFAULTS =
            LeaderElectionOptions.builder().build();

    /** A body that ignores its stop signal, and ends when the test completes its future. */
    private static final class HangingBody implements LeaderElection.AsyncBody {
        final List<Leadership> terms = new ArrayList<>();
        CompletableFuture<@Nullable Void> end = new CompletableFuture<>();

        @Override
        public CompletionStage<?> lead(Leadership leadership) {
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
    void bodyThatHangsAfterAStepDownLosesItsTermAfterTheGrace() {
        HangingBody body = new HangingBody();
        LeaderElection hanging = leader(open("a"), body);
        LeaderLatch next = waiter(open("b"));

        body.terms.get(0).stepDown();

        pass(9);
        assertThat(next.hasLeadership()).isFalse();
        pass(2);
        assertThat(next.hasLeadership()).isTrue();
        assertThat(body.terms.get(0).isHeld()).isFalse();
        assertThat(hanging.state()).isInstanceOf(Candidate.State.Stopping.class);

        next.close();
        pass(60);
        assertThat(body.terms).as("no second body beside the first").hasSize(1);
        body.end.complete(null);
        eventually(() -> body.terms.size() == 2, "it leads again");
        pass(60);
        assertThat(hanging.hasLeadership()).isTrue();
    }

    /** The election stops its body before the term ends. If the connection returns in that time, the term survives. */
    @Test
    void bodyThatHangsAfterAShortOutageLosesItsTerm() {
        HangingBody body = new HangingBody();
        Quorate client = open("a", Duration.ofSeconds(30));
        leader(client, body);
        LeaderLatch next = waiter(open("b"));
        Leadership term = body.terms.get(0);
        Session session = session(client);

        model.cut(session);
        eventually(term::shouldStop, "the body has to stop");
        model.restore(session);
        pass(5);
        assertThat(term.isHeld()).isTrue();
        pass(6);

        assertThat(next.hasLeadership()).isTrue();
    }

    @Test
    void evictedLeaderWhoseBodyHangsIsReplacedAtOnce() {
        HangingBody body = new HangingBody();
        LeaderElection hanging = leader(open("a"), body);
        Quorate other = open("b");
        LeaderLatch next = waiter(other);

        await(other.admin().evict(await(next.viewAsync()).holders().get(0)));
        pass(1);

        assertThat(next.hasLeadership()).isTrue();
        assertThat(hanging.hasLeadership()).isFalse();
        assertThat(await(next.viewAsync()).all()).extracting(Contender::owner).containsExactly("b");
        body.end.complete(null);
        eventually(() -> hanging.state() instanceof Candidate.State.Waiting, "it takes part again");
    }

    @Test
    void bodyThatFailsForLongRunsSoonAfterItWorksAgain() {
        AtomicInteger failures = new AtomicInteger();
        HangingBody working = new HangingBody();
        boolean[] down = {true};
        LeaderElection election = open("a")
                .leaderElectionAsync(
                        NAME,
                        term -> down[0]
                                ? CompletableFuture.failedFuture(
                                        new IllegalStateException("failure " + failures.incrementAndGet()))
                                : working.lead(term),
                        DEFAULTS);
        election.start();
        pass(60);
        assertThat(failures).hasValueBetween(5, 15);

        down[0] = false;
        pass(11);

        assertThat(working.terms).hasSize(1);
    }

    @Test
    void restartedCandidateLeadsWhenItsOldSessionEnds() {
        Quorate killed = open("a");
        HangingBody dead = new HangingBody();
        leader(killed, dead);
        Session old = session(killed);
        model.hang(old);

        LeaderLatch restarted = waiter(open("a"));
        assertThat(dead.terms.get(0).isHeld()).isTrue();
        assertThat(model.time()
                        .runUntil(
                                restarted::hasLeadership, model.sessionTimeout().multipliedBy(2)))
                .isTrue();

        assertThat(dead.terms.get(0).isHeld()).isFalse();
        assertThat(restarted.leadership().orElseThrow().term())
                .isGreaterThan(dead.terms.get(0).term());
        model.restore(old);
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
    void termThatEndsBeforeItsBodyBeginsIsNotTheOnlyOne() {
        List<Runnable> workers = new ArrayList<>();
        EventLoop eventLoop = model.time().newEventLoop("callbacks");
        RecipeContext client = TestContext.on(model.backend(), model.options("a"), eventLoop, workers::add);
        AtomicInteger runs = new AtomicInteger();
        LeaderElection once = QueueLeaderElection.blocking(
                client,
                NAME,
                Key.of("/leaders/billing"),
                term -> runs.incrementAndGet(),
                DEFAULTS.toBuilder()
                        .requeue(LeaderElectionOptions.Requeue.NEVER)
                        .build());
        once.start();
        eventually(once::hasLeadership, "it leads");

        model.expire(await(client.session()));
        eventually(() -> !once.hasLeadership(), "the term is lost before a thread runs the body");
        for (int i = 0; i < 10; i++) {
            pass(1);
            if (!workers.isEmpty()) {
                workers.remove(0).run();
            }
        }

        Candidate.State state = once.state();
        await(TestContext.close(client));
        assertThat(runs).hasValue(1);
        assertThat(state).isInstanceOf(Candidate.State.Ended.class);
    }

    private LeaderElection leader(Quorate client, LeaderElection.AsyncBody body) {
        LeaderElection election = client.leaderElectionAsync(NAME, body, DEFAULTS);
        election.start();
        eventually(election::hasLeadership, "it leads");
        pass(1);
        return election;
    }

    private LeaderLatch waiter(Quorate client) {
        LeaderLatch latch = client.leaderLatch(NAME);
        latch.start();
        eventually(() -> latch.state() instanceof Candidate.State.Waiting, "it waits");
        return latch;
    }

    private void pass(int seconds) {
        model.time().advance(Duration.ofSeconds(seconds));
    }
}
