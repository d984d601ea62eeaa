package io.quorate.lease;

import io.quorate.AccessDeniedException;
import io.quorate.BackendUnavailableException.Reason;
import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.QuorateException;
import io.quorate.Subscription;
import io.quorate.TooLargeException;
import io.quorate.recipe.Failures;
import io.quorate.spi.Session;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Watches the entry on which the grant rule of a queue depends, such as the number of permits of a semaphore. A
 * {@link LocalQueue} keeps this watch for as long as its session has tickets in the queue.
 *
 * <p>If the entry is missing, the session creates it. If several sessions try, one succeeds, and the others see its
 * value. A session that may not watch or create the entry, for lack of rights or at a limit, gets an error. Confined to
 * the session's event loop.
 */
final class SettingWatch implements WatchListener {

    private final Session session;
    private final QueueSetting setting;
    private final Runnable onChange;
    private final Runnable onDeleted;
    private final Consumer<QuorateException> whenUnknowable;
    private final Subscription watch;
    private @Nullable Entry entry;
    private @Nullable QuorateException failure;
    private boolean isCreating;
    private boolean isClosed;

    /**
     * Begins to watch.
     *
     * @param onChange runs when the setting is known or has changed
     * @param onDeleted runs before the session creates a deleted setting again, and may close this watch to prevent
     *     that
     * @param whenUnknowable runs when no setting will be known, because the session has ended or the backend refuses
     */
    SettingWatch(
            Session session,
            QueueSetting setting,
            Runnable onChange,
            Runnable onDeleted,
            Consumer<QuorateException> whenUnknowable) {
        this.session = session;
        this.setting = setting;
        this.onChange = onChange;
        this.onDeleted = onDeleted;
        this.whenUnknowable = whenUnknowable;
        this.watch = EventLoopWatches.open(session, setting.key(), Watch.Scope.ENTRY, this);
    }

    /** Returns the setting, if it is known. */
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
        boolean existed = entry != null;
        for (WatchBatch.Change change : batch.changes()) {
            entry = change instanceof WatchBatch.Change.Put put ? put.entry() : null;
        }
        if (entry == null) {
            if (existed) {
                onDeleted.run();
            }
            create();
        } else {
            onChange.run();
        }
    }

    @Override
    public void onEnd(QuorateException cause) {
        if (!isClosed) {
            failure = cause;
            close();
            whenUnknowable.accept(cause);
        }
    }

    private void create() {
        if (isCreating || isClosed || entry != null) {
            return;
        }
        isCreating = true;
        // The watch reports the entry, whichever session creates it. Try again after a failure, since no ticket is
        // granted until then.
        Failures.commit(
                        session,
                        Commit.builder()
                                .create(setting.key(), setting.initial())
                                .build())
                .whenComplete((done, refusal) -> {
                    isCreating = false;
                    if (refusal != null) {
                        notCreated(Failures.of(refusal));
                    }
                });
    }

    /** Gives up if the refusal will last. Otherwise tries again later, unless the watch reports the entry first. */
    private void notCreated(QuorateException cause) {
        boolean lasts = cause instanceof AccessDeniedException
                || cause instanceof TooLargeException
                || Reason.STORAGE_FULL.isReasonOf(cause);
        if (lasts && entry == null) {
            onEnd(cause);
        } else {
            Failures.retryLater(session, this::create);
        }
    }
}
