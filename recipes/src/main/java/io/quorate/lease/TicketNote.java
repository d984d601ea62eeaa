package io.quorate.lease;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.SessionId;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The value of a ticket: the name of its owner, and notes behind it. A NUL separates them, which no owner name
 * contains.
 *
 * @param owner the name of the owner
 * @param address the address that a candidate for leadership announces
 * @param sharing whether the ticket shares its turn though its label says that it does not
 */
public record TicketNote(String owner, Optional<String> address, boolean sharing) {

    private static final String SEPARATOR = "\0";
    private static final String ADDRESS = "at ";
    private static final String SHARING = "shared";

    /** Reads the value of a ticket. */
    public static TicketNote of(@Nullable Bytes value) {
        if (value == null) {
            return new TicketNote("(unknown)", Optional.empty(), false);
        }
        List<String> parts = Arrays.asList(value.utf8().split(SEPARATOR, -1));
        List<String> notes = parts.subList(1, parts.size());
        Optional<String> address = notes.stream()
                .filter(note -> note.startsWith(ADDRESS))
                .map(note -> note.substring(ADDRESS.length()))
                .findFirst();
        return new TicketNote(parts.get(0), address, notes.contains(SHARING));
    }

    /** Returns the value of a ticket that shares its turn from now on. */
    public static Bytes sharing(Bytes owner) {
        return new TicketNote(owner.utf8(), Optional.empty(), true).toBytes();
    }

    /** Returns the value of a ticket with this note. */
    public Bytes toBytes() {
        return Bytes.utf8(owner
                + address.map(text -> SEPARATOR + ADDRESS + text).orElse("")
                + (sharing ? SEPARATOR + SHARING : ""));
    }

    /**
     * Returns what a ticket says about its owner.
     *
     * @param mode the mode that its label states
     * @param permits how many permits it takes
     */
    public static Contender contender(Entry ticket, Contender.Mode mode, int permits) {
        TicketNote note = of(ticket.value());
        SessionId session = ticket.owner();
        return new Contender(
                note.owner,
                session == null ? new SessionId(0) : session,
                ticket.createRevision(),
                ticket.createdAt(),
                note.sharing ? Contender.Mode.SHARED : mode,
                permits,
                note.address,
                ticket.key());
    }
}
