package io.quorate.embedded.internal.tree;

import io.quorate.embedded.internal.tree.txn.Result;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The open sessions of the replicated state, by their ids. It keeps the sum of their hashes up to date, which is a part
 * of the state's digest, and lets a snapshot in progress save a session before it changes. Confined to the member's
 * thread.
 */
final class SessionTable {

    private final Map<Long, SessionRecord> sessions = new LinkedHashMap<>();

    /** The snapshot that is being written, which contains each session as it was when the snapshot began. */
    @Nullable
    SnapshotWriter snapshot;

    private long sum;

    long digest() {

        return sum;
    }

    private void beforeChange(SessionRecord session) {
        if (snapshot != null) {
            snapshot.beforeChange(session);
        }
        sum -= session.hash();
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
        if (snapshot != null) {
            snapshot.beforeChange(session);
        }
        sum += session.hash();
    }

    void remove(SessionRecord session) {
        beforeChange(session);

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
        sum += session.hash();
    }
}
