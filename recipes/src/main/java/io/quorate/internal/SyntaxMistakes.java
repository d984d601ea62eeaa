package io.quorate.internal;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names the usual causes for which a parser refuses YAML or JSON. The parser's own message cannot be shown, because it
 * may repeat a secret.
 *
 * <p>Each result is empty, or is a clause to append to the report of the parser's failure. It repeats no value.
 */
public final class SyntaxMistakes {

    private static final Pattern INDENTING_TAB = Pattern.compile("(?m)^ *+\\t[ \\t]*+\\S");
    private static final String YAML_KEY = "(?:[^\\s#:]|:(?=\\S)| (?!#))++:";
    private static final String QUOTED = "(?:\"[^\"\\n]*+\"|'[^'\\n]*+')";

    /** Matches a tab after a key as group 1, or one after a dash, after a quoted value, or on an empty line. */
    private static final Pattern SEPARATING_TAB =
            Pattern.compile("(?m)^ *+(?:- ++)*+(?:(" + YAML_KEY + ")|-|(?:" + YAML_KEY + " ++)?" + QUOTED + ")? *+\\t");

    /** Matches the start of a line up to a quoted scalar, or up to the end of the header of a block scalar. */
    private static final Pattern SCALAR = Pattern.compile("(?m)^(?<lead> *+(?:- ++)*+)(?<key>" + YAML_KEY + " ++)??"
            + "(?:[!&]\\S*+ ++)*+(?:\"(?:[^\"\\\\]|\\\\(?s:.))*+\"(?!:)|'(?:[^']|'')*+'(?!:)"
            + "|(?<block>[|>])[-+]?(?<indent>[1-9])?[-+]?(?: ++#.*+| *+)$)");

    private static final Pattern NON_BLANK_LINE = Pattern.compile("(?m)^ *+(?=.)");

    private static final Pattern BEGINS_AS_JSON = Pattern.compile("\\s*+[{\\[/]");

    /** Matches a string, so that the search skips it, or the start of a comment as group 1. */
    private static final String STRING_OR = "\"(?:[^\"\\\\\\n]|\\\\.)*+\"?|";

    private static final Pattern COMMENT_IN_JSON = Pattern.compile(STRING_OR + "(//|/\\*|#)");
    private static final Pattern COMMENT_IN_YAML = Pattern.compile(STRING_OR + "(?<!\\S)(//|/\\*)");

    private SyntaxMistakes() {}

    /** Explains why a JSON parser has refused a document. */
    public static String ofJson(String text) {
        return clause(encoding(text).or(() -> comment(text, COMMENT_IN_JSON)));
    }

    /** Explains why a YAML parser has refused a document, which may be JSON. */
    public static String ofYaml(String text) {
        boolean isJson = BEGINS_AS_JSON.matcher(text).lookingAt();
        String structure = withoutTabsInScalars(text);
        return clause(encoding(text)
                .or(() -> isJson ? comment(text, COMMENT_IN_YAML) : Optional.empty())
                .or(() -> tab(structure))
                .or(() -> isJson ? Optional.empty() : separatingTab(structure)));
    }

    /**
     * Refuses a string that contains undecoded UTF-16.
     *
     * @throws IllegalArgumentException with a message that completes a sentence that names the file
     */
    public static void requireOneEncoding(String text) {
        Optional<String> mistake = encoding(text);
        if (mistake.isPresent()) {
            throw new IllegalArgumentException("is not UTF-8" + clause(mistake));
        }
    }

    private static String clause(Optional<String> mistake) {
        return mistake.map(cause -> ": " + cause).orElse("");
    }

    /** In UTF-16, each ASCII character has a zero byte. */
    private static Optional<String> encoding(String text) {
        int zero = text.indexOf('\0');
        return zero < 0
                ? Optional.empty()
                : Optional.of(line(text, zero) + " has NUL characters, as in the UTF-16 that PowerShell's >> appends;"
                        + " write the lines from there again, and save the file as UTF-8");
    }

    private static Optional<String> comment(String text, Pattern pattern) {
        Matcher found = pattern.matcher(text);
        while (found.find()) {
            if (found.start(1) >= 0) {
                return Optional.of(line(text, found.start()) + " has a comment, which JSON does not allow; remove it");
            }
        }
        return Optional.empty();
    }

    /** Replaces the tabs inside quoted scalars and block scalars, where YAML allows them. */
    private static String withoutTabsInScalars(String text) {
        StringBuilder result = new StringBuilder();
        Matcher scalar = SCALAR.matcher(text);
        while (scalar.find(result.length())) {
            int end = scalar.group("block") == null ? scalar.end() : endOfBlock(text, scalar);
            result.append(text, result.length(), scalar.start());
            result.append(text.substring(scalar.start(), end).replace('\t', '_'));
        }
        return result.append(text, result.length(), text.length()).toString();
    }

    /** Returns the start of the first line after a header that is indented less than the content of its block. */
    private static int endOfBlock(String text, Matcher header) {
        String lead = header.group("lead");
        int parentIndent = header.group("key") == null ? lead.lastIndexOf('-') : lead.length();
        int indent = header.group("indent") == null ? -1 : parentIndent + Integer.parseInt(header.group("indent"));
        Matcher line = NON_BLANK_LINE.matcher(text).region(header.end(), text.length());
        while (line.find()) {
            int spaces = line.end() - line.start();
            if (indent < 0) {
                indent = Math.max(spaces, parentIndent + 1);
            }
            if (spaces < indent) {
                return line.start();
            }
        }
        return text.length();
    }

    private static Optional<String> tab(String text) {
        Matcher found = INDENTING_TAB.matcher(text);
        return found.find()
                ? Optional.of(line(text, found.start()) + " is indented with a tab; YAML needs spaces")
                : Optional.empty();
    }

    private static Optional<String> separatingTab(String text) {
        Matcher found = SEPARATING_TAB.matcher(text);
        if (!found.find()) {
            return Optional.empty();
        }
        String place = found.start(1) >= 0 ? " after a colon" : "";
        return Optional.of(line(text, found.start()) + " has a tab" + place + "; YAML needs spaces");
    }

    private static String line(String text, int index) {
        return "line " + text.substring(0, index + 1).lines().count();
    }
}
