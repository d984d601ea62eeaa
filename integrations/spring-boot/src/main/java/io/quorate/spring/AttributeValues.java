package io.quorate.spring;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer.UNFETCHED_PROPERTY;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.time.temporal.Temporal;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.spi.TypedValue;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.property.access.internal.PropertyAccessStrategyBackRefImpl;
import org.hibernate.proxy.HibernateProxy;
import org.hibernate.type.BasicType;
import org.hibernate.type.CollectionType;
import org.hibernate.type.ComponentType;
import org.hibernate.type.SqlTypes;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ObjectUtils;

/** Compares the values of entity attributes by their stored form, even if they belong to different sessions. */
final class AttributeValues {

    /** Hibernate may report even these as mutable, if they are embedded or have a converter. */
    private static final List<Class<?>> IMMUTABLE =
            List.of(String.class, Number.class, Boolean.class, Enum.class, Temporal.class, Record.class);

    private final SharedSessionContractImplementor session;

    AttributeValues(SharedSessionContractImplementor session) {
        this.session = session;
    }

    /** Returns whether the database has another value than the session has loaded. */
    boolean isStale(Type type, @Nullable Object loaded, @Nullable Object fresh) {
        if (isUnknown(loaded)
                || Objects.equals(PropertyAccessStrategyBackRefImpl.UNKNOWN, fresh)
                || (type.isCollectionType() && !Hibernate.isInitialized(loaded))) {
            return false;
        }
        if (type instanceof ComponentType component && loaded != null && fresh != null) {
            return parts(component)
                    .anyMatch(i -> isStale(
                            component.getSubtypes()[i],
                            component.getPropertyValue(loaded, i),
                            component.getPropertyValue(fresh, i)));
        }
        return !isRoundedTime(loaded, fresh) && !stored(type, original(loaded)).equals(stored(type, fresh));
    }

    /** The session remembers the nanoseconds that it has written, but most databases store only microseconds. */
    private static boolean isRoundedTime(@Nullable Object loaded, @Nullable Object fresh) {
        return loaded instanceof Temporal written
                && fresh instanceof Temporal read
                && written.isSupported(ChronoField.NANO_OF_SECOND)
                && written.get(ChronoField.NANO_OF_SECOND) % 1_000 != 0
                && Duration.between(written, read).abs().compareTo(ChronoUnit.MICROS.getDuration()) < 0;
    }

    /** Returns the objects of a value through which the application can change it. Entities are not among them. */
    Stream<Object> mutableParts(Type type, @Nullable Object value) {
        if (value == null || isUnknown(value) || IMMUTABLE.stream().anyMatch(each -> each.isInstance(value))) {
            return Stream.empty();
        }
        if (type instanceof ComponentType component) {
            return Stream.concat(
                    Stream.of(value),
                    parts(component)
                            .boxed()
                            .flatMap(i ->
                                    mutableParts(component.getSubtypes()[i], component.getPropertyValue(value, i))));
        }
        if (type instanceof CollectionType collection && Hibernate.isInitialized(value)) {
            Type element = collection.getElementType(session.getFactory());
            Collection<?> all = value instanceof Map<?, ?> map ? map.values() : asCollection(value);
            return Stream.concat(Stream.of(value), all.stream().flatMap(each -> mutableParts(element, each)));
        }
        return type.isMutable() ? Stream.of(value) : Stream.empty();
    }

    private static Collection<?> asCollection(Object value) {
        return value instanceof Collection<?> given ? given : Arrays.asList(ObjectUtils.toObjectArray(value));
    }

    /** Returns whether the application has changed a value since the session loaded or wrote it. */
    boolean isPending(Type type, @Nullable Object loaded, @Nullable Object current) {
        if (isUnknown(current)) {
            return false;
        }
        if (current instanceof PersistentCollection<?> lazy && !lazy.wasInitialized()) {
            return lazy.isDirty();
        }
        if (type instanceof ComponentType component && loaded != null && current != null) {
            return parts(component)
                    .anyMatch(i -> isPending(
                            component.getSubtypes()[i],
                            component.getPropertyValue(loaded, i),
                            component.getPropertyValue(current, i)));
        }
        return !stored(type, original(loaded)).equals(stored(type, current));
    }

