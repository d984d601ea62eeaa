package io.quorate.resilience4j;

import static java.util.Objects.requireNonNull;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.quorate.Incubating;
import io.quorate.recipe.RecipeHost;

/**
 * Connects Resilience4j's circuit breakers to those of the same name in other instances. Each breaker still opens and
 * closes by its own calls and settings. Open breakers take turns with their trials, but each permits its own after at
 * most three of its waits. All obey an operator's override.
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
