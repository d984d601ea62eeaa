package io.quorate.leader.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.CommitFailedException;
import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.leader.LeaderElection;
import io.quorate.leader.LeaderLatch;
import io.quorate.leader.Leadership;
import io.quorate.lease.AsyncLeaseTask;
import io.quorate.lease.Contender;
import io.quorate.lease.Lease.SuspensionPolicy;
import io.quorate.recipe.RecipeState;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.testing.Fault;
import io.quorate.spi.testing.OneThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Contract of leader elections, for every backend.
 *
 * <p>A backend's test module extends this class and supplies a fixture. Tests with bodies that block are skipped on a
 * backend in virtual time, where nobody could let time pass meanwhile.
 */
public abstract class LeaderElectionContract extends LeadershipContract {

    /** Longer than any test takes. */
    private static final Duration PATIENTLY = Duration.ofMinutes(5);

    private final List<TermRecorder> recorders = new ArrayList<>();
    private final List<String> log = new CopyOnWriteArrayList<>();

    @AfterEach
    void callbacksReceivedWholeTermsThatRise() {
        assertThat(recorders)
                .allSatisfy(recorder -> assertThat(recorder.violations()).isEmpty());
    }

    @Test
    void bodyRunsWhileItsCandidateLeads() {
        ManualBody body = new ManualBody(log, true);
        LeaderElection election = LeaderElection.builder(NAME).asyncTask(body).build(open("a"));
        assertThat(election.state()).isEqualTo(RecipeState.NEW);

        election.start();
        eventually(() -> body.runs().size() == 1, "the body runs");

        Leadership leadership = body.last().leadership;
        assertThat(leadership.isHeld()).isTrue();
        assertThat(election.leadership()).contains(leadership);
        assertThat(election.hasLeadership()).isTrue();
        assertThat(election.state()).isEqualTo(RecipeState.ACTIVE);
    }

    @Test
    void bodyThatReturnsHandsOverAndItsCandidateStandsAgain() {
        ManualBody bodyOfA = new ManualBody(log, true);
        LeaderElection a = started("a", bodyOfA);
        TermRecorder recorder = record(a);
        eventually(() -> bodyOfA.runs().size() == 1, "a leads");
        ManualBody bodyOfB = new ManualBody(log, true);
        LeaderElection b = started("b", bodyOfB);
        eventually(() -> participants(a).size() == 2, "b has queued up");
        eventually(() -> b.isWaiting(), "b knows that it waits");
        assertThat(bodyOfB.runs()).isEmpty();

        bodyOfA.last().end.complete(null);

        eventually(() -> bodyOfB.runs().size() == 1, "b leads");
        assertThat(bodyOfB.last().leadership.term())
                .isGreaterThan(bodyOfA.last().leadership.term());
        eventually(() -> recorder.ends().size() == 1, "the end of the term is told");
        assertThat(recorder.losses()).isEmpty();
        eventually(() -> participants(a).size() == 2, "a stands again");
        eventually(() -> participants(b).size() == 2, "b sees it, too");
        assertThat(participants(b)).extracting(Contender::owner).containsExactly("b", "a");
    }

    @Test
    void leaderThatStepsDownHandsOverWhenItsBodyHasEnded() {
        ManualBody bodyOfA = new ManualBody(log, false);
        LeaderElection a = started("a", bodyOfA);
        eventually(() -> bodyOfA.runs().size() == 1, "a leads");
        ManualBody bodyOfB = new ManualBody(log, true);
        LeaderElection b = started("b", bodyOfB);
        eventually(() -> participants(a).size() == 2, "b has queued up");

        bodyOfA.last().leadership.stepDown();
        eventually(() -> bodyOfA.last().stopped, "the body is told to stop");

        assertThat(bodyOfA.last().leadership.isHeld()).isTrue();
        assertThat(bodyOfB.runs()).isEmpty();
        bodyOfA.last().end.complete(null);
        eventually(() -> bodyOfB.runs().size() == 1, "b leads");
        eventually(() -> participants(b).size() == 2, "a waits again");
    }

