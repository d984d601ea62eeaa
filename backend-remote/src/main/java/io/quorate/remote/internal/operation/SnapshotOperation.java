package io.quorate.remote.internal.operation;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.remote.internal.request.PendingOperation;
import io.quorate.remote.internal.request.Replies;
import io.quorate.remote.internal.request.ServerWatches;
import io.quorate.remote.internal.request.SessionContext;
import io.quorate.remote.internal.watch.SubtreeReader;
import io.quorate.spi.Read;
import io.quorate.spi.Snapshot;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.zookeeper.KeeperException.Code;

/**
 * Reads a whole subtree, under a watch of its own that is removed afterwards.
 *
 * <p>The watch is set ahead of the barrier. Earlier changes have a smaller zxid than the barrier, and later ones are
 * announced with their own. The snapshot is therefore valid at the largest of these zxids, even if the subtree is
 * empty.
 */
public final class SnapshotOperation extends ReadOperation<Snapshot>
        implements SubtreeReader.Listener, ServerWatches.Target {

    private final Key prefix;
    private final String path;
    private final SubtreeReader subtree;
    private boolean registered;

    public SnapshotOperation(SessionContext context, Key prefix) {
        super(context, Read.LATEST);
        this.prefix = prefix;
        this.path = context.paths().path(prefix);
        this.subtree = new SubtreeReader(context, this, path, true, this);
    }

    /** Holds back later writes of the key, which could pass the snapshot while it waits in the window. */
    @Override
    public Set<String> reads() {
        return Set.of(path);
    }

    @Override
    List<PendingOperation> ahead() {
        return context.dispatcher().aheadBelow(this, path);
    }

    @Override
    String node() {
        return path;
    }

    @Override
    boolean prepare() {
        if (!registered) {
            registered = true;
            context.watches().register(this);
        }
        context.watches().install(this);
        return true;
    }

    @Override
    void request() {
        subtree.load();
    }

    @Override
    public void consistent(Map<String, Optional<Entry>> fresh, boolean whole, long revision) {
        if (!counts()) {
            return;
        }
        List<Entry> entries = fresh.values().stream()
                .flatMap(Optional::stream)
                .sorted(Comparator.comparing(Entry::key))
                .toList();
        Snapshot snapshot = new Snapshot(prefix, Math.max(revision, barrierRevision()), entries);
        context.dispatcher().done(this);
        finished();
        context.watches().afterSnapshot(path, () -> result.settle(snapshot));
    }

    @Override
    public void unreadable(QuorateException cause) {
        fail(cause);
    }

    @Override
    void finished() {
        if (registered) {
            registered = false;
            context.watches().unregister(this);
        }
    }

    @Override
    public String path() {
        return path;
    }

    @Override
    public boolean isRecursive() {
        return true;
    }

    @Override
    public void onRefusal(Code code) {
        if (code == Code.THROTTLEDOP) {
            context.requests().resendLater(this);
        } else {
            fail(Replies.failure(code, "watching " + prefix));
        }
    }

    @Override
    public void onEvent(boolean exists, String changed, long zxid) {
        subtree.announce(changed, zxid);
    }
}
