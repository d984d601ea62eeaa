package io.quorate.internal;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads text as editors save it: UTF-8, or UTF-16 if it begins with a byte order mark. The mark is not part of the
 * text.
 *
 * <p>The marks of UTF-16 are not valid UTF-8, so the encoding is never ambiguous.
 */
public final class PlainText {

    private static final String MARK = "\uFEFF";

    /** The mark of UTF-8 in a file that was read as ISO 8859-1. */
    private static final String MISREAD_MARK = "\u00EF\u00BB\u00BF";

    /** Half of a surrogate pair, which no valid input contains by itself. */
    static final char MALFORMED = 0xDC00;

    private PlainText() {}

    /** Returns a text in which each malformed part is a lone {@link #MALFORMED}. */
    static String withMalformedParts(byte[] bytes) {
        try {
            return withoutMark(charsetOf(bytes)
                    .newDecoder()
                    .onMalformedInput(CodingErrorAction.REPLACE)
                    .replaceWith(String.valueOf(MALFORMED))
                    .decode(ByteBuffer.wrap(bytes))
                    .toString());
        } catch (CharacterCodingException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns a text. Malformed parts become U+FFFD. */
    public static String of(byte[] bytes) {
        return withoutMark(new String(bytes, charsetOf(bytes)));
    }

    /**
     * Returns a text.
     *
     * @throws IllegalArgumentException if it is malformed; the message completes a sentence that names the source
     */
    public static String decode(byte[] bytes) {
        try {
            return withoutMark(
                    charsetOf(bytes).newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("is not UTF-8; save it in that encoding", e);
        }
    }

    /**
     * Returns a document in UTF-8 without a mark. Returns other bytes unchanged, because they may be a binary format.
     */
    public static byte[] document(byte[] bytes) {
        boolean isMarked = !charsetOf(bytes).equals(StandardCharsets.UTF_8)
                || (bytes.length >= 3 && bytes[0] == (byte) 0xEF && bytes[1] == (byte) 0xBB && bytes[2] == (byte) 0xBF);
        return isMarked ? of(bytes).getBytes(StandardCharsets.UTF_8) : bytes;
    }

    /**
     * Returns loaded properties without the byte order mark, which {@link java.util.Properties} takes for the beginning
     * of the first key. If the file begins with a comment or an empty line, the mark makes a key of it, which is
     * removed.
     */
    public static Map<String, String> properties(Map<String, String> loaded) {
        Map<String, String> all = new TreeMap<>();
        loaded.forEach((name, value) -> {
            String key = withoutMark(name);
            boolean isKey = key.equals(name) || !(key.isEmpty() || key.startsWith("#") || key.startsWith("!"));
            if (isKey) {
                all.put(key, value);
            }
        });
        return all;
    }

    private static Charset charsetOf(byte[] bytes) {
        boolean isUtf16 = bytes.length >= 2
                && ((bytes[0] == (byte) 0xFE && bytes[1] == (byte) 0xFF)
                        || (bytes[0] == (byte) 0xFF && bytes[1] == (byte) 0xFE));
        return isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    }

    /** Removes the byte order mark from a string that other code has decoded, such as a variable. */
    public static String withoutMark(String text) {
        if (text.startsWith(MARK)) {
            return text.substring(MARK.length());
        }
        return text.startsWith(MISREAD_MARK) ? text.substring(MISREAD_MARK.length()) : text;
    }
}
