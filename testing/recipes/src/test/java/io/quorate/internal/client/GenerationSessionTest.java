package io.quorate.internal.client;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.AccessDeniedException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.OutcomeUnknownException;
import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.SessionExpiredException;
import io.quorate.recipe.Failures;
import io.quorate.spi.Generation;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.Snapshot;
import io.quorate.spi.Ticket;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the revisions that a client sees after a restore, and its requests while the next restore begins. */
final class GenerationSessionTest {

    private static final Key KEY = Key.of("/things/a");
    private static final Key OTHER = Key.of("/things/b");
    private static final Generation RESTORED = new Generation(Generation.State.ACTIVE, 1000, 1002, "backup", "");
    private static final Commit DELETE = Commit.builder().delete(KEY).build();

    private final Restored backend = new Restored(RESTORED);
    private final Session client = GenerationSession.of(backend).join();
    private final List<Object> reported = new ArrayList<>();

    @Test
    void readsShowTheRevisionsOfTheGeneration() {
        CompletableFuture<Optional<Entry>> read = client.get(KEY, Read.LATEST);
        CompletableFuture<Listing> listing = client.list(KEY, Listing.Content.ENTRIES, Read.SYNCED);

        backend.reads.get(0).complete(Optional.of(entry(0)));
        backend.listings.get(0).complete(new Listing(KEY, true, List.of(KEY), List.of(entry(0))));

        assertThat(read).isCompletedWithValue(Optional.of(entry(1000)));
        assertThat(listing).isCompletedWithValue(new Listing(KEY, true, List.of(KEY), List.of(entry(1000))));
        assertThat(client.snapshot(KEY)).isCompletedWithValue(new Snapshot(KEY, 1009, List.of(entry(1000))));
        assertThat(backend.modes).containsExactly(Read.LATEST, Read.SYNCED);
    }

    @Test
    void watchShowsTheRevisionsOfTheGeneration() {
        QuorateException denied = new AccessDeniedException("no right", null);
        WatchListener watch = watch();

        watch.onBatch(batch(0));
        watch.onEnd(denied);

        assertThat(reported).containsExactly(batch(1000), denied);
    }

    @Test
    void commitSendsTheRevisionsOfTheBackend() {
        CompletableFuture<CommitResult> result = client.commit(commit(1000));
        backend.commits.get(0).complete(new CommitResult(9));

        assertThat(backend.committed).containsExactly(commit(0));
        assertThat(result).isCompletedWithValue(new CommitResult(1009));
    }

    @Test
    void failedCommitNamesTheRevisionsOfTheCaller() {
        List<LongFunction<CommitFailedException>> failures = List.of(
                offset -> CommitFailedException.guardFailed(
                        1, commit(offset).guards().get(1)),
                offset -> CommitFailedException.unexpectedRevision(0, KEY, offset + 5),
                offset -> CommitFailedException.unexpectedRevision(1, OTHER, offset + 6),
                offset -> CommitFailedException.noSuchKey(1, OTHER));
        for (LongFunction<CommitFailedException> failure : failures) {
            CompletableFuture<CommitResult> result = client.commit(commit(1000));

            backend.commits.remove(0).completeExceptionally(failure.apply(0));

            assertThat(failureOf(result)).hasMessage(failure.apply(1000).getMessage());
        }
    }

    @Test
    void tokenHasTheOffsetOnlyInTheClient() {
        CompletableFuture<Ticket> ticket = client.enqueue(KEY, "x", null);
        backend.tickets.complete(List.of(ticket(0)));
        assertThat(ticket).isCompletedWithValue(ticket(1000));

        client.dequeue(ticket(1000));

        assertThat(backend.removed).containsExactly(ticket(0));
    }

    @Test
    void ticketIsRemovedIfItsCallerGivesUpAsItArrives() {
        CompletableFuture<List<Ticket>> tickets = client.enqueueAll(List.of(KEY), "x", null, true);
        // A future runs its newest dependent first.
        backend.tickets.thenRun(() -> tickets.cancel(false));

        backend.tickets.complete(List.of(ticket(0)));

        assertThat(backend.removed).containsExactly(ticket(0));
    }

    @Test
    void cancellationReachesTheBackend() {
        client.commit(DELETE).cancel(false);
        client.enqueueAll(List.of(KEY), "x", null, true).cancel(false);

        assertThat(backend.commits.get(0)).isCancelled();
        assertThat(backend.tickets).isCancelled();
    }

    @Test
    void sessionExpiresBeforeTheBackendRemovesItsTickets() {
        client.onState(state -> reported.addAll(List.of(state, client.state(), backend.state())));

        backend.beginMove();

        assertThat(reported).containsExactly(SessionState.EXPIRED, SessionState.EXPIRED, SessionState.CONNECTED);
        assertThat(backend.state()).isEqualTo(SessionState.CLOSED);
    }

