package io.quorate.spi.testing;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A watch of the model backend. It keeps what its listener has seen, to compute the batch after a reconnect. */
final class ModelWatch implements Watch {

    private final ModelSession session;
    private final ModelService service;
    private final ModelNamespace namespace;
    private final long number;
    private final Key key;
    private final Watch.Scope scope;
    private final WatchListener listener;
    private final NavigableMap<Key, Entry> view = new TreeMap<>();
    private long revision = -1;
    private @Nullable ModelConnection sentOver;
    private boolean closed;

    ModelWatch(
            ModelSession session,
            ModelService service,
            ModelNamespace namespace,
            long number,
            Key key,
            Watch.Scope scope,
            WatchListener listener) {
        this.session = session;
        this.service = service;
        this.namespace = namespace;
        this.number = number;
        this.key = key;
        this.scope = scope;
        this.listener = listener;
    }

    Key absolute() {
        return namespace.absolute(key);
    }

    long number() {
        return number;
    }

    /** Notes that the watch is being registered over a connection; false if it has been already. */
    boolean sentOver(ModelConnection over) {
        boolean isNew = sentOver != over;
        sentOver = over;
        return isNew;
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public Key key() {
        return key;
    }

    @Override
    public Watch.Scope scope() {
        return scope;
    }

    @Override
    public void close() {
        session.checkThread();
        if (!closed) {
            closed = true;
            session.forget(this);
        }
    }

    /** The state as the service has it now: the first batch, or the one that closes a gap. */
    void onWhole(NavigableMap<Key, Entry> whole, long newRevision) {
        NavigableMap<Key, Entry> relative = relative(whole);
        boolean initial = revision < 0;
        List<WatchBatch.Change> changes = ModelState.changes(view, relative, scope);
        view.clear();
        view.putAll(relative);
        deliver(new WatchBatch(newRevision, initial, !initial, changes));
    }

    /** Handles the changes of one commit. */
    void onDifference(List<WatchBatch.Change> absolute, long newRevision) {
        List<WatchBatch.Change> changes = new ArrayList<>();
        for (WatchBatch.Change change : absolute) {
            WatchBatch.Change relative = relative(change);
            if (!relative.key().isRoot()) {
                apply(relative);
                changes.add(relative);
            }
        }
        if (!changes.isEmpty()) {
            deliver(new WatchBatch(newRevision, false, false, changes));
        }
    }

    private void apply(WatchBatch.Change change) {
        if (change instanceof WatchBatch.Change.Put put) {
            view.put(put.key(), put.entry());
        } else if (change instanceof WatchBatch.Change.Joined joined) {
            view.put(joined.key(), ticket(joined));
        } else {
            view.remove(change.key());
        }
    }

    /** A view of a queue holds keys only; what matters of such an entry is that it is there. */
    private Entry ticket(WatchBatch.Change.Joined joined) {
        return new Entry(joined.key(), null, 0, 0, null, service.now());
    }

    private void deliver(WatchBatch batch) {
        revision = batch.revision();
        session.note(() -> scope + " " + key + " gets " + batch);

        try {
            listener.onBatch(batch);
        } catch (Throwable e) {
            session.note("the listener of " + scope + " " + key + " threw " + e);
        }
    }

    void end(QuorateException cause) {
        closed = true;
        try {
            listener.onEnd(cause);
        } catch (Throwable e) {
            session.note("the listener of " + scope + " " + key + " threw at its end " + e);
        }
    }

    private NavigableMap<Key, Entry> relative(Map<Key, Entry> absolute) {
        NavigableMap<Key, Entry> relative = new TreeMap<>();
        for (Entry entry : absolute.values()) {
            Entry mine = namespace.relative(entry);
            if (!mine.key().isRoot()) {
                relative.put(mine.key(), mine);
            }
        }
        return relative;
    }

    private WatchBatch.Change relative(WatchBatch.Change change) {
        if (change instanceof WatchBatch.Change.Put put) {
            return new WatchBatch.Change.Put(namespace.relative(put.entry()));
        }
        Key mine = namespace.relative(change.key());
        if (change instanceof WatchBatch.Change.Removed) {
            return new WatchBatch.Change.Removed(mine);
        }
        return change instanceof WatchBatch.Change.Joined
                ? new WatchBatch.Change.Joined(ModelState.place(mine).orElseThrow())
                : new WatchBatch.Change.Left(ModelState.place(mine).orElseThrow());
    }
}
