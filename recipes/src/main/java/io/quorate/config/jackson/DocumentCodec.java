package io.quorate.config.jackson;

import io.quorate.Bytes;
import io.quorate.Incubating;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.config.InvalidConfigException;
import io.quorate.config.internal.binding.Annotations;
import io.quorate.config.internal.binding.RecordCodec;
import io.quorate.config.internal.binding.TextValue;
import io.quorate.config.internal.binding.TextValue.Kind;
import io.quorate.internal.PlainText;
import io.quorate.internal.SyntaxMistakes;
import io.quorate.value.ValueCodec;
import java.io.CharConversionException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The base class of the codecs for JSON and YAML documents. Such a codec decodes a configuration, and can also encode
 * and decode an {@link io.quorate.value.AtomicValue}. Use {@link JacksonCodec} with Jackson 2, and
 * {@link Jackson3Codec} with Jackson 3.
 *
 * <p>The codec creates your configuration object in one of two ways. Normally Jackson only parses the document, and
 * Quorate's <i>binder</i> fills your record by the rules of {@link ConfigCodec#ofRecord}. If the binder does not
 * support your type or your Jackson settings, Jackson's <i>mapper</i> creates the object.
 */
public abstract class DocumentCodec<T> implements ConfigCodec<T>, ValueCodec<T> {

    /** Each unknown property costs the mapper one pass over the document. Further ones are ignored without a report. */
    private static final int MAX_UNKNOWN = 100;

    private final Class<T> type;
    private final String format;

    /** Whether the type may contain a secret. The whole document is then reported as one. */
    private final boolean isSecret;

    /** Creates the value by the rules for keys. Null if it cannot, or would ignore a setting of the user's mapper. */
    private final @Nullable RecordCodec<T> binder;

    /**
     * Decides whether the binder or the mapper creates the values of a type.
     *
     * @param hasSettings returns whether the mapper reads a class otherwise than a new mapper does
     */
    DocumentCodec(Class<T> type, String format, Collection<?> introspectors, Predicate<Class<?>> hasSettings) {
        Types.requireKotlinModule(type, introspectors);
        Set<Class<?>> parts = Types.partsOf(type);
        this.type = type;
        this.format = format;
        this.isSecret = parts.stream().anyMatch(Types::mayBeSecret);
        RecordCodec<T> found = null;
        try {
            found = binder(parts, hasSettings);
        } catch (IllegalArgumentException e) {
            if (parts.stream().anyMatch(Types::hasDefaultValue)) {
                throw new IllegalArgumentException(
                        "Jackson would bind " + type.getName() + " and ignore its @DefaultValue, because "
                                + e.getMessage(),
                        e);
            }
        }
        this.binder = found;
    }

    /** Passes each token of a document on. */
    abstract void parse(byte[] document, DocumentValues values);

    /** Binds a document with the mapper. A configuration ignores unknown properties; an atomic value refuses them. */
    abstract @Nullable T map(byte[] document, boolean isConfiguration);

    /**
     * Reports the first unknown property after the skipped ones. Returns false if there is none, or if another error
     * comes first.
     */
    abstract boolean reportUnknown(byte[] document, int skipped, BiConsumer<String, String> unknown);

    /** Returns the binder for the type and the classes within it, or throws the reason why the mapper must bind it. */
    private RecordCodec<T> binder(Set<Class<?>> parts, Predicate<Class<?>> hasSettings) {
        RecordCodec<T> found = RecordCodec.of(type);
        for (Class<?> part : parts) {
            if (Types.hasJacksonAnnotation(part) || Types.isKotlin(part)) {
                throw new IllegalArgumentException(
                        part.getName() + " has annotations of Jackson or Kotlin; remove them, or the defaults");
            }
            if (!isText() || hasSettings.test(part)) {
                throw new IllegalArgumentException(
                        "the mapper has settings for " + part.getName() + "; pass a new JsonMapper or YAMLMapper");
            }
        }
        return found;
    }

    private boolean isText() {
        return format.equals("JSON") || format.equals("YAML");
    }

    @Override
    @Incubating
    public boolean hasDefaults() {
        return binder != null;
    }

    @Override
    public T decode(ConfigEntries entries) {
        List<String> problems = new ArrayList<>();
        try {
            T value = read(entries, (key, reason) -> problems.add(key + ": " + reason));
            if (problems.isEmpty()) {
                return value;
            }
        } catch (InvalidConfigException e) {
            problems.addAll(0, e.problems());
        }
        throw new InvalidConfigException(problems);
    }

