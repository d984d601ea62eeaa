package io.quorate.config.jackson;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import io.quorate.Bytes;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.config.InvalidConfigException;
import io.quorate.internal.PlainText;
import io.quorate.value.AtomicValue;
import io.quorate.value.ValueCodec;
import java.io.CharConversionException;
import java.io.IOException;
import java.util.stream.Collectors;

/**
 * Decodes a configuration that is one JSON document, or a YAML document with a mapper of Jackson's YAML module. Also
 * encodes and decodes the value of an {@link AtomicValue} as such a document. This class is for Jackson 2;
 * {@link Jackson3Codec} is for Jackson 3.
 *
 * <p>The codec refuses unknown and repeated properties, missing properties of a record or constructor, nulls for
 * primitives, and text after the document. The reason names the path, or the line and column, and never a value.
 * Jackson stops at the first error. A watcher ignores and reports unknown properties instead.
 *
 * <p>For an atomic value, the mapper decides about missing properties and nulls for primitives, so that a release can
 * read what an earlier one has stored. Unknown properties are still refused, because an update would drop them.
 */
public final class JacksonCodec<T> implements ConfigCodec<T>, ValueCodec<T> {

    private final Class<T> type;
    private final ObjectReader reader;
    private final ObjectReader valueReader;
    private final ObjectWriter writer;

    private JacksonCodec(Class<T> type, ObjectReader valueReader, ObjectWriter writer) {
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
     * Returns a codec of a type. Later changes of the mapper have no effect.
     *
     * @throws IllegalArgumentException if it is a Kotlin class, and the mapper lacks Jackson's module for Kotlin
     */
    @SuppressWarnings("exports") // A caller that has a mapper reads its module.
    public static <T> JacksonCodec<T> of(ObjectMapper mapper, Class<T> type) {
        return new JacksonCodec<>(
                type,
                mapper.readerFor(type)
                        .with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                        .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                        .with(JsonParser.Feature.STRICT_DUPLICATE_DETECTION),
                mapper.writerFor(type));
    }

    @Override
    public Bytes encode(T value) {
        try {
            return Bytes.of(writer.writeValueAsBytes(value));
        } catch (JsonProcessingException e) {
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
        } catch (IOException e) {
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
            T value = with.readValue(PlainText.document(document.toByteArray()), type);
            if (value == null) {
                throw new InvalidConfigException("the document is null");
            }
            return value;
        } catch (JsonMappingException e) {
            throw new InvalidConfigException(path(e) + ": " + reason(e));
        } catch (JsonProcessingException e) {
            JsonLocation at = e.getLocation();
            throw new InvalidConfigException(Documents.syntaxError(e)
                    + (at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr()));
        } catch (CharConversionException e) {
            throw new InvalidConfigException("the document is not UTF-8; save it in that encoding");
        } catch (IOException e) {
            throw new InvalidConfigException("malformed");
        }
    }

    private String path(JsonMappingException e) {
        String path = e.getPath().stream()
                .map(step -> step.getFieldName() == null ? Integer.toString(step.getIndex()) : step.getFieldName())
                .collect(Collectors.joining("/"));
        return path.isEmpty() ? type.getSimpleName() : path;
    }

    private static String reason(JsonMappingException e) {
        if (e instanceof UnrecognizedPropertyException) {
            return "unknown key";
        }
        if (e instanceof ValueInstantiationException && e.getCause() != null) {
            return String.valueOf(e.getCause().getMessage());
        }
        if (e instanceof MismatchedInputException mismatch && mismatch.getTargetType() != null) {
            return "missing, or not a " + mismatch.getTargetType().getSimpleName();
        }
        return e.getCause() instanceof JsonParseException cause ? Documents.syntaxError(cause) : "does not fit";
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
                JsonDeserializer<?> deserializer,
                Object bean,
                String name)
                throws IOException {
            if (left-- <= 0) {
                return false;
            }
            parser.skipChildren();
            return true;
        }
    }
}
