package io.quorate.spring;

import static org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer.UNFETCHED_PROPERTY;

import jakarta.persistence.EntityListeners;
import jakarta.persistence.PostLoad;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.UnresolvableObjectException;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.event.internal.EvictVisitor;
import org.hibernate.event.spi.EventSource;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ReflectionUtils;

/** A managed entity with three states: as it was loaded, as the caller has changed it, and as its row is now. */
final class LoadedEntity {

    private final SessionImplementor session;
    private final Object entity;
    private final EntityEntry entry;
    private final EntityPersister persister;
    private final Type[] types;
    private final Object[] current;
    private final Object[] loaded;
    private final AttributeValues values;

    /** The values that have changed in the database, by the index of their attribute. */
    private final Map<Integer, Object> newer = new HashMap<>();

    private boolean deleted;

    LoadedEntity(SessionImplementor session, Object entity) {
        this.session = session;
        this.entity = entity;
        entry = session.getPersistenceContextInternal().getEntry(entity);
        persister = entry.getPersister();
        types = persister.getPropertyTypes();
        current = persister.getValues(entity);
        // Hibernate keeps no loaded state for a read-only entity.
        loaded = entry.getLoadedState() == null ? current : entry.getLoadedState();
        values = new AttributeValues(session);
    }

    String name() {
        return entry.getEntityName();
    }

    Object id() {
        return entry.getId();
    }

    boolean isIn(Set<Object> objects) {
        return objects.contains(entity);
    }

    boolean isCurrent() {
        return !deleted && newer.isEmpty();
    }

    /** Returns whether Hibernate would refuse the commit. An update would hide the newer version from its check. */
    boolean failsOptimisticLock() {
        LockMode mode = entry.getLockMode();
        return (mode == LockMode.OPTIMISTIC || mode == LockMode.OPTIMISTIC_FORCE_INCREMENT)
                && (deleted || newer.keySet().stream().anyMatch(this::isVersion));
    }

    /** Returns the objects that an update separates from the entity. Hibernate would ignore writes to them. */
    Stream<Object> outdatedParts() {
        return IntStream.range(0, types.length)
                .filter(i -> deleted || newer.containsKey(i))
                .boxed()
                .flatMap(i -> values.mutableParts(types[i], current[i]));
    }

    boolean isDeleted() {
        return deleted;
    }

    boolean isManaged() {
        return session.getPersistenceContextInternal().isEntryFor(entity);
    }

    void detach() {
        session.detach(entity);
    }

    /** Records the differences from a fresh copy, which is null if the row is gone. */
    void compareWith(@Nullable LoadedEntity row) {
        if (row == null) {
            // No other transaction can delete a row that this one has written. A restriction hides it.
            deleted = entry.getLockMode() != LockMode.WRITE;
            return;
        }
        for (int i = 0; i < types.length; i++) {
            if (values.isStale(types[i], loaded[i], row.loaded[i])) {
                newer.put(i, row.loaded[i]);
            }
        }
    }

    /** Returns whether an update would lose a change of the caller. */
    boolean hasConflict() {
        return (deleted || !canCopy()) && hasPendingChange();
    }

    /** Prefers to copy values, because a reload takes a query and discards pending changes. */
    void update() {
        if (newer.isEmpty()) {
            return;
        }
        if (canCopy() && (hasPendingChange() || !hasLoadCallback())) {
            newer.forEach((index, value) -> {
                persister.setValue(entity, index, value);
                loaded[index] = types[index].deepCopy(value, session.getFactory());
            });
            return;
        }
        int[] fetched = IntStream.range(0, types.length)
                .filter(i -> Hibernate.isInitialized(current[i]))
                .toArray();
        reload();
        for (int index : fetched) {
            // The caller may use these associations after the session has closed.
            Hibernate.initialize(persister.getValue(entity, index));
        }
    }

    /** Loads the row into the same object. {@code Session.refresh} would cascade, and discard changes of children. */
    private void reload() {
        PersistenceContext context = session.getPersistenceContextInternal();
        EntityKey key = entry.getEntityKey();
        Object id = id();
        Object proxy = context.getProxy(key);
        LockMode lockMode = entry.getLockMode();
        boolean readOnly = entry.isReadOnly();
        context.removeEntityHolder(key);
        // The load reuses the collections that stay in the session.
        Object[] outdated = new Object[types.length];
        newer.keySet().forEach(index -> outdated[index] = current[index]);
        new EvictVisitor((EventSource) session, entity).processEntityPropertyValues(outdated, types);
        context.removeEntry(entity);

        UnresolvableObjectException.throwIfNull(persister.load(id, entity, LockMode.NONE, session), id, name());
        if (proxy != null) {
            context.addProxy(key, proxy);
        }
        context.getEntry(entity).setLockMode(lockMode);
        session.setReadOnly(entity, readOnly);
        restoreUnchangedValues();
    }

    /** Puts back embedded and other mutable values, because the caller may still write to them. */
    private void restoreUnchangedValues() {
        Object[] reloaded = persister.getValues(entity);
        for (int i = 0; i < types.length; i++) {
            // The row may have changed again since the first comparison.
            if (!newer.containsKey(i)
                    && !types[i].isAssociationType()
                    && values.mutableParts(types[i], current[i]).findAny().isPresent()
                    && !values.isStale(types[i], current[i], reloaded[i])) {
                persister.setValue(entity, i, current[i]);
            }
        }
    }

    private boolean canCopy() {
        return newer.keySet().stream()
                .allMatch(index -> types[index] instanceof BasicType
                        && !isVersion(index)
                        && !Objects.equals(UNFETCHED_PROPERTY, newer.get(index))
                        && !isPending(index));
    }

    private boolean isVersion(int index) {
        return persister.isVersioned()
                && persister.getVersionMapping().getVersionAttribute().getStateArrayPosition() == index;
    }

    private boolean hasPendingChange() {
        return IntStream.range(0, types.length).anyMatch(this::isPending);
    }

    private boolean isPending(int index) {
        return values.isPending(types[index], loaded[index], current[index]);
    }

    private boolean hasLoadCallback() {
        EntityListeners listeners = AnnotationUtils.findAnnotation(entity.getClass(), EntityListeners.class);
        Class<?>[] others = listeners == null ? new Class<?>[0] : listeners.value();
        return Stream.concat(Stream.of(entity.getClass()), Stream.of(others))
                .flatMap(type -> Stream.of(ReflectionUtils.getAllDeclaredMethods(type)))
                .anyMatch(method -> method.isAnnotationPresent(PostLoad.class));
    }
}
