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
import io.quorate.spi.testing.FaultKind;
import io.quorate.spi.testing.OneThread;
import io.quorate.support.RealTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Contract of leader elections, for every backend.
 *
 * <p>A backend's test module extends this class and supplies a fixture. Tests with tasks that block are skipped on a
 * backend in virtual time, where nobody could let time pass meanwhile.
 */
public abstract class LeaderElectionContract extends LeadershipContract {

    /** Longer than any test takes. */
    private static final Duration LONG_TIMEOUT = Duration.ofMinutes(5);

    private final List<TermRecorder> recorders = new ArrayList<>();
    private final List<String> log = new CopyOnWriteArrayList<>();

    @AfterEach
    void callbacksReceivedWholeTermsThatRise() {
        assertThat(recorders)
                .allSatisfy(recorder -> assertThat(recorder.violations()).isEmpty());
    }

    @Test
    void taskRunsWhileItsCandidateLeads() {
        ManualTask task = new ManualTask(log, true);
        LeaderElection election = LeaderElection.builder(NAME).asyncTask(task).build(open("a"));
        assertThat(election.state()).isEqualTo(RecipeState.NEW);

        election.start();
        eventually(() -> task.runs().size() == 1, "the task runs");

        Leadership leadership = task.last().leadership;
        assertThat(leadership.isHeld()).isTrue();
        assertThat(election.leadership()).contains(leadership);
        assertThat(election.hasLeadership()).isTrue();
        assertThat(election.state()).isEqualTo(RecipeState.ACTIVE);
    }

    @Test
    void taskThatReturnsHandsOverAndItsCandidateRejoins() {
        ManualTask taskOfA = new ManualTask(log, true);
        LeaderElection a = started("a", taskOfA);
        TermRecorder recorder = record(a);
        eventually(() -> taskOfA.runs().size() == 1, "a leads");
        ManualTask taskOfB = new ManualTask(log, true);
        LeaderElection b = started("b", taskOfB);
        eventually(() -> participants(a).size() == 2, "b has queued up");
        eventually(() -> b.isWaiting(), "b knows that it waits");
        assertThat(taskOfB.runs()).isEmpty();

        taskOfA.last().end.complete(null);

        eventually(() -> taskOfB.runs().size() == 1, "b leads");
        assertThat(taskOfB.last().leadership.term())
                .isGreaterThan(taskOfA.last().leadership.term());
        eventually(() -> recorder.ends().size() == 1, "the end of the term is reported");
        assertThat(recorder.losses()).isEmpty();
        eventually(() -> participants(a).size() == 2, "a stands again");
        eventually(() -> participants(b).size() == 2, "b sees it, too");
        assertThat(participants(b)).extracting(Contender::owner).containsExactly("b", "a");
    }

    @Test
    void leaderThatStepsDownHandsOverWhenItsTaskHasEnded() {
        ManualTask taskOfA = new ManualTask(log, false);
        LeaderElection a = started("a", taskOfA);
        eventually(() -> taskOfA.runs().size() == 1, "a leads");
        ManualTask taskOfB = new ManualTask(log, true);
        LeaderElection b = started("b", taskOfB);
        eventually(() -> participants(a).size() == 2, "b has queued up");

        taskOfA.last().leadership.stepDown();
        eventually(() -> taskOfA.last().stopped, "the task is asked to stop");

        assertThat(taskOfA.last().leadership.isHeld()).isTrue();
        assertThat(taskOfB.runs()).isEmpty();
        taskOfA.last().end.complete(null);
        eventually(() -> taskOfB.runs().size() == 1, "b leads");
        eventually(() -> participants(b).size() == 2, "a waits again");
    }

    @Test
    void latchAndElectionOfOneNameCompete() {
        LeaderLatch latch = open("a").leaderLatch(NAME);
        latch.start();
        await(latch.awaitAsync());
        ManualTask task = new ManualTask(log, true);
        LeaderElection election = started("b", task);
        eventually(() -> participants(election).size() == 2, "both stand");
        assertThat(task.runs()).isEmpty();

        latch.close();

        eventually(() -> task.runs().size() == 1, "the task runs");
    }

