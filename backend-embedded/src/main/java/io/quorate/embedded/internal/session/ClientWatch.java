package io.quorate.embedded.internal.session;

import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.internal.EscapingLogger;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/**
 * A watch as its caller sees it: the handle that closes it, and the listener. The listener runs on the session's event
 * loop. Watches of one session on the same key share a {@link WatchGroup}, which computes their batches. Any thread may
 * call {@link #close}. Either that or {@link #end} releases the quota, whichever is first.
 */
final class ClientWatch implements Watch {

    /** The watched key and its scope. With {@code isFromRoot}, batches ignore the session's namespace. */
    record Place(Key absolute, Watch.Scope scope, boolean isFromRoot) {

        Place(Key absolute, Watch.Scope scope) {
            this(absolute, scope, false);
        }
    }

    private static final Logger log = EscapingLogger.of(ClientWatch.class);

    private final ClientSession session;
    private final Key key;
    final Place place;
    private final WatchListener listener;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** Whether a lock holder needs this watch to notice an eviction. Such watches have a quota of their own. */
    private final boolean isEssential;

    ClientWatch(ClientSession session, Key key, Place place, WatchListener listener) {
        this.session = session;
        this.key = key;
        this.place = place;
        this.listener = listener;
        this.isEssential = place.isFromRoot() || (place.scope() == Watch.Scope.ENTRY && session.isOwnTicket(key));
    }

    /** Counts the watch towards its limit, or throws if that is reached. */
    void admit() {
        if (isEssential) {
            session.share.ticketWatches.take(1);
        } else {
            session.share.admitWatch();
        }
    }

    private void release() {
        if (isEssential) {
            session.share.ticketWatches.release(1);
        } else {
            session.share.releaseWatch();
        }
    }

    boolean isClosed() {
        return closed.get();
    }

    @Override
    public Key key() {
        return key;
    }

    @Override
    public Watch.Scope scope() {
        return place.scope();
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            release();
            session.frontEnd.submit(session.eventLoop, () -> session.core.link.watches.remove(this));
        }
    }

    // ---- on the event loop

    void deliver(WatchBatch batch) {
        if (closed.get()) {
            return;
        }
        try {
            listener.onBatch(batch);
        } catch (Throwable e) {
            log.error("The listener of a watch on {} threw; it keeps receiving batches", key, e);
        }
    }

    void end(QuorateException cause) {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        release();
        try {
            listener.onEnd(cause);
        } catch (Throwable e) {
            log.error("The listener of a watch on {} threw when it was notified of the end", key, e);
        }
    }
}
