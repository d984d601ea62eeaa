package io.quorate.resilience4j;

import io.quorate.QuorateException;
import io.quorate.TimeoutExceededException;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.RecipeContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;

/** Waits for the backend in methods that must neither throw nor depend on it. */
final class Waits {

    private static final Logger log = EscapingLogger.of(Waits.class);

    /** A client that opens lazily must start soon even if the backend is down. */
    private static final Duration WITHOUT_SESSION = Duration.ofSeconds(1);

    private Waits() {}

    /** Waits at most for the operation timeout. Returns at once in a callback. */
    static void ifPossible(RecipeContext context, String what, CompletableFuture<?> future) {
        if (!context.mayBlock()) {
            return;
        }
        Duration timeout = context.openSession() == null ? WITHOUT_SESSION : context.operationTimeout();
        try {
            context.await(timeout, future::copy, () -> new TimeoutExceededException(what, timeout, "no answer"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (QuorateException e) {
            log.warn("This instance decides alone until the backend answers: {}", e.getMessage());
        }
    }
}
