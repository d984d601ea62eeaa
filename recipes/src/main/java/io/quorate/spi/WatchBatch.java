package io.quorate.spi;

import io.quorate.Entry;
import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.internal.Printable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The changes that bring a watch's view from one true state to a later one.
 *
 * @param revision a revision at which the view, with this batch applied, is exactly the truth. It rises from batch to
 *     batch; only an empty batch after a gap may repeat it. A prefix under which nothing has ever existed may be
 *     reported with revision 0, if the backend knows no later one.
 * @param initial whether this is the first batch, which carries the whole state; it comes even if that is empty
 * @param gap whether notifications were missed before this batch (a reconnection, a compaction, an overflow). It makes
 *     up for them: this is information, not a call for action.
 * @param changes the differences, each key at most once; empty only in an initial batch or one after a gap
 */
@ForAuthors
public record WatchBatch(long revision, boolean initial, boolean gap, List<Change> changes) {

    /** Copies the list. */
    public WatchBatch {
        changes = List.copyOf(changes);
    }

    /**
     * Returns one batch that brings a view to the same state as some batches in a row. It is marked as a gap, unless it
     * is an initial one.
     *
     * <p>It contains only the latest change of each key, so its size is bounded by the number of keys. It leaves out a
     * ticket that joined and left within these batches, because its key is never used again. It keeps the removal of an
     * entry, because the view may have an earlier entry under the same key.
     *
     * @param batches consecutive batches of one watch, at least one
     */
    public static WatchBatch merge(List<WatchBatch> batches) {
        WatchBatch first = batches.get(0);
        if (batches.size() == 1) {
            return first;
        }
        Map<Key, Change> latest = new LinkedHashMap<>();
        for (WatchBatch batch : batches) {
            for (Change change : batch.changes) {
                Change before = latest.remove(change.key());
                if (!(before instanceof Change.Joined && change instanceof Change.Left)) {
                    latest.put(change.key(), change);
                }
            }
        }
        if (first.initial) {
            // The view is still empty.
            latest.values().removeIf(change -> change instanceof Change.Removed || change instanceof Change.Left);
        }
        long revision = batches.get(batches.size() - 1).revision;
        return new WatchBatch(revision, first.initial, !first.initial, List.copyOf(latest.values()));
    }

    /** One difference between a watch's view before a batch and after it. */
    public sealed interface Change {

        /** Returns the key that changed. */
        Key key();

        /**
         * An entry that is new, or was modified, or was deleted and created again.
         *
         * @param entry the entry as it is now
         */
        record Put(Entry entry) implements Change {
            @Override
            public Key key() {
                return entry.key();
            }
        }

        /**
         * An entry that is gone. In a batch after a gap it may be one that came and went within the gap, so that the
         * view never had it.
         *
         * @param key its key
         * @param first if a watch with the scope {@link Watch.Scope#ENTRY} has seen a ticket leave, the first ticket
         *     that it left in the queue. It is empty if there is none, or if the backend does not know.
         */
        record Removed(Key key, Optional<QueueEntry> first) implements Change {

            /** Creates the change without a ticket. */
            public Removed(Key key) {
                this(key, Optional.empty());
            }

            @Override
            public String toString() {
                return Printable.describe(this);
            }
        }

        /**
         * A ticket that is in the queue now.
         *
         * @param place its key and name
         */
        record Joined(QueueEntry place) implements Change {
            @Override
            public Key key() {
                return place.key();
            }
        }

        /**
         * A ticket that has left the queue for good.
         *
         * @param place its key and name
         */
        record Left(QueueEntry place) implements Change {
            @Override
            public Key key() {
                return place.key();
            }
        }
    }
}
