package io.quorate.resilience4j;

import static java.util.Objects.requireNonNull;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.quorate.Incubating;
import io.quorate.recipe.RecipeHost;

/**
 * Connects Resilience4j's circuit breakers to those of the same name in other instances. Each breaker still opens and
 * closes by its own calls and settings.
 *
 * <p>If the breaker is open in several instances, they take turns to make the trial calls. An instance that does not
 * get a turn makes its own trial calls after at most three times its {@code waitDurationInOpenState}. If an operator
 * overrides the breaker's state, the override applies to all instances. It stops applying to a breaker that you remove
 * from its registry, or whose client you close.
 *
 * <p>Resilience4j does not reveal how long a breaker would have stayed open, so Quorate calls your
 * {@code waitIntervalFunctionInOpenState} again. If that function adds jitter, Quorate gets a different duration.
 *
 * <p>Quorate does not notice {@code transitionToOpenStateFor} on a breaker that is already open, and can overwrite the
 * duration that you passed. Use {@code transitionToForcedOpenState} or an override instead.
 */
@Incubating
public final class QuorateResilience4j {

    private QuorateResilience4j() {}

    /**
     * Shares the present and future breakers of a registry, until they are removed or the client closes. Call it before
     * their first calls. Calling it again has no effect.
     *
     * <p>Waits for the overrides, at most for the operation timeout, or for a second if the client is not connected. An
     * interrupt ends the wait, and the thread stays interrupted.
     *
     * @return the given registry
     * @throws io.quorate.SessionClosedException if the client is closed
     */
    public static CircuitBreakerRegistry share(RecipeHost host, CircuitBreakerRegistry registry) {
        Attachments.of(host).follow(requireNonNull(registry, "registry"));
        return registry;
    }

    /** Returns whether the client shares a breaker. Does not check that the backend is available. */
    public static boolean isShared(RecipeHost host, CircuitBreaker breaker) {
        return Attachments.of(host).contains(requireNonNull(breaker, "breaker"));
    }
}
