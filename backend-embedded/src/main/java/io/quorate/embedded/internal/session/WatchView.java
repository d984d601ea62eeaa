package io.quorate.embedded.internal.session;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.embedded.internal.tree.StateMachine;
import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.spi.QueueEntry;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Remembers which keys the listeners of a {@link WatchGroup} know, with the revisions of creation and last change. From
 * that it computes the next batch, after a transaction or after the session has moved to another member. Confined to
 * the ensemble's loop.
 */
final class WatchView {

    private record Revisions(long create, long mod) {}

    /** A placeholder: a watch on a queue reports only that tickets join and leave, so it needs no revisions. */
    private static final Revisions OF_TICKET = new Revisions(0, 0);

    private final Namespace namespace;
    private final Key absolute;
    private final Watch.Scope scope;
    private final Map<Key, Revisions> known = new HashMap<>();

    /** Creates a view that knows nothing. */
    WatchView(Namespace namespace, ClientWatch.Place place) {
        this.namespace = namespace;
        this.absolute = place.absolute();
        this.scope = place.scope();
    }

    boolean isEmpty() {
        return known.isEmpty();
    }

    /** Brings the view to a state, and returns the changes. */
    List<WatchBatch.Change> bringTo(StateMachine state) {
        List<WatchBatch.Change> changes = new ArrayList<>();
        if (scope == Watch.Scope.ENTRY) {
            if (!namespace.hides(absolute)) {
                take(absolute, state, changes);
            }
            return changes;
        }
        Set<Key> present = new HashSet<>();
        if (scope == Watch.Scope.QUEUE) {
            // List all tickets, whatever the index of their creation.
            for (QueueEntry place : state.queue(absolute, Long.MAX_VALUE)) {
                present.add(place.key());
                join(place.key(), changes);
            }
        } else {
            for (Entry entry : state.snapshot(absolute).entries()) {
                if (!namespace.hides(entry.key())) {
                    present.add(entry.key());
                    put(entry, changes);
                }
            }
        }
        for (Key gone : List.copyOf(known.keySet())) {
            if (!present.contains(gone)) {
                remove(gone, state, changes);
            }
        }
        return changes;
    }

    /**
     * Applies the changes of one transaction, given the state right after it, and returns those that the view lacked.
     */
    List<WatchBatch.Change> take(List<NodeChange> watched, StateMachine state) {
        List<WatchBatch.Change> changes = new ArrayList<>(watched.size());
        for (NodeChange change : watched) {
            String path = change.path();
            Key changed = path.equals(absolute.toString()) ? absolute : Key.of(path);
            if (!namespace.hides(changed)) {
                take(changed, state, changes);
            }
        }
        return changes;
    }

    private void take(Key changed, StateMachine state, List<WatchBatch.Change> changes) {
        // Only the state after the transaction counts: a key that it removes and creates again exists.
        Optional<Entry> left = state.get(changed);
        if (left.isEmpty() || (scope == Watch.Scope.QUEUE && !left.get().isSessionOwned())) {
            // A client of the ZooKeeper port can create a lasting node with the name of a ticket.
            remove(changed, state, changes);
        } else if (scope == Watch.Scope.QUEUE) {
            join(changed, changes);
        } else {
            put(left.get(), changes);
        }
    }

    private void put(Entry entry, List<WatchBatch.Change> changes) {
        Revisions now = new Revisions(entry.createRevision(), entry.modRevision());
        if (!now.equals(known.put(entry.key(), now))) {
            changes.add(new WatchBatch.Change.Put(namespace.relative(entry)));
        }
    }

    private void join(Key ticket, List<WatchBatch.Change> changes) {
        if (known.putIfAbsent(ticket, OF_TICKET) == null) {
            changes.add(new WatchBatch.Change.Joined(StateMachine.place(namespace.relative(ticket))));
        }
    }

    private void remove(Key gone, StateMachine state, List<WatchBatch.Change> changes) {
        if (known.remove(gone) == null) {
            return;
        }
        Key relative = namespace.relative(gone);
        changes.add(
                switch (scope) {
                    // If the key was a ticket, the change also names the ticket that is now first in its queue.
                    case ENTRY ->
                        new WatchBatch.Change.Removed(
                                relative, state.firstBeside(gone).map(namespace::relative));
                    case SUBTREE -> new WatchBatch.Change.Removed(relative);
                    case QUEUE -> new WatchBatch.Change.Left(StateMachine.place(relative));
                });
    }
}