    /** Recognizes the placeholders for a lazy attribute, and for the foreign key of a unidirectional collection. */
    private static boolean isUnknown(@Nullable Object value) {
        return Objects.equals(UNFETCHED_PROPERTY, value)
                || Objects.equals(PropertyAccessStrategyBackRefImpl.UNKNOWN, value);
    }

    private static IntStream parts(ComponentType component) {
        return IntStream.range(0, component.getSubtypes().length);
    }

    /** The loaded state has the live collection, which keeps its original elements in a snapshot. */
    private static @Nullable Object original(@Nullable Object value) {
        if (value instanceof PersistentCollection<?> collection && collection.getStoredSnapshot() != null) {
            Object snapshot = collection.getStoredSnapshot();
            return snapshot instanceof Map<?, ?> map && !(value instanceof Map) ? map.values() : snapshot;
        }
        return value;
    }

    /** Returns an object that equals that of another value if the database stores both alike. */
    private Object stored(Type type, @Nullable Object value) {
        if (isUnknown(value)) {
            return UNFETCHED_PROPERTY;
        }
        if (type instanceof CollectionType collection) {
            return elements(collection, value == null ? List.of() : value);
        }
        if (type instanceof ComponentType component) {
            return parts(component)
                    .mapToObj(i -> stored(
                            component.getSubtypes()[i], value == null ? null : component.getPropertyValue(value, i)))
                    .toList();
        }
        if (value == null) {
            return Optional.empty();
        }
        if (type.isAssociationType()) {
            Object id = value instanceof HibernateProxy proxy
                    ? proxy.getHibernateLazyInitializer().getInternalIdentifier()
                    : session.getEntityPersister(null, value).getIdentifier(value, session);
            return id == null ? value : id;
        }
        return type instanceof BasicType<?> basic ? column(basic, value) : new TypedValue(type, value);
    }

    /** The classes behind converters and JSON columns often have no equals(). */
    @SuppressWarnings("unchecked") // The value belongs to the type.
    private static <T> Object column(BasicType<T> type, Object value) {
        if (type.getValueConverter() != null) {
            Object converted = type.convertToRelationalValue(value);
            return ObjectUtils.isArray(converted)
                    ? Arrays.asList(ObjectUtils.toObjectArray(converted))
                    : Optional.ofNullable(
                            converted instanceof BigDecimal number ? number.stripTrailingZeros() : converted);
        }
        if (type.getJdbcType().getDefaultSqlTypeCode() == SqlTypes.JSON && !(value instanceof Map)) {
            return type.getJavaTypeDescriptor().toString((T) value);
        }
        return new TypedValue(type, value);
    }

    @SuppressWarnings({"deprecation", "removal"}) // Only this method returns the Type of a map's keys.
    private Object elements(CollectionType type, Object value) {
        CollectionPersister persister =
                session.getFactory().getMappingMetamodel().getCollectionDescriptor(type.getRole());
        Type element = type.getElementType(session.getFactory());
        if (value instanceof Map<?, ?> map) {
            return unordered(map.entrySet().stream()
                    .map(each -> List.of(
                            stored(persister.getIndexType(), each.getKey()), stored(element, each.getValue()))));
        }
        Collection<?> all = asCollection(value);
        Stream<Object> elements = all.stream().map(each -> stored(element, each));
        return persister.hasIndex() && !all.isEmpty() ? elements.toList() : unordered(elements);
    }

    private static Map<Object, Long> unordered(Stream<Object> elements) {
        return elements.collect(groupingBy(each -> each, counting()));
    }
}
