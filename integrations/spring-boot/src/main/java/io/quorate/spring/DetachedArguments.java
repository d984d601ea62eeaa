package io.quorate.spring;

import io.quorate.internal.EscapingLogger;
import jakarta.persistence.Entity;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.util.ClassUtils;

/**
 * Warns once for each locked method that gets an entity which no open session can refresh. It does not refuse the call,
 * because the entity may be new, or the method may use only its id. Thread-safe.
 */
final class DetachedArguments {

    private static final Logger log = EscapingLogger.of(DetachedArguments.class);

    private final Set<Method> reported = ConcurrentHashMap.newKeySet();

    void check(Method method, @Nullable Object[] arguments, List<EntityManagerHolder> sessions) {
        if (reported.contains(method)) {
            return;
        }
        for (Object passed : PassedObjects.of(arguments)) {
            if (passed.getClass().isAnnotationPresent(Entity.class)
                    && sessions.stream().noneMatch(session -> contains(session, passed))
                    && reported.add(method)) {
                log.warn(
                        "The @Locked method {} got a detached or new {}. If it was read before the lock, it may be"
                                + " stale, and saving it loses updates. Pass its id, and load it inside the method",
                        ClassUtils.getQualifiedMethodName(method),
                        passed.getClass().getSimpleName());
            }
        }
    }

    /** Asks the model first, because the failure for an entity of another factory would roll the transaction back. */
    private static boolean contains(EntityManagerHolder session, Object entity) {
        return session.getEntityManager().getMetamodel().getEntities().stream()
                        .anyMatch(type -> type.getJavaType() == entity.getClass())
                && session.getEntityManager().contains(entity);
    }
}
