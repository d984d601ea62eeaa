package io.quorate.remote.internal.request;

import io.quorate.QuorateException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.zookeeper.Op;

/**
 * An operation of a session, from the call until its result is known. All methods run on the event loop.
 *
 * <p>An operation survives disconnections: {@link #send()} sends its next requests, and is called again after each
 * reconnection while the operation is open. Replies that belong to an earlier connection never reach it (see
 * {@link Requests}).
 */
public abstract class PendingOperation {

    /** The position in the issue order of the session, set by the {@link Dispatcher}. */
    protected long order;

    /** Whether the result is known. */
    protected boolean done;

    /** Whether the request that decides the operation has been sent, so that later ones may be sent behind it. */
    protected boolean decisive;

    /** Whether later reads may ignore this operation, because it has not begun to take effect. */
    boolean passable;

    /** The number of the connection on which the operation will be sent again after a pause; -1 if it will not. */
    long resendEpoch = -1;

    /** Operations that wait for this one to become decisive or done, in issue order. */
    private final List<PendingOperation> waiting = new ArrayList<>();

    /** Returns whether the result is known. */
    public final boolean isDone() {
        return done;
    }

    /** Sends the next requests, or sends them again. Called while there is a connection. */
    public abstract void send();

    /** Notes that the server was too busy for the last request. {@link #send()} follows. */
    public void throttled() {}

    /**
     * Returns whether {@link #send()} begins from the start. Replies that arrive while it is due are then void: they
     * may belong to reads whose watch or {@code sync} the server was too busy for.
     */
    public boolean startsOver() {
        return false;
    }

    /** Returns whether the replies on a connection are void, because the operation is done or about to start over. */
    final boolean ignoresReplies(long epoch) {
        return done || (startsOver() && resendEpoch == epoch);
    }

    /** Completes the operation because the session has ended. */
    public abstract void end(QuorateException cause);

    /** Returns whether the operation stays open as long as the session, so that closing does not wait for it. */
    public boolean isLasting() {
        return false;
    }

    /** Returns the paths that the operation changes. */
    public Set<String> writes() {
        return Set.of();
    }

    /** Returns the paths on whose state the operation depends. */
    public Set<String> reads() {
        return Set.of();
    }

    /**
     * Returns a check that succeeds only after this operation has taken effect, for requests that are sent behind it.
     * Empty if there is none: operations that depend on this one then wait for its end.
     */
    public Optional<Op> happened() {
        return Optional.empty();
    }

    /** Asks the dispatcher to call {@link #send()} again once another operation is decisive or done. Does not block. */
    public final void await(PendingOperation other) {
        other.waiting.add(this);
    }

    final List<PendingOperation> takeWaiting() {
        List<PendingOperation> result = new ArrayList<>(waiting);
        waiting.clear();
        return result;
    }
}
