package io.quorate.spi;

import static io.quorate.internal.Printable.printable;

import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.internal.Printable;

/**
 * A ticket in a queue, as all clients see it. A ticket is the entry of one holder or waiter, and ends with its session.
 *
 * @param key the ticket's key, unique for ever
 * @param name the last segment of the key, taken apart
 */
@ForAuthors
public record QueueEntry(Key key, TicketName name) {

    /** Checks that the name belongs to the key. */
    public QueueEntry {
        if (!key.name().equals(name.toString())) {
            throw new IllegalArgumentException(printable(key + " does not end with " + name));
        }
    }

    /** Returns the label that was given to {@link Session#enqueue}. */
    public String label() {
        return name.label();
    }

    /** Compares the keys, which contain the names. */
    @Override
    public boolean equals(Object other) {
        return other instanceof QueueEntry that && key.equals(that.key);
    }

    @Override
    public int hashCode() {
        return key.hashCode();
    }

    @Override
    public String toString() {
        return Printable.describe(this);
    }
}
