package io.quorate.recipe;

import io.quorate.BackendUnavailableException;
import io.quorate.ForAuthors;
import io.quorate.InvalidKeyException;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.SessionExpiredException;
import io.quorate.Subscription;
import io.quorate.spi.Generation;
import io.quorate.spi.Session;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Reads the {@link Generation} entries of a session's namespace and of the namespaces above it, and reports when one of
 * them changes. Such an entry says whether the data may be used, and how its revisions are shifted. A namespace without
 * one has {@link Generation#FIRST}. A change means that a restore or a move of the data has begun or ended, so the
 * client must give up the session. Confined to the session's event loop, except for {@link #start}.
 */
@ForAuthors
public final class GenerationWatch {

    private final Session session;
    private final Runnable onChange;
    private final CompletableFuture<List<Optional<Generation>>> loaded = new CompletableFuture<>();
    private final List<Optional<Generation>> found = new ArrayList<>();

    /** The number of namespaces whose first batch has not arrived. */
    private final AtomicInteger missing = new AtomicInteger();

    private GenerationWatch(Session session, Runnable onChange) {
        this.session = session;
        this.onChange = onChange;
    }

    /**
     * Watches the generations until the session ends. The future completes on the event loop, at the latest after the
     * session's timeout. It has the generation of each namespace from the backend's root down to the session's own. One
     * that cannot be read is empty.
     *
     * @param onChange runs on the event loop after a generation has changed, or can no longer be watched
     */
    public static CompletableFuture<List<Optional<Generation>>> start(Session session, Runnable onChange) {
        GenerationWatch watch = new GenerationWatch(session, onChange);
        try {
            watch.open();
        } catch (QuorateException e) {
            watch.fail(e);
        } catch (RejectedExecutionException e) {
            watch.fail(new SessionExpiredException(session.id()));
        }
        return watch.loaded;
    }

    /**
     * Merges the result of {@link #start} into the one generation that applies to the innermost namespace.
     *
     * @throws BackendUnavailableException if one of them cannot be read
     */
    public static Generation combine(List<Optional<Generation>> nested) {
        Generation result = Generation.FIRST;
        for (Optional<Generation> generation : nested) {
            result = generation.orElseThrow(GenerationWatch::unreadable).below(result);
        }
        return result;
    }

    private static BackendUnavailableException unreadable() {
        return new BackendUnavailableException(
                BackendUnavailableException.Reason.RESTORING,
                "the entry " + Generation.KEY.name() + " in this namespace or above it cannot be read; update this"
                        + " program if a newer release has written it, or restore a backup",
                null);
    }

    private void open() {
        List<Key> keys = new ArrayList<>();
        for (Optional<Key> at = Optional.of(session.location());
                at.isPresent();
                at = at.get().parent()) {
            try {
                keys.add(0, at.get().child(Generation.KEY.name()));
            } catch (InvalidKeyException e) {
                // A namespace without room for the entry has never been restored by itself.
            }
        }
        found.addAll(Collections.nCopies(keys.size(), Optional.of(Generation.FIRST)));
        missing.set(keys.size());
        Subscription timer = session.eventLoop()
                .schedule(
                        () -> fail(new BackendUnavailableException("the backend did not answer a new session", null)),
                        session.options().timeout());
        loaded.whenComplete((generations, failure) -> timer.close());
        for (int level = 0; level < keys.size(); level++) {
            session.watchAbsolute(keys.get(level), new Level(level));
        }
    }

    private void fail(QuorateException cause) {
        loaded.completeExceptionally(
                cause instanceof SessionExpiredException
                        ? new BackendUnavailableException("a new session has expired at once", cause)
                        : cause);
    }

    /** Watches the entry of one namespace. */
    private final class Level implements WatchListener {

        private final int level;

        Level(int level) {
            this.level = level;
        }

        @Override
        public void onBatch(WatchBatch batch) {
            if (loaded.isDone()) {
                if (!batch.changes().isEmpty()) {
                    onChange.run();
                }
                return;
            }
            for (WatchBatch.Change change : batch.changes()) {
                found.set(
                        level,
                        change instanceof WatchBatch.Change.Put put
                                ? Generation.parse(put.entry().value())
                                : Optional.of(Generation.FIRST));
            }
            if (batch.initial() && missing.decrementAndGet() == 0) {
                loaded.complete(List.copyOf(found));
            }
        }

        @Override
        public void onEnd(QuorateException cause) {
            if (!loaded.isDone()) {
                fail(cause);
            } else if (!session.state().isTerminal()) {
                onChange.run();
            }
        }
    }
}
