package io.quorate.spring.internal.calls;

import static java.util.Objects.requireNonNull;

import io.quorate.lease.StoppableFuture;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.task.TaskDecorator;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.function.SingletonSupplier;

/**
 * Intercepts a {@code @Locked} or {@code @LeaderOnly} method that returns a future or a {@code Mono}, or suspends. It
 * runs on the caller's thread, and never blocks.
 *
 * <p>It copies the invocation, because the method runs later, and passes the copy to a {@link LeaseSource}, which
 * obtains the lock or the leadership. A {@code Mono} makes one such call for each subscription.
 */
record AsyncMethod(Method method, LeaseSource source, ThreadLeases current, Supplier<List<TaskDecorator>> decorators)
        implements MethodInterceptor {

    private static final boolean HAS_TRANSACTIONS =
            LeasedCalls.isPresent("org.springframework.transaction.TransactionManager");

    static final boolean HAS_REACTIVE_TRANSACTIONS =
            HAS_TRANSACTIONS && LeasedCalls.isPresent("reactor.core.publisher.Mono");

    /** Obtains the lease of a call. */
    interface LeaseSource {

        /**
         * Runs a call under a lease. Cancelling the future gives up the call.
         *
         * @param callerContext runs one task on the current thread, with the thread-local values of the caller
         */
        CompletableFuture<@Nullable Object> run(AsyncCall call, MethodInvocation invocation, Executor callerContext);
    }

    static AsyncMethod of(Method method, LeaseSource source, ThreadLeases current, ListableBeanFactory beans) {
        return new AsyncMethod(
                method,
                source,
                current,
                SingletonSupplier.of(() -> beans.getBeanProvider(TaskDecorator.class)
                        .orderedStream()
                        .toList()));
    }

    @Override
    public Object invoke(MethodInvocation original) {
        Supplier<MethodInvocation> copies = ((ProxyMethodInvocation) original)::invocableClone;
        if (ResultKind.of(method).isReactive()) {
            return Monos.perSubscription(method, current, copies, (call, copy) -> run(call, copy, Runnable::run));
        }
        MethodInvocation copy = copies.get();
        AsyncCall call = AsyncCall.ofFuture(method, copy.getArguments(), current);
        CompletableFuture<@Nullable Object> outcome = run(call, copy, captureContext());
        // A second annotation on the method sees this result instead of the method's own future.
        CompletableFuture<@Nullable Object> result =
                StoppableFuture.of(outcome, () -> call.stopRequest().complete(null));
        result.whenComplete((value, failure) -> outcome.cancel(false));
        return result;
    }

    private CompletableFuture<@Nullable Object> run(AsyncCall call, MethodInvocation copy, Executor callerContext) {
        call.refuseTransaction(HAS_TRANSACTIONS
                && TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.isActualTransactionActive());
        return source.run(call, copy, callerContext);
    }

    /** Applies the decorators with which the application passes its thread-local values to {@code @Async} methods. */
    private Executor captureContext() {
        AtomicReference<Runnable> later = new AtomicReference<>();
        Runnable chain = () -> requireNonNull(later.get()).run();
        for (TaskDecorator decorator : decorators.get()) {
            chain = decorator.decorate(chain);
        }
        Runnable decorated = chain;
        return task -> {
            later.set(task);
            decorated.run();
        };
    }

    /** Continues an invocation on this thread. Aspects further inside look for the invocation on their thread. */
    static CompletableFuture<@Nullable Object> proceed(
            AsyncCall call, MethodInvocation invocation, Executor callerContext, AsyncWork work) {
        callerContext.execute(() -> call.begin(work, () -> ExposeInvocationInterceptor.INSTANCE.invoke(invocation)));
        return StoppableFuture.of(work, work::askToStop);
    }
}
