package io.quorate.spi.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitResult;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.SessionExpiredException;
import io.quorate.Subscription;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.Capabilities;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.SessionState;
import io.quorate.spi.Ticket;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sessions: their states arrive in order, and their end is final and clean. */
interface SessionContract extends ContractWorld {

    // ------------------------------------------------------------ opening

    @Test
    default void sessionKnowsItsOptionsAndLimits() {
        SessionOptions options = fixture().options("tester");
        Session session = open(options);
        assertThat(session.options().ownerName()).isEqualTo("tester");
        assertThat(session.options().timeout()).isEqualTo(options.timeout());
        assertThat(session.capabilities()).isEqualTo(fixture().backend().capabilities());
        assertThat(session.state()).isEqualTo(SessionState.CONNECTED);
    }

    /** A restarted process has a new client, and must accept the last good file of the old one. */
    @Test
    default void clientsOfOneServiceHaveOneAddress() {
        String beforeAnySession = fixture().newBackend().address();
        open();
        assertThat(fixture().backend().address()).isNotEmpty().isEqualTo(beforeAnySession);
    }

    @Test
    @Guarantee(10)
    default void sessionsHaveDifferentIdentities() {
        Session first = open();
        assertThat(open().id()).isNotEqualTo(first.id());
        Session elsewhere = openElsewhere("other");
        assertThat(elsewhere.id()).isNotEqualTo(first.id());
        first.close();
        assertThat(open().id()).isNotEqualTo(first.id());
    }

