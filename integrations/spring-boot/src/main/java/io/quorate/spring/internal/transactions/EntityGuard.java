package io.quorate.spring.internal.transactions;

import io.quorate.spring.Locked;
import jakarta.persistence.EntityManager;
import jakarta.persistence.metamodel.EntityType;
import jakarta.persistence.metamodel.ManagedType;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.aopalliance.intercept.Joinpoint;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.Session;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.EntityKey;
import org.jspecify.annotations.Nullable;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Refuses a call of a {@link Locked} method that changes an entity which the thread has read before the lock. Such an
 * entity may be stale, and Hibernate would overwrite the work of the previous holder.
 *
 * <p>The guard only observes: it sends no statement, and changes neither an entity nor the session. It skips entities
 * with a version, which Hibernate checks, and rows that the transaction has already written or locked.
 *
 * <p>A guard belongs to one call, and is bound to its thread as one of Spring's resources. {@link HibernateEvents}
 * finds it there, calls {@link #check} before each flush and {@link #flushed} after it, and reports refreshed and
 * removed entities. The check also runs before a commit.
 */
final class EntityGuard {

    private final Method method;
    private final LoadHistory history;

    /** The watched entities, with their values at the start of the call or after the last flush. */
    private final IdentityHashMap<Object, EntitySnapshot> snapshots = new IdentityHashMap<>();

    private final List<Session> sessions = new ArrayList<>();
    private final Set<Object> changed = Collections.newSetFromMap(new IdentityHashMap<>());
    private @Nullable StaleReadException refusal;

    EntityGuard(Method method, LoadHistory history) {
        this.method = method;
        this.history = history;
    }

    static boolean canWatch(EntityManagerHolder holder) {
        return holder.getEntityManager().getDelegate() instanceof Session;
    }

    /** Returns the guards of the calls that run on this thread. */
    static List<EntityGuard> ofThisThread() {
        return EarlierReads.bound(EntityGuard.class);
    }

    /** Runs the method. If it changes an earlier read, the call fails, and so does the caller's transaction. */
    @Nullable
    Object run(Joinpoint call) throws Throwable {
        for (EntityManagerHolder holder : EarlierReads.bound(EntityManagerHolder.class)) {
            if (canWatch(holder)) {
                watch(holder.getEntityManager());
            }
        }
        if (snapshots.isEmpty()) {
            return call.proceed();
        }
        Object result;
        TransactionSynchronizationManager.bindResource(this, this);
        try {
            result = call.proceed();
        } finally {
            TransactionSynchronizationManager.unbindResource(this);
            findChanges();
            if (refusal != null) {
                refusal.failTransaction();
                sessions.forEach(this::failFlushes);
            }
        }
        if (refusal != null) {
            throw refusal;
        }
        return result;
    }

    private void watch(EntityManager entities) {
        Session session = entities.unwrap(Session.class);
        if (session.getStatistics().getEntityCount() == 0) {
            return;
        }
        sessions.add(session);
        HibernateEvents.listenTo(session.getSessionFactory());
        Map<Class<?>, ManagedType<?>> types = new HashMap<>();
        entities.getMetamodel().getManagedTypes().forEach(type -> types.put(type.getJavaType(), type));
        Predicate<Object> readBeforeLock = history.readBeforeLock();
        for (Object entity : entitiesOf(session)) {
            if (types.get(entity.getClass()) instanceof EntityType<?> type
                    && !type.hasVersionAttribute()
                    && readBeforeLock.test(entity)
                    && !session.getCurrentLockMode(entity).greaterThan(LockMode.READ)) {
                snapshots.put(entity, new EntitySnapshot(entity, type, types, readBeforeLock));
            }
        }
    }

    private static List<Object> entitiesOf(Session session) {
        List<Object> entities = new ArrayList<>();
        for (Object each : List.copyOf(session.getStatistics().getEntityKeys())) {
            EntityKey key = (EntityKey) each;
            // The session has this entity, so it sends no query. It returns null for a removed one.
            Object entity = session.find(key.getPersister().getMappedClass(), key.getIdentifier());
            if (entity != null) {
                entities.add(Hibernate.unproxy(entity));
            }
        }
        return entities;
    }

    /** Throws if the method has changed or removed a watched entity, and from then on each time. */
    void check() {
        findChanges();
        if (refusal != null) {
            throw refusal;
        }
    }

    private void findChanges() {
        snapshots.forEach((entity, snapshot) -> {
            if (snapshot.hasChanged()) {
                refuse(entity);
            }
        });
    }

    /** Accepts the changes that a flush has made, such as the time of the last update. */
    void flushed() {
        snapshots.values().forEach(EntitySnapshot::update);
    }

    void refreshed(Object entity) {
        if (snapshots.remove(entity) != null) {
            history.readAgain(entity);
        }
    }

    void removed(Object entity) {
        if (snapshots.containsKey(entity)) {
            refuse(entity);
        }
    }

    /** Without a rollback, the refused change stays in the session, and a later transaction would write it. */
    @SuppressWarnings("serial")
    private void failFlushes(Session session) {
        session.addEventListeners(new SessionEventListener() {
            @Override
            public void flushStart() {
                if (refusal != null && entitiesOf(session).stream().anyMatch(changed::contains)) {
                    throw refusal;
                }
            }

            @Override
            public void partialFlushStart() {
                flushStart();
            }
        });
    }

    private void refuse(Object entity) {
        changed.add(entity);
        if (refusal == null) {
            refusal = new StaleReadException(
                    method,
                    "it changed an entity " + entity.getClass().getName() + " that was read before the lock, which"
                            + " can lose an update. Load the entity only under the lock, call EntityManager.refresh"
                            + " there before you change it, or give it a @Version. If open-in-view has kept it from"
                            + " an earlier transaction, you can also set spring.jpa.open-in-view=false");
        }
    }
}
