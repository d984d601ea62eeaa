package io.quorate.config.jackson;

import io.quorate.Bytes;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.config.InvalidConfigException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The code that the codecs for both versions of Jackson share. */
final class Documents {

    /** Each unknown property costs one pass over the document. Further ones are ignored without a report. */
    static final int MAX_UNKNOWN = 100;

    private Documents() {}

    /**
     * Returns the document that a configuration consists of.
     *
     * @throws InvalidConfigException if there is more than one entry, or none
     */
    static Bytes only(ConfigEntries entries) {
        if (entries.size() != 1) {
            throw new InvalidConfigException("one document is expected, in one entry, but there are " + entries.keys());
        }
        return entries.asMap().values().iterator().next();
    }

    /** Refuses a Kotlin class if Jackson would skip its {@code init} blocks and put null into any of its properties. */
    static void requireKotlinModule(Class<?> type, Collection<?> introspectors) {
        boolean isKotlin = Arrays.stream(type.getAnnotations())
                .anyMatch(each -> each.annotationType().getName().equals("kotlin.Metadata"));
        if (isKotlin
                && !type.isEnum()
                && introspectors.stream()
                        .noneMatch(each -> each.getClass().getName().contains(".module.kotlin."))) {
            throw new IllegalArgumentException(type.getName() + " is a Kotlin class, but the mapper knows neither its"
                    + " defaults nor its nullable types; add jackson-module-kotlin, and pass jacksonObjectMapper()");
        }
    }

    /** Describes an error of the parser without its message, which may repeat a value. */
    static String syntaxError(Throwable error) {
        return String.valueOf(error.getMessage()).startsWith("Duplicate ") ? "a key occurs twice" : "malformed";
    }

    /** Reports an unknown property by its path. */
    static void reportUnknown(String path, @Nullable Collection<Object> known, ConfigCodec.KeyReport keys) {
        String hint = known == null || known.isEmpty()
                ? ""
                : known.stream().map(String::valueOf).sorted().collect(Collectors.joining(", ", "; there are ", ""));
        keys.unknown(path, "unknown key" + hint);
    }

    /** Returns whether tools must not show a document of a type. */
    static boolean mayContainSecret(Class<?> type) {
        return mayContainSecret(type, new HashSet<>());
    }

    /** Only records, enums and classes of the JDK are certain. Any other class may have a subclass with a secret. */
    private static boolean mayContainSecret(Type type, Set<Type> seen) {
        if (!seen.add(type)) {
            return false;
        }
        if (type instanceof ParameterizedType generic) {
            return mayContainSecret(generic.getRawType(), seen)
                    || Arrays.stream(generic.getActualTypeArguments()).anyMatch(part -> mayContainSecret(part, seen));
        }
        if (!(type instanceof Class<?> plain)) {
            return true;
        }
        if (plain.isRecord()) {
            return Arrays.stream(plain.getRecordComponents())
                    .anyMatch(part -> mayContainSecret(part.getGenericType(), seen));
        }
        return plain == Object.class
                || !(plain.isEnum() || plain.getPackageName().startsWith("java."));
    }
}