    @Override
    @Incubating
    public T decode(ConfigEntries entries, KeyReport keys) {
        if (isSecret) {
            entries.keys().forEach(keys::secret);
        }
        List<String> unknown = new ArrayList<>();
        T value = read(entries, (key, reason) -> {
            if (unknown.size() < MAX_UNKNOWN) {
                unknown.add(key);
                keys.unknown(key, reason);
            }
        });
        // An unknown property may be a secret of another release.
        if (!isSecret && unknown.isEmpty()) {
            entries.keys().forEach(keys::plain);
        }
        return value;
    }

    @Override
    public T decode(Bytes document) {
        return mapped(PlainText.document(document.toByteArray()), false);
    }

    private T mapped(byte[] document, boolean isConfiguration) {
        T value = map(document, isConfiguration);
        if (value == null) {
            throw new InvalidConfigException("the document is null");
        }
        return value;
    }

    private T read(ConfigEntries entries, BiConsumer<String, String> unknown) {
        if (binder != null && entries.isEmpty()) {
            return binder.bind(List.of(), unknown);
        }
        if (entries.size() != 1) {
            throw new InvalidConfigException("one document is expected, in one entry, but there are " + entries.keys());
        }
        Bytes document = entries.asMap().values().iterator().next();
        byte[] text = PlainText.document(document.toByteArray());
        DocumentValues parsed = new DocumentValues(format.equals("YAML"), binder == null);
        if (isText()) {
            parse(text, parsed);
        }
        List<TextValue> values = parsed.all();
        if (binder != null) {
            if (values.isEmpty() || values.get(0).kind() != Kind.GROUP) {
                throw new InvalidConfigException("the document is null, empty or no group of keys; write {} for none");
            }
            return binder.bind(values.subList(1, values.size()), unknown);
        }
        int skipped = 0;
        while (skipped < MAX_UNKNOWN && reportUnknown(text, skipped, unknown)) {
            skipped++;
        }
        T value = mapped(text, true);
        if (values.stream().anyMatch(each -> each.kind() == Kind.NULL)) {
            refuseNulls(value, "");
        }
        return value;
    }

    /** The mapper puts null into any component of a Java record. */
    private static void refuseNulls(@Nullable Object value, String path) {
        if (value instanceof Record && !Types.isKotlin(value.getClass())) {
            for (RecordComponent component : value.getClass().getRecordComponents()) {
                Method accessor = component.getAccessor();
                try {
                    Object part = accessor.trySetAccessible() ? accessor.invoke(value) : "";
                    if (part == null && !Annotations.isNullable(component)) {
                        throw new InvalidConfigException(path + component.getName() + ": missing; it is not @Nullable");
                    }
                    refuseNulls(part, path + component.getName() + "/");
                } catch (ReflectiveOperationException e) {
                    throw new IllegalStateException("cannot call " + accessor, e);
                }
            }
        } else if (value instanceof Collection<?> elements) {
            elements.forEach(element -> refuseNulls(element, path));
        } else if (value instanceof Map<?, ?> map) {
            refuseNulls(map.values(), path);
        } else if (value instanceof Optional<?> optional) {
            refuseNulls(optional.orElse(null), path);
        }
    }

    /** Joins the names and indexes that lead to an error. */
    final String join(Stream<String> steps) {
        String path = steps.collect(Collectors.joining("/"));
        return path.isEmpty() ? type.getSimpleName() : path;
    }

    /** Describes an error of the parser without its message, which may repeat a value. */
    static String syntaxError(Throwable error) {
        if (error instanceof CharConversionException || error.getCause() instanceof CharConversionException) {
            return "the document is not UTF-8; save it in that encoding";
        }
        return String.valueOf(error.getMessage()).startsWith("Duplicate ") ? "a key occurs twice" : "malformed";
    }

    /** Returns a clause with the likely cause of a syntax error, or an empty string. */
    final String likelyCause(Throwable error, byte[] document) {
        if (String.valueOf(error.getMessage()).startsWith("Duplicate ")) {
            return "";
        }
        return switch (format) {
            case "JSON" -> SyntaxMistakes.ofJson(PlainText.of(document));
            case "YAML" -> SyntaxMistakes.ofYaml(PlainText.of(document));
            default -> "";
        };
    }

    /** Describes an unknown property of a type that the mapper binds. */
    static String unknownKey(@Nullable Collection<Object> known) {
        return known == null || known.isEmpty()
                ? "unknown key"
                : known.stream()
                        .map(String::valueOf)
                        .sorted()
                        .collect(Collectors.joining(", ", "unknown key; there are ", ""));
    }
}
