package io.quorate.barrier;

import static io.quorate.spi.kit.BackendText.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException.Reason;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.TimeoutExceededException;
import io.quorate.Watcher;
import io.quorate.recipe.CachingWatcher;
import io.quorate.recipe.CallSession;
import io.quorate.recipe.Failures;
import io.quorate.recipe.Projection;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeKeys;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Implements {@link DistributedCountDownLatch}. Counting a part down creates a persistent entry with the part's name
 * below the latch's key. A waiter watches that key until it has enough children. Immutable.
 */
final class EntryLatch implements DistributedCountDownLatch {

    /** The number of times that a reset starts again because the key above the parts still has children. */
    private static final int MAX_REFUSALS = 100;

    private final RecipeContext context;
    private final String name;
    private final Key root;
    private final int parts;

    EntryLatch(RecipeContext context, String name, int parts) {
        context.ensureNotClosed();
        this.root = RecipeKeys.of(ROOT, requireNonNull(name, "name"));
        if (parts < 1 || parts > MAX_PARTS) {
            throw new IllegalArgumentException(printable(
                    "the number of parts of latch '" + name + "' must be 1 to " + MAX_PARTS + ", but is " + parts));
        }
        this.context = context;
        this.name = name;
        this.parts = parts;
    }

    @Override
    public String name() {
        return name;
    }

    // ---- counting down

    @Override
    public void countDown(String part) throws InterruptedException {
        Commit counting = counting(part);
        context.awaitChange(
                "counting down '" + part + "' of " + this,
                "count it down again, because it counts once",
                () -> committing(counting));
    }

    @Override
    public CompletableFuture<Void> countDownAsync(String part) {
        return context.changeAsync("counting down '" + part + "' of " + this, () -> committing(counting(part)));
    }

    private Commit counting(String part) {
        return Commit.builder()
                .create(
                        root.child(requireNonNull(part, "part")),
                        Bytes.utf8(context.sessionOptions().ownerName()))
                .build();
    }

    private CompletableFuture<Void> committing(Commit counting) {
        return CallSession.run(
                context,
                session -> session.commit(counting).handle((done, failure) -> {
                    QuorateException cause = failure == null ? null : Failures.of(failure);
                    if (cause == null || Reason.KEY_EXISTS.isReasonOf(cause)) {
                        return null;
                    }
                    throw cause;
                }));
    }

    // ---- waiting

    @Override
    public void await(Duration timeout) throws InterruptedException {
        requireNonNull(timeout, "timeout");
        context.ensureNotInEventLoop();
        try (Watcher<SortedMap<Key, Entry>> watcher = watch()) {
            // Let the first read take longer than a very short timeout, so that an open latch always passes.
            if (ShortTimeouts.isShort(timeout)) {
                watcher.await(any -> true, ShortTimeouts.extend(context, timeout));
            }
            awaitOpen(watcher, timeout);
        }
    }

    private void awaitOpen(Watcher<SortedMap<Key, Entry>> watcher, Duration timeout) throws InterruptedException {
        try {
            watcher.await(this::isOpen, timeout);
        } catch (TimeoutExceededException e) {
            if (!watcher.isConnected()) {
                throw e;
            }
            int missing = count(partsOf(watcher.current().keySet()));
            throw new TimeoutExceededException(
                    "waiting for " + this, timeout, missing + " of " + parts + " parts are missing");
        }
    }

    @Override
    public CompletableFuture<Void> awaitAsync() {
        Watcher<SortedMap<Key, Entry>> watcher;
        try {
            watcher = watch();
        } catch (SessionClosedException e) {
            return CompletableFuture.failedFuture(e);
        }
        CompletableFuture<Void> open = watcher.awaitAsync(this::isOpen).thenAccept(state -> {});
        open.whenComplete((done, failure) -> watcher.close());
        return open;
    }

    /** Watches from the latest state on: an older one may show a latch open that was reset since. */
    private Watcher<SortedMap<Key, Entry>> watch() {
        return CachingWatcher.startWithLatest(context, "latch", name, root, Projection.entries());
    }

    private boolean isOpen(SortedMap<Key, Entry> entries) {
        return count(partsOf(entries.keySet())) == 0;
    }

    // ---- reading

    @Override
    public int getCount() throws InterruptedException {
        return count(countedParts());
    }

    @Override
    public CompletableFuture<Integer> getCountAsync() {
        return context.readAsync("reading the parts of " + this, () -> reading().thenApply(this::count));
    }

    private int count(Collection<String> counted) {
        return Math.max(0, parts - counted.size());
    }

    @Override
    public SortedSet<String> countedParts() throws InterruptedException {
        return context.await("reading the parts of " + this, this::reading);
    }

    @Override
    public CompletableFuture<SortedSet<String>> countedPartsAsync() {
        return context.readAsync("reading the parts of " + this, this::reading);
    }

    private CompletableFuture<SortedSet<String>> reading() {
        return context.call(session -> RecipeKeys.list(session, root, Read.LATEST))
                .thenApply(listing -> partsOf(listing.keys()));
    }

    private SortedSet<String> partsOf(Collection<Key> keys) {
        SortedSet<String> names = new TreeSet<>();
        keys.stream().filter(key -> key.isChildOf(root)).forEach(key -> names.add(key.name()));
        return Collections.unmodifiableSortedSet(names);
    }

    // ---- resetting

    @Override
    public void reset() throws InterruptedException {
        context.awaitChange(
                "resetting " + this, "read how many parts are missing before you try again", this::resetting);
    }

    @Override
    public CompletableFuture<Void> resetAsync() {
        return context.changeAsync("resetting " + this, this::resetting);
    }

    private CompletableFuture<Void> resetting() {
        return CallSession.run(
                context, session -> reset(session, 0).thenCompose(done -> RecipeKeys.removeEmptyAbove(session, root)));
    }

    /**
     * Deletes all parts and the key above them with one commit, which fails if there are other parts by then. Clients
     * that use too many names can create more parts than fit into one commit; it takes several then.
     *
     * @param refusals the number of commits so far that found children which the listing did not show
     */
    private CompletableFuture<Void> reset(Session session, int refusals) {
        return RecipeKeys.list(session, root, Read.LATEST).thenCompose(listing -> {
            if (!listing.parentExists()) {
                return CompletableFuture.completedFuture(null);
            }
            List<Key> counted = listing.keys();
            Commit.Builder removal = Commit.builder();
            counted.stream().limit(MAX_PARTS).forEach(removal::delete);
            if (counted.size() <= MAX_PARTS) {
                removal.delete(root);
            }
            return context.auditLog()
                    .routineAction("latch reset", name)
                    .replacing(counted.size() + " counted parts")
                    .commit(session, removal.build())
                    .thenCompose(done -> counted.size() > MAX_PARTS
                            ? reset(session, 0)
                            : CompletableFuture.<Void>completedFuture(null))
                    .exceptionallyCompose(failure -> resetAgain(session, Failures.of(failure), refusals));
        });
    }

    /**
     * Tries again if other clients have removed or added parts in the meantime. Another program can create a node that
     * no listing shows, so the attempts after an addition are limited.
     */
    private CompletableFuture<Void> resetAgain(Session session, QuorateException failure, int refusals) {
        if (Reason.NO_SUCH_KEY.isReasonOf(failure)) {
            return reset(session, refusals);
        }
        return Reason.HAS_CHILDREN.isReasonOf(failure) && refusals < MAX_REFUSALS
                ? reset(session, refusals + 1)
                : CompletableFuture.failedFuture(failure);
    }

    @Override
    public String toString() {
        return printable("latch '" + name + "'");
    }
}
