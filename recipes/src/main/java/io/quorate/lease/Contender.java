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
 * @param owner the owner name of its session
 * @param session its session
 * @param token its fencing token, which increases in the order of the queue; for a leader the term
 * @param since when it joined the queue, by the backend's wall clock; for display
 * @param mode which other contenders it excludes
 * @param permits how many permits of a semaphore it holds or waits for; 1 for everything else
 * @param address the address that a candidate for leadership has announced, if any
 * @param ticket the key of its ticket in the backend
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

    /** Escapes foreign text in the owner name and the address. */
    public Contender {
        owner = printable(owner);
        address = address.map(text -> printable(text));
    }

    /** Reads a ticket that excludes all others, such as that of a lock or a leadership. */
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

    /** Returns the {@linkplain WaitQueue#withLabel label} of the ticket, or the empty text if its key has none. */
    public String label() {
        return TicketName.parse(ticket.name()).map(TicketName::label).orElse("");
    }

    /** Which other contenders a holder excludes. */
    public enum Mode {
        /** All others. */
        EXCLUSIVE,
        /** Only exclusive ones. Several that share can hold at the same time. */
        SHARED
    }

    @Override
    public String toString() {
        return Printable.describe(this);
    }
}
