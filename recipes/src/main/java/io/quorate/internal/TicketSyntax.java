package io.quorate.internal;

import java.util.function.BiFunction;

/**
 * Recognizes the name of a ticket, which is an entry in a lock queue. The name consists of a label, an id and a
 * sequence number, separated by dashes. Ordinary keys must not have this form. The sequence is a signed 32-bit number
 * as ZooKeeper prints it, and is negative once it has wrapped around.
 */
public final class TicketSyntax {

    /** The most characters of a label. */
    public static final int MAX_LABEL = 16;

    /** The number of hexadecimal digits of an id. */
    public static final int ID_DIGITS = 32;

    /** The width to which a sequence number is padded. */
    public static final int SEQUENCE_CHARACTERS = 10;

    private static final int MIN_LENGTH = 1 + 1 + ID_DIGITS + 1 + SEQUENCE_CHARACTERS;

    private TicketSyntax() {}

    /**
     * Refuses a path that has a ticket's name as a segment.
     *
     * @param refusal creates the exception from the problem and the index of the segment in the path
     */
    public static void refuse(String path, BiFunction<String, Integer, RuntimeException> refusal) {
        for (int start = 1; path.length() - start >= MIN_LENGTH; ) {
            int slash = path.indexOf('/', start);
            int end = slash < 0 ? path.length() : slash;
            if (isTicket(path.substring(start, end))) {
                throw refusal.apply("a segment of this form is reserved for tickets", start);
            }
            start = end + 1;
        }
    }

    /** Returns whether a part of a text consists of digits and the letters from a to the given one. */
    public static boolean consistsOf(char lastLetter, String text, int start, int end) {
        for (int i = start; i < end; i++) {
            char c = text.charAt(i);
            if ((c < '0' || c > '9') && (c < 'a' || c > lastLetter)) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether a segment has the form of a ticket's name, which only tickets may have. */
    public static boolean isTicket(String segment) {
        int dash = segment.indexOf('-');
        int end = dash + 1 + ID_DIGITS;
        return dash >= 1
                && dash <= MAX_LABEL
                && segment.startsWith("-", end)
                && consistsOf('z', segment, 0, dash)
                && consistsOf('f', segment, dash + 1, end)
                && isSequence(segment, end + 1);
    }

    private static boolean isSequence(String name, int start) {
        boolean negative = start < name.length() && name.charAt(start) == '-';
        int digits = negative ? start + 1 : start;
        int count = name.length() - digits;
        // The width includes the sign: a negative number has nine digits unless it needs ten.
        if (count != SEQUENCE_CHARACTERS && !(negative && count == SEQUENCE_CHARACTERS - 1)) {
            return false;
        }
        long sequence = 0;
        for (int i = digits; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c < '0' || c > '9') {
                return false;
            }
            sequence = sequence * 10 + c - '0';
        }
        if (!negative) {
            return sequence <= Integer.MAX_VALUE;
        }
        long least = count == SEQUENCE_CHARACTERS ? 1_000_000_000 : 1;
        return sequence >= least && sequence <= -(long) Integer.MIN_VALUE;
    }
}
