package io.quorate.internal;

import java.lang.reflect.RecordComponent;
import java.util.Locale;
import java.util.StringJoiner;

/**
 * Makes foreign text safe for log lines, exception messages, status texts and alerts.
 *
 * <p>Names, values and reasons come from other applications and people. A line break in one of them could forge a log
 * line, and terminals obey control characters. {@link EscapingLogger} escapes every log event, and
 * {@code QuorateException} its message. Only exceptions of the JDK and records for display need a call to
 * {@link #printable(String)}.
 *
 * <p>It escapes control and format characters, which include the bidirectional and zero-width ones, separators of lines
 * and paragraphs, halves of surrogate pairs, private and unassigned characters, and letters without a shape. It does
 * not escape backslashes, so escaping a text twice changes nothing.
 */
public final class Printable {

    /** The greatest length of a text. */
    public static final int MAX_LENGTH = 4000;

    /** The greatest length of a value that a message quotes. */
    public static final int MAX_QUOTED = 120;

    private static final String SHAPELESS_LETTERS = "\u034f\u115f\u1160\u17b4\u17b5\u3164\uffa0";

    private Printable() {}

    /** Returns whether a character needs no escape. */
    public static boolean isPrintable(int codePoint) {
        if (codePoint >= ' ' && codePoint <= '~') {
            return true; // Nearly all texts are ASCII, and each exception checks its message.
        }
        return switch (Character.getType(codePoint)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SURROGATE,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED -> false;
            default -> SHAPELESS_LETTERS.indexOf(codePoint) < 0;
        };
    }

    /** Returns whether a text consists of printable characters. */
    public static boolean isPrintable(String text) {
        for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
            if (!isPrintable(text.codePointAt(i))) {
                return false;
            }
        }
        return true;
    }

    /** Escapes a text and cuts it after {@value #MAX_LENGTH} characters. */
    public static String printable(String text) {
        return printable(text, MAX_LENGTH);
    }

    /**
     * Escapes a text as in a Java string literal, and replaces the rest after the given number of characters by an
     * ellipsis.
     */
    public static String printable(String text, int maxLength) {
        if (text.length() <= maxLength && isPrintable(text)) {
            return text;
        }
        StringBuilder escaped = new StringBuilder();
        for (int i = 0; i < text.length(); ) {
            int codePoint = text.codePointAt(i);
            int length = Character.charCount(codePoint);
            int before = escaped.length();
            if (isPrintable(codePoint)) {
                escaped.appendCodePoint(codePoint);
            } else {
                text.substring(i, i + length)
                        .chars()
                        .forEach(c -> escaped.append("\\u").append(Integer.toHexString(0x10000 | c), 1, 5));
            }
            if (escaped.length() > maxLength) {
                escaped.setLength(before);
                return escaped.append('…').toString();
            }
            i += length;
        }
        return escaped.toString();
    }

    /** Returns the text that the generated {@code toString()} of a public record would return, but escaped. */
    public static String describe(Record record) {
        StringJoiner text = new StringJoiner(", ", record.getClass().getSimpleName() + "[", "]");
        for (RecordComponent component : record.getClass().getRecordComponents()) {
            try {
                text.add(component.getName() + "=" + component.getAccessor().invoke(record));
            } catch (ReflectiveOperationException e) {
                throw new IllegalArgumentException(record.getClass() + " is not public", e);
            }
        }
        return printable(text.toString(), Integer.MAX_VALUE);
    }

    /** Returns a constant as messages spell it, such as {@code half-open} for {@code HALF_OPEN}. */
    public static String nameOf(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
