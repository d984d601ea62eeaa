package io.quorate.lease;

import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.Subscription;
import io.quorate.spi.Session;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchListener;
import java.util.concurrent.RejectedExecutionException;

/**
 * Opens watches for code that runs on the event loop, where an exception from {@link Session#watch} would reach no
 * caller.
 */
final class EventLoopWatches {

    private EventLoopWatches() {}

    /**
     * Opens a watch. If the backend refuses it, a later task of the event loop passes the refusal to
     * {@link WatchListener#onEnd}, unless the watch is closed by then. The listener thus handles a watch that never
     * began like one that has ended. Called and closed on the event loop.
     */
    static Subscription open(Session session, Key key, Watch.Scope scope, WatchListener listener) {
        try {
            return session.watch(key, scope, listener);
        } catch (QuorateException refusal) {
            Refused refused = new Refused();
            try {
                // No timer: the listener must learn of the refusal before a later watch reports anything.
                session.eventLoop().execute(() -> {
                    if (!refused.closed) {
                        listener.onEnd(refusal);
                    }
                });
            } catch (RejectedExecutionException e) {
                // The session has ended, and reports that itself.
            }
            return refused;
        }
    }

    private static final class Refused implements Subscription {

        private boolean closed;

        @Override
        public void close() {
            closed = true;
        }
    }
}
