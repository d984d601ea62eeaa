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
 * Decodes a configuration that is one JSON or YAML document, using Jackson 2. For Jackson 3, use {@link Jackson3Codec}.
 *
 * <pre>{@code
 * JacksonCodec<Limits> codec = JacksonCodec.of(new ObjectMapper(), Limits.class);
 * ConfigWatcher<Limits> limits = ConfigWatcher.builder("shop/limits", codec).start(quorate);
 * }</pre>
 *
 * <p><b>Plain records.</b> Jackson only parses the document, and Quorate fills your record by the rules of
 * {@link ConfigCodec#ofRecord}. The codec treats a null in the document like a missing key, except that it does not
 * apply the component's default value. The codec refuses duplicate keys, and input that contains a second document. An
 * error message locates the problem by property path or by line and column, and never contains a value.
 *
 * <p><b>Other types.</b> Your mapper creates the whole object in these cases:
 *
 * <ul>
 *   <li>{@code ofRecord} does not support the type, such as a Kotlin data class.
 *   <li>The type has Jackson annotations.
 *   <li>The mapper has settings that affect the type, such as a naming strategy, a mix-in or a deserializer.
 * </ul>
 *
 * <p>Jackson's property names and formats then apply. Every property of a record or constructor is required, and the
 * codec reports only the first error. As with plain records, a watcher ignores and reports unknown properties.
 *
 * <p><b>Atomic values.</b> The codec can also encode and decode an {@link AtomicValue}, and always uses your mapper for
 * that. The mapper's settings decide how to treat missing properties, and nulls for primitives. So if a new release of
 * your application adds a property, your mapper can allow it to be missing from older values. The codec refuses unknown
 * properties in an atomic value, because an update would drop them.
 *
 * <p><b>YAML.</b> Pass a mapper from Jackson's YAML module. The codec refuses YAML's aliases, merge keys and tags,
 * because Jackson's parser does not apply them. The codec accepts them in only two cases. If your mapper creates the
 * object, a tag may select a subtype. With Jackson 3, a mapper that uses {@code YAMLAnchorReplayingFactory} expands
 * aliases, up to a total of 4 million characters of keys and values.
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
     * Returns a codec for the given type. Later changes to the mapper do not affect the codec.
     *
     * @throws IllegalArgumentException if the type is a Kotlin class and the mapper lacks Jackson's Kotlin module; if
     *     the type has a {@code @DefaultValue} that would be ignored because the mapper creates the object; or if the
     *     mapper uses Jackson 2's {@code YAMLAnchorReplayingFactory}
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

    private InvalidConfigException refusal(IOException error, byte[] document) {
        if (error instanceof JsonMappingException e) {
            return new InvalidConfigException(path(e) + ": " + reason(e));
        }
        JsonLocation at = error instanceof JsonProcessingException e ? e.getLocation() : null;
        return new InvalidConfigException(syntaxError(error)
                + (at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr())
                + likelyCause(error, document));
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
            throw refusal(e, document);
        }
    }

    @Override
    @Nullable
    T map(byte[] document, boolean isConfiguration) {
        try {
            return (isConfiguration ? reader.without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES) : valueReader)
                    .readValue(document);
        } catch (IOException e) {
            throw refusal(e, document);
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
