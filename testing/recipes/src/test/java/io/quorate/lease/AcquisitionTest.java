package io.quorate.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.SessionClosedException;
import io.quorate.internal.client.ScriptedSession;
import io.quorate.internal.client.TestContext;
import io.quorate.lease.Lease.SuspensionPolicy;
import io.quorate.spi.Read;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.SessionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

/** Tests that an attempt leaves nothing behind when its user gives up in the middle of a step. */
final class AcquisitionTest {

    private static final Key QUEUE = Key.of("/locks/orders");

    private final ScriptedSession session = new ScriptedSession();

    @Test
    void attemptThatIsCancelledWhileItQueuesUpCancelsItsTicket() {
        List<CompletableFuture<?>> result = new ArrayList<>();
        Acquisition<String> acquisition = acquisition(false, Runnable::run);
        // The user's thread cancels while the event loop is between asking for the ticket and remembering that it did.
        session.onEnqueue = () -> result.get(0).cancel(false);
        session.atOnce = false;

        result.add(acquisition.begin());
        session.runTasks();

        assertThat(session.enqueued)
                .singleElement()
                .satisfies(ticket -> assertThat(ticket).isCancelled());
    }

    /** The grant comes after the attempt has decided to give up, and before the caller knows. */
    @Test
    void grantIsReleasedIfTheTryHasGivenUp() {
        List<Runnable> callbacks = new ArrayList<>();
        CompletableFuture<String> result = acquisition(true, callbacks::add).begin();
        session.listed(0, QUEUE);
        session.ticket(0, QUEUE, 2, 1);
        session.seen(QUEUE, 2, true);
        session.gone(QUEUE, 1);
        assertThat(callbacks).as("the end of the attempt, and a grant").hasSize(2);

        callbacks.forEach(Runnable::run);

        assertThat(result).isCompletedWithValue("nothing");
        assertThat(session.dequeued)
                .containsExactly(ScriptedSession.place(QUEUE, 2).key());
    }

    /** The executor is busy with something else, perhaps for ever. */
    @Test
    void grantThatWaitsForTheExecutorIsReleasedWhenItsCallerGivesUp() {
        CompletableFuture<String> result = acquisition(false, neverRun -> {}).begin();
        session.ticket(0, QUEUE, 1);
        assertThat(session.dequeued).isEmpty();

        result.cancel(false);

        assertThat(session.dequeued)
                .containsExactly(ScriptedSession.place(QUEUE, 1).key());
    }

    @Test
    void grantThatIsLostOnItsWayToTheCallerIsRequestedAgain() {
        List<Runnable> callbacks = new ArrayList<>();
        CompletableFuture<String> result = acquisition(false, callbacks::add).begin();
        session.ticket(0, QUEUE, 1);
        session.runTimers();
        session.gone(QUEUE, 1);

        callbacks.get(0).run();
        assertThat(result).isNotDone();

        session.ticket(1, QUEUE, 2);
        callbacks.get(1).run();
        assertThat(result).isCompletedWithValue("granted");
    }

    @Test
    void attemptWaitsOnlyBehindOthersAndWhileItIsConnected() {
        Acquisition<String> acquisition = acquisition(false, Runnable::run);
        acquisition.begin();
        assertThat(acquisition.isWaiting()).isFalse();

        session.ticket(0, QUEUE, 2, 1);
        assertThat(acquisition.isWaiting()).isTrue();

        session.becomes(SessionState.SUSPENDED);
        assertThat(acquisition.isWaiting()).isFalse();
    }

    @Test
    void cancellationAfterTheGrantFailsAndKeepsTheLease() {
        CompletableFuture<String> result = acquisition(false, Runnable::run).begin();
        session.ticket(0, QUEUE, 1);

        assertThat(result.cancel(true)).isFalse();
        assertThat(session.dequeued).isEmpty();
    }

    @Test
    void undeliverableGrantIsReleasedBeforeTheCallerLearnsOfIt() {
        CompletableFuture<Integer> removals = acquisition(false, task -> {
                    throw new RejectedExecutionException("full");
                })
                .begin()
                .handle((grant, failure) -> session.dequeued.size());

        session.ticket(0, QUEUE, 1);

        assertThat(removals).isCompletedWithValue(1);
    }

    @Test
    void attemptWhoseTicketWasDeletedHasNoPlaceInTheQueue() {
        Acquisition<String> acquisition = acquisition(false, Runnable::run);
        assertThat(acquisition.whyNotYet()).contains("did not answer");
        acquisition.begin();
        session.ticket(0, QUEUE, 2, 1);

        session.gone(QUEUE, 2);

        assertThat(acquisition.isWaiting()).isFalse();
        assertThat(acquisition.whyNotYet()).contains("did not answer");
    }

    @Test
    void tryDoesNotTrustAnOutdatedListing() {
        acquisition(true, Runnable::run).begin();

        assertThat(session.modes).containsExactly(Read.LATEST);
    }

    @Test
    void waiterDoesNotJoinAgainAfterItsSessionWasClosed() {
        CompletableFuture<String> result = acquisition(false, Runnable::run).begin();
        session.ticket(0, QUEUE, 2, 1);

        session.becomes(SessionState.CLOSED);

        assertThat(result)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(SessionClosedException.class);
    }

    private Acquisition<String> acquisition(boolean onlyAtOnce, Executor callbacks) {
        return new Acquisition<>(
                TestContext.on(
                        new OneSession(session, () -> CompletableFuture.completedFuture(session)),
                        SessionOptions.builder("a").build()),
                new TicketSpec(
                        "orders",
                        "a lock",
                        List.of(QUEUE),
                        "x",
                        Bytes.EMPTY,
                        GrantRule.FIRST_ONLY,
                        null,
                        SuspensionPolicy.FAIL_FAST,
                        false),
                onlyAtOnce,
                callbacks,
                WaitQueue.Observer.NONE,
                grantedTickets -> grantedTickets.isPresent() ? "granted" : "nothing");
    }
}
