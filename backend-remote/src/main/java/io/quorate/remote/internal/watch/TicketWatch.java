package io.quorate.remote.internal.watch;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.remote.internal.request.PathMapping;
import io.quorate.remote.internal.request.Renewal;
import io.quorate.remote.internal.request.Replies;
import io.quorate.remote.internal.request.SessionContext;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import java.util.List;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * Watches one ticket by a single read, which leaves a watch for one event.
 *
 * <p>The name of a ticket is never used again, so that its deletion is normally the only event. This costs one request.
 * A persistent watch would cost a second request to set it and a third one to remove it. If another client writes to
 * the ticket, that uses up the event, and the ticket is read again.
 */
final class TicketWatch extends ServedWatch {

    // The revision of the ticket that the listener knows; 0 if it knows none.
    private long known;
    private int sequence;
    private boolean reading;

    TicketWatch(SessionContext context, Key key, WatchListener listener) {
        super(context, key, Watch.Scope.ENTRY, listener);
    }

    @Override
    void load() {
        read(null);
    }

    @Override
    void stop() {
        sequence++;
    }

    @Override
    public boolean isRecursive() {
        return false;
    }

    @Override
    public boolean isOneShot() {
        return true;
    }

    @Override
    public boolean hasUndeliveredBefore(long revision) {
        return isInitialDelivered() && reading && lastRevision() < revision;
    }

    @Override
    public void onEvent(boolean exists, String changed, long zxid) {
        if (done) {
            return;
        }
        if (!exists && zxid > lastRevision() && isInitialDelivered() && !reading) {
            known = 0;
            deliver(zxid, List.of(new WatchBatch.Change.Removed(key())));
        } else if (!reading || exists) {
            // Without a zxid, the event may be a late one. Reading the ticket shows its state.
            context.watches().unsettled(this);
            read(zxid > 0 ? null : context.renewal().barrier(context.renewal().mark()));
        }
    }

    private void read(Renewal.@Nullable Barrier barrier) {
        int current = ++sequence;
        reading = true;
        context.watches().armed(this);
        context.requests().watchedData(this, path, context.watches().watcher(), (code, data, stat) -> {
            if (current == sequence) {
                reading = false;
                answered(code, data, stat, barrier == null ? 0 : barrier.revision());
            }
        });
    }

    private void answered(Code code, byte @Nullable [] data, Stat stat, long barrier) {
        boolean isFirstAnswer = !isInitialDelivered();
        if (code == Code.OK) {
            context.stripes().observed(path, stat.getMzxid(), stat.getVersion());
            boolean isNew = known != stat.getMzxid();
            known = stat.getMzxid();
            Entry entry = PathMapping.entry(key(), data, stat);
            deliver(Math.max(known, barrier), isNew ? List.of(new WatchBatch.Change.Put(entry)) : List.of());
        } else if (code == Code.NONODE) {
            context.watches().disarmed(this);
            boolean was = known != 0;
            known = 0;
            deliver(Math.max(barrier, lastRevision()), was ? List.of(new WatchBatch.Change.Removed(key())) : List.of());
        } else {
            context.watches().disarmed(this);
            fail(Replies.failure(code, "reading the ticket " + key()));
            return;
        }
        settled();
        if (code == Code.NONODE && isFirstAnswer && !done) {
            // A server that lags may not have the ticket yet, and the read has left no watch for its creation. A waiter
            // has seen the ticket before, so it has closed this watch by now and sends no second read.
            context.watches().unsettled(this);
            read(context.renewal().barrier(context.renewal().mark()));
        }
    }
}
