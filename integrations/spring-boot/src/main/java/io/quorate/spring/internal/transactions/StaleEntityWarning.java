package io.quorate.spring.internal.transactions;

import io.quorate.internal.EscapingLogger;
import io.quorate.spring.Locked;
import io.quorate.spring.internal.client.StartException;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.PersistenceException;
import jakarta.persistence.metamodel.EntityType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.slf4j.Logger;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.util.ClassUtils;

/**
 * Reports at startup the entities that a {@link Locked} method may get from before its lock: from the request's
 * persistence context with open-in-view, or from Hibernate's second-level cache. Without a version, a change of such an
 * entity overwrites the work of the previous holder.
 *
 * <p>Loaded only if the application has JPA.
 */
public final class StaleEntityWarning {

    private static final Logger log = EscapingLogger.of(StaleEntityWarning.class);

    private static final int MAX_NAMES = 20;

    /** These need Spring's web module, which is optional. */
    private static final List<String> OPEN_IN_VIEW = List.of(
            "org.springframework.orm.jpa.support.OpenEntityManagerInViewInterceptor",
            "org.springframework.orm.jpa.support.OpenEntityManagerInViewFilter");

    private record Finding(String problem, String remedies) {}

    private StaleEntityWarning() {}

    /** Fails the startup if there are such entities. Call it when the singletons exist. */
    public static void refuse(ListableBeanFactory beans) {
        find(beans).ifPresent(found -> {
            throw new StartException(
                    found.problem(),
                    found.remedies() + " Or, if your locked methods refresh their entities or use none, set"
                            + " quorate.warn-of-stale-entities to true (start with a warning) or false (start"
                            + " without one).",
                    null);
        });
    }

    /** Logs at most one warning. Call it when the singletons exist. */
    public static void logFor(ListableBeanFactory beans) {
        find(beans)
                .ifPresent(found -> log.warn(
                        "{} {} Or call EntityManager.refresh under the lock. To silence this warning, set"
                                + " quorate.warn-of-stale-entities=false",
                        found.problem(),
                        found.remedies()));
    }

    private static Optional<Finding> find(ListableBeanFactory beans) {
        boolean isOpenInView = OPEN_IN_VIEW.stream().anyMatch(name -> hasBean(beans, name));
        boolean isCached = false;
        SortedSet<String> names = new TreeSet<>();
        for (EntityManagerFactory factory :
                beans.getBeansOfType(EntityManagerFactory.class, false, true).values()) {
            Set<Class<?>> cached = Set.of();
            Set<Class<?>> immutable = Set.of();
            if (isPresent("org.hibernate.SessionFactory")) {
                cached = HibernateEntities.matching(factory, HibernateEntities.CACHED);
                immutable = HibernateEntities.matching(factory, HibernateEntities.IMMUTABLE);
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

    private static Finding describe(SortedSet<String> names, boolean isOpenInView, boolean isCached) {
        List<String> sources = new ArrayList<>();
        List<String> remedies = new ArrayList<>();
        if (isOpenInView) {
            sources.add("open-in-view");
            remedies.add("set spring.jpa.open-in-view=false");
        }
        if (isCached) {
            sources.add("Hibernate's second-level cache");
            remedies.add("keep them out of that cache");
        }
        return new Finding(
                "With " + String.join(" and ", sources) + ", a @Locked method can get an entity from before its lock,"
                        + " and overwrite another holder's change. These entities have no @Version: "
                        + String.join(", ", names.stream().limit(MAX_NAMES).toList())
                        + (names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more." : "."),
                "Give them a @Version, or " + String.join(" and ", remedies) + ".");
    }

    private static boolean hasBean(ListableBeanFactory beans, String className) {
        if (!isPresent(className)) {
            return false;
        }
        Class<?> type = ClassUtils.resolveClassName(className, StaleEntityWarning.class.getClassLoader());
        return beans.getBeanNamesForType(type, false, false).length > 0;
    }

    private static boolean isPresent(String className) {
        return ClassUtils.isPresent(className, StaleEntityWarning.class.getClassLoader());
    }

    /** A class of its own, because Hibernate is optional. */
    private static final class HibernateEntities {

        static final Predicate<EntityPersister> CACHED = EntityPersister::canReadFromCache;
        static final Predicate<EntityPersister> IMMUTABLE = entity -> !entity.isMutable();

        static Set<Class<?>> matching(EntityManagerFactory factory, Predicate<EntityPersister> condition) {
            Set<Class<?>> found = new HashSet<>();
            try {
                factory.unwrap(SessionFactoryImplementor.class)
                        .getMappingMetamodel()
                        .forEachEntityDescriptor(entity -> {
                            if (condition.test(entity)) {
                                found.add(entity.getMappedClass());
                            }
                        });
            } catch (PersistenceException otherProvider) {
                return Set.of();
            }
            return found;
        }
    }
}
