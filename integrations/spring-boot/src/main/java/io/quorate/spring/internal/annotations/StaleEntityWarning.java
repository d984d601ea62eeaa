package io.quorate.spring.internal.annotations;

import io.quorate.internal.EscapingLogger;
import io.quorate.spring.internal.calls.LeasedCalls;
import io.quorate.spring.internal.client.StartException;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.PersistenceException;
import jakarta.persistence.metamodel.EntityType;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.StringJoiner;
import java.util.TreeSet;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.slf4j.Logger;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.util.ClassUtils;

/**
 * Names the entities that code under a lock may get from before that lock: from the request's persistence context with
 * open-in-view, or from Hibernate's second-level cache. Without a version, a change of such an entity overwrites the
 * work of the previous holder. Loaded only if the application has JPA.
 */
public record StaleEntityWarning(String problem, String remedies) {

    private static final Logger log = EscapingLogger.of(StaleEntityWarning.class);

    private static final int MAX_NAMES = 20;

    /** These need Spring's web module, which is optional. */
    private static final List<String> OPEN_IN_VIEW = List.of(
            "org.springframework.orm.jpa.support.OpenEntityManagerInViewInterceptor",
            "org.springframework.orm.jpa.support.OpenEntityManagerInViewFilter");

    StartException refusal() {
        return new StartException(problem, remedies + " to true (a warning) or false (no warning).", null);
    }

    void log() {
        log.warn("{} {}=false", problem, remedies);
    }

    /** Returns the warning if there are such entities. Call it when the singletons exist. */
    static Optional<StaleEntityWarning> find(ListableBeanFactory beans) {
        boolean isOpenInView = OPEN_IN_VIEW.stream().anyMatch(name -> hasBean(beans, name));
        boolean isCached = false;
        SortedSet<String> names = new TreeSet<>();
        for (EntityManagerFactory factory :
                beans.getBeansOfType(EntityManagerFactory.class, false, true).values()) {
            Set<Class<?>> cached = new HashSet<>();
            Set<Class<?>> immutable = new HashSet<>();
            if (LeasedCalls.isPresent("org.hibernate.SessionFactory")) {
                HibernateEntities.collect(factory, cached, immutable);
            }
            for (EntityType<?> entity : factory.getMetamodel().getEntities()) {
                Class<?> type = entity.getJavaType();
                if (!entity.hasVersionAttribute()
                        && !immutable.contains(type)
                        && (isOpenInView || cached.contains(type))) {
                    names.add(entity.getName());
                    isCached |= cached.contains(type);
                }
            }
        }
        return names.isEmpty() ? Optional.empty() : Optional.of(describe(names, isOpenInView, isCached));
    }

    private static StaleEntityWarning describe(SortedSet<String> names, boolean isOpenInView, boolean isCached) {
        StringJoiner sources = new StringJoiner(" and ");
        StringJoiner remedies = new StringJoiner(" and ");
        if (isOpenInView) {
            sources.add("open-in-view");
            remedies.add("set spring.jpa.open-in-view=false");
        }
        if (isCached) {
            sources.add("Hibernate's second-level cache");
            remedies.add("keep them out of that cache");
        }
        return new StaleEntityWarning(
                "With " + sources + ", a @Locked method can get an entity from before its lock, and overwrite another"
                        + " holder's change. So can code that takes a lock itself, as with lock.run."
                        + " These entities have no @Version: "
                        + String.join(", ", names.stream().limit(MAX_NAMES).toList())
                        + (names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more." : "."),
                "Give them a @Version, or " + remedies + ". Or, if your code calls EntityManager.refresh under each"
                        + " lock or uses no entity there, set quorate.warn-of-stale-entities");
    }

    private static boolean hasBean(ListableBeanFactory beans, String name) {
        ClassLoader loader = StaleEntityWarning.class.getClassLoader();
        return ClassUtils.isPresent(name, loader)
                && beans.getBeanNamesForType(ClassUtils.resolveClassName(name, loader), false, false).length > 0;
    }

    /** A class of its own, because Hibernate is optional. */
    private static final class HibernateEntities {
        static void collect(EntityManagerFactory factory, Set<Class<?>> cached, Set<Class<?>> immutable) {
            try {
                factory.unwrap(SessionFactoryImplementor.class)
                        .getMappingMetamodel()
                        .forEachEntityDescriptor(entity -> {
                            if (entity.canReadFromCache()) {
                                cached.add(entity.getMappedClass());
                            }
                            if (!entity.isMutable()) {
                                immutable.add(entity.getMappedClass());
                            }
                        });
            } catch (PersistenceException otherProvider) {
                // Only Hibernate says which entities it caches.
            }
        }
    }
}
