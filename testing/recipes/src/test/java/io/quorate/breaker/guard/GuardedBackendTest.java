package io.quorate.breaker.guard;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.groups.Tuple.tuple;

import io.quorate.BackendUnavailableException;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.Quorate;
import io.quorate.QuorateException.Outcome;
import io.quorate.QuorateListener;
import io.quorate.SessionClosedException;
import io.quorate.Subscription;
import io.quorate.breaker.BreakerEvent;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.lease.LockLease;
import io.quorate.spi.BackendView;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.Ticket;
import io.quorate.spi.Watch;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.spi.testing.ServiceState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A guarded backend refuses new work while its backend is unhealthy, and recovers by itself. */
final class GuardedBackendTest {

    private static final Key KEY = Key.of("/orders/1");
    private static final Key QUEUE = Key.of("/queue");
    private static final GuardedBackendOptions CONFIG =
            GuardedBackendOptions.builder().name("store").build();
    private static final Duration SLOW = CONFIG.circuit().slowCallDurationThreshold();
    private static final Duration LOOK = CONFIG.describeInterval();
    private static final Duration OPEN = CONFIG.circuit().waitDurationInOpenState();

    private final ModelFixture model = new ModelFixture(1, Duration.ZERO);
    private final TamperedBackend backend = new TamperedBackend(model.backend());
    private final GuardedBackend guard =
            GuardedBackend.around(backend, CONFIG, model.time().ticker());

    @AfterEach
    void closeAndFindNothingLeft() {
        guard.close();
        model.close();
        model.time().run();
        assertThat(model.audit()).isEqualTo(ServiceState.NOTHING);
        assertThat(model.clientThreads()).isEmpty();
        assertThat(model.time().uncaught()).isEmpty();
    }

    // ---------------------------------------------------------------- opening

