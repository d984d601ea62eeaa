package io.quorate.spring.internal.imports;

import java.util.Arrays;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.context.ApplicationContextAware;
import org.springframework.util.ReflectionUtils;

/**
 * Says when a change binds a {@code @ConfigurationProperties} bean with setters again. Binding is not harmless: it runs
 * the bean's destroy and init callbacks, refills each list while other threads read it, and draws new random values.
 */
enum Rebinding {

    /**
     * For a bean that can be closed, such as a pool, and for a factory, which would close its product. Its users would
     * lose their work, and it may not start again.
     */
    NEVER,

    /**
     * For a bean that holds values, or that closes in {@code @PreDestroy} and opens in {@code @PostConstruct}. A change
     * concerns it if it reads a changed property, or depends on a bean that does.
     */
    IF_CONCERNED,

    /** For a bean with an init callback or with access to all beans, because we cannot see all that it reads. */
    ALWAYS;

    static Rebinding of(Class<?> type) {
        if (FactoryBean.class.isAssignableFrom(type) || DisposableBean.class.isAssignableFrom(type)) {
            return NEVER;
        }
        boolean opens = hasMethodWith("PostConstruct", type);
        if (hasMethodWith("PreDestroy", type)) {
            return opens && !extendsCloseableClass(type) ? IF_CONCERNED : NEVER;
        }
        if (AutoCloseable.class.isAssignableFrom(type)) {
            return NEVER;
        }
        boolean mayReadAnything = opens
                || InitializingBean.class.isAssignableFrom(type)
                || ApplicationContextAware.class.isAssignableFrom(type)
                || BeanFactoryAware.class.isAssignableFrom(type);
        return mayReadAnything ? ALWAYS : IF_CONCERNED;
    }

    /** A library's pool does not open again, whatever annotations its subclass has. */
    private static boolean extendsCloseableClass(Class<?> type) {
        return type.getSuperclass() != null && AutoCloseable.class.isAssignableFrom(type.getSuperclass());
    }

    /** Compares simple names, because the annotations are optional and exist in {@code jakarta} and {@code javax}. */
    private static boolean hasMethodWith(String annotation, Class<?> type) {
        try {
            return Arrays.stream(ReflectionUtils.getAllDeclaredMethods(type))
                    .flatMap(method -> Arrays.stream(method.getAnnotations()))
                    .anyMatch(each -> each.annotationType().getSimpleName().equals(annotation));
        } catch (IllegalStateException e) {
            // The class refers to an optional library that is absent.
            return false;
        }
    }
}
