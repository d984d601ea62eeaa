package io.quorate.spring;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.Subscription;
import io.quorate.TimeoutExceededException;
import io.quorate.internal.UserCode;
import io.quorate.lease.AsyncRun;
import io.quorate.lease.Lease;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedLock;
import io.quorate.recipe.CallbackExecutor;
import io.quorate.recipe.Failures;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeKeys;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.util.Assert;

/** Runs one asynchronous call of a {@link Locked} method under its lock. */
final class AsyncLockCall {

    private final RecipeContext context;
    private final DistributedLock lock;
    private final Key key;
    private final AsyncCall call;
    private final MethodInvocation invocation;
    private final Executor callerContext;
    private final CompletableFuture<@Nullable Object> result = new CompletableFuture<>();
    private volatile boolean hasBegun;

    AsyncLockCall(Quorate quorate, String name, AsyncCall call, MethodInvocation invocation, Executor callerContext) {
        this.context = quorate.context();
        this.lock = quorate.lock(name);
        this.key = RecipeKeys.ofAnyName(context, DistributedLock.ROOT, name);
        this.call = call;
        this.invocation = invocation;
        this.callerContext = callerContext;
    }

    /** Begins the call. The given body answers instead if the lock is busy. */
    CompletableFuture<@Nullable Object> start(Duration waitTime, AsyncCall.Body busy) {
        for (AsyncWork outer : call.outer()) {
            if (Objects.equals(key, outer.lock()) && outer.beginPart()) {
                runUnder(outer.lease(), () -> {
                    outer.endPart();
                    return CompletableFuture.completedFuture(null);
                });
                return result;
            }
        }
        Assert.state(
                call.current().ofLock(key).isEmpty(),
                () -> "a blocking @Locked method holds " + lock + ", and would release it before "
                        + call.method().getName() + " has ended; make both methods asynchronous, or both blocking");
        call.refuseTransaction(call.inReactiveTransaction());
        if (waitTime.isZero()) {
            tryOnce(busy);
        } else {
            waitFor(waitTime, busy);
        }
        return result;
    }

    private void waitFor(Duration waitTime, AsyncCall.Body busy) {
        endingWithCall(lock.runAsync(waitTime, this::proceed)).whenComplete((value, failure) -> {
            Session session = context.openSession();
            boolean isConnected = session != null && session.state() == SessionState.CONNECTED;
            if (!hasBegun && failure instanceof TimeoutExceededException && isConnected) {
                // Only an answer distinguishes a busy lock from a slow backend.
                tryOnce(busy);
            } else {
                complete(value, failure);
            }
        });
    }

    private void tryOnce(AsyncCall.Body busy) {
        CompletableFuture<Optional<LockLease>> attempt = endingWithCall(lock.tryAcquireAsync());
        attempt.whenComplete((granted, failure) ->
                CallbackExecutor.complete(context.callbackExecutor()::executeNow, () -> {
                    if (failure != null) {
                        complete(null, failure);
                    } else {
                        granted.ifPresentOrElse(lease -> runUnder(lease, lease::closeAsync), () -> answer(busy));
                    }
                }));
        Duration timeout = context.operationTimeout();
        Subscription timer = context.schedule(
                timeout,
                () -> attempt.completeExceptionally(new TimeoutExceededException(
                        "trying to acquire " + lock, timeout, "the backend did not answer")));
        attempt.whenComplete((granted, failure) -> timer.close());
    }

    private void answer(AsyncCall.Body busy) {
        if (result.isDone()) {
            return;
        }
        try {
            callerContext.execute(() -> UserCode.task(
                            () -> endingWithCall(call.invoke(busy, call.outer()).toCompletableFuture()))
                    .whenComplete(this::complete));
        } catch (Throwable e) {
            complete(null, UserCode.readable(e));
        }
    }

    private void runUnder(Lease lease, Supplier<CompletableFuture<Void>> release) {
        new AsyncRun<>(context, lease, release, result).start(() -> proceed(lease));
    }

    private AsyncWork proceed(Lease lease) {
        hasBegun = true;
        return AsyncMethod.proceed(call, invocation, callerContext, new AsyncWork(lease, key));
    }

    private <T extends @Nullable Object> CompletableFuture<T> endingWithCall(CompletableFuture<T> step) {
        result.whenComplete((value, failure) -> step.cancel(false));
        return step;
    }

    private void complete(@Nullable Object value, @Nullable Throwable failure) {
        if (failure == null) {
            result.complete(value);
        } else {
            result.completeExceptionally(Failures.cause(failure));
        }
    }
}
