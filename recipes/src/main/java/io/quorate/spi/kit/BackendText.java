package io.quorate.spi.kit;

import io.quorate.ForAuthors;
import io.quorate.internal.Durations;
import io.quorate.internal.EscapingLogger;
import io.quorate.internal.PlainText;
import io.quorate.internal.Printable;
import java.time.DateTimeException;
import java.time.Duration;
import org.slf4j.Logger;

/**
 * Gives the authors of backends and recipes Quorate's helpers for reading and escaping text, logging and durations.
 *
 * <p>Keys, names and the messages of a server are foreign text. A line break in one of them could forge a log line.
 * {@link io.quorate.QuorateException} escapes its own message.
 */
@ForAuthors
public final class BackendText {

    private BackendText() {}

    /** Returns a logger that escapes foreign text in all its events. */
    public static Logger logger(Class<?> type) {
        return EscapingLogger.of(type);
    }

    /** Escapes control characters and invisible ones, and cuts the text after 4,000 characters. */
    public static String printable(String text) {
        return Printable.printable(text);
    }

    /** Returns whether a string has no character that {@link #printable} would escape. */
    public static boolean isPrintable(String text) {
        return Printable.isPrintable(text);
    }

    /** Returns the text for the {@code toString()} of a public record, with foreign text escaped. */
    public static String describe(Record value) {
        return Printable.describe(value);
    }

    /**
     * Reads the content of a text file: UTF-8, or UTF-16 if it begins with a byte order mark. The mark is removed.
     *
     * @throws IllegalArgumentException if the content is malformed. The message completes a sentence that names the
     *     file, and does not repeat the content
     */
    public static String decode(byte[] file) {
        return PlainText.decode(file);
    }

    /**
     * Reads a duration such as {@code 250ms}, {@code 5s}, {@code 2m} or {@code PT5S}.
     *
     * @param what the name of the setting, for the message
     * @throws IllegalArgumentException if the text has none of these forms. The message does not repeat the text
     */
    public static Duration duration(String what, String text) {
        try {
            return Durations.parse(text);
        } catch (DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException(printable(what + " must be a duration such as 500ms, 5s or 2m"));
        }
    }

    /** Formats a duration for a message, such as {@code 1.5 s} or {@code 5 min}. {@link #logger} does so itself. */
    public static String format(Duration duration) {
        return Durations.format(duration);
    }
}