    @Test
    void entryOfAClosedElectionStaysUntilItsTaskHasEnded() {
        ManualTask task = new ManualTask(log, false);
        LeaderElection election = started("a", task, builder -> builder.closeTimeout(LONG_TIMEOUT));
        eventually(() -> task.runs().size() == 1, "the task runs");
        LeaderLatch next = open("b").leaderLatch(NAME);
        next.start();
        eventually(() -> participants(election).size() == 2, "b waits");

        CompletableFuture<Void> closed = election.closeAsync();
        eventually(() -> task.last().stopped, "the task is asked to stop");

        assertThat(task.last().heldWhenStopped).isTrue();
        assertThat(participants(election)).hasSize(2);
        assertThat(closed).isNotDone();
        assertThat(next.hasLeadership()).isFalse();
        assertThat(election.state()).isEqualTo(RecipeState.CLOSING);
        task.last().end.complete(null);
        await(closed);
        assertThat(await(next.awaitAsync()).isHeld()).isTrue();
        assertThat(election).matches(Closings::isClosedCleanly);
        assertThat(participants(election)).hasSize(1);
        await(election.closeAsync());
        assertThatThrownBy(election::start).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void closedElectionLeadsUntilItsSlowTaskHasEnded() {
        ManualTask task = new ManualTask(log, false);
        LeaderElection election = started("a", task, builder -> builder.closeTimeout(Duration.ofMillis(200)));
        eventually(() -> task.runs().size() == 1, "the task runs");
        LeaderLatch next = open("b").leaderLatch(NAME);
        next.start();
        eventually(() -> participants(election).size() == 2, "b waits");

        election.close();

        assertThat(election).matches(Closings::isClosedByForce);
        assertThat(participants(election)).hasSize(2);
        assertThat(task.last().leadership.isHeld()).isTrue();
        assertThat(election.closeAsync()).isNotDone();
        task.last().end.complete(null);
        await(election.closeAsync());
        assertThat(await(next.awaitAsync()).isHeld()).isTrue();
    }

    @Test
    void taskThatDoesNotEndLosesItsLeadershipWithItsClient() {
        ManualTask task = new ManualTask(log, false);
        LeaderElection election = started("a", task, builder -> builder.closeTimeout(Duration.ofMillis(200)));
        Quorate client = clients().get(0);
        TermRecorder recorder = record(election);
        eventually(() -> task.runs().size() == 1, "the task runs");
        LeaderLatch next = open("b").leaderLatch(NAME);
        next.start();
        eventually(() -> participants(election).size() == 2, "b waits");

        await(client.closeAsync());

        assertThat(await(next.awaitAsync()).isHeld()).isTrue();
        assertThat(task.last().leadership.isHeld()).isFalse();
        assertThat(election).matches(Closings::isClosedByForce);
        eventually(() -> recorder.ends().size() == 1, "the end is reported");
        task.last().end.complete(null);
        assertThat(election).matches(Closings::isClosedByForce);
    }

    /** The time that the task gets must end, even if the term ends before. */
    @Test
    void closingEndsThoughTheTermIsOverAndTheTaskIsNot() {
        ManualTask task = new ManualTask(log, false);
        LeaderElection election = started("a", task, builder -> builder.closeTimeout(Duration.ofMillis(200)));
        eventually(() -> task.runs().size() == 1, "the task runs");

        CompletableFuture<Void> closed = election.closeAsync();
        await(clients()
                .get(0)
                .admin()
                .evictAsync(await(election.viewAsync()).holder().orElseThrow()));

        await(closed);
        assertThat(election).matches(Closings::isClosedByForce);
    }

    @Test
    void closingTheClientWaitsForTheTask() {
        Quorate client = open("a");
        ManualTask task = new ManualTask(log, false);
        LeaderElection election = LeaderElection.builder(NAME)
                .asyncTask(task)
                .closeTimeout(LONG_TIMEOUT)
                .build(client);
        election.start();
        eventually(() -> task.runs().size() == 1, "the task runs");

        CompletableFuture<Void> closed = client.closeAsync();
        eventually(() -> task.last().stopped, "the task is asked to stop");

        assertThat(task.last().leadership.isHeld()).isTrue();
        assertThat(closed).isNotDone();
        task.last().end.complete(null);
        await(closed);
        assertThat(election).matches(Closings::isClosedCleanly);
    }

    @Test
    void electionThatIsClosedWhileItWaitsLeavesTheQueue() {
        LeaderLatch leader = open("a").leaderLatch(NAME);
        leader.start();
        await(leader.awaitAsync());
        ManualTask task = new ManualTask(log, true);
        LeaderElection election = started("b", task);
        eventually(() -> participants(election).size() == 2, "b waits");

        await(election.closeAsync());

        eventually(() -> participants(election).size() == 1, "b has left");
        assertThat(task.runs()).isEmpty();
        assertThat(election).matches(Closings::isClosedCleanly);
    }

    @Test
    void taskIsAskedToStopWhileItsTermIsStillProven() {
        fixture().require(FaultKind.HANG);
        Quorate client = open("a");
        ManualTask task = new ManualTask(log, true);
        LeaderElection election = LeaderElection.builder(NAME)
                .asyncTask(task)
                .suspensionPolicy(SuspensionPolicy.UNTIL_DEADLINE)
                .stopGrace(fixture().sessionTimeout().dividedBy(5))
                .build(client);
        election.start();
        eventually(() -> task.runs().size() == 1, "the task runs");
        Session session = session(client);

        fixture().hang(session);
        eventually(() -> task.last().stopped, "the task is asked to stop");

        // Real time may be late, virtual time is not.
        if (fixture().virtualTime().isPresent()) {
            assertThat(task.last().heldWhenStopped).isTrue();
        }
        fixture().restore(session);
        eventually(() -> task.runs().size() == 2, "it leads again");
    }

    @Test
    void nextTermBeginsOnlyAfterTheTaskOfTheOneBeforeHasEnded() {
        fixture().require(FaultKind.EXPIRE);
        Quorate client = open("a");
        ManualTask task = new ManualTask(log, false);
        LeaderElection election = LeaderElection.builder(NAME).asyncTask(task).build(client);
        logTerms(election);
        election.start();
        eventually(() -> task.runs().size() == 1, "the task runs");
        Session session = session(client);

        fixture().expire(session);
        eventually(() -> log.contains("lost"), "the loss is reported");
        // A whole exchange with the backend, in which the candidate would queue up if it were to.
        LeaderLatch other = open("b").leaderLatch(NAME);
        other.start();
        await(other.awaitAsync());
        assertThat(participants(election)).hasSize(1);
        assertThat(election.state()).isEqualTo(RecipeState.JOINING);
        log.add("task ends");
        task.last().end.complete(null);
        other.close();
        eventually(() -> task.runs().size() == 2, "it leads again");

        assertThat(log)
                .containsExactly(
                        "elected",
                        "task begins",
                        "task is asked to stop",
                        "lost",
                        "task ends",
                        "elected",
                        "task begins");
        // Otherwise closing would wait for the second task for as long as the close timeout allows.
        CompletableFuture<Void> closed = election.closeAsync();
        task.last().end.complete(null);
        await(closed);
        assertThat(election).matches(Closings::isClosedCleanly);
    }

    @Test
    void electionThatLostItsConnectionFailsFastAndLeadsAgain() {
        fixture().require(FaultKind.CUT);
        Quorate client = open("a");
        ManualTask task = new ManualTask(log, true);
        LeaderElection election = LeaderElection.builder(NAME)
                .asyncTask(task)
                .suspensionPolicy(SuspensionPolicy.FAIL_FAST)
                .build(client);
        TermRecorder recorder = record(election);
        election.start();
        eventually(() -> task.runs().size() == 1, "the task runs");
        Session session = session(client);

        fixture().cut(session);
        eventually(() -> session.state() != SessionState.CONNECTED, "the connection is lost");
        eventually(() -> task.last().stopped, "the task is asked to stop");
        assertThat(task.last().leadership.isHeld()).isFalse();
        fixture().restore(session);

        eventually(() -> task.runs().size() == 2, "it leads again");
        eventually(() -> recorder.terms().size() == 2, "both terms are reported");
    }

    @Test
    void electionForOneTermEndsWithIt() {
        ManualTask task = new ManualTask(log, true);
        LeaderElection election = started("a", task, builder -> builder.requeue(LeaderElection.Requeue.NEVER));
        eventually(() -> task.runs().size() == 1, "the task runs");

        task.last().end.complete(null);

        eventually(() -> Closings.isClosedCleanly(election), "it is over");
        eventually(() -> participants(election).isEmpty(), "nothing is left");
        await(election.closeAsync());
        assertThat(election).matches(Closings::isClosedCleanly);
    }

    @Test
    void electionUntilAFailureEndsWithTheFirstOne() {
        fixture().require(FaultKind.EXPIRE);
        Quorate client = open("a");
        ManualTask task = new ManualTask(log, true);
        LeaderElection election = LeaderElection.builder(NAME)
                .asyncTask(task)
                .requeue(LeaderElection.Requeue.UNTIL_FAILURE)
                .build(client);
        election.start();
        eventually(() -> task.runs().size() == 1, "the task runs");
        fixture().expire(session(client));
        eventually(() -> task.runs().size() == 2, "a loss is no failure");
        IllegalStateException failure = new IllegalStateException("a task fails");

        task.last().end.completeExceptionally(failure);

        eventually(
                () -> election.state() == RecipeState.FAILED
                        && election.lastFailure().equals(Optional.of(failure)),
                "it is over");
        eventually(() -> participants(election).isEmpty(), "nothing is left");
    }

    @Test
    void taskThatFailsHandsOverAndRunsAgain() {
        ManualTask task = new ManualTask(log, true);
        LeaderElection election =
                started("a", task, builder -> builder.retryDelay(Duration.ofSeconds(2), Duration.ofSeconds(2)));
        eventually(() -> task.runs().size() == 1, "the task runs");
        IllegalStateException failure = new IllegalStateException("a task fails");

        task.last().end.completeExceptionally(failure);

        eventually(
                () -> election.state() == RecipeState.JOINING
                        && election.lastFailure().equals(Optional.of(failure)),
                "the failure shows while it pauses");
        eventually(() -> task.runs().size() == 2, "it leads again");
    }

    @Test
    void requestThatCanNeverSucceedEndsInAFailureWithItsCause() {
        Quorate client = open("a");
        makeQueueOwned(client);
        LeaderElection election = LeaderElection.builder(NAME)
                .asyncTask(new ManualTask(log, true))
                .build(client);
        TermRecorder recorder = record(election);

        election.start();

        eventually(() -> election.state() == RecipeState.FAILED, "it has given up");
        assertThat((QuorateException) election.lastFailure().orElseThrow())
                .matches(CommitFailedException.Reason.PARENT_IS_OWNED::isReasonOf, "PARENT_IS_OWNED");
        eventually(() -> recorder.failures().size() == 1, "the failure is reported");
    }

    @Tag("real-time")
    @Test
    void blockingTaskIsInterruptedByCloseWhichWaitsForIt() throws InterruptedException {
        assumeRealTime();
        CountDownLatch begun = new CountDownLatch(1);
        LeaderElection election = open("a").startElection(NAME, leadership -> {
            begun.countDown();
            try {
                new CountDownLatch(1).await();
            } finally {
                log.add("held in the end: " + leadership.isHeld());
            }
        });
        eventually(() -> begun.getCount() == 0, "the task runs");
        assertThat(election.view().holder()).get().extracting(Contender::owner).isEqualTo("a");

        election.close();

        assertThat(log).containsExactly("held in the end: true");
        assertThat(election).matches(Closings::isClosedCleanly);
    }

    @Tag("real-time")
    @Test
    void threadOfATaskThatIgnoredItsInterruptIsCleanForTheNextOne() {
        assumeRealTime();
        fixture().require(FaultKind.EXPIRE);
        Quorate client = open("a");
        LeaderElection election = client.startElection(NAME, leadership -> {
            log.add("begins interrupted: " + Thread.currentThread().isInterrupted());
            while (!leadership.shouldStop()) {
                RealTime.sleep(Duration.ofMillis(5), "polls the signal to stop");
                if (Thread.interrupted()) {
                    log.add("ignores an interrupt");
                }
            }
            Thread.currentThread().interrupt();
        });
        eventually(() -> log.size() == 1, "the task runs");

        fixture().expire(session(client));
        eventually(() -> Collections.frequency(log, "begins interrupted: false") == 2, "the task runs again");

        assertThat(log).doesNotContain("begins interrupted: true");
        election.close();
    }

    @Tag("real-time")
    @Test
    void taskWithoutAThreadMayCloseItsOwnElection() {
        assumeRealTime();
        List<LeaderElection> own = new CopyOnWriteArrayList<>();
        AsyncLeaseTask<Leadership> task = leadership -> {
            own.get(0).close();
            return CompletableFuture.completedFuture(null);
        };
        startAndAwaitEnd(
                LeaderElection.builder(NAME)
                        .asyncTask(task)
                        .closeTimeout(LONG_TIMEOUT)
                        .build(open("a")),
                own);
    }

    private void startAndAwaitEnd(LeaderElection election, List<LeaderElection> own) {
        own.add(election);
        election.start();
        eventually(() -> Closings.isClosedCleanly(election), "it has closed itself");
    }

    /** The task has to be asked to stop, on the very thread that closes. */
    @Tag("real-time")
    @Test
    void clientMayBeClosedInACallbackOnTheOnlyThread() {
        assumeRealTime();
        OneThread callbacks = new OneThread();
        Quorate client = open("a", options -> options.callbackExecutor(callbacks));
        LeaderElection election = LeaderElection.builder(NAME)
                .asyncTask(new ManualTask(log, true))
                .closeTimeout(LONG_TIMEOUT)
                .build(client);
        election.onElected(leadership -> client.close());

        election.start();

        eventually(() -> Closings.isClosedCleanly(election), "the task has ended");
    }

    @Tag("real-time")
    @Test
    void taskMayCloseItsClient() {
        assumeRealTime();
        Quorate client = open("a");
        LeaderElection election = client.startElection(NAME, leadership -> client.close());

        eventually(() -> Closings.isClosedCleanly(election), "it has closed itself");
    }

    private void logTerms(LeaderElection election) {
        election.onElected(leadership -> {
            log.add("elected");
            leadership.onLost(cause -> log.add("lost"));
        });
    }

    private LeaderElection started(String owner, ManualTask task) {
        return started(owner, task, builder -> builder);
    }

    private LeaderElection started(String owner, ManualTask task, UnaryOperator<LeaderElection.Builder> change) {
        LeaderElection election =
                change.apply(LeaderElection.builder(NAME).asyncTask(task)).build(open(owner));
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
