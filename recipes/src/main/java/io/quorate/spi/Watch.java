package io.quorate.spi;

import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.Subscription;

/** The handle of an open watch, as {@link Session#watch} returns it. Closing it stops the batches to its listener. */
@ForAuthors
public interface Watch extends Subscription {

    /** Returns the key that was given. */
    Key key();

    /** Returns the scope that was given. */
    Scope scope();

    /** The entries that a watch observes, relative to its key. */
    public enum Scope {
        /**
         * The one entry: batches carry {@link WatchBatch.Change.Put} and {@link WatchBatch.Change.Removed} of the key
         * itself.
         */
        ENTRY,
        /**
         * The key and everything below it: batches carry {@link WatchBatch.Change.Put} and
         * {@link WatchBatch.Change.Removed}.
         */
        SUBTREE,
        /**
         * The tickets of a queue: batches carry {@link WatchBatch.Change.Joined} and {@link WatchBatch.Change.Left},
         * and no values.
         */
        QUEUE
    }
}
