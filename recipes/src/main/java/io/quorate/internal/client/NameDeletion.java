package io.quorate.internal.client;

import static io.quorate.internal.Printable.printable;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException.Reason;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.recipe.CallSession;
import io.quorate.recipe.Failures;
import io.quorate.recipe.IdClock;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeKeys;
import io.quorate.spi.Session;
import io.quorate.spi.Snapshot;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the stored entries of one named recipe, such as a job or a counter, at an operator's request. It refuses if a
 * client uses the name, or if the data has a <i>floor</i>: the stored minimum that keeps generated ids from repeating.
 * An id generator without a floor keeps the copy of its offset if a new generator would get a lower one.
 *
 * <p>A client that uses the name has a session-owned entry in one of its queues. One commit deletes all data together
 * with the empty queues. It therefore fails if a client has changed the data or entered one of these queues since the
 * read. A commit cannot require that a key is absent, so the deletion first creates a missing queue. It waits for the
 * rejoin time before the commit, so that an instance of a job that is between two runs can enter the queue and prevent
 * the deletion.
 */
final class NameDeletion {

    private enum Result {
        DELETED,
        NO_DATA,
        IN_USE,
        HAS_FLOOR
    }

    private final RecipeContext context;
    private final String what;
    private final List<Key> roots;
    private final boolean isIdGenerator;
    private final @Nullable Duration rejoinTime;

    /**
     * Creates a deletion that has not begun.
     *
     * @param what the kind and the name, for messages
     * @param roots the keys above all entries of the name
     * @param isIdGenerator whether the values are the offset of an id generator, with its copy at the last root
     * @param rejoinTime how long a running instance may be outside the queue at the first root; {@code null} if no data
     *     depends on such a queue
     */
    NameDeletion(
            RecipeContext context, String what, List<Key> roots, boolean isIdGenerator, @Nullable Duration rejoinTime) {
        this.context = context;
        this.what = what;
        this.roots = roots;
        this.isIdGenerator = isIdGenerator;
        this.rejoinTime = rejoinTime;
    }

    /** Deletes the entries. The future completes with whether there was data. */
    CompletableFuture<Boolean> run() {
        CompletableFuture<Result> call = CallSession.run(context, this::attempt);
        CompletableFuture<Boolean> hadData = call.thenApply(result -> switch (result) {
            case DELETED -> true;
            case NO_DATA -> false;
            case IN_USE -> throw refusal("it is in use; stop its users, or wait until their sessions have ended");
            case HAS_FLOOR -> throw refusal("its ids could repeat without its floor; keep it");
        });
        hadData.whenComplete((value, failure) -> call.cancel(false));
        return hadData;
    }

    private IllegalStateException refusal(String reason) {
        return new IllegalStateException(printable(what + " was not deleted, because " + reason));
    }

    private CompletableFuture<Result> attempt(Session session) {
        return attempt(session, rejoinTime != null);
    }

    /** Reads all entries and decides. If {@code needsQueue}, it first creates the queue if that is missing. */
    private CompletableFuture<Result> attempt(Session session, boolean needsQueue) {
        CompletableFuture<Stream<Snapshot>> all = completedFuture(Stream.empty());
        for (Key root : roots) {
            all = all.thenCombine(session.snapshot(root), (earlier, next) -> Stream.concat(earlier, Stream.of(next)));
        }
        return all.thenCompose(snapshots -> decide(session, snapshots.toList(), needsQueue))
                .exceptionallyCompose(failure -> afterConflict(session, Failures.cause(failure)));
    }

    private CompletableFuture<Result> decide(Session session, List<Snapshot> snapshots, boolean needsQueue) {
        List<Entry> entries = entriesOf(snapshots);
        if (entries.stream().anyMatch(Entry::isSessionOwned)) {
            return completedFuture(Result.IN_USE);
        }
        long offset = isIdGenerator ? largestOffset(entries) : 0;
        long revision = snapshots.stream().mapToLong(Snapshot::revision).max().orElseThrow();
        if (offset == 0 || offset <= IdClock.offsetAt(session, revision)) {
            return delete(session, entries, needsQueue);
        }
        // Only a floor lifts an offset above the clock's count.
        int last = snapshots.size() - 1;
        if (offset > IdClock.count(session) || largestOffset(snapshots.get(last).entries()) < offset) {
            return completedFuture(Result.HAS_FLOOR);
        }
        return delete(session, entriesOf(snapshots.subList(0, last)), needsQueue);
    }

