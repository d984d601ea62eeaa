package io.quorate.internal.client;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.QuorateException;
import io.quorate.spi.Place;
import io.quorate.spi.Session;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Marks a namespace as used, so that tools can discover it: creates the entry {@link Place#USED} after a session has
 * taken its first ticket in a queue. {@link GenerationSession} calls it.
 *
 * <p>No caller waits for the commit. It fails if the entry exists or the client may not write it, and only the next
 * session tries again. Safe for use by many threads.
 */
final class NamespaceMark {

    private final Session session;
    private final AtomicBoolean isDue;

    NamespaceMark(Session session) {
        this.session = session;
        boolean isRoot =
                session.options().namespace().isRoot() && session.location().isRoot();
        this.isDue = new AtomicBoolean(!isRoot && session.options().marksNamespace());
    }

    /** Called before the caller receives a ticket, so that the commit precedes the release and the session's end. */
    void create() {
        if (isDue.get() && isDue.getAndSet(false)) {
            try {
                session.commit(Commit.builder().create(Place.USED, Bytes.EMPTY).build());
            } catch (QuorateException e) {
                // The ticket does not depend on the entry.
            }
        }
    }
}
