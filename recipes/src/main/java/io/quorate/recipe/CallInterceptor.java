package io.quorate.recipe;

import io.quorate.ForAuthors;
import io.quorate.spi.Session;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Intercepts the calls between an application and its recipes. It never sees the requests that a recipe sends in the
 * background. The test kit injects its faults here.
 *
 * <p>A backend supplies an interceptor through {@link Session#unwrap}. The methods of {@link RecipeContext} that take a
 * description call it, so most recipes need not. Each method runs on the thread of the application's code, and may
 * block unless that is the event loop. A description must be the same each time the program runs.
 */
@ForAuthors
public interface CallInterceptor {

    /** Passes each call on unchanged. */
    CallInterceptor NONE = new CallInterceptor() {};

    /** The effect of a call on the backend. */
    enum Effect {
        /** The call changes nothing. */
        READ,
        /** The call changes data, so it may end with an {@link io.quorate.OutcomeUnknownException}. */
        CHANGE
    }

    /**
     * A call that waits for the backend.
     *
     * @param <T> the result
     */
    interface BlockingCall<T> {
        /** Makes the call on this thread. */
        T proceed() throws InterruptedException;
    }

    /** Makes a blocking call, with a description such as {@code reading /seat}. */
    default <T> T call(Effect effect, String what, BlockingCall<T> call) throws InterruptedException {
        return call.proceed();
    }

    /** Begins an asynchronous call. The future may complete on the event loop. */
    default <T extends @Nullable Object> CompletableFuture<T> callAsync(
            Effect effect, String what, Supplier<CompletableFuture<T>> call) {
        return call.get();
    }

    /** Receives the result of a wait, such as a lease, just before the application does. */
    default void beforeResult(@Nullable Object result) {}

    /** Called just before a task of the application begins for a recipe, such as {@code job 'report'}. */
    default void beforeTask(String recipe) {}

    /** Called after the application has started a recipe that works in the background. */
    default void afterStart(RecipeContext context) {}
}
