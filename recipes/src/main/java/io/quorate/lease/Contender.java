package io.quorate.lease;

import static io.quorate.internal.Printable.printable;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.internal.Printable;
import io.quorate.spi.TicketName;
import java.time.Instant;
import java.util.Optional;

/**
 * A client that holds a lock, a semaphore or a leadership, or waits for it.
 *
 * @param owner the client's {@linkplain io.quorate.Quorate.Builder#ownerName owner name}
 * @param session the client's session
 * @param token the fencing token, which increases in the order of the queue; a leader's token is also called its
 *     <i>term</i>
 * @param since when the client joined the queue, by the backend's wall clock; use it only for display
 * @param mode whether the client holds the lock alone or shares it
 * @param permits how many permits of a semaphore the client holds or waits for; 1 for other recipes
 * @param address the address that a candidate for leadership has announced, if any
 * @param ticket the key of the client's <i>ticket</i>, the entry in the backend that marks its place in the queue
 */
public record Contender(
        String owner,
        SessionId session,
        long token,
        Instant since,
        Mode mode,
        int permits,
        Optional<String> address,
        Key ticket) {

    /** Escapes unprintable characters in the owner name and the address, so that you can log them safely. */
    public Contender {
        owner = printable(owner);
        address = address.map(text -> printable(text));
    }

    /** Creates a contender from its entry in the queue of an exclusive lock or a leader election. */
    public static Contender of(Entry ticket) {
        return of(ticket, Mode.EXCLUSIVE, 1);
    }

    /** Reads a ticket, with the mode and the permits that its label states. */
    static Contender of(Entry ticket, Mode mode, int permits) {
        TicketNote note = TicketNote.of(ticket.value());
        SessionId session = ticket.owner();
        return new Contender(
                note.owner(),
                session == null ? new SessionId(0) : session,
                ticket.createRevision(),
                ticket.createdAt(),
                note.isShared() ? Mode.SHARED : mode,
                permits,
                note.field(TicketNote.ADDRESS),
                ticket.key());
    }

    /**
     * Returns the {@linkplain WaitQueue#withLabel label} with which the recipe marked this contender's entry in the
     * queue, or an empty string if the entry has no label. For example, a read-write lock uses labels to tell readers
     * from writers.
     */
    public String label() {
        return TicketName.parse(ticket.name()).map(TicketName::label).orElse("");
    }

    /** Whether a holder has the lock alone or shares it. */
    public enum Mode {
        /** The holder excludes all other contenders. */
        EXCLUSIVE,
        /**
         * The holder can have the lock together with other {@code SHARED} holders, but not with an {@code EXCLUSIVE}
         * one.
         */
        SHARED
    }

    @Override
    public String toString() {
        return Printable.describe(this);
    }
}
