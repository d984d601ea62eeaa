package io.quorate.embedded.internal.session;

import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.spi.Listing;
import io.quorate.spi.QueueEntry;
import io.quorate.spi.Snapshot;
import java.util.List;

/**
 * The subtree to which a session is confined. It translates between the <em>relative</em> keys that the session uses
 * and the <em>absolute</em> keys of the replicated state.
 */
record Namespace(Key root) {

    /**
     * Returns whether the session must not see a key in its subtree: the subtree's root, or a key at or below
     * {@code quorate} or {@code zookeeper}. These names are reserved, but ZooKeeper clients can create such nodes.
     */
    boolean hides(Key absolute) {
        if (root.isRoot()) {
            return absolute.isRoot();
        }
        if (absolute.equals(root)) {
            return true;
        }
        String path = absolute.toString();
        int begin = root.toString().length() + 1;
        int slash = path.indexOf('/', begin);
        String first = path.substring(begin, slash < 0 ? path.length() : slash);
        return first.equals("quorate") || first.equals("zookeeper");
    }

    Key absolute(Key key) {
        if (root.isRoot()) {
            return key;
        }
        return key.isRoot() ? root : root.resolve(key.toString());
    }

    Key relative(Key key) {
        if (root.isRoot()) {
            return key;
        }
        String tail = key.toString().substring(root.toString().length());
        return tail.isEmpty() ? Key.ROOT : Key.of(tail);
    }

    Entry relative(Entry entry) {
        return root.isRoot()
                ? entry
                : new Entry(
                        relative(entry.key()),
                        entry.value(),
                        entry.createRevision(),
                        entry.modRevision(),
                        entry.owner(),
                        entry.createdAt());
    }

    Listing relative(Key parent, Listing listing) {
        if (root.isRoot()) {
            return listing;
        }
        List<Key> keys = listing.keys().stream()
                .filter(key -> !hides(key))
                .map(this::relative)
                .toList();
        return new Listing(parent, parent.isRoot() || listing.parentExists(), keys, visible(listing.entries()));
    }

    Snapshot relative(Key prefix, Snapshot snapshot) {
        return root.isRoot() ? snapshot : new Snapshot(prefix, snapshot.revision(), visible(snapshot.entries()));
    }

    private List<Entry> visible(List<Entry> entries) {
        return entries.stream()
                .filter(entry -> !hides(entry.key()))
                .map(this::relative)
                .toList();
    }

    List<QueueEntry> relative(List<QueueEntry> places) {
        return root.isRoot() ? places : places.stream().map(this::relative).toList();
    }

    QueueEntry relative(QueueEntry place) {
        return root.isRoot() ? place : new QueueEntry(relative(place.key()), place.name());
    }

    Commit absolute(Commit commit) {
        if (root.isRoot()) {
            return commit;
        }
        List<Guard> guards = commit.guards().stream().map(this::absolute).toList();
        List<Op> ops = commit.ops().stream().map(this::absolute).toList();
        return new Commit(guards, ops);
    }

    private Guard absolute(Guard guard) {
        Key key = absolute(guard.key());
        if (guard instanceof Guard.Unchanged unchanged) {
            return new Guard.Unchanged(key, unchanged.modRevision());
        }
        return guard instanceof Guard.HeldBy held ? new Guard.HeldBy(key, held.revision()) : new Guard.Exists(key);
    }

    private Op absolute(Op op) {
        Key key = absolute(op.key());
        if (op instanceof Op.Create create) {
            return new Op.Create(key, create.value(), create.lifetime());
        }
        return op instanceof Op.Update update
                ? new Op.Update(key, update.value(), update.expectedRevision())
                : new Op.Delete(key, ((Op.Delete) op).expectedRevision());
    }
}