    @Test
    void latchAndElectionOfOneNameCompete() {
        LeaderLatch latch = open("a").leaderLatch(NAME);
        latch.start();
        await(latch.awaitAsync());
        ManualBody body = new ManualBody(log, true);
        LeaderElection election = started("b", body);
        eventually(() -> participants(election).size() == 2, "both stand");
        assertThat(body.runs()).isEmpty();

        latch.close();

        eventually(() -> body.runs().size() == 1, "the body runs");
    }

    @Test
    void entryOfAClosedElectionStaysUntilItsBodyHasEnded() {
        ManualBody body = new ManualBody(log, false);
        LeaderElection election = started("a", body, builder -> builder.closeTimeout(PATIENTLY));
        eventually(() -> body.runs().size() == 1, "the body runs");
        LeaderLatch next = open("b").leaderLatch(NAME);
        next.start();
        eventually(() -> participants(election).size() == 2, "b waits");

        CompletableFuture<Void> closed = election.closeAsync();
        eventually(() -> body.last().stopped, "the body is told to stop");

        assertThat(body.last().heldWhenStopped).isTrue();
        assertThat(participants(election)).hasSize(2);
        assertThat(closed).isNotDone();
        assertThat(next.hasLeadership()).isFalse();
        assertThat(election.state()).isEqualTo(RecipeState.CLOSING);
        body.last().end.complete(null);
        await(closed);
        assertThat(await(next.awaitAsync()).isHeld()).isTrue();
        assertThat(election).matches(Closings::isClosedCleanly);
        assertThat(participants(election)).hasSize(1);
        await(election.closeAsync());
        assertThatThrownBy(election::start).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void bodyThatDoesNotEndLosesItsLeadershipAfterTheGrace() {
        ManualBody body = new ManualBody(log, false);
        LeaderElection election = started("a", body, builder -> builder.closeTimeout(Duration.ofMillis(200)));
        TermRecorder recorder = record(election);
        eventually(() -> body.runs().size() == 1, "the body runs");
        LeaderLatch next = open("b").leaderLatch(NAME);
        next.start();
        eventually(() -> participants(election).size() == 2, "b waits");

        await(election.closeAsync());

        assertThat(await(next.awaitAsync()).isHeld()).isTrue();
        assertThat(body.last().leadership.isHeld()).isFalse();
        assertThat(election).matches(Closings::isClosedByForce);
        eventually(() -> recorder.ends().size() == 1, "the end is told");
        body.last().end.complete(null);
        assertThat(election).matches(Closings::isClosedByForce);
    }

    /** The time that the body gets must end, even if the term ends before. */
    @Test
    void closingEndsThoughTheTermIsOverAndTheBodyIsNot() {
        ManualBody body = new ManualBody(log, false);
        LeaderElection election = started("a", body, builder -> builder.closeTimeout(Duration.ofMillis(200)));
        eventually(() -> body.runs().size() == 1, "the body runs");

        CompletableFuture<Void> closed = election.closeAsync();
        body.last().leadership.stepDown();

        await(closed);
        assertThat(election).matches(Closings::isClosedByForce);
    }

    @Test
    void closingTheClientWaitsForTheBody() {
        Quorate client = open("a");
        ManualBody body = new ManualBody(log, false);
        LeaderElection election = LeaderElection.builder(NAME)
                .asyncTask(body)
                .closeTimeout(PATIENTLY)
                .build(client);
        election.start();
        eventually(() -> body.runs().size() == 1, "the body runs");

        CompletableFuture<Void> closed = client.closeAsync();
        eventually(() -> body.last().stopped, "the body is told to stop");

        assertThat(body.last().leadership.isHeld()).isTrue();
        assertThat(closed).isNotDone();
        body.last().end.complete(null);
        await(closed);
        assertThat(election).matches(Closings::isClosedCleanly);
    }

    @Test
    void electionThatIsClosedWhileItWaitsLeavesTheQueue() {
        LeaderLatch leader = open("a").leaderLatch(NAME);
        leader.start();
        await(leader.awaitAsync());
        ManualBody body = new ManualBody(log, true);
        LeaderElection election = started("b", body);
        eventually(() -> participants(election).size() == 2, "b waits");

        await(election.closeAsync());

        eventually(() -> participants(election).size() == 1, "b has left");
        assertThat(body.runs()).isEmpty();
        assertThat(election).matches(Closings::isClosedCleanly);
    }

    @Test
    void bodyIsToldToStopWhileItsTermIsStillProven() {
        fixture().require(Fault.HANG);
        Quorate client = open("a");
        ManualBody body = new ManualBody(log, true);
        LeaderElection election = LeaderElection.builder(NAME)
                .asyncTask(body)
                .suspensionPolicy(SuspensionPolicy.UNTIL_DEADLINE)
                .stopGrace(fixture().sessionTimeout().dividedBy(5))
                .build(client);
        election.start();
        eventually(() -> body.runs().size() == 1, "the body runs");
        Session session = session(client);

        fixture().hang(session);
        eventually(() -> body.last().stopped, "the body is told to stop");

        // Real time may be late, virtual time is not.
        if (fixture().virtualTime().isPresent()) {
            assertThat(body.last().heldWhenStopped).isTrue();
        }
        fixture().restore(session);
        eventually(() -> body.runs().size() == 2, "it leads again");
    }

    @Test
    void nextTermBeginsOnlyAfterTheBodyOfTheOneBeforeHasEnded() {
        fixture().require(Fault.EXPIRE);
        Quorate client = open("a");
        ManualBody body = new ManualBody(log, false);
        LeaderElection election = LeaderElection.builder(NAME).asyncTask(body).build(client);
        logTerms(election);
        election.start();
        eventually(() -> body.runs().size() == 1, "the body runs");
        Session session = session(client);

        fixture().expire(session);
        eventually(() -> log.contains("lost"), "the loss is told");
        // A whole exchange with the backend, in which the candidate would queue up if it were to.
        LeaderLatch other = open("b").leaderLatch(NAME);
        other.start();
        await(other.awaitAsync());
        assertThat(participants(election)).hasSize(1);
        assertThat(election.state()).isEqualTo(RecipeState.JOINING);
        log.add("body ends");
        body.last().end.complete(null);
        other.close();
        eventually(() -> body.runs().size() == 2, "it leads again");

        assertThat(log)
                .containsExactly(
                        "elected",
                        "body begins",
                        "body is told to stop",
                        "lost",
                        "body ends",
                        "elected",
                        "body begins");
        // Otherwise closing would wait for the second body for as long as the grace allows.
        CompletableFuture<Void> closed = election.closeAsync();
        body.last().end.complete(null);
        await(closed);
        assertThat(election).matches(Closings::isClosedCleanly);
    }

    @Test
    void electionThatLostItsConnectionFailsFastAndLeadsAgain() {
        fixture().require(Fault.CUT);
        Quorate client = open("a");
        ManualBody body = new ManualBody(log, true);
        LeaderElection election = LeaderElection.builder(NAME)
                .asyncTask(body)
                .suspensionPolicy(SuspensionPolicy.FAIL_FAST)
                .build(client);
        TermRecorder recorder = record(election);
        election.start();
        eventually(() -> body.runs().size() == 1, "the body runs");
        Session session = session(client);

        fixture().cut(session);
        eventually(() -> session.state() != SessionState.CONNECTED, "the connection is lost");
        eventually(() -> body.last().stopped, "the body is told to stop");
        assertThat(body.last().leadership.isHeld()).isFalse();
        fixture().restore(session);

        eventually(() -> body.runs().size() == 2, "it leads again");
        eventually(() -> recorder.terms().size() == 2, "both terms are told");
    }

    @Test
    void electionContinuesAfterTheServicesLeaderDied() {
        fixture().require(Fault.KILL_LEADER);
        ManualBody first = new ManualBody(log, true);
        LeaderElection a = started("a", first);
        eventually(() -> first.runs().size() == 1, "the body runs");
        ManualBody next = new ManualBody(log, true);
        started("b", next);
        eventually(() -> participants(a).size() == 2, "b has queued up");

        fixture().killLeader();
        CompletableFuture<Void> closed = a.closeAsync();

        eventually(() -> !next.runs().isEmpty(), "the next one leads");
        assertThat(next.runs().get(0).leadership.term())
                .isGreaterThan(first.runs().get(0).leadership.term());
        await(closed);
    }

    @Test
    void leaderStopsItsBodyAfterItsEntryWasDeleted() {
        fixture().require(Fault.DELETE_RAW);
        ManualBody body = new ManualBody(log, true);
        LeaderElection election = started("a", body);
        eventually(() -> body.runs().size() == 1, "the body runs");

        fixture().deleteRaw(body.last().leadership.guard().key());

        eventually(() -> body.runs().size() == 2, "it leads again");
        assertThat(body.runs().get(0).stopped).isTrue();
        assertThat(participants(election)).hasSize(1);
    }

    @Test
    void electionForOneTermEndsWithIt() {
        ManualBody body = new ManualBody(log, true);
        LeaderElection election = started("a", body, builder -> builder.requeue(LeaderElection.Requeue.NEVER));
        eventually(() -> body.runs().size() == 1, "the body runs");

        body.last().end.complete(null);

        eventually(() -> Closings.isClosedCleanly(election), "it is over");
        eventually(() -> participants(election).isEmpty(), "nothing is left");
        await(election.closeAsync());
        assertThat(election).matches(Closings::isClosedCleanly);
    }

    @Test
    void electionUntilAFailureEndsWithTheFirstOne() {
        fixture().require(Fault.EXPIRE);
        Quorate client = open("a");
        ManualBody body = new ManualBody(log, true);
        LeaderElection election = LeaderElection.builder(NAME)
                .asyncTask(body)
                .requeue(LeaderElection.Requeue.UNTIL_FAILURE)
                .build(client);
        election.start();
        eventually(() -> body.runs().size() == 1, "the body runs");
        fixture().expire(session(client));
        eventually(() -> body.runs().size() == 2, "a loss is no failure");
        IllegalStateException failure = new IllegalStateException("a body fails");

        body.last().end.completeExceptionally(failure);

        eventually(
                () -> election.state() == RecipeState.FAILED
                        && election.lastFailure().equals(Optional.of(failure)),
                "it is over");
        eventually(() -> participants(election).isEmpty(), "nothing is left");
    }

    @Test
    void bodyThatFailsHandsOverAndRunsAgain() {
        ManualBody body = new ManualBody(log, true);
        LeaderElection election =
                started("a", body, builder -> builder.retryDelay(Duration.ofSeconds(2), Duration.ofSeconds(2)));
        eventually(() -> body.runs().size() == 1, "the body runs");
        IllegalStateException failure = new IllegalStateException("a body fails");

        body.last().end.completeExceptionally(failure);

        eventually(
                () -> election.state() == RecipeState.JOINING
                        && election.lastFailure().equals(Optional.of(failure)),
                "the failure shows while it pauses");
        eventually(() -> body.runs().size() == 2, "it leads again");
    }

    @Test
    void bodyThatThrowsInsteadOfBeginningCountsAsFailed() {
        List<Leadership> terms = new CopyOnWriteArrayList<>();
        LeaderElection election = LeaderElection.builder(NAME)
                .asyncTask(leadership -> {
                    terms.add(leadership);
                    throw new IllegalStateException("a body fails to begin");
                })
                .requeue(LeaderElection.Requeue.UNTIL_FAILURE)
                .build(open("a"));

        election.start();

        eventually(() -> election.state() == RecipeState.FAILED, "it is over");
        assertThat(terms).hasSize(1);
        eventually(() -> participants(election).isEmpty(), "nothing is left");
    }

    @Test
    void requestThatCanNeverSucceedEndsInAFailureWithItsCause() {
        Quorate client = open("a");
        makeQueueOwned(client);
        LeaderElection election = LeaderElection.builder(NAME)
                .asyncTask(new ManualBody(log, true))
                .build(client);
        TermRecorder recorder = record(election);

        election.start();

        eventually(() -> election.state() == RecipeState.FAILED, "it has given up");
        assertThat((QuorateException) election.lastFailure().orElseThrow())
                .matches(CommitFailedException.Reason.PARENT_IS_OWNED::isReasonOf, "PARENT_IS_OWNED");
        eventually(() -> recorder.failures().size() == 1, "the failure is told");
    }

    @Test
    void stopGraceThatLeavesNoTimeToLeadIsRefused() {
        Quorate client = open("a");

        assertThatThrownBy(() -> LeaderElection.builder(NAME)
                        .asyncTask(new ManualBody(log, true))
                        .stopGrace(fixture().sessionTimeout().dividedBy(2))
                        .build(client))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("a quarter of the session timeout");
    }

    @Test
    void blockingBodyIsInterruptedByCloseWhichWaitsForIt() throws InterruptedException {
        assumeRealTime();
        CountDownLatch begun = new CountDownLatch(1);
        LeaderElection election = open("a").leaderElection(NAME, leadership -> {
            begun.countDown();
            try {
                new CountDownLatch(1).await();
            } finally {
                log.add("held in the end: " + leadership.isHeld());
            }
        });
        election.start();
        eventually(() -> begun.getCount() == 0, "the body runs");
        assertThat(election.view().holder()).get().extracting(Contender::owner).isEqualTo("a");

        election.close();

        assertThat(log).containsExactly("held in the end: true");
        assertThat(election).matches(Closings::isClosedCleanly);
    }

    @Test
    void threadOfABodyThatIgnoredItsInterruptIsCleanForTheNextOne() {
        assumeRealTime();
        fixture().require(Fault.EXPIRE);
        Quorate client = open("a");
        CountDownLatch never = new CountDownLatch(1);
        LeaderElection election = client.leaderElection(NAME, leadership -> {
            log.add("begins interrupted: " + Thread.currentThread().isInterrupted());
            while (!leadership.shouldStop()) {
                try {
                    never.await(5, TimeUnit.MILLISECONDS);
                } catch (InterruptedException e) {
                    log.add("ignores an interrupt");
                }
            }
            Thread.currentThread().interrupt();
        });
        election.start();
        eventually(() -> log.size() == 1, "the body runs");

        fixture().expire(session(client));
        eventually(() -> Collections.frequency(log, "begins interrupted: false") == 2, "the body runs again");

        assertThat(log).doesNotContain("begins interrupted: true");
        election.close();
    }

    @Test
    void bodyMayCloseItsOwnElection() {
        assumeRealTime();
        List<LeaderElection> own = new CopyOnWriteArrayList<>();
        startAndAwaitEnd(open("a").leaderElection(NAME, leadership -> own.get(0).close()), own);
    }

    @Test
    void bodyWithoutAThreadMayCloseItsOwnElection() {
        assumeRealTime();
        List<LeaderElection> own = new CopyOnWriteArrayList<>();
        AsyncLeaseTask<Leadership> body = leadership -> {
            own.get(0).close();
            return CompletableFuture.completedFuture(null);
        };
        startAndAwaitEnd(
                LeaderElection.builder(NAME)
                        .asyncTask(body)
                        .closeTimeout(PATIENTLY)
                        .build(open("a")),
                own);
    }

    private void startAndAwaitEnd(LeaderElection election, List<LeaderElection> own) {
        own.add(election);
        election.start();
        eventually(() -> Closings.isClosedCleanly(election), "it has closed itself");
    }

    /** The body has to be told to stop, on the very thread that closes. */
    @Test
    void clientMayBeClosedInACallbackOnTheOnlyThread() {
        assumeRealTime();
        OneThread callbacks = new OneThread();
        Quorate client = open("a", options -> options.callbackExecutor(callbacks));
        LeaderElection election = LeaderElection.builder(NAME)
                .asyncTask(new ManualBody(log, true))
                .closeTimeout(PATIENTLY)
                .build(client);
        election.onElected(leadership -> client.close());

        election.start();

        eventually(() -> Closings.isClosedCleanly(election), "the body has ended");
    }

    @Test
    void bodyMayCloseItsClient() {
        assumeRealTime();
        Quorate client = open("a");
        LeaderElection election = client.leaderElection(NAME, leadership -> client.close());

        election.start();

        eventually(() -> Closings.isClosedCleanly(election), "it has closed itself");
    }

    private void logTerms(LeaderElection election) {
        election.onElected(leadership -> {
            log.add("elected");
            leadership.onLost(cause -> log.add("lost"));
        });
    }

    private LeaderElection started(String owner, ManualBody body) {
        return started(owner, body, builder -> builder);
    }

    private LeaderElection started(String owner, ManualBody body, UnaryOperator<LeaderElection.Builder> change) {
        LeaderElection election =
                change.apply(LeaderElection.builder(NAME).asyncTask(body)).build(open(owner));
        record(election);
        election.start();
        return election;
    }

    private TermRecorder record(LeaderElection election) {
        TermRecorder recorder = new TermRecorder().follow(election);
        recorders.add(recorder);
        return recorder;
    }
}
