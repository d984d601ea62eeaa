package io.quorate.resilience4j;

import static java.util.Objects.requireNonNull;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.quorate.Incubating;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.recipe.RecipeHost;
import java.util.function.BiConsumer;

/** Shares the circuit breakers of a Resilience4j registry. Breakers with the same name have one state. */
@Incubating
public final class QuorateResilience4j {

    private QuorateResilience4j() {}

    /**
     * Returns a registry whose breakers all instances share. It takes over the configurations, tags, breakers and event
     * consumers of the given registry. Use only the returned registry and its breakers afterwards.
     *
     * <p>Waits for the shared states, at most for the operation timeout, or for a second if the client is not
     * connected. An interrupt ends the wait, and the thread stays interrupted.
     *
     * @param registry is returned unchanged if it is already shared
     * @throws IllegalArgumentException if Resilience4j has not created the registry
     */
    public static CircuitBreakerRegistry share(RecipeHost host, CircuitBreakerRegistry registry) {
        return share(host, registry, (name, options) -> {});
    }

    /**
     * Shares a registry as {@link #share(RecipeHost, CircuitBreakerRegistry)} does, with further options.
     *
     * @param customizer receives the name and the options of each new breaker. Use it for options that Resilience4j
     *     lacks, such as {@code minimumVotingInstances}. Only the predicates of Resilience4j apply
     */
    public static CircuitBreakerRegistry share(
            RecipeHost host,
            CircuitBreakerRegistry registry,
            BiConsumer<String, CircuitBreakerOptions.Builder> customizer) {
        requireNonNull(host, "host");
        requireNonNull(registry, "registry");
        requireNonNull(customizer, "customizer");
        if (registry instanceof SharedRegistry) {
            return registry;
        }
        SharedRegistry shared = new SharedRegistry(host.context(), registry, customizer);
        shared.start();
        return shared;
    }

    /** Returns whether a breaker comes from a shared registry. Does not check that the backend is available. */
    public static boolean isShared(CircuitBreaker breaker) {
        return requireNonNull(breaker, "breaker") instanceof SharedBreaker;
    }
}