    @Test
    @Guarantee(13)
    default void timeoutOutsideOfTheLimitsIsRefused() {
        Backend backend = fixture().backend();
        Capabilities limits = backend.capabilities();
        SessionOptions options = fixture().options("tester");
        SessionOptions tooShort = options.toBuilder()
                .timeout(limits.minSessionTimeout().minusMillis(1))
                .build();
        SessionOptions tooLong = options.toBuilder()
                .timeout(limits.maxSessionTimeout().plusMillis(1))
                .build();
        assertThatThrownBy(() -> backend.open(tooShort)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> backend.open(tooLong)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    @Guarantee(12)
    default void cancelledOpenLeavesNoSession() {
        CompletableFuture<Session> opening = fixture().backend().open(fixture().options("gives up"));
        boolean tooLate = !opening.cancel(false);
        Session other = open();
        if (tooLate) {
            await(opening).close();
        }
        eventually(() -> fixture().audit().sessions() == 1, "the abandoned session is gone");
        other.close();
    }

    @Test
    @Guarantee(12)
    default void openCancelledAfterItsAcceptanceLeavesNoSession() {
        CompletableFuture<Session> opening = fixture().backend().open(fixture().options("gives up"));
        eventually(() -> fixture().audit().sessions() == 1, "the service accepts the session");
        if (!opening.cancel(false)) {
            await(opening).close();
        }
        eventually(() -> fixture().audit().sessions() == 0, "the abandoned session is gone");
    }

    @Test
    default void openFailsWhileTheServiceIsDown() {
        fixture().require(FaultKind.STOP_SERVICE);
        fixture().stopService();
        CompletableFuture<Session> opening = fixture().backend().open(fixture().options("tester"));
        BackendUnavailableException failure = failure(BackendUnavailableException.class, opening);
        assertThat(failure.outcome()).isEqualTo(QuorateException.Outcome.DID_NOT_HAPPEN);
        fixture().startService();
        open();
    }

    // ------------------------------------------------------------ states

    @Test
    @Guarantee(10)
    default void statesArriveInOrderAfterTheirPublication() {
        fixture().require(FaultKind.CUT);
        Session session = openElsewhere("tester");
        Queue<SessionState> reported = new ConcurrentLinkedQueue<>();
        Queue<SessionState> published = new ConcurrentLinkedQueue<>();
        session.onState(state -> {
            reported.add(state);
            published.add(session.state());
        });
        fixture().cut(session);
        eventually(() -> session.state() == SessionState.SUSPENDED, "the session is suspended");
        fixture().restore(session);
        eventually(() -> session.state() == SessionState.CONNECTED, "the session is connected again");
        session.close();
        assertThat(reported).containsExactly(SessionState.SUSPENDED, SessionState.CONNECTED, SessionState.CLOSED);
        assertThat(published).containsExactlyElementsOf(reported);
    }

    @Test
    @Guarantee(10)
    default void expiryIsTheLastState() {
        fixture().require(FaultKind.EXPIRE);
        Session session = openElsewhere("tester");
        Queue<SessionState> reported = new ConcurrentLinkedQueue<>();
        session.onState(reported::add);
        fixture().expire(session);
        eventually(() -> session.state() == SessionState.EXPIRED, "the session learns of its expiry");
        session.close();
        assertThat(session.state()).isEqualTo(SessionState.EXPIRED);
        assertThat(reported).endsWith(SessionState.EXPIRED).containsOnlyOnce(SessionState.EXPIRED);
    }

    @Test
    default void closedSubscriptionHearsNoStates() {
        Session session = open();
        Queue<SessionState> reported = new ConcurrentLinkedQueue<>();
        Queue<SessionState> others = new ConcurrentLinkedQueue<>();
        Subscription subscription = session.onState(reported::add);
        session.onState(others::add);
        subscription.close();
        subscription.close();
        session.close();
        assertThat(reported).isEmpty();
        assertThat(others).containsExactly(SessionState.CLOSED);
    }

    @Test
    default void stateListenerThatThrowsHurtsNoOther() {
        Session session = open();
        Queue<SessionState> reported = new ConcurrentLinkedQueue<>();
        for (UserFailure failure : UserFailure.values()) {
            session.onState(state -> failure.raise());
        }
        session.onState(reported::add);
        session.close();
        assertThat(reported).containsExactly(SessionState.CLOSED);
    }

    @Test
    @Guarantee(10)
    default void reconnectedSessionIsTheSame() {
        fixture().require(FaultKind.CUT);
        Session session = openElsewhere("tester");
        createOwned(session, A, "mine");
        fixture().cut(session);
        eventually(() -> session.state() == SessionState.SUSPENDED, "the session is suspended");
        fixture().restore(session);
        long later = createOwned(session, B, "mine too").revision();
        assertThat(existing(session, A).owner()).isEqualTo(existing(session, B).owner());
        assertThat(existing(session, B).createRevision()).isEqualTo(later);
    }

    // ------------------------------------------------------------ after the end

    @Test
    @Guarantee(10)
    default void expiredSessionRefusesEverythingAtOnce() {
        fixture().require(FaultKind.EXPIRE);
        Session session = openElsewhere("tester");
        Ticket ticket = enqueue(session);
        fixture().expire(session);
        eventually(() -> session.state() == SessionState.EXPIRED, "the session learns of its expiry");
        assertRefusesEverything(session, ticket, SessionExpiredException.class);
    }

    @Test
    @Guarantee(11)
    default void closedSessionRefusesEverythingAtOnce() {
        Session session = open();
        Ticket ticket = enqueue(session);
        session.close();
        assertThat(session.state()).isEqualTo(SessionState.CLOSED);
        assertRefusesEverything(session, ticket, SessionClosedException.class);
    }

    private void assertRefusesEverything(Session session, Ticket ticket, Class<? extends QuorateException> type) {
        Stream<CompletableFuture<?>> operations = Stream.of(
                session.get(A, Read.ANY),
                session.get(A, Read.LATEST),
                session.list(A, Listing.Content.KEYS, Read.LATEST),
                session.snapshot(A),
                session.commit(Commit.builder().create(A, null).build()),
                session.enqueue(QUEUE, "w", null),
                session.dequeue(ticket));
        operations.forEach(operation -> {
            assertThat(operation).isDone();
            assertThat(failure(type, operation).outcome()).isEqualTo(QuorateException.Outcome.GONE);
        });
        assertThatThrownBy(() -> session.watch(A, Watch.Scope.ENTRY, batch -> {}))
                .isInstanceOf(type);
    }

    @Test
    @Guarantee(11)
    default void operationIsRefusedFromTheCallOfCloseOn() {
        Session session = open();
        CompletableFuture<Void> end = session.closeAsync();
        CompletableFuture<?> late =
                session.commit(Commit.builder().create(A, null).build());
        assertThat(late).isDone();
        failure(SessionClosedException.class, late);
        await(end);
        assertThat(exists(open("other"), A)).isFalse();
    }

    // ------------------------------------------------------------ closing

    @Test
    @Guarantee(10)
    default void endIsPublishedBeforeAnythingElseShowsIt() {
        // A caller that asks for another session when this one ends must not get the same one again.
        fixture().require(FaultKind.CUT, FaultKind.EXPIRE);
        Session session = open();
        List<SessionState> reported = new CopyOnWriteArrayList<>();
        session.watch(A, Watch.Scope.ENTRY, new WatchListener() {
            @Override
            public void onBatch(WatchBatch batch) {}

            @Override
            public void onEnd(QuorateException cause) {
                reported.add(session.state());
            }
        });
        fixture().cut(session);
        eventually(() -> session.state() == SessionState.SUSPENDED, "the connection is lost");
        CompletableFuture<?> ticket =
                session.enqueue(QUEUE, "w", null).whenComplete((result, failure) -> reported.add(session.state()));
        fixture().expire(session);
        fixture().restore(session);
        eventually(ticket::isDone, "the enqueue fails");
        eventually(() -> reported.size() == 2, "the watch and the ticket were notified");
        assertThat(reported).containsOnly(SessionState.EXPIRED);
    }

    @Test
    @Guarantee(11)
    default void operationsInFlightAtCloseCompleteExactlyOnce() {
        Session session = open();
        AtomicInteger completions = new AtomicInteger();
        List<CompletableFuture<?>> inFlight = new ArrayList<>();
        inFlight.add(session.commit(Commit.builder().create(A, null).build()));
        for (int i = 0; i < 20; i++) {
            inFlight.add(session.commit(updating(A, "v" + i)));
            inFlight.add(session.get(A, Read.LATEST));
            inFlight.add(session.enqueue(QUEUE, "w", null));
        }
        for (CompletableFuture<?> operation : inFlight) {
            operation.whenComplete((result, failure) -> completions.incrementAndGet());
        }
        await(session.closeAsync());
        assertThat(inFlight).allSatisfy(operation -> assertThat(operation).isDone());
        assertThat(completions).hasValue(inFlight.size());
        Session other = open("other");
        long failed = inFlight.stream()
                .filter(CompletableFuture::isCompletedExceptionally)
                .count();
        assertThat(text(other, A))
                .as("the stored value, after %d operations have failed", failed)
                .isEqualTo("v19");
        assertThat(countChildren(other, QUEUE)).isZero();
    }

    @Test
    @Guarantee(11)
    default void closeMayBeRepeated() {
        Session session = open();
        createOwned(session, A, "mine");
        CompletableFuture<Void> first = session.closeAsync();
        CompletableFuture<Void> second = session.closeAsync();
        await(first);
        await(second);
        session.close();
        await(session.closeAsync());
        assertThat(session.state()).isEqualTo(SessionState.CLOSED);
        assertThat(exists(open("other"), A)).isFalse();
    }

    @Test
    @Guarantee(11)
    default void closeMayBeCalledFromSeveralThreads() {
        Session session = open();
        createOwned(session, A, "mine");
        fixture().concurrently(List.of(session::close, session::close, session::close));
        assertThat(session.state()).isEqualTo(SessionState.CLOSED);
        assertThat(exists(open("other"), A)).isFalse();
    }

    @Test
    @Guarantee(11)
    default void closeMayBeCalledInEveryKindOfCallback() {
        closedBy(session -> session.eventLoop().execute(session::close));
        closedBy(session -> {
            session.get(A, Read.LATEST).thenRun(session::close);
        });
        closedBy(session -> session.watch(A, Watch.Scope.ENTRY, batch -> session.close()));
        closedBy(session -> {
            session.onState(state -> session.close());
            session.closeAsync();
        });
    }

    private void closedBy(Consumer<Session> closing) {
        Session session = open();
        createOwned(session, A, "mine");
        closing.accept(session);
        eventually(() -> session.state() == SessionState.CLOSED, "the session is closed");
        Session other = open("other");
        eventually(() -> !exists(other, A), "what it owned is gone");
    }

    @Test
    @Guarantee(11)
    default void closeWhileSuspendedEndsInBoundedTime() {
        fixture().require(FaultKind.CUT);
        Session session = openElsewhere("tester");
        Session other = open("other");
        createOwned(session, A, "mine");
        fixture().cut(session);
        eventually(() -> session.state() == SessionState.SUSPENDED, "the session is suspended");
        CompletableFuture<CommitResult> waiting =
                session.commit(Commit.builder().create(B, null).build());
        await(session.closeAsync());
        assertThat(session.state()).isEqualTo(SessionState.CLOSED);
        assertThat(waiting).isDone();
        failure(QuorateException.class, waiting);
        eventually(() -> !exists(other, A), "the service expires the session by itself");
        assertThat(exists(other, B)).isFalse();
    }

    @Test
    @Guarantee(11)
    default void closedBackendHasClosedItsSessions() {
        Backend backend = fixture().newBackend();
        Session session = await(backend.open(fixture().options("tester")));
        createOwned(session, A, "mine");
        backend.close();
        backend.close();
        assertThat(session.state()).isEqualTo(SessionState.CLOSED);
        assertThat(exists(open("other"), A)).isFalse();
    }

    @Test
    @Guarantee(11)
    default void backendMayBeClosedInACallback() {
        Backend backend = fixture().newBackend();
        Session session = await(backend.open(fixture().options("tester")));
        createOwned(session, A, "mine");
        session.eventLoop().execute(backend::close);
        eventually(() -> session.state() == SessionState.CLOSED, "the session is closed");
        Session other = open("other");
        eventually(() -> !exists(other, A), "what it owned is gone");
    }

    // ------------------------------------------------------------ a restored backup, and health

    @Tag("virtual-time")
    @Test
    @Guarantee(2)
    default void serviceThatIsOlderThanWhatWasSeenIsNotBelieved() {
        fixture().require(FaultKind.RESTORE_BACKUP);
        Session session = openElsewhere("tester");
        create(session, A, "before");
        Runnable restore = fixture().backUp();
        for (int i = 0; i < 5; i++) {
            update(session, A, "after" + i);
        }
        restore.run();
        eventually(() -> session.state() == SessionState.SUSPENDED, "the session is suspended");
        failure(BackendUnavailableException.Reason.OLDER_STATE, session.get(A, Read.LATEST));
        failure(BackendUnavailableException.Reason.OLDER_STATE, session.commit(updating(A, "x")));
        assertThat(text(open("newcomer"), A)).isEqualTo("before");
    }

    @Test
    default void healthyServiceIsDescribedAsAvailable() {
        open();
        // A member on a busy machine may have to lead again first.
        eventually(() -> await(fixture().backend().describe()).available(), "the service is available");
        BackendView view = await(fixture().backend().describe());
        assertThat(view.kind()).isNotBlank();
        assertThat(view.members()).isNotEmpty();
        assertThat(view.leader()).isPresent();
    }

    @Test
    default void serviceThatIsDownIsDescribedAsSuch() {
        fixture().require(FaultKind.STOP_SERVICE);
        open();
        fixture().stopService();
        BackendView view = await(fixture().backend().describe());
        assertThat(view.available()).isFalse();
        assertThat(view.members())
                .isNotEmpty()
                .allSatisfy(member -> assertThat(member.role()).isEqualTo(BackendView.Role.UNREACHABLE));
        fixture().startService();
    }

    @Test
    default void operationsWaitWhileTheSessionIsSuspended() {
        fixture().require(FaultKind.CUT);
        Session session = openElsewhere("tester");
        Session other = open("other");
        create(other, B, "b");
        fixture().cut(session);
        eventually(() -> session.state() == SessionState.SUSPENDED, "the session is suspended");
        CompletableFuture<CommitResult> write =
                session.commit(Commit.builder().create(A, Bytes.utf8("a")).build());
        CompletableFuture<Optional<?>> read = session.get(B, Read.LATEST).thenApply(entry -> entry);
        assertThat(exists(other, A)).isFalse();
        assertThat(write).isNotDone();
        assertThat(read).isNotDone();
        fixture().restore(session);
        long revision = await(write).revision();
        assertThat(await(read)).isPresent();
        assertThat(existing(other, A).createRevision()).isEqualTo(revision);
    }

    @Test
    default void shortLossOfTheConnectionDoesNotEndASession() {
        fixture().require(FaultKind.CUT);
        Session session = openElsewhere("tester");
        for (int i = 0; i < 5; i++) {
            fixture().cut(session);
            fixture().restore(session);
            Key key = PARENT.child("round-" + i);
            createOwned(session, key, "x");
        }
        assertThat(session.state().isTerminal()).isFalse();
        assertThat(countChildren(session, PARENT)).isEqualTo(5);
        assertThat(Duration.ofNanos(
                        session.provenUntilNanos() - session.ticker().nanos()))
                .isPositive();
    }
}
