package io.quorate.config.jackson;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.cfg.CoercionInputShape;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import com.fasterxml.jackson.databind.type.LogicalType;
import io.quorate.Bytes;
import io.quorate.config.ConfigCodec;
import io.quorate.config.InvalidConfigException;
import io.quorate.value.AtomicValue;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a configuration that is one JSON document, or a YAML document with a mapper of Jackson's YAML module. Also
 * encodes and decodes the value of an {@link AtomicValue} as such a document. This class is for Jackson 2;
 * {@link Jackson3Codec} is for Jackson 3.
 *
 * <p>Jackson only parses the document of a record. The record then gets the same value or the same refusal as
 * {@linkplain ConfigCodec#ofRecord from keys}. A null is like a missing key that has no default. The codec refuses a
 * repeated key, a second document, and the aliases, merge keys and tags of YAML, which Jackson's parser does not apply.
 * A mapper on Jackson 3's {@code YAMLAnchorReplayingFactory} expands aliases, up to 4 million characters of keys and
 * values. A reason names the path, or the line and column, and never a value.
 *
 * <p>The mapper binds the whole document instead if keys cannot express the type, such as a Kotlin data class, or if
 * the type has annotations of Jackson, or if the mapper has settings for it, such as a naming strategy, a mix-in or a
 * deserializer. Jackson's names and formats then apply, each property of a record or constructor is required, and only
 * the first error is reported. A tag may name a subtype. A watcher ignores and reports unknown properties in each case.
 *
 * <p>The mapper always binds an atomic value. It decides about missing properties and nulls for primitives, so that a
 * release can read what an earlier one has stored. Unknown properties are still refused, because an update would drop
 * them.
 */
public final class JacksonCodec<T> extends DocumentCodec<T> {

    /** Reads configurations. Unlike {@code valueReader}, for atomic values, it always refuses missing properties. */
    private final ObjectReader reader;

    private final ObjectReader valueReader;
    private final ObjectWriter writer;

    private JacksonCodec(ObjectMapper mapper, Class<T> type) {
        super(
                type,
                mapper.getFactory().getFormatName(),
                mapper.reader().getConfig().getAnnotationIntrospector().allIntrospectors(),
                part -> hasSettings(mapper, part));
        this.valueReader = mapper.readerFor(type)
                .with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .with(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
        this.reader = strict(valueReader);
        this.writer = mapper.writerFor(type);
    }

    private static ObjectReader strict(ObjectReader reader) {
        return reader.withFeatures(
                        DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                        DeserializationFeature.FAIL_ON_TRAILING_TOKENS,
                        DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
                        DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                .without(DeserializationFeature.ACCEPT_FLOAT_AS_INT);
    }

    /**
     * Returns a codec of a type. Later changes of the mapper have no effect.
     *
     * @throws IllegalArgumentException if it is a Kotlin class, and the mapper lacks Jackson's module for Kotlin; or if
     *     a {@code @DefaultValue} would be ignored, or the mapper has Jackson 2's {@code YAMLAnchorReplayingFactory}
     */
    @SuppressWarnings("exports") // A caller that has a mapper reads its module.
    public static <T> JacksonCodec<T> of(ObjectMapper mapper, Class<T> type) {
        if (mapper.getFactory().getClass().getSimpleName().equals("YAMLAnchorReplayingFactory")) {
            throw new IllegalArgumentException("the YAMLAnchorReplayingFactory of Jackson 2 drops an alias within an"
                    + " anchored value; pass a new YAMLMapper, or use that factory of Jackson 3");
        }
        return new JacksonCodec<>(mapper, type);
    }

    @Override
    public Bytes encode(T value) {
        try {
            return Bytes.of(writer.writeValueAsBytes(value));
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(
                    "Jackson cannot write a " + value.getClass().getSimpleName(), e);
        }
    }

    private InvalidConfigException refusal(IOException error) {
        if (error instanceof JsonMappingException e) {
            return new InvalidConfigException(path(e) + ": " + reason(e));
        }
        JsonLocation at = error instanceof JsonProcessingException e ? e.getLocation() : null;
        return new InvalidConfigException(
                syntaxError(error) + (at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr()));
    }

    private String path(JsonMappingException e) {
        return join(e.getPath().stream()
                .map(step -> step.getFieldName() == null ? Integer.toString(step.getIndex()) : step.getFieldName()));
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
        return e.getCause() instanceof JsonParseException cause ? syntaxError(cause) : "does not fit";
    }

    @Override
    void parse(byte[] document, DocumentValues values) {
        try (JsonParser parser = reader.createParser(document)) {
            while (parser.nextToken() != null) {
                long width = parser.currentLocation().getCharOffset()
                        - parser.currentTokenLocation().getCharOffset();
                values.add(parser, parser.currentToken().name(), parser.getText(), parser.getTypeId() != null, width);
            }
        } catch (IOException e) {
            throw refusal(e);
        }
    }

    @Override
    @Nullable
    T map(byte[] document, boolean isConfiguration) {
        try {
            return (isConfiguration ? reader.without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES) : valueReader)
                    .readValue(document);
        } catch (IOException e) {
            throw refusal(e);
        }
    }

    /** Reads the document again for each unknown property, because only Jackson's exception has the right path. */
    @Override
    boolean reportUnknown(byte[] document, int skipped, BiConsumer<String, String> unknown) {
        try {
            reader.withHandler(new SkipUnknown(skipped)).readValue(document);
            return false;
        } catch (UnrecognizedPropertyException e) {
            unknown.accept(path(e), unknownKey(e.getKnownPropertyIds()));
            return true;
        } catch (IOException e) {
            // The caller reads the document again, and reports this error.
            return false;
        }
    }

    /**
     * Returns whether the user's mapper reads a class differently from a new one. The mapper must then bind the whole
     * document, because Quorate's own binding of records would ignore the difference.
     */
    private static boolean hasSettings(ObjectMapper mapper, Class<?> part) {
        if (!settings(mapper, part).equals(settings(new ObjectMapper(), part))) {
            return true;
        }
        try {
            DeserializationContext context = ((DefaultDeserializationContext) mapper.getDeserializationContext())
                    .createDummyInstance(mapper.getDeserializationConfig());
            JsonDeserializer<?> found = context.findRootValueDeserializer(mapper.constructType(part));
            return Types.isCustom(part, found, found.getKnownPropertyNames())
                    || !Types.isJacksons(context.findKeyDeserializer(mapper.constructType(String.class), null))
                    || Types.samples(part).anyMatch(sample -> refuses(mapper, sample, part));
        } catch (JsonMappingException e) {
            // Jackson cannot create the type, so no setting could apply to it.
            return false;
        }
    }

    private static boolean refuses(ObjectMapper mapper, String sample, Class<?> part) {
        try {
            mapper.treeToValue(mapper.getNodeFactory().textNode(sample), part);
            return false;
        } catch (IOException e) {
            return e instanceof MismatchedInputException;
        }
    }

    private static List<@Nullable Object> settings(ObjectMapper of, Class<?> part) {
        DeserializationConfig config = strict(of.reader()).getConfig();
        return Arrays.asList(
                Stream.of(DeserializationFeature.values())
                        .filter(config::isEnabled)
                        .toList(),
                config.useRootWrapping(),
                config.isEnabled(MapperFeature.ALLOW_COERCION_OF_SCALARS),
                config.getProblemHandlers(),
                config.getDefaultTyper(null),
                config.getDefaultSetterInfo(),
                config.findMixInClassFor(part),
                config.findConfigOverride(part),
                Stream.of(LogicalType.values())
                        .flatMap(kind -> Stream.of(CoercionInputShape.values())
                                .map(shape -> config.findCoercionAction(kind, part, shape)))
                        .toList());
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
