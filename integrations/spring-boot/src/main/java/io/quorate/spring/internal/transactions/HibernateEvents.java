package io.quorate.spring.internal.transactions;

import jakarta.persistence.EntityManagerFactory;
import java.util.ArrayList;
import java.util.List;
import org.hibernate.Hibernate;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.service.spi.EventListenerGroup;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.DeleteContext;
import org.hibernate.event.spi.DeleteEvent;
import org.hibernate.event.spi.DeleteEventListener;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PostLoadEventListener;

/**
 * Reports Hibernate's flushes, loads and removals to the {@link EntityGuard}s of the thread on which they occur. Such a
 * guard keeps a {@code @Locked} method from changing an entity that was read before the lock, so it must run before
 * each flush.
 */
final class HibernateEvents {

    private HibernateEvents() {}

    /** Adds the listeners to a factory, unless it has them. The application's own listeners stay. */
    static void listenTo(EntityManagerFactory factory) {
        EventListenerRegistry registry =
                factory.unwrap(SessionFactoryImplementor.class).getEventEngine().getListenerRegistry();
        // A second caller must not continue while the first one still adds listeners.
        synchronized (registry) {
            EventListenerGroup<DeleteEventListener> deletions = registry.getEventListenerGroup(EventType.DELETE);
            List<DeleteEventListener> present = new ArrayList<>();
            deletions.fireEventOnEachListener(present, (listener, all) -> all.add(listener));
            if (present.stream().anyMatch(Removals.class::isInstance)) {
                return;
            }
            deletions.prependListener(new Removals());
            PostLoadEventListener load =
                    event -> EntityGuard.ofThisThread().forEach(guard -> guard.refreshed(event.getEntity()));
            registry.getEventListenerGroup(EventType.POST_LOAD).appendListener(load);
            registry.getEventListenerGroup(EventType.FLUSH).prependListener(event -> beforeFlush());
            registry.getEventListenerGroup(EventType.FLUSH).appendListener(event -> afterFlush());
            registry.getEventListenerGroup(EventType.AUTO_FLUSH).prependListener(event -> beforeFlush());
            registry.getEventListenerGroup(EventType.AUTO_FLUSH).appendListener(event -> afterFlush());
        }
    }

    private static void beforeFlush() {
        EntityGuard.ofThisThread().forEach(EntityGuard::check);
    }

    private static void afterFlush() {
        EntityGuard.ofThisThread().forEach(EntityGuard::flushed);
    }

    private static final class Removals implements DeleteEventListener {
        @Override
        public void onDelete(DeleteEvent event) {
            if (Hibernate.isInitialized(event.getObject())) {
                EntityGuard.ofThisThread().forEach(guard -> guard.removed(Hibernate.unproxy(event.getObject())));
            }
        }

        /** Ignores cascades and orphans. They follow from a change that may be the caller's. */
        @Override
        public void onDelete(DeleteEvent event, DeleteContext cascade) {}
    }
}
