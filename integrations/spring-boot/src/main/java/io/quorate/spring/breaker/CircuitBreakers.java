package io.quorate.spring.breaker;

import static java.util.Objects.requireNonNull;

import io.quorate.InvalidKeyException;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.internal.EscapingLogger;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.core.env.Environment;

/**
 * Returns circuit breakers with the options of the properties below {@code quorate.breakers}. The starter creates one
 * bean of this type, with or without Spring Cloud. Safe for use by many threads.
 */
public final class CircuitBreakers {

    private static final Logger log = EscapingLogger.of(CircuitBreakers.class);

    /** How many characters of an invalid name remain readable. */
    private static final int READABLE_LENGTH = 100;

    private final Quorate quorate;
    private final Map<String, Known> byName = new ConcurrentHashMap<>();

    // This object's monitor guards the fields below, and all changes of options.
    private final Map<String, Consumer<CircuitBreakerOptions.Builder>> customizers = new HashMap<>();
    private @Nullable Function<String, CircuitBreakerOptions> defaults;
    private BreakerProperties properties;

    /** A breaker, the options that it had before any property applied, and the group whose settings it inherits. */
    private record Known(
            CircuitBreaker breaker,
            CircuitBreakerOptions original,
            @Nullable String group) {}

    CircuitBreakers(Quorate quorate, BreakerProperties properties) {
        this.quorate = quorate;
        this.properties = properties;
    }

    /**
     * Returns the breaker that all instances share under a name. Does not wait for the backend.
     *
     * @param name any text. A breaker lives as long as the client, so do not derive names from requests
     * @throws io.quorate.SessionClosedException if the breaker is new and the client is closed
     */
    public CircuitBreaker get(String name) {
        return get(name, null);
    }

    /**
     * Returns a breaker as {@link #get(String)} does. It inherits the settings of a group, but has its own state. It
     * stays in the first group that a caller names.
     */
    public CircuitBreaker get(String name, @Nullable String group) {
        Known known = byName.get(requireNonNull(name, "name"));
        return known != null && (group == null || known.group() != null) ? known.breaker() : add(name, group);
    }

    private synchronized CircuitBreaker add(String name, @Nullable String group) {
        Known known = byName.get(name);
        if (known == null) {
            CircuitBreaker breaker = start(name);
            known = new Known(breaker, breaker.options(), group);
        } else if (known.group() == null) {
            known = new Known(known.breaker(), known.original(), group);
        }
        configure(name, known);
        byName.put(name, known);
        return known.breaker();
    }

    private CircuitBreaker start(String name) {
        try {
            return quorate.circuitBreaker(name);
        } catch (InvalidKeyException e) {
            // Frameworks use URLs and long method signatures as names.
            String readable =
                    name.substring(0, Math.min(name.length(), READABLE_LENGTH)).replaceAll("\\W", "_");
            return quorate.circuitBreaker(
                    readable + "-" + UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)));
        }
    }

    /** Applies the settings from the general to the specific. On each level, properties take precedence over code. */
    private void configure(String name, Known known) {
        CircuitBreakerOptions.Builder options =
                (defaults == null ? known.original() : defaults.apply(name)).toBuilder();
        properties.defaults().applyTo(options);
        Stream.concat(Stream.ofNullable(known.group()), Stream.of(name)).forEach(level -> {
            customizers.getOrDefault(level, unchanged -> {}).accept(options);
            properties.named(level).ifPresent(named -> named.applyTo(options));
        });
        known.breaker().reconfigure(options.build());
    }

    /**
     * Sets the options, by the name of a breaker, to which all other settings apply. The function runs again whenever
     * settings change.
     */
    public synchronized void customizeAll(Function<String, CircuitBreakerOptions> options) {
        defaults = requireNonNull(options, "options");
        byName.forEach(this::configure);
    }

    /**
     * Changes options of a breaker or a group. Its own properties take precedence. The customizer runs again whenever
     * settings change.
     */
    public synchronized void customize(String name, Consumer<CircuitBreakerOptions.Builder> customizer) {
        customizers.merge(requireNonNull(name, "name"), customizer, Consumer::andThen);
        byName.forEach(this::configure);
    }

    /**
     * Starts the breakers that properties name, so that {@link Quorate#circuitBreaker} returns them with their options.
     */
    synchronized void startNamed() {
        properties.instances().keySet().forEach(this::get);
    }

    /** Applies changed properties, unless one of them is invalid. The breakers keep their states. */
    synchronized void refresh(Environment environment) {
        BreakerProperties next;
        try {
            next = BreakerProperties.of(environment);
        } catch (BindException e) {
            log.error("The circuit breakers keep their options: correct the properties below quorate.breakers", e);
            return;
        }
        if (!next.equals(properties)) {
            properties = next;
            byName.forEach(this::configure);
            startNamed();
        }
    }
}