    /** Returns the entries, the deepest first. */
    private static List<Entry> entriesOf(List<Snapshot> snapshots) {
        return snapshots.stream()
                .flatMap(snapshot -> snapshot.entries().stream())
                .sorted(Comparator.comparingInt(entry -> -entry.key().segments().size()))
                .toList();
    }

    /** A value that is no number counts as the largest offset. */
    private static long largestOffset(List<Entry> entries) {
        return entries.stream()
                .flatMap(entry -> entry.optionalValue().stream())
                .map(Bytes::utf8)
                .filter(value -> !value.isEmpty())
                .mapToLong(value -> value.matches("[0-9]{1,18}") ? Long.parseLong(value) : Long.MAX_VALUE)
                .max()
                .orElse(0);
    }

    private CompletableFuture<Result> delete(Session session, List<Entry> entries, boolean needsQueue) {
        List<Bytes> data = entries.stream()
                .flatMap(entry -> entry.optionalValue().stream())
                .toList();
        if (entries.isEmpty()) {
            return removeParents(session, Result.NO_DATA);
        }
        Key queue = roots.get(0);
        if (needsQueue && entries.stream().map(Entry::key).noneMatch(queue::equals)) {
            // A full backend refuses the queue, and must still allow the deletion.
            return session.commit(Commit.builder().create(queue, null).build())
                    .handle((done, failure) -> failure != null && Reason.KEY_EXISTS.isReasonOf(Failures.cause(failure)))
                    .thenCompose(wasEntered -> wasEntered ? completedFuture(Result.IN_USE) : attempt(session, false));
        }
        // The audit record takes one operation.
        int room = Math.max(1, session.capabilities().maxCommitSize() - 1);
        if (entries.size() > room) {
            // Too many for one commit. Delete the deepest entries first, which are the empty queues of shards.
            return session.commit(deleting(entries.subList(0, Math.min(room, entries.size() - room))))
                    .thenCompose(done -> attempt(session));
        }
        return afterRejoinTime()
                .thenCompose(waited ->
                        context.auditLog().routineAction("delete", what).commit(session, deleting(entries)))
                .thenCompose(done -> removeParents(session, data.isEmpty() ? Result.NO_DATA : Result.DELETED));
    }

    private CompletableFuture<Void> afterRejoinTime() {
        if (rejoinTime == null || rejoinTime.isZero()) {
            return completedFuture(null);
        }
        CompletableFuture<Void> timer = new CompletableFuture<>();
        context.schedule(rejoinTime, () -> timer.complete(null));
        return timer;
    }

    private static Commit deleting(List<Entry> entries) {
        Commit.Builder commit = Commit.builder();
        entries.forEach(commit::delete);
        return commit.build();
    }

    private CompletableFuture<Result> removeParents(Session session, Result result) {
        return CompletableFuture.allOf(
                        roots.stream().map(root -> removeParents(session, root)).toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> result);
    }

    private CompletableFuture<Void> removeParents(Session session, Key root) {
        if (rejoinTime == null || !root.equals(roots.get(0))) {
            return RecipeKeys.removeEmptyAbove(session, root);
        }
        // The backend does not remove the parents of a queue that this deletion has created.
        return RecipeKeys.removeEmpty(
                session,
                Stream.iterate(
                                root,
                                key -> key.segments().size() > 1,
                                key -> key.parent().orElseThrow())
                        .skip(1)
                        .toList());
    }

    private CompletableFuture<Result> afterConflict(Session session, Throwable failure) {
        if (Reason.NO_SUCH_KEY.isReasonOf(failure)) {
            // The backend has removed an empty queue, or another deletion was faster.
            return attempt(session);
        }
        return Reason.HAS_CHILDREN.isReasonOf(failure) || Reason.UNEXPECTED_REVISION.isReasonOf(failure)
                ? completedFuture(Result.IN_USE)
                : CompletableFuture.failedFuture(failure);
    }
}
