package io.quorate.spi;

import static io.quorate.internal.TicketSyntax.ID_DIGITS;
import static io.quorate.internal.TicketSyntax.MAX_LABEL;
import static io.quorate.internal.TicketSyntax.SEQUENCE_CHARACTERS;
import static io.quorate.internal.TicketSyntax.consistsOf;

import io.quorate.ForAuthors;
import io.quorate.InvalidKeyException;
import io.quorate.Key;
import io.quorate.internal.TicketSyntax;
import java.util.Comparator;
import java.util.Optional;

/**
 * The last segment of a ticket's key: {@code label-id-sequence}.
 *
 * <p>The form is the same on every backend, so every client that lists a queue can read it. A segment of this form is
 * reserved for tickets: no commit may create it, and no queue may lie at or below it.
 *
 * @param label what kind of ticket it is; {@code [a-z0-9]{1,16}}
 * @param id 32 lower-case hexadecimal digits, most of them random, which the client chooses for each enqueue operation.
 *     They make the name unique for ever, even if the sequence restarts, and let an operation whose reply was lost find
 *     its own ticket.
 * @param sequence the place in the queue; see {@link #FIFO}
 */
@ForAuthors
public record TicketName(String label, String id, int sequence) {

    /**
     * Orders the tickets of one queue, first come first.
     *
     * <p>Sequence numbers are compared by their difference (serial number arithmetic, RFC 1982), because a 32-bit
     * sequence wraps around; tickets that exist at the same time are less than 2<sup>31</sup> apart. Only such tickets
     * may be compared: the sequence of a queue that was deleted restarts, and among its old and new tickets this is not
     * an order at all, since it is not transitive. The {@linkplain Ticket#revision() revision} orders those.
     */
    @SuppressWarnings("ComparatorMethodParameterNotUsed")
    public static final Comparator<TicketName> FIFO = (a, b) -> Integer.signum(a.sequence - b.sequence);

    /** The most characters that the segment of a ticket has, each of one byte. */
    public static final int MAX_LENGTH = MAX_LABEL + 1 + ID_DIGITS + 1 + SEQUENCE_CHARACTERS + 1;

    /** Checks the forms stated above. */
    public TicketName {
        checkLabel(label);
        if (id.length() != ID_DIGITS || !consistsOf('f', id, 0, ID_DIGITS)) {
            throw new IllegalArgumentException("a ticket id has 32 lower-case hexadecimal digits");
        }
    }

    /**
     * Refuses a label that a ticket cannot have.
     *
     * @throws IllegalArgumentException naming the form
     */
    public static void checkLabel(String label) {
        if (label.isEmpty() || label.length() > MAX_LABEL || !consistsOf('z', label, 0, label.length())) {
            throw new IllegalArgumentException("a ticket label has 1 to 16 characters out of a-z and 0-9");
        }
    }

    /** Returns whether a segment has the form of a ticket's name, which only tickets may have. */
    public static boolean isReserved(String segment) {
        return TicketSyntax.isTicket(segment);
    }

    /**
     * Refuses a key that cannot be created or used as a queue, because a segment of it has the form of a ticket's name:
     * it would read as a ticket of the queue above it.
     *
     * @throws InvalidKeyException naming the segment
     */
    public static void refuseReserved(Key key) {
        TicketSyntax.refuse(
                key.toString(), (problem, index) -> new InvalidKeyException(key.toString(), problem, index));
    }

    /** Reads a segment; empty if it is no ticket's name. */
    public static Optional<TicketName> parse(String segment) {
        if (!isReserved(segment)) {
            return Optional.empty();
        }
        int dash = segment.indexOf('-');
        int end = dash + 1 + ID_DIGITS;
        return Optional.of(new TicketName(
                segment.substring(0, dash),
                segment.substring(dash + 1, end),
                Integer.parseInt(segment.substring(end + 1))));
    }

    /**
     * Returns the segment. The sequence is padded to ten characters, as ZooKeeper writes it: ten digits, or the sign
     * and at least nine digits once the sequence has wrapped around.
     */
    @Override
    public String toString() {
        // Names are compared with keys all the time, and a formatter would cost more than the comparison.
        String sign = sequence < 0 ? "-" : "";
        String digits = Long.toString(Math.abs((long) sequence));
        int zeros = Math.max(0, SEQUENCE_CHARACTERS - sign.length() - digits.length());
        return label + "-" + id + "-" + sign + "0".repeat(zeros) + digits;
    }
}
