package io.quorate.spring.internal.calls;

import io.quorate.Key;
import io.quorate.LockBusyException;
import io.quorate.Quorate;
import io.quorate.lease.Lease;
import io.quorate.lease.LockLease;
import io.quorate.lease.WaitQueue;
import io.quorate.recipe.RecipeKeys;
import io.quorate.recipe.RecipeRoots;
import io.quorate.spring.LeaderOnly;
import io.quorate.spring.Locked;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.AopUtils;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.Caching;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Intercepts one {@link Locked} method. A blocking call acquires the lock on the caller's thread, unless that thread
 * holds it already. It releases the lock after the method, or else after the caller's transaction. If the lock stays
 * busy, the call runs the fallback or throws {@link LockBusyException}.
 */
final class LockedMethod implements MethodInterceptor {

    /** The default wait time adds this to the session timeout, because a backend notices an expiry late. */
    private static final Duration EXPIRY_MARGIN = Duration.ofSeconds(5);

    private final Method method;
    private final LockName lockName;
    private final Supplier<Duration> waitTime;
    private final @Nullable Method fallback;
    private final Supplier<Quorate> client;
    private final LeasedCalls calls;

    LockedMethod(Locked annotation, Method method, Class<?> type, Attributes attributes, LeasedCalls calls) {
        this.method = method;
        this.calls = calls;
        this.client = calls::client;
        this.lockName = new LockName(attributes.template(annotation.value()), method, attributes.beans());
        if (annotation.waitTime().isEmpty()) {
            this.waitTime =
                    () -> client.get().context().sessionOptions().timeout().plus(EXPIRY_MARGIN);
        } else {
            Duration chosen = attributes.value("waitTime", annotation.waitTime(), Duration.class);
            Assert.isTrue(!chosen.isNegative(), "waitTime must not be negative");
            this.waitTime = () -> chosen;
        }
        this.fallback = annotation.fallback().isEmpty() ? null : findFallback(type, method, annotation.fallback());
    }

    private static Method findFallback(Class<?> type, Method method, String name) {
        Class<?>[] parameters = Stream.of(method.getParameterTypes())
                .filter(each -> !LeasedCalls.isLease(each))
                .toArray(Class<?>[]::new);
        Method found = ReflectionUtils.findMethod(type, name, parameters);
        if (found == null || !ClassUtils.isAssignable(method.getReturnType(), found.getReturnType())) {
            throw new IllegalArgumentException("the fallback is missing; declare "
                    + method.getReturnType().getSimpleName() + " " + name
                    + Stream.of(parameters).map(Class::getSimpleName).collect(Collectors.joining(", ", "(", ")")));
        }
        Assert.isTrue(
                !AnnotatedElementUtils.hasAnnotation(found, Locked.class)
                        && !AnnotatedElementUtils.hasAnnotation(found, LeaderOnly.class),
                "the fallback runs unguarded; name a method without @Locked and @LeaderOnly");
        for (Class<? extends Annotation> caching : List.of(Cacheable.class, CachePut.class, Caching.class)) {
            Assert.isTrue(
                    !AnnotatedElementUtils.hasAnnotation(method, caching)
                            && !AnnotatedElementUtils.hasAnnotation(type, caching),
                    "the cache would keep the answer of the fallback; catch LockBusyException in the caller instead");
        }
        return found;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Quorate quorate = client.get();
        String name = lockName.of(call.getArguments());
        Key key = RecipeKeys.ofAnyName(quorate.context(), RecipeRoots.LOCKS, name);
        Optional<Lease> outer = calls.current().ofAsyncLock(key);
        if (outer.isPresent()) {
            // Asynchronous work owns its lease, and releases it.
            outer.get().ensureHeld();
            return proceed(call, outer.get(), key, () -> {});
        }
        WaitQueue lock = (WaitQueue) quorate.lock(name);
        if (!lock.isOwnedByCurrentThread()) {
            calls.beforeLock(method);
        }
        Optional<LockLease> lease = hold(lock);
        return lease.isEmpty() ? busy(call, name) : proceed(call, lease.get(), key, lease.get()::close);
    }

    private @Nullable Object proceed(MethodInvocation call, Lease lease, Key key, Runnable release) throws Throwable {
        ThreadLeases.Hold hold = calls.current().hold(lease, key);
        try {
            return LeasedCalls.proceed(call, method, lease);
        } finally {
            calls.afterTransaction(method, hold, () -> {
                hold.end();
                release.run();
            });
        }
    }

    /** Takes the place of {@link #invoke} for an asynchronous method. See {@link AsyncMethod.LeaseSource}. */
    CompletableFuture<@Nullable Object> runAsync(AsyncCall call, MethodInvocation invocation, Executor callerContext) {
        String name = lockName.of(invocation.getArguments());
        return new AsyncLockCall(client.get(), name, call, invocation, callerContext)
                .start(waitTime.get(), () -> busy(invocation, name));
    }

    private Optional<LockLease> hold(WaitQueue lock) throws InterruptedException {
        try {
            return lock.tryHold(waitTime.get());
        } catch (InterruptedException e) {
            if (ReflectionUtils.declaresException(method, InterruptedException.class)) {
                throw e;
            }
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for " + lock, e);
        }
    }

    private @Nullable Object busy(MethodInvocation call, String name) throws Throwable {
        if (fallback == null) {
            throw new LockBusyException(name, waitTime.get());
        }
        Object[] arguments = IntStream.range(0, method.getParameterCount())
                .filter(i -> !LeasedCalls.isLease(method.getParameterTypes()[i]))
                .mapToObj(i -> call.getArguments()[i])
                .toArray();
        Object proxy = ((ProxyMethodInvocation) call).getProxy();
        return intercepts(proxy, fallback)
                ? AopUtils.invokeJoinpointUsingReflection(
                        proxy, AopUtils.selectInvocableMethod(fallback, proxy.getClass()), arguments)
                : AopUtils.invokeJoinpointUsingReflection(call.getThis(), fallback, arguments);
    }

    /** A private or final method would run on the proxy itself, whose fields are empty. */
    private static boolean intercepts(Object proxy, Method method) {
        Method found = ReflectionUtils.findMethod(proxy.getClass(), method.getName(), method.getParameterTypes());
        return found != null && found.getDeclaringClass() == proxy.getClass();
    }
}
