package io.quorate.config.jackson;

import io.quorate.Bytes;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.config.InvalidConfigException;
import io.quorate.internal.PlainText;
import io.quorate.value.AtomicValue;
import io.quorate.value.ValueCodec;
import java.io.CharConversionException;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.exc.ValueInstantiationException;

/**
 * Does with Jackson 3, whose packages begin with {@code tools.jackson}, what {@link JacksonCodec} does with Jackson 2:
 * decodes a configuration that is one JSON or YAML document, and encodes and decodes the value of an
 * {@link AtomicValue}. It refuses the same documents for the same reasons.
 */
public final class Jackson3Codec<T> implements ConfigCodec<T>, ValueCodec<T> {

    private final Class<T> type;
    private final ObjectReader reader;
    private final ObjectReader valueReader;
    private final ObjectWriter writer;

    private Jackson3Codec(Class<T> type, ObjectReader valueReader, ObjectWriter writer) {
        Documents.requireKotlinModule(
                type, valueReader.getConfig().getAnnotationIntrospector().allIntrospectors());
        this.type = type;
        this.reader = valueReader
                .with(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
                .with(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES);
        this.valueReader = valueReader;
        this.writer = writer;
    }

    /**
     * Returns a codec of a type.
     *
     * @throws IllegalArgumentException if it is a Kotlin class, and the mapper lacks Jackson's module for Kotlin
     */
    @SuppressWarnings("exports") // A caller that has a mapper reads its module.
    public static <T> Jackson3Codec<T> of(ObjectMapper mapper, Class<T> type) {
        return new Jackson3Codec<>(
                type,
                mapper.readerFor(type)
                        .with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                        .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                        .with(StreamReadFeature.STRICT_DUPLICATE_DETECTION),
                mapper.writerFor(type));
    }

    @Override
    public Bytes encode(T value) {
        try {
            return Bytes.of(writer.writeValueAsBytes(value));
        } catch (JacksonException e) {
            throw new IllegalArgumentException("Jackson cannot write a " + type.getSimpleName(), e);
        }
    }

    @Override
    public T decode(ConfigEntries entries) {
        return read(reader, Documents.only(entries));
    }

    @Override
    public T decode(ConfigEntries entries, KeyReport keys) {
        Bytes document = Documents.only(entries);
        boolean isSecret = Documents.mayContainSecret(type);
        if (isSecret) {
            entries.keys().forEach(keys::secret);
        }
        int unknown = 0;
        while (unknown < Documents.MAX_UNKNOWN && reportUnknown(document, unknown, keys)) {
            unknown++;
        }
        T value = read(reader.without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES), document);
        // An unknown property may be a secret of another release.
        if (!isSecret && unknown == 0) {
            entries.keys().forEach(keys::plain);
        }
        return value;
    }

    /** Reports the next unknown property after some, if there is one. Only Jackson's exception has the right path. */
    private boolean reportUnknown(Bytes document, int skipped, KeyReport keys) {
        try {
            reader.withHandler(new SkipUnknown(skipped)).readValue(PlainText.document(document.toByteArray()));
            return false;
        } catch (UnrecognizedPropertyException e) {
            Documents.reportUnknown(path(e), e.getKnownPropertyIds(), keys);
            return true;
        } catch (JacksonException e) {
            // The caller reads the document again, and reports this error.
            return false;
        }
    }

    @Override
    public T decode(Bytes document) {
        return read(valueReader, document);
    }

    private T read(ObjectReader with, Bytes document) {
        try {
            T value = with.readValue(PlainText.document(document.toByteArray()));
            if (value == null) {
                throw new InvalidConfigException("the document is null");
            }
            return value;
        } catch (DatabindException e) {
            throw new InvalidConfigException(path(e) + ": " + reason(e));
        } catch (JacksonException e) {
            if (e.getCause() instanceof CharConversionException) {
                throw new InvalidConfigException("the document is not UTF-8; save it in that encoding");
            }
            TokenStreamLocation at = e.getLocation();
            throw new InvalidConfigException(Documents.syntaxError(e)
                    + (at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr()));
        }
    }

    private String path(DatabindException e) {
        String path = e.getPath().stream()
                .map(step ->
                        step.getPropertyName() == null ? Integer.toString(step.getIndex()) : step.getPropertyName())
                .collect(Collectors.joining("/"));
        return path.isEmpty() ? type.getSimpleName() : path;
    }

    private static String reason(DatabindException e) {
        if (e instanceof UnrecognizedPropertyException) {
            return "unknown key";
        }
        if (e instanceof ValueInstantiationException && e.getCause() != null) {
            return String.valueOf(e.getCause().getMessage());
        }
        if (e instanceof MismatchedInputException mismatch && mismatch.getTargetType() != null) {
            return "missing, or not a " + mismatch.getTargetType().getSimpleName();
        }
        return "does not fit";
    }

    /** Skips the first unknown properties. */
    private static final class SkipUnknown extends DeserializationProblemHandler {
        private int left;

        SkipUnknown(int count) {
            this.left = count;
        }

        @Override
        public boolean handleUnknownProperty(
                DeserializationContext context,
                JsonParser parser,
                ValueDeserializer<?> deserializer,
                Object bean,
                String name) {
            if (left-- <= 0) {
                return false;
            }
            parser.skipChildren();
            return true;
        }
    }
}
