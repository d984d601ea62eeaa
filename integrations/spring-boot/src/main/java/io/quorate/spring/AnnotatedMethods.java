package io.quorate.spring;

import static io.quorate.internal.Printable.printable;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;

/**
 * Finds the methods with {@link ClusterScheduled} and {@link LeaderOnly} in all beans, and puts a proxy around beans
 * that have the latter.
 *
 * <p>It has no order, so it runs after the processors that create other proxies, and before the one of
 * {@code @Scheduled}.
 */
final class AnnotatedMethods implements BeanPostProcessor {

    /**
     * A method with {@link ClusterScheduled}.
     *
     * @param bean the bean, with its proxies
     */
    record Job(ClusterScheduled schedule, Object bean, Method method) {}

    private final List<Job> jobs = new ArrayList<>();
    private final Map<String, LeaderOnlyWork> leaderOnly = new ConcurrentHashMap<>();
    private final Advisor advisor = new DefaultPointcutAdvisor(
            new AnnotationMatchingPointcut(null, LeaderOnly.class, true), (MethodInterceptor) this::invokeIfLeader);

    /** Returns the methods that run once for each due time. */
    List<Job> jobs() {
        return jobs;
    }

    /** Returns the methods that only the leader runs, by the name of the leadership. */
    Map<String, LeaderOnlyWork> leaderOnly() {
        return leaderOnly;
    }

    /** Returns whether a class has methods with one of the annotations. */
    static boolean isIn(@Nullable Class<?> type) {
        return type != null && !(scheduled(type).isEmpty() && guarded(type).isEmpty());
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
        if (!AnnotationUtils.isCandidateClass(type, Set.of(ClusterScheduled.class, LeaderOnly.class))) {
            return bean;
        }
        Set<Method> guarded = guarded(type);
        guarded.forEach(this::register);
        Object result = guarded.isEmpty() ? bean : guard(bean, type);
        scheduled(type)
                .forEach((method, schedule) ->
                        jobs.add(new Job(schedule, result, AopUtils.selectInvocableMethod(method, result.getClass()))));
        return result;
    }

    private static Set<Method> guarded(Class<?> type) {
        return MethodIntrospector.selectMethods(
                type, (Method method) -> AnnotatedElementUtils.hasAnnotation(method, LeaderOnly.class));
    }

    private static Map<Method, ClusterScheduled> scheduled(Class<?> type) {
        return MethodIntrospector.selectMethods(type, (MethodIntrospector.MetadataLookup<@Nullable ClusterScheduled>)
                method -> AnnotatedElementUtils.findMergedAnnotation(method, ClusterScheduled.class));
    }

    private void register(Method method) {
        if (method.getReturnType() != void.class) {
            throw new IllegalStateException(printable("@LeaderOnly is for methods without a result: " + method
                    + " would have none on the instances that do not lead"));
        }
        work(method).add(method);
    }

    private LeaderOnlyWork work(Method method) {
        LeaderOnly annotation = AnnotatedElementUtils.findMergedAnnotation(method, LeaderOnly.class);
        return leaderOnly.computeIfAbsent(annotation == null ? "" : annotation.value(), name -> new LeaderOnlyWork());
    }

    private Object guard(Object bean, Class<?> type) {
        if (bean instanceof Advised advised && !advised.isFrozen()) {
            advised.addAdvisor(0, advisor);
            return bean;
        }
        ProxyFactory factory = new ProxyFactory(bean);
        factory.setProxyTargetClass(true);
        factory.addAdvisor(advisor);
        return factory.getProxy(type.getClassLoader());
    }

    private @Nullable Object invokeIfLeader(MethodInvocation call) throws Throwable {
        Object target = call.getThis();
        Method method = target == null
                ? call.getMethod()
                : AopUtils.getMostSpecificMethod(call.getMethod(), AopProxyUtils.ultimateTargetClass(target));
        LeaderOnlyWork work = work(method);
        if (!work.enter()) {
            return null;
        }
        boolean failed = true;
        try {
            Object result = call.proceed();
            failed = false;
            return result;
        } finally {
            work.leave(method, failed);
        }
    }
}
