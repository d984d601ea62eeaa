package io.quorate.config.jackson;

import io.quorate.config.internal.binding.Annotations;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.MonthDay;
import java.time.YearMonth;
import java.time.ZonedDateTime;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Inspects the type of a document, in the same way for both versions of Jackson. {@link DocumentCodec} uses the answers
 * to decide whether Quorate's rules for records or Jackson's mapper create the value. A <i>part</i> is the type itself,
 * or a class within its records.
 */
final class Types {

    private Types() {}

    /** Refuses a Kotlin class if Jackson would skip its {@code init} blocks and put null into any of its properties. */
    static void requireKotlinModule(Class<?> type, Collection<?> introspectors) {
        if (isKotlin(type)
                && !type.isEnum()
                && introspectors.stream()
                        .noneMatch(each -> each.getClass().getName().contains(".module.kotlin."))) {
            throw new IllegalArgumentException(type.getName() + " is a Kotlin class, but the mapper knows neither its"
                    + " defaults nor its nullable types; add jackson-module-kotlin, and pass jacksonObjectMapper()");
        }
    }

    static boolean isKotlin(Class<?> type) {
        return Stream.of(type.getAnnotations())
                .anyMatch(each -> each.annotationType().getName().equals("kotlin.Metadata"));
    }

    /** Returns a type and all classes within its records. {@code Object} stands for a wildcard or a variable. */
    static Set<Class<?>> partsOf(Class<?> type) {
        Set<Class<?>> parts = new LinkedHashSet<>();
        collect(type, parts);
        return parts;
    }

    private static void collect(Type type, Set<Class<?>> parts) {
        if (type instanceof ParameterizedType generic) {
            collect(generic.getRawType(), parts);
            Stream.of(generic.getActualTypeArguments()).forEach(argument -> collect(argument, parts));
        } else if (!(type instanceof Class<?> plain)) {
            parts.add(Object.class);
        } else if (parts.add(plain) && plain.isRecord()) {
            Stream.of(plain.getRecordComponents()).forEach(component -> collect(component.getGenericType(), parts));
        }
    }

    /** Returns false only for records, enums and classes of the JDK. Any other class may be or contain a secret. */
    static boolean mayBeSecret(Class<?> part) {
        return part == Object.class || !(part.isRecord() || part.isEnum() || isOfJdk(part));
    }

    static boolean hasDefaultValue(Class<?> part) {
        return Annotations.hasAnnotation("DefaultValue", elementsOf(part).toArray(AnnotatedElement[]::new));
    }

    /** Finds Jackson's annotations, and the user's that bundle them, by the annotation that marks them. */
    static boolean hasJacksonAnnotation(Class<?> part) {
        return elementsOf(part)
                .flatMap(element -> Stream.of(element.getAnnotations()))
                .anyMatch(each -> Annotations.hasAnnotation("JacksonAnnotation", each.annotationType())
                        || Annotations.hasAnnotation("JacksonAnnotationsInside", each.annotationType()));
    }

    private static Stream<AnnotatedElement> elementsOf(Class<?> type) {
        if (isOfJdk(type)) {
            return Stream.empty();
        }
        return Stream.<Stream<? extends AnnotatedElement>>of(
                        Stream.of(type),
                        Stream.ofNullable(type.getRecordComponents()).flatMap(Stream::of),
                        Stream.of(type.getDeclaredFields()),
                        Stream.of(type.getDeclaredMethods()),
                        Stream.of(type.getDeclaredConstructors()),
                        Stream.of(type.getDeclaredConstructors()).flatMap(each -> Stream.of(each.getParameters())),
                        Stream.of(type.getInterfaces()).flatMap(Types::elementsOf))
                .flatMap(elements -> elements);
    }

    /** Returns whether a deserializer is the user's own, or has other names for the components of a record. */
    static boolean isCustom(Class<?> part, Object deserializer, @Nullable Collection<Object> names) {
        return !isJacksons(deserializer)
                || (part.isRecord()
                        && !Stream.of(part.getRecordComponents())
                                .map(RecordComponent::getName)
                                .allMatch(name -> names != null && names.contains(name)));
    }

    static boolean isJacksons(Object deserializer) {
        return deserializer.getClass().getName().matches("(com\\.fasterxml|tools)\\.jackson\\..*");
    }

    /** Returns sample values in Quorate's spelling. A mapper that refuses one has its own enum names or date format. */
    static Stream<String> samples(Class<?> part) {
        if (part.isEnum()) {
            return Stream.of(part.getEnumConstants())
                    .map(constant -> (Enum<?>) constant)
                    .filter(constant -> constant.name().equals(constant.toString()))
                    .map(Enum::name);
        }
        ZonedDateTime time = ZonedDateTime.parse("2030-12-24T18:30:15Z");
        return Stream.of(
                        time,
                        time.toInstant(),
                        time.toLocalDate(),
                        time.toLocalTime(),
                        time.toLocalDateTime(),
                        time.toOffsetDateTime(),
                        time.toOffsetDateTime().toOffsetTime(),
                        YearMonth.from(time),
                        MonthDay.from(time))
                .filter(part::isInstance)
                .map(Object::toString);
    }

    private static boolean isOfJdk(Class<?> type) {
        return type.getPackageName().startsWith("java.");
    }
}
