package io.quorate.spi;

import io.quorate.ForAuthors;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.internal.Printable;
import java.util.List;

/**
 * A session's own ticket: the entry that it has appended to a queue, such as that of a lock. It corresponds to an
 * ephemeral sequential node in ZooKeeper.
 *
 * @param queue the key of the queue
 * @param place the ticket's key and name
 * @param revision the revision at which the ticket was created: the fencing token. It is greater than that of every
 *     earlier ticket of the queue.
 * @param owner the session that owns the ticket and with which it vanishes
 * @param ahead the tickets ahead when this one was created, in their order. No ticket can get ahead later, so this list
 *     only shrinks. If the connection was lost before the ticket arrived, the list may contain only those that still
 *     exist. The ticket itself may have been deleted before the others left, so read it before you rely on the list.
 */
@ForAuthors
public record Ticket(Key queue, QueueEntry place, long revision, SessionId owner, List<QueueEntry> ahead) {

    /** Copies the list. */
    public Ticket {
        ahead = List.copyOf(ahead);
    }

    /** Returns the ticket's key. */
    public Key key() {
        return place.key();
    }

    /** Returns a guard that holds while the ticket exists. */
    public Guard guard() {
        return new Guard.HeldBy(key(), revision);
    }

    @Override
    public String toString() {
        return Printable.describe(this);
    }
}
