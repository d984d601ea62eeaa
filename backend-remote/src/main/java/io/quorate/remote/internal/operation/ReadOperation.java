package io.quorate.remote.internal.operation;

import io.quorate.QuorateException;
import io.quorate.remote.internal.request.Dispatcher;
import io.quorate.remote.internal.request.PendingOperation;
import io.quorate.remote.internal.request.Renewal;
import io.quorate.remote.internal.request.SessionContext;
import io.quorate.spi.Read;
import io.quorate.spi.kit.OperationFuture;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A read of a session. Confined to the event loop.
 *
 * <p>It is sent behind the earlier writes on the same keys. A linearizable read also follows a barrier: a write that a
 * quorum must confirm first. The read is repeated if one of these writes has failed.
 */
public abstract class ReadOperation<T> extends PendingOperation {

    final SessionContext context;
    final OperationFuture<T> result;
    private final Read mode;
    /** The number of barriers that the session had sent when the read began. The read can share any later one. */
    private long mark;

    private Renewal.@Nullable Barrier barrier;

    ReadOperation(SessionContext context, Read mode) {
        this.context = context;
        this.mode = mode;
        this.mark = context.renewal().mark();
        this.result = new OperationFuture<>(context.eventLoop(), this::abandoned);
    }

    public final CompletableFuture<T> future() {
        return result;
    }

    /** Sends the requests. Check {@link #counts} at the reply, and notify the dispatcher before settling the result. */
    abstract void request();

    /** Sends the requests that belong ahead of the barrier. Returns whether there were any. */
    boolean prepare() {
        return false;
    }

    /** Returns the node that is read. */
    abstract String node();

    /** Returns the earlier operations whose effect the read must see. */
    List<PendingOperation> ahead() {
        return context.dispatcher().aheadOfRead(this);
    }

    @Override
    public final void send() {
        if (!Dispatcher.mayFollow(this, ahead(), false)) {
            return;
        }
        if (prepare()) {
            // A barrier that another read has sent meanwhile is ahead of these requests.
            mark = context.renewal().mark();
        }
        switch (mode) {
            case LATEST -> barrier = context.renewal().barrier(mark);
            case SYNCED -> context.requests().sync(this, node());
            case ANY -> {}
        }
        request();
    }

    @Override
    public final boolean startsOver() {
        return true;
    }

    /** Returns whether the replies count. If not, the read has failed or is repeated. Called with the last reply. */
    final boolean counts() {
        Renewal.Barrier before = barrier;
        if (before != null && !before.isAcknowledged()) {
            QuorateException failure = before.failure();
            if (failure != null) {
                fail(failure);
            } else {
                repeat();
            }
            return false;
        }
        if (!ahead().isEmpty()) {
            // An earlier write was refused, and is sent again.
            repeat();
            return false;
        }
        return true;
    }

    private void repeat() {
        mark = context.renewal().mark();
        send();
    }

    /** Returns the revision of the barrier, 0 if there was none. */
    final long barrierRevision() {
        Renewal.Barrier before = barrier;
        return before == null ? 0 : before.revision();
    }

    final void fail(QuorateException failure) {
        context.dispatcher().done(this);
        finished();
        result.fail(failure);
    }

    /** Frees the resources of the read. */
    void finished() {}

    @Override
    public final void end(QuorateException cause) {
        finished();
        result.fail(cause);
    }

    private void abandoned() {
        if (!done) {
            context.dispatcher().done(this);
            finished();
        }
    }
}