    @Test
    void enoughFailuresOpenIt() {
        Session session = open();
        backend.answerWith(GuardedBackendTest::unavailable);
        readTimes(session, 19);
        assertThat(state()).isEqualTo(CircuitBreaker.State.CLOSED);

        readTimes(session, 1);

        assertThat(state()).isEqualTo(CircuitBreaker.State.OPEN);
        assertThat(guard.view().reason()).isEqualTo("of 20 operations 20 failed and 0 were slow");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void operationsThatAnswerTooLateOpenIt(boolean callerGivesUp) {
        Session session = open();
        backend.answerWith(() -> endAfter(SLOW, callerGivesUp));
        readTimes(session, 20);
        pass(SLOW.minusMillis(1));
        assertThat(state()).isEqualTo(CircuitBreaker.State.CLOSED);

        pass(Duration.ofMillis(1));

        assertThat(state()).isEqualTo(CircuitBreaker.State.OPEN);
        assertThat(guard.view().reason()).isEqualTo("of 20 operations 0 failed and 20 were slow");
    }

    @Test
    void operationsThatAreNotAnsweredAtAllOpenIt() {
        Session session = open();
        backend.answerWith(CompletableFuture::new);
        readTimes(session, 20);

        pass(LOOK);

        assertThat(state()).isEqualTo(CircuitBreaker.State.OPEN);
    }

    @Test
    void watcherStartsWhileTheGuardIsOpen() {
        Quorate client = client(options().openAsync(guard));
        keepOpenByDescription();

        assertThat(await(client.watch(KEY).awaitAsync(entries -> true))).isEmpty();
        assertThat(state()).isEqualTo(CircuitBreaker.State.OPEN);
        await(client.closeAsync());
    }

    @Test
    void refusalsThatSayNothingAboutTheBackendDoNotOpenIt() {
        Session session = open();
        await(session.commit(Commit.builder().create(KEY, null).build()));
        for (int i = 0; i < 40; i++) {
            CompletableFuture<?> commit =
                    session.commit(Commit.builder().create(KEY, null).build());
            assertThatThrownBy(() -> await(commit))
                    .matches(CommitFailedException.Reason.KEY_EXISTS::isReasonOf, "KEY_EXISTS");
        }
        for (int i = 0; i < 100; i++) {
            session.get(KEY, Read.LATEST).cancel(false);
        }

        assertThat(state()).isEqualTo(CircuitBreaker.State.CLOSED);
        assertThat(guard.view().window()).isEqualTo(new CircuitBreaker.CallCounts(41, 0, 0));
    }

    @Test
    void twoChecksWithTooFewServingMembersOpenIt() {
        open();
        backend.describeAs(view -> members(1, 2));
        pass(LOOK.plusSeconds(1));
        assertThat(state()).isEqualTo(CircuitBreaker.State.CLOSED);

        pass(LOOK);

        assertThat(state()).isEqualTo(CircuitBreaker.State.OPEN);
        assertThat(guard.view().reason()).isEqualTo("1 of 3 members serve, 2 are needed");
        assertThat(guard.view().members()).contains(members(1, 2));
    }

    @Test
    void oneCheckDuringAnElectionDoesNotOpenIt() {
        open();
        pass(Duration.ofSeconds(1));
        for (int i = 0; i < 3; i++) {
            backend.describeAs(view -> members(0, 3));
            pass(LOOK);
            backend.describeAs(view -> members(2, 1));
            pass(LOOK);
        }

        assertThat(guard.view().reason()).isEqualTo("nothing is wrong");
    }

    // ---------------------------------------------------------------- while it is open

    @Test
    void operationsAreRefusedAtOnceAndSayWhenToTryAgain() {
        Session session = open();
        fail(session);
        int before = backend.reached().size();
        pass(Duration.ofMillis(500));

        List<CompletableFuture<?>> refused = List.of(
                session.get(KEY, Read.ANY),
                session.list(KEY, Listing.Content.KEYS, Read.ANY),
                session.snapshot(KEY),
                session.commit(Commit.builder().create(KEY, null).build()),
                session.enqueue(QUEUE, "w", null),
                session.enqueueAll(List.of(QUEUE), "w", null, true));

        assertThat(refused).allSatisfy(future -> {
            assertThat(future).isCompletedExceptionally();
            assertThatThrownBy(() -> await(future))
                    .isInstanceOfSatisfying(BackendUnavailableException.class, refusal -> {
                        assertThat(refusal.retryAfter()).contains(OPEN.minusMillis(500));
                        assertThat(refusal.outcome()).isEqualTo(Outcome.DID_NOT_HAPPEN);
                        assertThat(refusal)
                                .hasMessageContaining("'store' is open")
                                .hasMessageContaining("1.5 s");
                    });
        });
        assertThat(backend.reached()).hasSize(before);
        assertThat(guard.view().refused()).isEqualTo(6);
        assertThat(model.audit().sessionEntries()).isZero();
    }

    @Test
    void sessionsAreOpenedRenewedWatchedAndClosedWhileItIsOpen() {
        Session session = open();
        Ticket ticket = await(session.enqueue(QUEUE, "w", null));
        Session outside = model.await(model.newBackend().open(model.options("outside")));
        keepOpen(session);
        long refused = guard.view().refused();

        pass(model.sessionTimeout().multipliedBy(5));
        assertThat(session.state()).isEqualTo(SessionState.CONNECTED);
        assertThat(session.provenUntilNanos()).isGreaterThan(session.ticker().nanos());
        List<Long> batches = new ArrayList<>();
        session.watch(KEY, Watch.Scope.ENTRY, batch -> batches.add(batch.revision()));
        model.eventually(() -> batches.size() == 1, "the watch begins");
        await(outside.commit(Commit.builder().create(KEY, null).build()));
        model.eventually(() -> batches.size() == 2, "the watch reports the commit");
        await(session.dequeue(ticket));
        await(outside.commit(Commit.builder().delete(KEY).build()));
        Session late = open();
        await(late.closeAsync());
        await(session.closeAsync());

        assertThat(state()).isNotEqualTo(CircuitBreaker.State.CLOSED);
        assertThat(guard.view().refused()).isEqualTo(refused);
    }

    @Test
    void sessionWithATicketReadsItsQueueWhileTheGuardIsOpen() {
        Session session = open();
        Ticket ticket = await(session.enqueue(QUEUE, "w", null));
        Ticket second =
                await(session.enqueueAll(List.of(QUEUE), "w", null, true)).get(0);
        keepOpen(session);

        assertThat(await(session.get(ticket.key(), Read.LATEST))).isPresent();
        await(session.dequeue(ticket));
        assertThat(await(session.list(QUEUE, Listing.Content.KEYS, Read.LATEST)).keys())
                .containsExactly(second.key());
        await(session.dequeue(second));

        assertThat(session.get(second.key(), Read.LATEST)).isCompletedExceptionally();
        assertThat(session.list(QUEUE, Listing.Content.KEYS, Read.LATEST)).isCompletedExceptionally();
    }

    @Test
    void waiterInLineIsServedWhileTheGuardIsOpen() {
        Quorate outside = client(options().openAsync(model.newBackend()));
        Quorate inside = client(options().openAsync(guard));
        LockLease held = await(outside.lock("orders").acquireAsync());
        CompletableFuture<LockLease> between = outside.lock("orders").acquireAsync();
        pass(Duration.ofSeconds(1));
        CompletableFuture<LockLease> next = inside.lock("orders").acquireAsync();
        pass(Duration.ofSeconds(1));
        keepOpenByDescription();
        assertThatThrownBy(() -> await(inside.lock("others").acquireAsync()))
                .isInstanceOf(BackendUnavailableException.class);

        // The last waiter watches only the one ahead of it. It must read the queue to learn that the first has left,
        // too.
        held.close();
        await(between).close();

        LockLease lease = await(next);
        assertThat(lease.isHeld()).isTrue();
        pass(model.sessionTimeout().multipliedBy(3));
        assertThat(lease.isHeld()).isTrue();
        lease.close();
        assertThat(await(outside.lock("orders").acquireAsync()).isHeld()).isTrue();
        await(outside.closeAsync());
        await(inside.closeAsync());
    }

    @Test
    void endedSessionFailsWithItsOwnReason() {
        Session session = open();
        Session other = open();
        await(session.closeAsync());
        fail(other);
        backend.answerWith(null);

        assertThatThrownBy(() -> await(session.get(KEY, Read.ANY))).isInstanceOf(SessionClosedException.class);
    }

    // ---------------------------------------------------------------- closing

    @Test
    void probeThatSucceedsClosesItWithoutAnyOperationOfTheUser() {
        Session session = open();
        fail(session);
        backend.answerWith(null);
        pass(OPEN.minusMillis(1));
        assertThat(state()).isEqualTo(CircuitBreaker.State.OPEN);

        pass(Duration.ofSeconds(1));

        assertThat(state()).isEqualTo(CircuitBreaker.State.CLOSED);
        assertThat(guard.view().window()).isEqualTo(CircuitBreaker.CallCounts.NONE);
        assertThat(await(session.get(KEY, Read.LATEST))).isEmpty();
    }

    @Test
    void probesThatFailAreFurtherAndFurtherApart() {
        Session session = open();
        List<Duration> opened = openings();
        fail(session);

        pass(Duration.ofMinutes(3));

        List<Duration> pauses = new ArrayList<>();
        for (int i = 1; i < opened.size(); i++) {
            pauses.add(Duration.ofSeconds(opened.get(i).minus(opened.get(i - 1)).toSeconds()));
        }
        assertThat(pauses.stream().map(Duration::toSeconds)).startsWith(2L, 4L, 8L, 16L, 30L, 30L);
    }

    @Test
    void probeThatIsNotAnsweredInTimeFails() {
        Session session = open();
        fail(session);
        backend.answerWith(CompletableFuture::new);

        pass(OPEN.plusSeconds(1));
        assertThat(state()).isEqualTo(CircuitBreaker.State.HALF_OPEN);
        assertThat(session.get(KEY, Read.ANY)).isCompletedExceptionally();
        pass(SLOW);

        assertThat(state()).isEqualTo(CircuitBreaker.State.OPEN);
        assertThat(guard.view().reason()).isEqualTo("the probe was not answered in time");
    }

    @Test
    void membersThatDoNotServeFailAProbe() {
        Session session = open();
        fail(session);
        backend.answerWith(null);
        backend.describeAs(view -> members(1, 2));
        int before = backend.reached().size();

        pass(OPEN.plusSeconds(1));

        assertThat(state()).isEqualTo(CircuitBreaker.State.OPEN);
        assertThat(backend.reached()).hasSize(before);
    }

    @Test
    void refusedOperationStartsAnOverdueProbe() {
        Session session = open();
        fail(session);
        backend.answerWith(null);
        Session other = model.await(model.newBackend().open(model.options("other")));
        model.pause(realOf(session), Duration.ofMinutes(1));
        pass(OPEN.plusSeconds(1));
        assertThat(state()).isEqualTo(CircuitBreaker.State.OPEN);

        CompletableFuture<Optional<Entry>> refused = session.get(KEY, Read.ANY);
        pass(Duration.ofMillis(500));

        assertThat(refused).isCompletedExceptionally();
        assertThat(state()).isEqualTo(CircuitBreaker.State.HALF_OPEN);
        assertThat(other.state()).isEqualTo(SessionState.CONNECTED);
    }

    @Test
    void timerMovesToAnotherSessionWhenItsOwnEnds() {
        Session first = open();
        Session second = open();
        fail(second);
        backend.answerWith(null);
        await(first.closeAsync());

        pass(OPEN.plusSeconds(1));

        assertThat(state()).isEqualTo(CircuitBreaker.State.CLOSED);
    }

    @Test
    void probeIsMadeOnceThereIsASessionAgain() {
        Session session = open();
        fail(session);
        backend.answerWith(null);
        await(session.closeAsync());
        pass(OPEN.multipliedBy(5));
        assertThat(state()).isEqualTo(CircuitBreaker.State.OPEN);

        open();
        pass(Duration.ofSeconds(1));

        assertThat(state()).isEqualTo(CircuitBreaker.State.CLOSED);
    }

    // ---------------------------------------------------------------- listeners

    @Test
    void listenerReceivesEachChangeInOrder() {
        Session session = open();
        List<QuorateListener.Event> received = new ArrayList<>();
        QuorateListener listener = received::add;
        guard.onChange(listener::onEvent, Runnable::run);
        fail(session);
        backend.answerWith(null);
        pass(OPEN.plusSeconds(1));

        assertThat(received)
                .extracting("family", "from", "to")
                .containsExactly(
                        tuple("store", CircuitBreaker.State.CLOSED, CircuitBreaker.State.CLOSED),
                        tuple("store", CircuitBreaker.State.CLOSED, CircuitBreaker.State.OPEN),
                        tuple("store", CircuitBreaker.State.OPEN, CircuitBreaker.State.HALF_OPEN),
                        tuple("store", CircuitBreaker.State.HALF_OPEN, CircuitBreaker.State.CLOSED));
    }

    @Test
    void waitingChangeIsDroppedWhenItsSubscriptionCloses() {
        List<Runnable> waiting = new ArrayList<>();
        List<BreakerEvent.Changed> received = new ArrayList<>();
        Subscription subscription = guard.onChange(received::add, waiting::add);
        fail(open());

        subscription.close();
        waiting.forEach(Runnable::run);

        assertThat(waiting).isNotEmpty();
        assertThat(received).isEmpty();
    }

    @Test
    void closedGuardRefusesAListener() {
        guard.close();

        assertThatThrownBy(() -> guard.onChange(change -> {}, Runnable::run))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("is closed");
    }

    @Test
    void operationsThatTheCloseEndsDoNotOpenIt() {
        Session session = open();
        List<CompletableFuture<Object>> pending = new ArrayList<>();
        backend.answerWith(() -> {
            CompletableFuture<Object> answer = new CompletableFuture<>();
            pending.add(answer);
            return answer;
        });
        readTimes(session, 20);

        guard.close();
        pending.forEach(answer -> answer.completeExceptionally(new OutcomeUnknownException("closed", null)));

        assertThat(pending).hasSize(20);
        assertThat(guard.view().reason()).isEqualTo("nothing is wrong");
    }

    @Test
    void nothingIsDoneAfterTheClose() {
        Session session = open();
        fail(session);
        guard.close();
        int before = backend.reached().size();

        model.time().run();

        assertThat(backend.reached()).hasSize(before);
        assertThat(session.state()).isEqualTo(SessionState.CLOSED);
        assertThatThrownBy(() -> guard.open(model.options("late"))).isInstanceOf(IllegalStateException.class);
    }

    // ---------------------------------------------------------------- helpers

    private Session open() {
        return await(guard.open(model.options("tester")));
    }

    private Quorate.Builder options() {
        return Quorate.builder().sessionTimeout(model.sessionTimeout()).callbackExecutor(Runnable::run);
    }

    private Quorate client(CompletableFuture<Quorate> opening) {
        return await(opening);
    }

    private Session realOf(Session session) {
        Session real = backend.real(session);
        assertThat(real).isNotNull();
        return requireNonNull(real);
    }

    private CircuitBreaker.State state() {
        return guard.view().state();
    }

    private void readTimes(Session session, int times) {
        for (int i = 0; i < times; i++) {
            session.get(KEY, Read.LATEST);
        }
    }

    /** Has operations fail until the guard opens. */
    private void fail(Session session) {
        backend.answerWith(GuardedBackendTest::unavailable);
        readTimes(session, CONFIG.circuit().minimumNumberOfCalls());
        assertThat(state()).isEqualTo(CircuitBreaker.State.OPEN);
    }

    private void keepOpen(Session session) {
        backend.describeAs(view -> members(0, 3));
        fail(session);
        backend.answerWith(null);
    }

    private void keepOpenByDescription() {
        backend.describeAs(view -> members(0, 3));
        pass(LOOK.multipliedBy(2));
        assertThat(state()).isEqualTo(CircuitBreaker.State.OPEN);
    }

    private List<Duration> openings() {
        List<Duration> opened = new ArrayList<>();
        guard.onChange(
                event -> {
                    if (event.to() == CircuitBreaker.State.OPEN && event.from() != event.to()) {
                        opened.add(Duration.ofNanos(model.time().ticker().nanos()));
                    }
                },
                Runnable::run);
        return opened;
    }

    private void pass(Duration duration) {
        model.time().advance(duration);
    }

    private <T> T await(CompletableFuture<T> future) {
        return model.await(future);
    }

    private static CompletableFuture<?> unavailable() {
        return CompletableFuture.failedFuture(new BackendUnavailableException("tampered with", null));
    }

    private CompletableFuture<?> endAfter(Duration delay, boolean isCancelled) {
        CompletableFuture<Optional<Entry>> answer = new CompletableFuture<>();
        model.time().after(delay, isCancelled ? () -> answer.cancel(false) : () -> answer.complete(Optional.empty()));
        return answer;
    }

    private static BackendView members(int serving, int lost) {
        List<BackendView.Member> members = new ArrayList<>();
        for (int i = 0; i < serving + lost; i++) {
            members.add(BackendView.Member.of(
                    "member-" + i,
                    i >= serving
                            ? BackendView.Role.UNREACHABLE
                            : i == 0 ? BackendView.Role.LEADER : BackendView.Role.FOLLOWER));
        }
        return new BackendView("model", serving > 0, members);
    }
}
