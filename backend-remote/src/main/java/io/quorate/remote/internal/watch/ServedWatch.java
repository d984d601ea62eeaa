package io.quorate.remote.internal.watch;

import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.remote.internal.request.PendingOperation;
import io.quorate.remote.internal.request.Replies;
import io.quorate.remote.internal.request.ServerWatches;
import io.quorate.remote.internal.request.SessionContext;
import io.quorate.spi.TicketName;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import io.quorate.spi.kit.BackendText;
import java.util.List;
import org.apache.zookeeper.KeeperException.Code;
import org.slf4j.Logger;

/**
 * A user's watch. It is an operation that stays open until the user closes the watch. After each reconnection it loads
 * the whole state again, because ZooKeeper does not replay missed events. The next batch then reports a <i>gap</i>.
 *
 * <p>While the watch owes its listener a batch, it is <i>unsettled</i>: the session holds back replies about its nodes,
 * so that no caller sees a change before the listener does. A subclass calls {@link #deliver} and then
 * {@link #settled}, which releases these replies. Confined to the event loop, except for {@link #close}.
 */
public abstract class ServedWatch extends PendingOperation implements ServerWatches.Target, Watch {

    private static final Logger log = BackendText.logger(ServedWatch.class);

    final SessionContext context;
    final String path;
    private final Key key;
    private final Watch.Scope scope;
    private final WatchListener listener;
    private boolean initialDelivered;
    private boolean gap;
    private long lastRevision;
    private volatile boolean closed;

    ServedWatch(SessionContext context, Key key, Watch.Scope scope, WatchListener listener) {
        this.context = context;
        this.key = key;
        this.scope = scope;
        this.listener = listener;
        this.path = context.paths().path(key);
    }

    /** Returns a watch of the kind that costs the fewest requests for this key and scope. */
    public static ServedWatch of(SessionContext context, Key key, Watch.Scope scope, WatchListener listener) {
        if (scope == Watch.Scope.QUEUE) {
            return new QueueWatch(context, key, listener);
        }
        boolean isTicket = TicketName.parse(key.name()).isPresent();
        return scope == Watch.Scope.ENTRY && isTicket
                ? new TicketWatch(context, key, listener)
                : new EntriesWatch(context, key, scope, listener);
    }

    /** Begins to serve. */
    public final void open() {
        if (!closed) {
            context.watches().register(this);
            context.watches().unsettled(this);
            context.dispatcher().submit(this);
        }
    }

    /** Reads the whole state. */
    abstract void load();

    /** Voids all outstanding replies. */
    abstract void stop();

    @Override
    public final void send() {
        // The dispatcher calls this after open(), after each reconnection, and when a busy server has refused it.
        gap = initialDelivered;
        context.watches().unsettled(this);
        context.watches().install(this);
        load();
    }

    @Override
    public final boolean startsOver() {
        return true;
    }

    @Override
    public final void onRefusal(Code code) {
        if (code == Code.THROTTLEDOP) {
            context.requests().resendLater(this);
        } else {
            fail(Replies.failure(code, "watching " + key));
        }
    }

    @Override
    public final boolean isLasting() {
        return true;
    }

    /** Delivers the changes that lead to a later state. */
    final void deliver(long revision, List<WatchBatch.Change> changes) {
        boolean initial = !initialDelivered;
        if (initial || gap || !changes.isEmpty()) {
            // After a gap, the state is at least as new as the write that began the new connection.
            long at = gap ? Math.max(revision, context.renewal().revision()) : revision;
            WatchBatch batch = new WatchBatch(at, initial, gap, changes);
            initialDelivered = true;
            gap = false;
            lastRevision = at;
            if (!closed) {
                call(() -> listener.onBatch(batch));
            }
        }
    }

    final void settled() {
        context.watches().settled(this);
    }

    final long lastRevision() {
        return lastRevision;
    }

    @Override
    public final boolean isInitialDelivered() {
        return initialDelivered;
    }

    /** Ends the watch, because it cannot be served. */
    final void fail(QuorateException cause) {
        context.dispatcher().done(this);
        end(cause);
    }

    @Override
    public final void end(QuorateException cause) {
        stop();
        context.watches().unregister(this);
        if (!closed) {
            closed = true;
            call(() -> listener.onEnd(cause));
        }
    }

    private void call(Runnable delivery) {
        try {
            delivery.run();
        } catch (Throwable e) {
            log.error("The listener of the watch on {} threw", key, e);
        }
    }

    @Override
    public final void close() {
        closed = true;
        if (context.eventLoop().inEventLoop()) {
            closeNow();
        } else {
            context.eventLoop().post(this::closeNow);
        }
    }

    private void closeNow() {
        if (!done) {
            context.dispatcher().done(this);
            stop();
            context.watches().unregister(this);
        }
    }

    @Override
    public final Key key() {
        return key;
    }

    @Override
    public final Watch.Scope scope() {
        return scope;
    }

    @Override
    public final String path() {
        return path;
    }
}
