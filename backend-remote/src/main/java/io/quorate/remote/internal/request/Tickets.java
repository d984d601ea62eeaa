package io.quorate.remote.internal.request;

import io.quorate.InvalidKeyException;
import io.quorate.Key;
import io.quorate.spi.QueueEntry;
import io.quorate.spi.TicketName;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** Names tickets, and reads the tickets of a queue from the names of its children. */
public final class Tickets {

    /** Sorts tickets by their position in the queue. */
    public static final Comparator<QueueEntry> IN_ORDER = Comparator.comparing(QueueEntry::name, TicketName.FIFO);

    /**
     * The largest number that determines a ticket's position. ZooKeeper's counter has 32 bits, and at its end a server
     * assigns the same number again and again. A client that receives a larger number than this one must make the queue
     * count from the start. The numbers in between are for clients that try this while the queue still has tickets.
     */
    public static final int LAST_SEQUENCE = Integer.MAX_VALUE - (1 << 20);

    private static final HexFormat HEX = HexFormat.of();

    private Tickets() {}

    /**
     * Returns a new ticket id: the number of the session and 64 random bits.
     *
     * <p>An ensemble never uses the number of a session twice, so that names can only collide within one session. The
     * name shows the owner, by which a watch recognizes that one transaction may have removed several tickets; see
     * {@code QueueWatch}.
     */
    public static String newId(long session) {
        return HEX.toHexDigits(session)
                + HEX.toHexDigits(ThreadLocalRandom.current().nextLong());
    }

    /** Returns the part of a ticket's id that identifies its owner. */
    public static String owner(TicketName name) {
        return name.id().substring(0, 16);
    }

    /** Returns whether the number of a ticket does not determine its position. */
    public static boolean isBeyondLast(TicketName name) {
        return name.sequence() > LAST_SEQUENCE || name.sequence() < 0;
    }

    /**
     * Returns a child of a queue that is neither a ticket nor a note of a recipe. The names of notes begin with a
     * tilde.
     */
    public static Optional<String> foreign(Key queue, List<String> children) {
        return children.stream()
                .filter(child -> !child.startsWith("~") && ticket(queue, child).isEmpty())
                .findFirst();
    }

    /** Returns a child of a queue as a ticket; empty if it is something else. */
    public static Optional<QueueEntry> ticket(Key queue, String child) {
        try {
            return TicketName.parse(child).map(name -> new QueueEntry(queue.child(child), name));
        } catch (InvalidKeyException tooLong) {
            // A client with another namespace can use a queue that is too long or too deep for this one.
            return Optional.empty();
        }
    }

    /** Returns the tickets among the children of a queue, in order. */
    public static List<QueueEntry> tickets(Key queue, List<String> children) {
        return children.stream()
                .flatMap(child -> ticket(queue, child).stream())
                .sorted(IN_ORDER)
                .toList();
    }
}
