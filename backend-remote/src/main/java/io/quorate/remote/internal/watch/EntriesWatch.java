package io.quorate.remote.internal.watch;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.remote.internal.request.SessionContext;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Watches an entry or a subtree. After each event, a {@link SubtreeReader} reads a consistent state, and this class
 * delivers its differences from the state that the user's listener knows, as one <i>batch</i>. From an event until its
 * batch, the watch is <i>unsettled</i>: the session holds back replies about its nodes, so that no caller sees a change
 * before the listener does. Confined to the event loop.
 */
final class EntriesWatch extends ServedWatch implements SubtreeReader.Listener {

    /** The largest number of entries in a subtree that is read as a whole when one of them has changed. */
    private static final int MAX_COMPANIONS = 256;

    /** The largest size of such a subtree, in bytes. */
    private static final int MAX_COMPANION_BYTES = 64 * 1024;

    /** The revisions that identify a state of an entry, and the size of its value. */
    private record Revisions(long created, long modified, int bytes) {

        static Revisions of(Entry entry) {
            return new Revisions(
                    entry.createRevision(),
                    entry.modRevision(),
                    entry.optionalValue().map(Bytes::size).orElse(0));
        }
    }

    private final SubtreeReader subtree;
    private final boolean deep;

    /** The entries as the listener last received them, by path. */
    private final Map<String, Revisions> known = new HashMap<>();

    // The revision of the oldest event without a batch. The results of later commits wait for that batch.
    private long oldestDue = Long.MAX_VALUE;
    private long knownBytes;

    EntriesWatch(SessionContext context, Key key, Watch.Scope scope, WatchListener listener) {
        super(context, key, scope, listener);
        this.deep = scope == Watch.Scope.SUBTREE;
        this.subtree = new SubtreeReader(context, this, path, deep, this);
    }

    @Override
    void load() {
        // A reconnection may have lost events of any age, so the results of all commits wait for the next batch.
        oldestDue = 0;
        subtree.load();
    }

    @Override
    void stop() {
        subtree.stop();
    }

    @Override
    public boolean isRecursive() {
        return deep;
    }

    @Override
    public void onEvent(boolean exists, String changed, long zxid) {
        if (!done && subtree.announce(changed, zxid)) {
            oldestDue = Math.min(oldestDue, zxid);
            context.watches().unsettled(this);
        }
    }

    @Override
    public boolean hasUndeliveredBefore(long revision) {
        return isInitialDelivered() && oldestDue < revision;
    }

    /**
     * Returns all known entries of a small subtree. A commit that changes many of them then costs one request, even if
     * its events do not arrive together.
     */
    @Override
    public Collection<String> companions() {
        boolean isSmall = known.size() <= MAX_COMPANIONS && knownBytes <= MAX_COMPANION_BYTES;
        return deep && isSmall ? known.keySet() : List.of();
    }

    @Override
    public void consistent(Map<String, Optional<Entry>> fresh, boolean whole, long revision) {
        List<WatchBatch.Change> changes = new ArrayList<>();
        fresh.forEach((changed, entry) -> difference(changed, entry, changes));
        if (whole) {
            for (String gone : new ArrayList<>(known.keySet())) {
                if (!fresh.containsKey(gone)) {
                    difference(gone, Optional.empty(), changes);
                }
            }
        }
        changes.sort(Comparator.comparing(WatchBatch.Change::key));
        oldestDue = Long.MAX_VALUE;
        deliver(revision, changes);
        settled();
    }

    private void difference(String changed, Optional<Entry> now, List<WatchBatch.Change> changes) {
        Revisions before = known.get(changed);
        if (now.isPresent()) {
            Revisions revisions = Revisions.of(now.get());
            if (!revisions.equals(before)) {
                known.put(changed, revisions);
                knownBytes += revisions.bytes() - bytes(before);
                changes.add(new WatchBatch.Change.Put(now.get()));
            }
        } else if (before != null) {
            known.remove(changed);
            knownBytes -= before.bytes();
            context.paths().key(changed).ifPresent(key -> changes.add(new WatchBatch.Change.Removed(key)));
        }
    }

    private static int bytes(@Nullable Revisions state) {
        return state == null ? 0 : state.bytes();
    }

    @Override
    public void unreadable(QuorateException cause) {
        fail(cause);
    }
}
