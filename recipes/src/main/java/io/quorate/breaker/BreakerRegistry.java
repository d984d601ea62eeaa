package io.quorate.breaker;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeHost;
import io.quorate.spi.Session;
import io.quorate.spi.Ticker;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * The circuit breakers of one client. There is one for each name, because two would each see only a part of the calls.
 */
final class BreakerRegistry {

    private static final CircuitBreakerOptions DEFAULTS =
            CircuitBreakerOptions.builder().build();

    private final RecipeContext context;
    private final ConcurrentMap<String, Known> byName = new ConcurrentHashMap<>();

    /** A breaker and its first options, without the predicates. */
    private record Known(SharedCircuitBreaker breaker, CircuitBreakerOptions first) {}

    private BreakerRegistry(RecipeContext context) {
        this.context = context;
    }

    static BreakerRegistry of(RecipeHost host) {
        return host.context().shared(BreakerRegistry.class, BreakerRegistry::new);
    }

    /**
     * Returns the breaker of the given name, whatever its options. If there is none, starts one with the default
     * options.
     *
     * @throws io.quorate.InvalidKeyException if the name breaks the grammar of keys
     */
    CircuitBreaker get(String name) {
        return known(name, DEFAULTS).breaker();
    }

    /**
     * Returns the breaker of the given name. If there is none, starts one.
     *
     * @throws io.quorate.InvalidKeyException if the name breaks the grammar of keys
     * @throws IllegalArgumentException if there is one that began with other options, apart from the predicates
     */
    CircuitBreaker get(String name, CircuitBreakerOptions options) {
        Known known = known(name, requireNonNull(options, "options"));
        if (!known.first().equals(withoutPredicates(options))) {
            throw new IllegalArgumentException(printable(
                    known.breaker() + " exists in this client with other options; use reconfigure to change them"));
        }
        return known.breaker();
    }

    private Known known(String written, CircuitBreakerOptions options) {
        requireNonNull(written, "name");
        context.ensureNotClosed();
        String name = written.startsWith("/") ? written.substring(1) : written;
        Known found = byName.get(name);
        if (found != null) {
            return found;
        }
        // A task that finishes while the client is closing can still get its breaker, but cannot start one.
        context.ensureNotClosing();
        Known created =
                new Known(new SharedCircuitBreaker(name, context, options, ticker()), withoutPredicates(options));
        Known other = byName.putIfAbsent(name, created);
        if (other != null) {
            return other;
        }
        created.breaker().start();
        return created;
    }

    /** Predicates cannot be compared: a lambda that captures a variable is another object each time. */
    private static CircuitBreakerOptions withoutPredicates(CircuitBreakerOptions options) {
        return options.toBuilder()
                .failureException(DEFAULTS.failureException())
                .ignoredException(DEFAULTS.ignoredException())
                .failureResult(DEFAULTS.failureResult())
                .build();
    }

    /** Returns the source of time for a new breaker, which keeps it when one session follows another. */
    private Ticker ticker() {
        Session open = context.openSession();
        return open == null ? context.ticker() : open.ticker();
    }

    List<CircuitBreaker> all() {
        return byName.values().stream().<CircuitBreaker>map(Known::breaker).toList();
    }
}
