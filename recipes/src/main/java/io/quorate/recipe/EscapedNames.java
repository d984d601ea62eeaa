package io.quorate.recipe;

import io.quorate.Bytes;
import io.quorate.Key;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Writes any string as one segment of a key. {@link RecipeKeys} uses it for a recipe name that is not <i>plain</i>,
 * because it breaks the grammar of keys or is too long. The form is stored, so it must not depend on the release or on
 * the JDK's version of Unicode.
 *
 * <p>A character that a segment cannot have becomes {@code %} and four hexadecimal digits. A string that is too long is
 * first abbreviated to its beginning and its SHA-256. The abbreviation contains {@code //}, so it is no plain name, and
 * tools can use it in place of the string.
 */
final class EscapedNames {

    /** Ends each escaped name. The key of a plain name never ends so, because it has {@code ~0} for each {@code ~}. */
    private static final String MARK = "~2";

    private static final int KEPT_CHARACTERS = 32;
    private static final Pattern ESCAPE = Pattern.compile("%([0-9a-f]{4})");

    private EscapedNames() {}

    static String segmentOf(String name) {
        if (name.length() <= Key.MAX_SEGMENT_BYTES) {
            String segment = escape(name);
            if (Bytes.utf8(segment).size() <= Key.MAX_SEGMENT_BYTES) {
                return segment;
            }
        }
        return escape(abbreviate(name));
    }

    /** Returns the name or its abbreviation; empty if the segment is not an escaped name. */
    static Optional<String> nameOf(String segment) {
        if (!segment.endsWith(MARK)) {
            return Optional.empty();
        }
        String name = ESCAPE.matcher(segment.substring(0, segment.length() - MARK.length()))
                .replaceAll(
                        found -> Matcher.quoteReplacement(Character.toString(HexFormat.fromHexDigits(found.group(1)))));
        return !name.isEmpty() && escape(name).equals(segment) ? Optional.of(name) : Optional.empty();
    }

    private static String escape(String name) {
        StringBuilder segment = new StringBuilder();
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (isPlain(c) && "/%~".indexOf(c) < 0) {
                segment.append(c);
            } else {
                segment.append('%').append(HexFormat.of().toHexDigits(c));
            }
        }
        return segment + MARK;
    }

    private static boolean isPlain(int c) {
        return !Character.isISOControl(c) && c < Character.MIN_SURROGATE;
    }

    private static String abbreviate(String name) {
        StringBuilder beginning = new StringBuilder();
        name.chars().limit(KEPT_CHARACTERS).forEach(c -> beginning.append(isPlain(c) ? (char) c : '_'));
        // A charset would replace all unpaired surrogates by the same character.
        ByteBuffer units = ByteBuffer.allocate(name.length() * Character.BYTES);
        units.asCharBuffer().put(name);
        try {
            return beginning + "...//"
                    + HexFormat.of()
                            .formatHex(MessageDigest.getInstance("SHA-256").digest(units.array()));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
