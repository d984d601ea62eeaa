package io.quorate.embedded;

import io.quorate.internal.PropertiesFile;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds the habits of shells and other file formats that would become part of a member's setting: quotes, a comment
 * after the value, and single backslashes. Each result completes a sentence about the key, and repeats no value.
 */
final class SettingMistakes {

    private static final Set<String> PATHS = Set.of(
            "directory", "backup.directory", "key.file", "tls.directory", "tls.certificate", "tls.key", "tls.trusted");
    private static final Pattern COMMENT = Pattern.compile("\\A#|\\s(#|//)");
    private static final Pattern QUOTE = Pattern.compile("[\"'\u2018\u201C]");
    private static final Pattern INVISIBLE_END = Pattern.compile("\\A[\\p{Z}\\p{Cf}]|[\\p{Z}\\p{Cf}]\\z");
    private static final Pattern CONTROL = Pattern.compile("[\\t\\n\\r\\f]");
    private static final Pattern CONTROL_ESCAPE = Pattern.compile("\\\\[tnrf]");

    private SettingMistakes() {}

    /** Checks a line of a member's file, in which a backslash makes a quote or a {@code #} part of the value. */
    static Optional<String> of(PropertiesFile.Line line) {
        if (line.isStored()) {
            return Optional.empty();
        }
        return strayCharacters(line.typedValue())
                .map(mistake -> mistake + ". If the character belongs to the value, write it as \\#, \\\" or \\uXXXX")
                .or(line::backslashMistake)
                .or(() -> controlCharacter(line.typedValue().replace("\\\\", ""), CONTROL_ESCAPE));
    }

    /** Checks a path from a variable or a framework. Other values have no escapes there, so they stay as they are. */
    static Optional<String> of(String key, String value) {
        return PATHS.contains(key)
                ? strayCharacters(value)
                        .map(mistake -> mistake + ". If the character belongs to the path, set the path in a member's"
                                + " properties file, and escape the character")
                        .or(() -> controlCharacter(value, CONTROL))
                : Optional.empty();
    }

    private static Optional<String> strayCharacters(String typed) {
        if (INVISIBLE_END.matcher(typed.strip()).find()) {
            return Optional.of("has a no-break space or another invisible character at one end; remove it");
        }
        if (QUOTE.matcher(typed).lookingAt()) {
            return Optional.of("has quotes, which would be part of the value; remove them");
        }
        return COMMENT.matcher(typed).find()
                ? Optional.of("has a comment, which would be part of the value; move it to a line of its own")
                : Optional.empty();
    }

    private static Optional<String> controlCharacter(String text, Pattern pattern) {
        return pattern.matcher(text).find()
                ? Optional.of("has a tab or a line break, which a properties file makes of a single backslash"
                        + " before t, n, r or f; write each backslash as \\\\, or use /")
                : Optional.empty();
    }
}
