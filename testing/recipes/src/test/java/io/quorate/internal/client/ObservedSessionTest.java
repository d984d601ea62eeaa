package io.quorate.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.QuorateListener;
import io.quorate.SessionExpiredException;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionEvent;
import io.quorate.spi.SessionEvent.Operation;
import io.quorate.spi.SessionEvent.OperationEnded;
import io.quorate.spi.SessionEvent.Result;
import io.quorate.spi.SessionState;
import io.quorate.spi.Ticket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** A session reports its states and operations to the listener, and is otherwise unchanged. */
final class ObservedSessionTest {

    private static final Key KEY = Key.of("/orders");

    private final ScriptedSession session = new ScriptedSession();
    private final List<SessionEvent.Changed> states = new ArrayList<>();
    private final List<OperationEnded> operations = new ArrayList<>();
    private final Session observed = ObservedSession.of(
            session,
            Events.to(
                    event -> {
                        if (event instanceof SessionEvent.Changed changed) {
                            states.add(changed);
                        } else {
                            operations.add((OperationEnded) event);
                        }
                    },
                    Runnable::run));

    @Test
    void everyStateIsReported() {
        session.becomes(SessionState.SUSPENDED);
        session.becomes(SessionState.CONNECTED);
        session.becomes(SessionState.EXPIRED);

        assertThat(states)
                .extracting(SessionEvent.Changed::state)
                .containsExactly(
                        SessionState.CONNECTED, SessionState.SUSPENDED, SessionState.CONNECTED, SessionState.EXPIRED);
        assertThat(states).extracting(SessionEvent.Changed::session).containsOnly(ScriptedSession.ID);
    }

    @Test
    void operationIsReportedWhenItHasEnded() {
        CompletableFuture<?> read = observed.get(KEY, Read.ANY);
        assertThat(operations).isEmpty();

        session.reads.get(0).complete(Optional.empty());

        assertThat(read).isCompleted();
        assertThat(operations).singleElement().satisfies(event -> {
            assertThat(event.operation()).isEqualTo(Operation.GET);
            assertThat(event.result()).isEqualTo(Result.DONE);
            assertThat(event.took()).isZero();
            assertThat(event.failure()).isEmpty();
        });
    }

    @Test
    void eventNamesTheOperation() {
        CompletableFuture<?> listing = observed.list(KEY, Listing.Content.KEYS, Read.ANY);
        session.listed(0, KEY);
        CompletableFuture<?> one = observed.enqueue(KEY, "x", Bytes.EMPTY);
        session.ticket(0, KEY, 0);
        CompletableFuture<?> all = observed.enqueueAll(List.of(KEY), "x", Bytes.EMPTY, true);
        session.ticket(1, KEY, 1);
        CompletableFuture<?> commit =
                observed.commit(Commit.builder().create(KEY, null).build());
        session.commits
                .get(0)
                .completeExceptionally(new BackendUnavailableException(
                        BackendUnavailableException.Reason.OVERLOADED, "too much", null));

        assertThat(List.of(listing, one, all, commit)).allMatch(CompletableFuture::isDone);
        assertThat(operations)
                .extracting(OperationEnded::operation)
                .containsExactly(Operation.LIST, Operation.ENQUEUE, Operation.ENQUEUE, Operation.COMMIT);
    }

    @Test
    void resultShowsWhetherTheOperationHappened() {
        List<Throwable> failures = List.of(
                new BackendUnavailableException(BackendUnavailableException.Reason.OVERLOADED, "too much", null),
                new OutcomeUnknownException("the reply was lost", null),
                new SessionExpiredException(ScriptedSession.ID),
                new TimeoutException("the caller's limit"),
                new IllegalStateException("a mistake"));
        for (int i = 0; i < failures.size(); i++) {
            observed.get(KEY, Read.ANY);
            session.reads.get(i).completeExceptionally(failures.get(i));
        }

        assertThat(operations)
                .extracting(OperationEnded::result)
                .containsExactly(
                        Result.DID_NOT_HAPPEN, Result.UNKNOWN, Result.SESSION_GONE, Result.CANCELLED, Result.UNKNOWN);
        assertThat(operations.get(0).failure()).contains((BackendUnavailableException) failures.get(0));
    }

    @Test
    void cancellingReachesTheSession() {
        CompletableFuture<Ticket> asked = observed.enqueue(KEY, "x", Bytes.EMPTY);

        asked.cancel(false);

        assertThat(session.enqueued.get(0)).isCancelled();
        assertThat(operations).extracting(OperationEnded::result).containsExactly(Result.CANCELLED);
    }

    @Test
    void otherMethodsReachTheSession() {
        assertThat(observed.id()).isEqualTo(session.id());
        assertThat(observed.state()).isEqualTo(session.state());
        assertThat(observed.options()).isEqualTo(session.options());
        assertThat(observed.capabilities()).isEqualTo(session.capabilities());
        assertThat(observed.provenUntilNanos()).isEqualTo(session.provenUntilNanos());

        observed.close();

        assertThat(session.state()).isEqualTo(SessionState.CLOSED);
        assertThat(operations).isEmpty();
    }

    @Test
    void operationReportsHowLongItTook() {
        ScriptedSession script = new ScriptedSession();
        List<QuorateListener.Event> received = new ArrayList<>();
        script.nanos = 100;
        ObservedSession.of(script, Events.to(received::add, Runnable::run)).get(Key.ROOT, Read.ANY);

        script.nanos = 130;
        script.reads.get(0).complete(Optional.empty());

        assertThat(received)
                .endsWith(new OperationEnded(Operation.GET, Duration.ofNanos(30), Result.DONE, Optional.empty()));
    }
}
