package io.quorate.config.jackson;

import io.quorate.config.InvalidConfigException;
import io.quorate.config.internal.binding.TextValue;
import io.quorate.config.internal.binding.TextValue.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Collects the values of one document from the tokens of Jackson's parser. Refuses the parts of YAML that the parser
 * would report as something else, such as an alias as its name.
 */
final class DocumentValues {

    /** The limit of a key outside of documents. It also bounds the depth. */
    private static final int MAX_KEY = 1024;

    /** Bounds all keys and values together. An alias repeats values, and each value repeats the names above it. */
    private static final int MAX_CHARACTERS = 4_000_000;

    /** Jackson 3 takes these nulls of YAML for strings. */
    private static final Set<String> NULLS = Set.of("~", "Null", "NULL");

    private final boolean isYaml;
    private final boolean isForMapper;
    private final List<TextValue> values = new ArrayList<>();

    /** The path of the current token: the current name or index in each open group or list. */
    private final List<String> names = new ArrayList<>();

    /** The index of the next element for each open list, and -1 for each open group. */
    private final List<Integer> indexes = new ArrayList<>();

    private long characters;

    /** Begins a document. If the mapper binds it, a tag may name a subtype, and numbers lose their text. */
    DocumentValues(boolean isYaml, boolean isForMapper) {
        this.isYaml = isYaml;
        this.isForMapper = isForMapper;
    }

    /** Returns the values in their order. The first is the document itself. */
    List<TextValue> all() {
        return values;
    }

    /**
     * Adds the current token of a parser.
     *
     * @param token the name of Jackson's constant
     * @param width the characters that it takes in the document, with its quotes
     */
    void add(Object parser, String token, String text, boolean hasTag, long width) {
        int last = indexes.size() - 1;
        switch (token) {
            case "END_OBJECT", "END_ARRAY" -> {
                indexes.removeLast();
                names.removeLast();
            }
            case "FIELD_NAME", "PROPERTY_NAME" -> {
                names.set(last, text);
                // A width of 2 means no quotes. In quotes, it is an ordinary name.
                refuseIf(isYaml && text.equals("<<") && width == 2, "a merge key is not supported; write out its keys");
            }
            default -> {
                if (last >= 0 && indexes.get(last) >= 0) {
                    names.set(last, Integer.toString(indexes.get(last)));
                    indexes.set(last, indexes.get(last) + 1);
                }
                refuseIf(last < 0 && !values.isEmpty(), "a second document follows the first; publish only one");
                refuseIf(isYaml && isAlias(parser), "Jackson's parser does not expand an alias; write out its value");
                refuseIf(hasTag && !(isForMapper && token.equals("START_OBJECT")), "a tag is not supported; remove it");
                refuseIf(
                        isForMapper && token.equals("VALUE_NUMBER_INT") && text.matches("[-+]?0[\\d_]+"),
                        "Jackson may read a number with a leading zero as octal; remove the zero, or add quotes");
                addValue(kindOf(token, text, width), text);
            }
        }
    }

    private Kind kindOf(String token, String text, long width) {
        return switch (token) {
            case "START_OBJECT" -> Kind.GROUP;
            case "START_ARRAY" -> Kind.LIST;
            case "VALUE_NULL" -> Kind.NULL;
            default -> {
                // A width of two more than the text means quotes, which make it a string.
                boolean isNull = isYaml && NULLS.contains(text) && width != text.length() + 2;
                refuseIf(isNull && (isForMapper || width != text.length()), "ambiguous; write null, or add quotes");
                yield isNull ? Kind.NULL : Kind.TEXT;
            }
        };
    }

    private void addValue(Kind kind, String text) {
        TextValue value = new TextValue(List.copyOf(names), kind, text);
        int length = value.key().length();
        characters += length + text.length();
        if (length > MAX_KEY || characters > MAX_CHARACTERS) {
            throw new InvalidConfigException("the document is too large: a path has at most " + MAX_KEY
                    + " characters, and all paths and values together at most " + MAX_CHARACTERS);
        }
        values.add(value);
        if (kind == Kind.GROUP || kind == Kind.LIST) {
            names.add("");
            indexes.add(kind == Kind.LIST ? 0 : -1);
        }
    }

    private void refuseIf(boolean condition, String reason) {
        if (condition) {
            throw new InvalidConfigException(names.isEmpty() ? reason : String.join("/", names) + ": " + reason);
        }
    }

    /** Only the parser of Jackson's YAML module has this method, and Quorate does not depend on that module. */
    private static boolean isAlias(Object parser) {
        try {
            return Boolean.TRUE.equals(
                    parser.getClass().getMethod("isCurrentAlias").invoke(parser));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "cannot find the aliases of YAML; in a native image, register the method isCurrentAlias of "
                            + parser.getClass().getName() + " for reflection",
                    e);
        }
    }
}
