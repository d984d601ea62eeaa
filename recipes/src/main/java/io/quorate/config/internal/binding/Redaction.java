package io.quorate.config.internal.binding;

import io.quorate.config.ConfigEntries;
import io.quorate.internal.PlainText;
import io.quorate.internal.Printable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Removes the values of a configuration from the reasons why it was refused.
 *
 * <p>Reasons appear in logs, in the backend and in the inspector, and any value may be a secret. Quorate's own codecs
 * repeat no value, but the exceptions of the JDK do, and the user's code passes them on. So this class masks each
 * value, each element of a list, and each text that follows a key in a document. It cannot recognize a part of a value.
 */
final class Redaction {

    private static final String MASK = "***";

    /** Shorter values occur in messages by chance. */
    private static final int SHORTEST = 5;

    /** Values that are long enough to be masked, but are ordinary words of messages. */
    private static final Set<String> NO_SECRETS = Set.of("false");

    /** An element of a list, or the text after a key or a dash on a line of a document. */
    private static final Pattern PLAIN = Pattern.compile("(?m)(?:^|,)([^,\\r\\n]++)(?=,)|(?:[,=]|: |- )([^,\\r\\n]++)");

    /** A text in quotes. It is a key if a colon follows. */
    private static final Pattern QUOTED = Pattern.compile("([\"'])([^\"'\\r\\n]*+)\\1(\\s*+:)?");

    private Redaction() {}

    /** Returns the reasons with a mask in the place of each value. */
    static List<String> apply(List<String> reasons, ConfigEntries entries) {
        List<String> values = new ArrayList<>();
        entries.asMap().values().forEach(value -> collect(PlainText.of(value.toByteArray()), values));
        List<String> secrets = values.stream()
                .map(String::strip)
                .filter(value -> value.length() >= SHORTEST && !NO_SECRETS.contains(value))
                .map(Printable::printable)
                .distinct()
                .toList();
        return reasons.stream().map(reason -> mask(reason, secrets)).toList();
    }

    private static void collect(String value, List<String> values) {
        values.add(value);
        for (Matcher plain = PLAIN.matcher(value); plain.find(); ) {
            values.add(plain.group(plain.group(1) == null ? 2 : 1));
        }
        for (Matcher quoted = QUOTED.matcher(value); quoted.find(); ) {
            if (quoted.group(3) == null) {
                values.add(quoted.group(2));
            }
        }
    }

    private static String mask(String reason, List<String> secrets) {
        BitSet hidden = new BitSet();
        for (String secret : secrets) {
            hideAbbreviated(reason, secret, hidden);
            for (int at = reason.indexOf(secret); at >= 0; at = reason.indexOf(secret, at + 1)) {
                int end = at + secret.length();
                if (!isInsideWord(reason, at) && !isInsideWord(reason, end)) {
                    hidden.set(at, end);
                }
            }
        }
        StringBuilder masked = new StringBuilder();
        int shown = 0;
        for (int at = hidden.nextSetBit(0); at >= 0; at = hidden.nextSetBit(shown)) {
            masked.append(reason, shown, at).append(MASK);
            shown = hidden.nextClearBit(at);
        }
        return masked.append(reason, shown, reason.length()).toString();
    }

    /** A long reason arrives abbreviated, so it may end with the beginning of a value. */
    private static void hideAbbreviated(String reason, String secret, BitSet hidden) {
        if (reason.endsWith("…")) {
            int end = reason.length() - 1;
            for (int length = SHORTEST; length < secret.length(); length++) {
                if (reason.regionMatches(end - length, secret, 0, length)) {
                    hidden.set(end - length, end);
                }
            }
        }
    }

    private static boolean isInsideWord(String text, int position) {
        return position > 0
                && position < text.length()
                && Character.isLetterOrDigit(text.charAt(position - 1))
                && Character.isLetterOrDigit(text.charAt(position));
    }
}
