package io.quorate.breaker;

import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.recipe.Failures;
import io.quorate.recipe.RecipeKeys;
import io.quorate.spi.Session;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Deletes the entries of breakers that no instance calls any more, one breaker at a time. Each client does this for all
 * names, because the client that used a name may be gone. Guarded by the breakers' lock.
 */
final class EntryCleanup {

    private static final Duration UNUSED = Duration.ofMinutes(5);

    /** An open breaker may have a long wait, which only its own instances know. */
    private static final Duration UNUSED_WHILE_OPEN = Duration.ofDays(1);

    private final BreakerWatch watch;
    private final Deque<Key> candidates = new ArrayDeque<>();
    private boolean isDeleting;

    EntryCleanup(BreakerWatch watch) {
        this.watch = watch;
    }

    /** Checks some breakers, unless the previous check is still running. */
    void begin(Collection<Key> roots) {
        if (!isDeleting) {
            candidates.clear();
            candidates.addAll(roots);
            deleteNext();
        }
    }

    private void deleteNext() {
        isDeleting = false;
        Session session = watch.session();
        while (session != null && watch.isCurrent() && !candidates.isEmpty()) {
            BreakerEntries entries = watch.entriesOf(candidates.removeFirst());
            CompletableFuture<?> deletion = isUnused(entries, watch.nanos()) ? delete(session, entries) : null;
            if (deletion != null && !deletion.isDone()) {
                isDeleting = true;
                deletion.whenComplete((done, failure) -> watch.lock().run(this::deleteNext));
                return;
            }
        }
    }

    private static boolean isUnused(BreakerEntries entries, long now) {
        SharedState shared = entries.sharedState();
        if (shared == null || entries.revision() == 0 || entries.anyWindow(calls -> true)) {
            return false;
        }
        Duration unused = shared.circuitState().isOpen() ? UNUSED_WHILE_OPEN : UNUSED;
        return now - entries.changedNanos() >= unused.toNanos()
                && (shared.override() == null || now >= entries.overrideEndsNanos());
    }

    /** The holders of permits return them when the state is gone. If they are late, a later check deletes the rest. */
    private static CompletableFuture<?> delete(Session session, BreakerEntries entries) {
        Entry state = entries.state();
        List<Key> parents = entries.parentKeys();
        CompletableFuture<?> first = state == null
                ? CompletableFuture.completedFuture(null)
                : Failures.commit(session, Commit.builder().delete(state).build());
        return first.thenCompose(done -> RecipeKeys.removeEmpty(session, parents));
    }
}
