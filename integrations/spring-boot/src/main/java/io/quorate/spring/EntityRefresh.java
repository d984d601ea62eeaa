package io.quorate.spring;

import java.lang.reflect.Method;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.hibernate.CacheMode;
import org.hibernate.FlushMode;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionBuilder;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;
import org.jspecify.annotations.Nullable;

/**
 * Brings the entities of a session up to date. They stay managed, because the caller still refers to them.
 *
 * <p>A second session on the same connection reads their rows in batches. Only the entities that differ change.
 */
final class EntityRefresh {

    private static final int BATCH_SIZE = 256;

    private final SessionImplementor session;
    private final @Nullable Method method;

    EntityRefresh(SessionImplementor session, @Nullable Method method) {
        this.session = session;
        this.method = method;
    }

    void run(@Nullable Object[] arguments) {
        List<LoadedEntity> entities = session.doReturningWork(this::compareWithRows);
        if (entities.stream().allMatch(LoadedEntity::isCurrent)) {
            return;
        }
        Set<Object> passed = PassedObjects.of(arguments);
        for (LoadedEntity entity : entities) {
            if (entity.hasConflict()) {
                throw refuse(entity, "was changed both by the caller, before the lock, and in the database");
            }
            if (entity.failsOptimisticLock()) {
                throw refuse(entity, "has an optimistic lock of the caller, but was changed in the database");
            }
            if (entity.outdatedParts().anyMatch(passed::contains)) {
                throw refuse(entity, "was changed in the database, and an argument is an outdated part of it");
            }
            if (entity.isDeleted() && entity.isIn(passed)) {
                throw refuse(entity, "is an argument, but its row was deleted");
            }
        }
        entities.forEach(LoadedEntity::update);
        entities.stream().filter(LoadedEntity::isDeleted).forEach(LoadedEntity::detach);
        for (LoadedEntity entity : entities) {
            if (!entity.isDeleted() && !entity.isManaged()) {
                throw refuse(entity, "is cascaded from an entity whose row was deleted");
            }
        }
    }

    private StaleReadException refuse(LoadedEntity entity, String reason) {
        // A caller that catches the exception must not commit the stale entity.
        session.markForRollbackOnly();
        return new StaleReadException(
                method,
                "an entity " + entity.name() + " " + reason + "; pass its id, and load and change it under the lock");
    }

    private List<LoadedEntity> compareWithRows(Connection connection) {
        List<LoadedEntity> all = new ArrayList<>();
        try (Session reader = openReader(connection)) {
            entitiesByName().forEach((name, entities) -> {
                List<?> rows = reader.byMultipleIds(name)
                        .with(CacheMode.IGNORE)
                        .withBatchSize(BATCH_SIZE)
                        .multiLoad(entities.stream().map(LoadedEntity::id).toList());
                for (int i = 0; i < entities.size(); i++) {
                    Object row = Hibernate.unproxy(rows.get(i));
                    entities.get(i)
                            .compareWith(
                                    row == null
                                            ? null
                                            : new LoadedEntity(reader.unwrap(SessionImplementor.class), row));
                }
                all.addAll(entities);
            });
        }
        return all;
    }

    private Session openReader(Connection connection) {
        Session caller = session;
        SessionBuilder options =
                caller.getSessionFactory().withOptions().connection(connection).autoJoinTransactions(false);
        Object tenant = caller.getTenantIdentifierValue();
        Session reader = (tenant == null ? options : options.tenantIdentifier(tenant)).openSession();
        reader.setHibernateFlushMode(FlushMode.MANUAL);
        reader.setCacheMode(CacheMode.IGNORE);
        reader.setFetchBatchSize(BATCH_SIZE);
        return reader;
    }

    /** Leaves out the entities that the caller is about to insert or delete. */
    private Map<String, List<LoadedEntity>> entitiesByName() {
        Map<String, List<LoadedEntity>> entities = new LinkedHashMap<>();
        for (Map.Entry<Object, EntityEntry> each :
                session.getPersistenceContextInternal().reentrantSafeEntityEntries()) {
            EntityEntry entry = each.getValue();
            if (entry.isExistsInDatabase()
                    && (entry.getStatus() == Status.MANAGED || entry.getStatus() == Status.READ_ONLY)
                    && Hibernate.isInitialized(each.getKey())) {
                entities.computeIfAbsent(entry.getEntityName(), name -> new ArrayList<>())
                        .add(new LoadedEntity(session, each.getKey()));
            }
        }
        return entities;
    }
}
