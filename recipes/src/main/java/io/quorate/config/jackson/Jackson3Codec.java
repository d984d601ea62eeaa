package io.quorate.config.jackson;

import io.quorate.Bytes;
import io.quorate.config.InvalidConfigException;
import io.quorate.value.AtomicValue;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;
import tools.jackson.databind.exc.ValueInstantiationException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.type.LogicalType;

/**
 * Decodes a configuration that is one JSON or YAML document, using Jackson 3. Choose this class if your mapper's
 * package begins with {@code tools.jackson}.
 *
 * <pre>{@code
 * Jackson3Codec<Limits> codec = Jackson3Codec.of(new ObjectMapper(), Limits.class);
 * ConfigWatcher<Limits> limits = ConfigWatcher.builder("shop/limits", codec).start(quorate);
 * }</pre>
 *
 * <p>The codec can also encode and decode an {@link AtomicValue}. It follows the rules that {@link JacksonCodec}
 * describes, and refuses the same documents for the same reasons.
 */
public final class Jackson3Codec<T> extends DocumentCodec<T> {

    /** Reads configurations. Unlike {@code valueReader}, for atomic values, it always refuses missing properties. */
    private final ObjectReader reader;

    private final ObjectReader valueReader;
    private final ObjectWriter writer;

    private Jackson3Codec(ObjectMapper mapper, Class<T> type) {
        super(
                type,
                mapper.tokenStreamFactory().getFormatName(),
                mapper.reader().getConfig().getAnnotationIntrospector().allIntrospectors(),
                part -> hasSettings(mapper, part));
        this.valueReader = mapper.readerFor(type)
                .with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .with(StreamReadFeature.STRICT_DUPLICATE_DETECTION);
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
     * Returns a codec for the given type.
     *
     * @throws IllegalArgumentException if the type is a Kotlin class and the mapper lacks Jackson's Kotlin module; or
     *     if the type has a {@code @DefaultValue} that would be ignored because the mapper creates the object
     */
    @SuppressWarnings("exports") // A caller that has a mapper reads its module.
    public static <T> Jackson3Codec<T> of(ObjectMapper mapper, Class<T> type) {
        return new Jackson3Codec<>(mapper, type);
    }

    @Override
    public Bytes encode(T value) {
        try {
            return Bytes.of(writer.writeValueAsBytes(value));
        } catch (JacksonException e) {
            throw new IllegalArgumentException(
                    "Jackson cannot write a " + value.getClass().getSimpleName(), e);
        }
    }

    private InvalidConfigException refusal(JacksonException error, byte[] document) {
        if (error instanceof DatabindException e) {
            return new InvalidConfigException(path(e) + ": " + reason(e));
        }
        TokenStreamLocation at = error.getLocation();
        return new InvalidConfigException(syntaxError(error)
                + (at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr())
                + likelyCause(error, document));
    }

    private String path(DatabindException e) {
        return join(e.getPath().stream()
                .map(step ->
                        step.getPropertyName() == null ? Integer.toString(step.getIndex()) : step.getPropertyName()));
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

    @Override
    void parse(byte[] document, DocumentValues values) {
        try (JsonParser parser = reader.createParser(document)) {
            while (parser.nextToken() != null) {
                long width = parser.currentLocation().getCharOffset()
                        - parser.currentTokenLocation().getCharOffset();
                values.add(parser, parser.currentToken().name(), parser.getString(), parser.getTypeId() != null, width);
            }
        } catch (JacksonException e) {
            throw refusal(e, document);
        }
    }

    @Override
    @Nullable
    T map(byte[] document, boolean isConfiguration) {
        try {
            return (isConfiguration ? reader.without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES) : valueReader)
                    .readValue(document);
        } catch (JacksonException e) {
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
        } catch (JacksonException e) {
            // The caller reads the document again, and reports this error.
            return false;
        }
    }

    /**
     * Returns whether the user's mapper reads a class differently from a new one. The mapper must then bind the whole
     * document, because Quorate's own binding of records would ignore the difference.
     */
    private static boolean hasSettings(ObjectMapper mapper, Class<?> part) {
        if (!settings(mapper, part).equals(settings(JsonMapper.shared(), part))) {
            return true;
        }
        try {
            DeserializationContext context = mapper._deserializationContext();
            ValueDeserializer<?> found = context.findRootValueDeserializer(mapper.constructType(part));
            return Types.isCustom(part, found, found.getKnownPropertyNames())
                    || !Types.isJacksons(context.findKeyDeserializer(mapper.constructType(String.class), null))
                    || Types.samples(part).anyMatch(sample -> refuses(mapper, sample, part));
        } catch (DatabindException e) {
            // Jackson cannot create the type, so no setting could apply to it.
            return false;
        }
    }

    private static boolean refuses(ObjectMapper mapper, String sample, Class<?> part) {
        try {
            mapper.treeToValue(mapper.getNodeFactory().stringNode(sample), part);
            return false;
        } catch (JacksonException e) {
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
                Stream.of(EnumFeature.values())
                        .filter(each -> each.name().startsWith("READ"))
                        .map(config::isEnabled)
                        .toList(),
                config.isEnabled(MapperFeature.ALLOW_COERCION_OF_SCALARS),
                config.getProblemHandlers(),
                config.getDefaultTyper(null),
                config.getDefaultNullHandling(),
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
