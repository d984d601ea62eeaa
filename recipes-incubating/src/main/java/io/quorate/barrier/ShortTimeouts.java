package io.quorate.barrier;

import io.quorate.recipe.RecipeContext;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The rule for timeouts that are too short for a few round trips. Such a timeout limits only the wait for other
 * clients. Otherwise a caller that does not want to wait could never pass an open latch or complete a barrier.
 */
final class ShortTimeouts {

    private static final Duration LIMIT = Duration.ofMillis(100);

    private ShortTimeouts() {}

    static boolean isShort(Duration timeout) {
        return timeout.compareTo(LIMIT) < 0;
    }

    /** Returns how long a call with a timeout may take, including its round trips. */
    static Duration extend(RecipeContext context, Duration timeout) {
        return isShort(timeout) ? Collections.max(List.of(timeout, context.operationTimeout())) : timeout;
    }
}
