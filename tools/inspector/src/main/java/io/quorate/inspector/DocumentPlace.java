package io.quorate.inspector;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Describes a position in a JSON or YAML document by its key and its line. It never quotes a value, which may be a
 * secret, so it names only the line if it finds no key.
 */
final class DocumentPlace {

    /** A string cannot contain this pattern, because its quotes are escaped. */
    private static final Pattern JSON_KEY = Pattern.compile("[{,]\\s*+\"([^\"\\\\]{1,128}+)\"\\s*+:");

    /** The groups are the indentation, the key, and the first character of a value on the same line, if any. */
    private static final Pattern YAML_KEY = Pattern.compile(
            "([ -]*+)[\"']?+([\\p{L}\\p{N}_./-]{1,128}+)[\"']?+ *+:(?!\\S)\\s*+(?:&\\S++\\s*+)?+([^#]?)");

    private DocumentPlace() {}

    /** Returns a phrase such as {@code the key tokenTtlSeconds in line 3}, or {@code line 3}. */
    static String describe(String document, int position) {
        long line = document.chars().limit(position).filter(c -> c == '\n').count() + 1;
        String text = document.replace("\uFEFF", "");
        Optional<String> key = text.stripLeading().startsWith("{") ? jsonKey(document, position) : yamlKey(text, line);
        return key.map(name -> "the key " + name + " in ").orElse("") + "line " + line;
    }

    private static Optional<String> jsonKey(String document, int position) {
        return JSON_KEY.matcher(document)
                .results()
                .takeWhile(key -> key.start(1) <= position)
                .reduce((earlier, later) -> later)
                .map(key -> key.group(1));
    }

    private static Optional<String> yamlKey(String document, long lineNumber) {
        Optional<String> key = Optional.empty();
        // A line that is indented further than this continues a value, even if it looks like a key.
        int valueIndentation = Integer.MAX_VALUE;
        for (String line :
                Pattern.compile("\n").splitAsStream(document).limit(lineNumber).toList()) {
            int indentation = line.length() - line.stripLeading().length();
            if (line.isBlank() || indentation > valueIndentation) {
                continue;
            }
            Matcher entry = YAML_KEY.matcher(line);
            if (entry.lookingAt()) {
                key = Optional.of(entry.group(2));
                valueIndentation = entry.group(3).isEmpty() ? Integer.MAX_VALUE : entry.end(1);
            } else {
                key = Optional.empty();
                valueIndentation = line.stripLeading().startsWith("#") ? Integer.MAX_VALUE : indentation;
            }
        }
        return key;
    }
}
