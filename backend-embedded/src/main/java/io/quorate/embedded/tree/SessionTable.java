package io.quorate.embedded.tree;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * All sessions with their digest.
 *
 * <p>As in {@link ZnodeTree}, a changed session leaves the sum, and is hashed again when a caller asks for the digest,
 * or when enough changed sessions have accumulated.
 */
final class SessionTable {

    private final Map<Long, SessionRecord> sessions = new LinkedHashMap<>();

    /** The snapshot that is being written, which contains each session as it was when the snapshot began. */
    @Nullable
    SnapshotWriter snapshot;

    private final List<SessionRecord> unsummed = new ArrayList<>();
    private long sum;

    long digest() {
        for (SessionRecord session : unsummed) {
            if (session.unsummed) {
                session.unsummed = false;
                session.summed = Digest.session(session);
                sum += session.summed;
            }
        }
        unsummed.clear();
        return sum;
    }

    private void beforeChange(SessionRecord session) {
        if (snapshot != null) {
            snapshot.beforeChange(session);
        }
        if (!session.unsummed) {
            sum -= session.summed;
            if (unsummed.size() == ZnodeTree.MAX_UNSUMMED) {
                digest();
            }
            session.unsummed = true;
            unsummed.add(session);
        }
    }

    Collection<SessionRecord> all() {
        return sessions.values();
    }

    @Nullable
    SessionRecord find(long id) {
        return sessions.get(id);
    }

    SessionRecord get(long id) {
        SessionRecord session = sessions.get(id);
        if (session == null) {
            throw new IllegalStateException("session " + id + " does not exist: this member's state has diverged");
        }
        return session;
    }

    /** Adds a session with its stored results. */
    void add(SessionRecord session) {
        if (sessions.putIfAbsent(session.id, session) != null) {
            throw new IllegalStateException("session " + session.id + " exists: this member's state has diverged");
        }
        beforeChange(session);
    }

    void remove(SessionRecord session) {
        beforeChange(session);
        session.unsummed = false;
        sessions.remove(session.id);
    }

    /** Stores the result of the next operation, and forgets the acknowledged ones. */
    void remember(SessionRecord session, long operation, long acknowledged, long index, Result result) {
        if (operation != session.lastOperation() + 1) {
            throw new IllegalStateException("session " + session.id + " is at operation " + session.lastOperation()
                    + ", which " + operation + " does not follow: this member's state has diverged");
        }
        beforeChange(session);
        session.addAnswer(index, result);
        session.acknowledge(acknowledged);
    }
}
