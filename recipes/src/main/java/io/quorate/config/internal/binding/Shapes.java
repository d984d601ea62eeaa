package io.quorate.config.internal.binding;

import static java.util.Objects.requireNonNull;

import io.quorate.config.DataSize;
import io.quorate.config.DefaultValue;
import io.quorate.config.Secret;
import io.quorate.internal.Booleans;
import io.quorate.internal.Durations;
import io.quorate.internal.KeySpelling;
import java.lang.reflect.Constructor;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Derives by reflection the {@link Shape} of a record, which decodes it from the keys of a configuration. An
 * unsupported component fails here, when the codec is created. To support another single value, add it to
 * {@link #scalars()}.
 */
final class Shapes {

    private static final Map<Class<?>, Shape.Scalar> SCALARS = scalars();

    /** The records that are being derived, to detect one that contains itself. */
    private final List<Class<?>> enclosing = new ArrayList<>();

    private Shapes() {}

    /**
     * Returns the shape of a record.
     *
     * @throws IllegalArgumentException naming the component that cannot be decoded
     */
    static Shape of(Class<?> type) {
        return new Shapes().ofRecord(type);
    }

    /** Returns the shape of a type that is read from one text. */
    static Shape.Scalar scalarOf(Class<?> type) {
        Shape.Scalar scalar = type.isEnum() ? ofEnum(type) : SCALARS.get(type);
        if (scalar == null) {
            throw new IllegalArgumentException(type.getName()
                    + " is no single value; make it a component of a record, and call watchConfig(name, type)");
        }
        return scalar;
    }

    /** Kotlin keeps the defaults of a {@code @JvmRecord} in a further constructor, which this codec would ignore. */
    private static boolean hasKotlinDefaults(Class<?> type) {
        return Stream.of(type.getDeclaredConstructors())
                .flatMap(constructor -> Stream.of(constructor.getParameterTypes()))
                .anyMatch(parameter -> parameter.getName().equals("kotlin.jvm.internal.DefaultConstructorMarker"));
    }

    private Shape ofRecord(Class<?> type) {
        if (!type.isRecord() || hasKotlinDefaults(type)) {
            throw new IllegalArgumentException(type.getName() + " is no Java record; publish a JSON or YAML document,"
                    + " and read it with ConfigWatcher.builder(name, JacksonCodec.of(mapper, type)) or Jackson3Codec."
                    + " For a Kotlin data class, the mapper is jacksonObjectMapper() of jackson-module-kotlin");
        }
        if (enclosing.contains(type)) {
            throw new IllegalArgumentException(type.getName() + " contains itself, which entries cannot express");
        }
        enclosing.add(type);
        Map<String, Shape.Component> components = new LinkedHashMap<>();
        Constructor<?> constructor = constructor(type);
        for (RecordComponent component : type.getRecordComponents()) {
            Parameter parameter = constructor.getParameters()[components.size()];
            components.put(component.getName(), component(type, component, parameter));
        }
        enclosing.remove(type);
        return new Shape.RecordOf(type, constructor, components);
    }

    private Shape.Component component(Class<?> type, RecordComponent component, Parameter parameter) {
        String where = type.getSimpleName() + "." + component.getName();
        Shape shape = ofType(component.getGenericType(), where);
        DefaultValue standard = component.getAnnotation(DefaultValue.class);
        Shape.Component made = new Shape.Component(
                shape, standard == null ? null : standard.value(), Annotations.isNullable(component));
        if (standard == null && Annotations.hasAnnotation("DefaultValue", component, parameter)) {
            throw new IllegalArgumentException(where + " has the @DefaultValue of another library, such as Spring;"
                    + " import io.quorate.config.DefaultValue instead, or add it");
        }
        if (standard != null) {
            // An invalid default is a mistake in the program, not in the configuration.
            List<String> problems = new ArrayList<>();
            made.read(null, where, problems);
            if (!problems.isEmpty()) {
                throw new IllegalArgumentException("the default does not decode: " + String.join("; ", problems));
            }
        }
        return made;
    }

    private static Constructor<?> constructor(Class<?> type) {
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(Stream.of(type.getRecordComponents())
                    .map(RecordComponent::getType)
                    .toArray(Class<?>[]::new));
            constructor.setAccessible(true);
            return constructor;
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(
                    "the native image lacks the constructor of " + type.getName()
                            + "; register the record for reflection, in Spring with @RegisterReflectionForBinding",
                    e);
        } catch (InaccessibleObjectException e) {
            throw new IllegalArgumentException(
                    type.getName() + " cannot be made from outside of its module: add 'opens " + type.getPackageName()
                            + " to io.quorate.recipes' to its module-info",
                    e);
        }
    }

    private Shape ofType(Type type, String where) {
        if (type instanceof Class<?> plain) {
            return ofClass(plain, where);
        }
        if (type instanceof ParameterizedType generic) {
            List<Type> arguments = Arrays.asList(generic.getActualTypeArguments());
            Type element = arguments.get(arguments.size() - 1);
            if (generic.getRawType() == Optional.class) {
                return new Shape.OptionalOf(ofType(element, where));
            }
            if (generic.getRawType() == List.class) {
                return new Shape.ListOf(ofType(element, where));
            }
            if (generic.getRawType() == Set.class) {
                return new Shape.SetOf(new Shape.ListOf(ofType(element, where)));
            }
            if (generic.getRawType() == Map.class && arguments.get(0) == String.class) {
                return new Shape.MapOf(ofType(element, where));
            }
        }
        throw unsupported(type, where);
    }

    private static IllegalArgumentException unsupported(Type type, String where) {
        return new IllegalArgumentException(where + " has the type " + type.getTypeName()
                + ", which cannot be decoded; use a codec of your own, or one of: a record, an enum, List, Set,"
                + " Map<String, …>, Optional, "
                + SCALARS.keySet().stream().map(Class::getSimpleName).sorted().collect(Collectors.joining(", ")));
    }

    private Shape ofClass(Class<?> type, String where) {
        Shape.Scalar scalar = SCALARS.get(type);
        if (scalar != null) {
            return scalar;
        }
        if (type.isRecord()) {
            return ofRecord(type);
        }
        if (type.isEnum()) {
            return ofEnum(type);
        }
        throw unsupported(type, where);
    }

    private static Shape.Scalar ofEnum(Class<?> type) {
        Map<String, Object> constants = new LinkedHashMap<>();
        for (Object constant : type.getEnumConstants()) {
            constants.put(((Enum<?>) constant).name(), constant);
        }
        return new Shape.Scalar(
                "one of " + String.join(", ", constants.keySet()),
                text -> requireNonNull(
                        constants.get(KeySpelling.nameOf(text.strip().replace('-', '_'), constants.keySet()))),
                false);
    }

    private static Map<Class<?>, Shape.Scalar> scalars() {
        Map<Class<?>, Shape.Scalar> all = new LinkedHashMap<>();
        add(all, "a boolean, true or false", Booleans::parse, boolean.class, Boolean.class);
        add(all, "an int", text -> Integer.valueOf(text.strip()), int.class, Integer.class);
        add(all, "a long", text -> Long.valueOf(text.strip()), long.class, Long.class);
        add(all, "a short", text -> Short.valueOf(text.strip()), short.class, Short.class);
        add(all, "a byte", text -> Byte.valueOf(text.strip()), byte.class, Byte.class);
        add(all, "a number", text -> finite(Double.parseDouble(text.strip())), double.class, Double.class);
        add(all, "a number", text -> (float) finite(Float.parseFloat(text.strip())), float.class, Float.class);
        add(all, "one character", Shapes::parseCharacter, char.class, Character.class);
        add(all, "a decimal number", text -> new BigDecimal(text.strip()), BigDecimal.class);
        add(all, "a string", text -> text, String.class);
        add(all, "a URI", text -> URI.create(text.strip()), URI.class);
        add(all, "a duration, such as 30s or 250ms", Durations::parse, Duration.class);
        addTime(all, "an instant, such as 2030-12-24T18:00:00Z", Instant::parse, Instant.class);
        addTime(all, "a date, such as 2030-12-24", LocalDate::parse, LocalDate.class);
        addTime(all, "a time, such as 18:00", LocalTime::parse, LocalTime.class);
        addTime(all, "a time, such as 18:00+01:00", OffsetTime::parse, OffsetTime.class);
        addTime(all, "a date and time, such as 2030-12-24T18:00", LocalDateTime::parse, LocalDateTime.class);
        addTime(all, "a date and time, such as 2030-12-24T18:00+01:00", OffsetDateTime::parse, OffsetDateTime.class);
        addTime(all, "a date and time, such as 2030-12-24T18:00Z[UTC]", ZonedDateTime::parse, ZonedDateTime.class);
        addTime(all, "a time zone, such as Europe/Paris", ZoneId::of, ZoneId.class);
        addTime(all, "an offset, such as +01:00", ZoneOffset::of, ZoneOffset.class);
        addTime(all, "a period, such as P1M", Period::parse, Period.class);
        addTime(all, "a year", Year::parse, Year.class);
        addTime(all, "a month, such as 2030-12", YearMonth::parse, YearMonth.class);
        addTime(all, "a day, such as --12-24", MonthDay::parse, MonthDay.class);
        add(all, "a size, such as 10MiB or 4096", DataSize::parse, DataSize.class);
        add(all, "a string", Secret::of, Secret.class);
        return Map.copyOf(all);
    }

    private static void add(
            Map<Class<?>, Shape.Scalar> all, String description, Shape.Scalar.Parser parser, Class<?>... types) {
        for (Class<?> type : types) {
            all.put(type, new Shape.Scalar(description, parser, type == Secret.class));
        }
    }

    private static void addTime(
            Map<Class<?>, Shape.Scalar> all, String description, Shape.Scalar.Parser parser, Class<?> type) {
        add(all, description, text -> parser.parse(text.strip()), type);
    }

    private static char parseCharacter(String text) {
        String character = text.length() == 1 ? text : text.strip();
        if (character.length() != 1) {
            throw new IllegalArgumentException("not one character");
        }
        return character.charAt(0);
    }

    private static double finite(double number) {
        if (!Double.isFinite(number)) {
            throw new IllegalArgumentException("not finite");
        }
        return number;
    }
}
