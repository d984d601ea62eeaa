package io.quorate.lease;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.Subscription;
import io.quorate.spi.Session;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Watches the optional entry on which the grant rule of a queue depends, such as the override of a semaphore's permits.
 * A {@link LocalQueue} keeps this watch for as long as its session has tickets in the queue. Confined to the session's
 * event loop.
 */
final class SettingWatch implements WatchListener {

    private final Runnable onChange;
    private final Consumer<QuorateException> whenUnknowable;
    private final Subscription watch;
    private @Nullable Entry entry;
    private @Nullable QuorateException failure;
    private boolean isKnown;
    private boolean isClosed;

    /**
     * Begins to watch.
     *
     * @param onChange runs when the setting is known or has changed
     * @param whenUnknowable runs when no setting will be known, because the session has ended or the backend refuses
     */
    SettingWatch(Session session, Key key, Runnable onChange, Consumer<QuorateException> whenUnknowable) {
        this.onChange = onChange;
        this.whenUnknowable = whenUnknowable;
        this.watch = EventLoopWatches.open(session, key, Watch.Scope.ENTRY, this);
    }

    /** Returns whether the backend has reported the entry or its absence. */
    boolean isKnown() {
        return isKnown;
    }

    /** Returns the entry; empty if there is none, or if it is not {@linkplain #isKnown known} yet. */
    Optional<Entry> current() {
        return Optional.ofNullable(entry);
    }

    /** Returns why no setting will be known; {@code null} as long as one may be. */
    @Nullable
    QuorateException failure() {
        return failure;
    }

    void close() {
        isClosed = true;
        watch.close();
    }

    @Override
    public void onBatch(WatchBatch batch) {
        for (WatchBatch.Change change : batch.changes()) {
            entry = change instanceof WatchBatch.Change.Put put ? put.entry() : null;
        }
        isKnown = true;
        onChange.run();
    }

    @Override
    public void onEnd(QuorateException cause) {
        if (!isClosed) {
            failure = cause;
            close();
            whenUnknowable.accept(cause);
        }
    }
}
