package io.quorate.spring.internal.annotations;

import io.quorate.job.JobRun;
import io.quorate.leader.Leadership;
import io.quorate.lease.LockLease;
import io.quorate.spring.ClusterScheduled;
import io.quorate.spring.LeaderOnly;
import io.quorate.spring.Locked;
import io.quorate.spring.internal.calls.LeasedCalls;
import io.quorate.spring.internal.calls.ResultKind;
import io.quorate.spring.internal.client.StartException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.BaseStream;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Refuses at startup the methods on which {@link Locked}, {@link LeaderOnly} or {@link ClusterScheduled} could not
 * work, such as a private one. Each rule throws an {@link IllegalArgumentException} that says what to change, and
 * {@link #explain} adds the name of the method.
 */
final class MethodRules {

    /** Spring calls methods with these annotations on the bean itself, not on its proxy. */
    private static final List<String> CALLBACKS = List.of(
            "jakarta.annotation.PostConstruct",
            "jakarta.annotation.PreDestroy",
            Autowired.class.getName(),
            Bean.class.getName());

    /** Results whose work continues after the method has returned, besides reactive ones. */
    private static final List<String> DEFERRED = List.of(
            Future.class.getName(),
            CompletionStage.class.getName(),
            Callable.class.getName(),
            Flow.Publisher.class.getName(),
            "org.reactivestreams.Publisher",
            "org.springframework.web.context.request.async.DeferredResult",
            "org.springframework.web.context.request.async.WebAsyncTask",
            "org.springframework.web.servlet.mvc.method.annotation.ResponseBodyEmitter",
            "org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody");

    /** Results that do their work only when the caller reads them. An iterator usually has finished values. */
    private static final List<String> LAZY = List.of(
            BaseStream.class.getName(),
            "kotlin.sequences.Sequence",
            "org.apache.ibatis.cursor.Cursor",
            "org.hibernate.ScrollableResults",
            "org.springframework.data.util.CloseableIterator");

    /** Annotations that change what a call does, and work only through a proxy. */
    private static final Pattern ADVICE = Pattern.compile("(org\\.springframework\\.(transaction|cache|security|retry)"
            + "|jakarta\\.transaction|jakarta\\.annotation\\.security|io\\.github\\.resilience4j)\\..*");

    private static final Set<String> NO_VALUE = Set.of("void", "java.lang.Void", "kotlin.Unit");

    private static final Set<Class<?>> START_EVENTS =
            Set.of(ContextRefreshedEvent.class, ApplicationStartedEvent.class, ApplicationReadyEvent.class);

    private MethodRules() {}

    /** Returns whether the calls of a method have to pass a proxy. */
    static boolean isGuarded(Method method) {
        return has(method, Locked.class) || has(method, LeaderOnly.class);
    }

    static boolean has(Method method, Class<? extends Annotation> annotation) {
        return AnnotatedElementUtils.hasAnnotation(method, annotation);
    }

    /** Checks a method of a class. */
    static void check(Class<?> type, Method method) {
        int forbidden = method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL);
        refuse(
                forbidden != 0,
                "a proxy cannot intercept it; remove '" + Modifier.toString(forbidden) + "'"
                        + (KotlinDetector.isKotlinType(type)
                                ? "; in Kotlin, declare it 'open', or use the kotlin-spring plugin"
                                : ""));
        refuse(
                !canIntercept(type, method),
                "a proxy cannot intercept a package-private method of another package; make it protected");
        refuse(
                has(method, Async.class) || AnnotatedElementUtils.hasAnnotation(type, Async.class),
                "@Async moves the work to another thread; remove it, or put it on a calling method in another bean");
        checkResult(type, method);
        refuse(
                isLifecycleCallback(method)
                        || implementsOne(type, method, InitializingBean.class, DisposableBean.class),
                "Spring calls lifecycle methods without the proxy; move the work to another bean");
        checkParameters(method);
        if (has(method, ClusterScheduled.class)) {
            refuse(isScheduled(method), "@Scheduled would also run it on each instance; remove @Scheduled");
            refuse(
                    has(method, LeaderOnly.class),
                    "runs on other instances than the leader would be lost; remove @LeaderOnly");
            refuse(!takesOnlyLeases(method), "a job has no arguments; remove all parameters but a JobRun");
        }
        if (has(method, LeaderOnly.class)) {
            refuse(
                    !NO_VALUE.contains(
                            ResultKind.valueOf(method, type).toClass().getName()),
                    "@LeaderOnly is for methods without a result, because other instances would have none");
            refuse(
                    runsAtStart(type, method),
                    "it runs at the start, when no instance may lead yet; use @Locked, or a LeaderElection bean");
        }
        checkFallback(type, method);
        Set<String> callers = CallsOnThis.of(type, method);
        refuse(
                !callers.isEmpty(),
                "it is called on 'this' by " + String.join(" and ", callers) + ", which skips Spring's proxy; call it"
                        + " from another bean or through the bean's injected proxy, or give the caller the same"
                        + " annotation");
    }

    static boolean canIntercept(Class<?> type, Method method) {
        return (method.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL)) == 0
                && ((method.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0
                        || method.getDeclaringClass().getPackageName().equals(type.getPackageName()));
    }

    static boolean isLifecycleCallback(Method method) {
        return CALLBACKS.stream().anyMatch(MergedAnnotations.from(method)::isPresent);
    }

    /** Returns whether a schedule or an event calls a method. */
    static boolean isTriggered(Method method) {
        return isScheduled(method) || has(method, ClusterScheduled.class) || has(method, EventListener.class);
    }

    private static void checkFallback(Class<?> type, Method method) {
        Locked locked = AnnotatedElementUtils.findMergedAnnotation(method, Locked.class);
        Class<?>[] parameters = Stream.of(method.getParameterTypes())
                .filter(each -> !LeasedCalls.isLease(each))
                .toArray(Class<?>[]::new);
        Method fallback = locked == null ? null : ReflectionUtils.findMethod(type, locked.fallback(), parameters);
        if (fallback != null && !canIntercept(type, fallback)) {
            MergedAnnotations.from(fallback)
                    .forEach(
                            annotation -> refuse(
                                    ADVICE.matcher(annotation.getType().getName())
                                            .matches(),
                                    "@" + annotation.getType().getSimpleName() + " has no effect on the fallback "
                                            + fallback.getName()
                                            + ", which a proxy cannot intercept; make the fallback public, and not static or final"));
        }
    }

    /** Checks a method against the definition of its bean. */
    static void check(BeanDefinition definition, Method method) {
        refuse(
                !definition.isSingleton() && (has(method, ClusterScheduled.class) || isScheduled(method)),
                "the scope '" + definition.getScope() + "' has no single bean to schedule; move it to a singleton");
        refuse(
                method.getName().equals(definition.getInitMethodName())
                        || method.getName().equals(definition.getDestroyMethodName()),
                "Spring calls lifecycle methods without the proxy; move the work to another bean");
    }

    /** Checks that a proxy for a bean can offer a method. */
    static void checkProxy(Object bean, Method method) {
        Class<?> type = bean.getClass();
        if (Proxy.isProxyClass(type)) {
            refuse(
                    Stream.of(type.getInterfaces())
                            .flatMap(each -> Stream.of(each.getMethods()))
                            .noneMatch(each -> AopUtils.getMostSpecificMethod(each, method.getDeclaringClass())
                                    .equals(method)),
                    "the bean's proxy has only the methods of its interfaces; declare the method in one of them");
        } else {
            refuse(
                    isGuarded(method) && (Modifier.isFinal(type.getModifiers()) || type.isSealed()),
                    "a proxy cannot extend a final class; remove 'final' or 'sealed', and use no record");
        }
    }

    static boolean takesOnlyLeases(Method method) {
        return ResultKind.parametersOf(method).allMatch(LeasedCalls::isLease);
    }

    private static void checkResult(Class<?> type, Method method) {
        ResultKind kind = ResultKind.of(method);
        refuse(
                isDeferred(ResultKind.valueOf(method, type)),
                "the work of this asynchronous result would outlast the lease; return the finished value,"
                        + " such as a list, or a CompletableFuture, CompletionStage or Mono of it");
        refuse(
                has(method, Locked.class) && isLazy(ResultKind.valueOf(method, type)),
                "this lazy result would do its work after the lock is released; return a list");
        refuse(
                kind == ResultKind.SUSPENDING
                        && !(KotlinDetector.isKotlinReflectPresent()
                                && LeasedCalls.isPresent("kotlinx.coroutines.reactor.MonoKt")),
                "a suspending function needs two libraries; add kotlin-reflect and kotlinx-coroutines-reactor");
        refuse(
                isScheduled(method) && ResultKind.parametersOf(method).findAny().isPresent(),
                "Spring passes no arguments to a @Scheduled method; remove its parameters, and inject CurrentLease for the lease");
        refuse(
                kind == ResultKind.FUTURE && isScheduled(method),
                "@Scheduled neither waits for a future nor logs its failure; return a Mono, or use @ClusterScheduled");
    }

    private static void checkParameters(Method method) {
        for (Class<?> type : method.getParameterTypes()) {
            if (LeasedCalls.isLease(type)) {
                refuse(
                        has(method, EventListener.class),
                        "Spring passes only the event to a listener; inject CurrentLease instead of the parameter");
                boolean supplied = (has(method, Locked.class) && type.isAssignableFrom(LockLease.class))
                        || (has(method, LeaderOnly.class) && type.isAssignableFrom(Leadership.class))
                        || (has(method, ClusterScheduled.class) && type.isAssignableFrom(JobRun.class));
                refuse(
                        !supplied,
                        "its annotation supplies no " + type.getSimpleName() + "; use Lease, or CurrentLease");
            }
        }
    }

    private static boolean isScheduled(Method method) {
        return has(method, Scheduled.class) || has(method, Schedules.class);
    }

    private static boolean isDeferred(ResolvableType result) {
        Class<?> type = contentOf(result);
        return DEFERRED.stream().anyMatch(name -> isA(type, name))
                || ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) != null;
    }

    private static boolean isLazy(ResolvableType result) {
        return LAZY.stream().anyMatch(name -> isA(contentOf(result), name));
    }

    private static Class<?> contentOf(ResolvableType result) {
        Class<?> type = result.toClass();
        return type == Optional.class || isA(type, "org.springframework.http.HttpEntity")
                ? contentOf(result.getGeneric(0))
                : type;
    }

    private static boolean isA(@Nullable Class<?> type, String name) {
        return type != null
                && (type.getName().equals(name)
                        || isA(type.getSuperclass(), name)
                        || Stream.of(type.getInterfaces()).anyMatch(each -> isA(each, name)));
    }

    private static boolean runsAtStart(Class<?> type, Method method) {
        EventListener listener = AnnotatedElementUtils.findMergedAnnotation(method, EventListener.class);
        return Stream.of(method.getParameterTypes()).anyMatch(START_EVENTS::contains)
                || (listener != null && Stream.of(listener.classes()).anyMatch(START_EVENTS::contains))
                || implementsOne(
                        type,
                        method,
                        CommandLineRunner.class,
                        ApplicationRunner.class,
                        SmartInitializingSingleton.class);
    }

    private static boolean implementsOne(Class<?> type, Method method, Class<?>... interfaces) {
        return Stream.of(interfaces)
                .anyMatch(each -> each.isAssignableFrom(type)
                        && ClassUtils.hasMethod(each, method.getName(), method.getParameterTypes()));
    }

    static void refuse(boolean condition, String problem) {
        Assert.isTrue(!condition, problem);
    }

    /** Runs a step of the start for a method, and names the method if the step fails. */
    static void explain(Method method, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            String annotations = Stream.of(Locked.class, LeaderOnly.class, ClusterScheduled.class)
                    .filter(each -> has(method, each))
                    .map(each -> "@" + each.getSimpleName())
                    .collect(Collectors.joining(" "));
            throw new StartException(
                    annotations + " cannot work on " + ClassUtils.getQualifiedMethodName(method) + ": "
                            + e.getMessage(),
                    "Make this change, or remove the annotation.",
                    e);
        }
    }
}