    /** The client repeats a call whose session has expired, so only a commit that did not happen may say that. */
    @Test
    void commitDuringAMoveIsUnknownUnlessItWasRefused() {
        List<CompletableFuture<CommitResult>> results =
                List.of(client.commit(DELETE), client.commit(DELETE), client.commit(DELETE));

        backend.beginMove();
        backend.commits.get(0).complete(new CommitResult(9));
        backend.commits
                .get(1)
                .completeExceptionally(new CompletionException(new OutcomeUnknownException("no reply", null)));
        backend.commits.get(2).completeExceptionally(CommitFailedException.noSuchKey(0, KEY));

        assertThat(results)
                .map(GenerationSessionTest::failureOf)
                .hasExactlyElementsOfTypes(
                        OutcomeUnknownException.class, OutcomeUnknownException.class, SessionExpiredException.class);
    }

    @Test
    void noRequestBeginsAfterAMove() {
        backend.beginMove();

        assertThat(failureOf(client.commit(DELETE))).isInstanceOf(SessionExpiredException.class);
        assertThat(backend.committed).isEmpty();
        assertThatThrownBy(this::watch).isInstanceOf(SessionExpiredException.class);
    }

    @Test
    void noDataArrivesAfterAMove() {
        WatchListener watch = watch();
        CompletableFuture<Optional<Entry>> read = client.get(KEY, Read.LATEST);

        backend.beginMove();
        backend.reads.get(0).complete(Optional.empty());
        watch.onBatch(batch(0));
        watch.onEnd(new SessionClosedException(ScriptedSession.ID));

        assertThat(failureOf(read)).isInstanceOf(SessionExpiredException.class);
        assertThat(reported).hasExactlyElementsOfTypes(SessionExpiredException.class);
    }

    @Test
    void namespaceThatHasMovedRefusesASession() {
        Restored moved = new Restored(RESTORED.in(Generation.State.MOVED, "move", "elsewhere"));

        assertThat(failureOf(GenerationSession.of(moved))).hasMessageContaining("moved to elsewhere");
    }

    private WatchListener watch() {
        client.watch(KEY, Watch.Scope.ENTRY, new WatchListener() {
            @Override
            public void onBatch(WatchBatch batch) {
                reported.add(batch);
            }

            @Override
            public void onEnd(QuorateException cause) {
                reported.add(cause);
            }
        });
        return requireNonNull(backend.watched.get(KEY));
    }

    private static Throwable failureOf(CompletableFuture<?> future) {
        assertThat(future).isCompletedExceptionally();
        return Failures.cause(catchThrowable(future::join));
    }

    private static Entry entry(long offset) {
        return new Entry(KEY, Bytes.EMPTY, offset + 3, offset + 4, null, Instant.EPOCH);
    }

    private static Ticket ticket(long offset) {
        return new Ticket(
                KEY,
                ScriptedSession.place(KEY, 2),
                offset + 7,
                ScriptedSession.ID,
                List.of(ScriptedSession.place(KEY, 1)));
    }

    private static WatchBatch batch(long offset) {
        return new WatchBatch(
                offset + 9,
                false,
                true,
                List.of(new WatchBatch.Change.Put(entry(offset)), new WatchBatch.Change.Removed(OTHER)));
    }

    private static Commit commit(long offset) {
        return Commit.builder()
                .guard(Guard.exists(KEY))
                .guard(Guard.allOf(
                        List.of(Guard.unchanged(KEY, offset + 5), ticket(offset).guard())))
                .op(new Op.Update(KEY, Bytes.EMPTY, offset + 5))
                .op(new Op.Delete(OTHER, offset + 6))
                .create(Key.of("/new"), Bytes.EMPTY)
                .delete(Key.of("/old"))
                .build();
    }

    /** A backend's session in a namespace that has a generation. */
    private static final class Restored extends ScriptedSession {

        private final Generation generation;
        private final CompletableFuture<List<Ticket>> tickets = new CompletableFuture<>();
        private final List<Ticket> removed = new ArrayList<>();

        Restored(Generation generation) {
            this.generation = generation;
        }

        void beginMove() {
            report(generation.in(Generation.State.MOVING, "move", "elsewhere"), false);
        }

        private void report(Generation next, boolean initial) {
            Entry entry = new Entry(Generation.KEY, next.format(), 1, 1, null, Instant.EPOCH);
            requireNonNull(watched.get(Generation.KEY))
                    .onBatch(new WatchBatch(1, initial, false, List.of(new WatchBatch.Change.Put(entry))));
        }

        @Override
        public Watch watchAbsolute(Key key, WatchListener listener) {
            Watch watch = watch(key, Watch.Scope.ENTRY, listener);
            report(generation, true);
            return watch;
        }

        @Override
        public Watch watch(Key key, Watch.Scope scope, WatchListener listener) {
            if (state().isTerminal()) {
                throw new SessionClosedException(ID);
            }
            return super.watch(key, scope, listener);
        }

        @Override
        public CompletableFuture<Snapshot> snapshot(Key prefix) {
            return CompletableFuture.completedFuture(new Snapshot(prefix, 9, List.of(entry(0))));
        }

        @Override
        public CompletableFuture<List<Ticket>> enqueueAll(
                List<Key> queues, String label, @Nullable Bytes value, boolean listsAhead) {
            return tickets;
        }

        @Override
        public CompletableFuture<Void> dequeue(Ticket ticket) {
            removed.add(ticket);
            return super.dequeue(ticket);
        }
    }
}
