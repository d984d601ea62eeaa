package io.quorate.resilience4j;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.core.ConfigurationNotFoundException;
import io.github.resilience4j.core.EventProcessor;
import io.github.resilience4j.core.registry.AbstractRegistry;
import io.github.resilience4j.core.registry.RegistryEvent;
import io.quorate.SessionClosedException;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.RecipeContext;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Creates shared breakers. The original registry keeps the configurations and the event consumers.
 *
 * <p>The breakers are stored here, because the original would announce an unshared breaker for each new name. Consumers
 * such as Micrometer's keep the breaker of that event.
 */
final class SharedRegistry extends AbstractRegistry<CircuitBreaker, CircuitBreakerConfig>
        implements CircuitBreakerRegistry {

    private static final Logger log = EscapingLogger.of(SharedRegistry.class);

    private final RecipeContext context;
    private final CircuitBreakerRegistry original;
    private final BiConsumer<String, CircuitBreakerOptions.Builder> customizer;

    SharedRegistry(
            RecipeContext context,
            CircuitBreakerRegistry original,
            BiConsumer<String, CircuitBreakerOptions.Builder> customizer) {
        super(original.getDefaultConfig(), original.getTags());
        this.context = context;
        this.original = original;
        this.customizer = customizer;
    }

    /** Reads the shared states, and takes over the breakers of the original. */
    void start() {
        EventProcessor<RegistryEvent> consumers = Events.consumersOf(original.getEventPublisher());
        Waits.ifPossible(context, "reading the circuit breakers", io.quorate.breaker.CircuitBreaker.connect(context));
        getEventPublisher().onEvent(consumers::processEvent);

        // Consumers of the registry subscribe again. With the old publisher, they would receive each event twice.
        boolean keepPublishers = !consumers.hasConsumers();
        for (CircuitBreaker old : original.getAllCircuitBreakers()) {
            original.remove(old.getName());
            computeIfAbsent(old.getName(), () -> share(keepPublishers ? old : copyOf(old), old.getState()));
            warnIfUsed(old);
        }
        original.getEventPublisher().onEntryAdded(event -> {
            if (!(event.getAddedEntry() instanceof SharedBreaker)) {
                warnIfUsed(event.getAddedEntry());
            }
        });
    }

    private static CircuitBreaker copyOf(CircuitBreaker breaker) {
        return CircuitBreaker.of(breaker.getName(), breaker.getCircuitBreakerConfig(), breaker.getTags());
    }

    /** Checks the counts, because a shared breaker may send its events through the same publisher. */
    private static void warnIfUsed(CircuitBreaker unshared) {
        AtomicBoolean warned = new AtomicBoolean();
        unshared.getEventPublisher().onEvent(event -> {
            if (unshared.getMetrics().getNumberOfBufferedCalls() > 0 && !warned.getAndSet(true)) {
                log.warn(
                        "Circuit breaker '{}' has calls that are not shared: get it from the shared registry",
                        unshared.getName());
            }
        });
    }

    private CircuitBreaker share(CircuitBreaker template, CircuitBreaker.State initial) {
        String name = template.getName();
        CircuitBreakerOptions.Builder options = OptionMapping.optionsOf(name, template.getCircuitBreakerConfig());
        customizer.accept(name, options);
        try {
            var circuit =
                    io.quorate.breaker.CircuitBreaker.of(context, io.quorate.breaker.CircuitBreaker.nameFor(name));
            SharedBreaker breaker = new SharedBreaker(context, circuit, template, initial);
            circuit.reconfigure(options.build());
            breaker.start();
            return breaker;
        } catch (SessionClosedException e) {
            log.warn("Circuit breaker '{}' is not shared, because the client is closed", name);
            return template;
        }
    }

    @Override
    public Optional<CircuitBreaker> remove(String name) {
        Optional<CircuitBreaker> removed = super.remove(name);
        removed.ifPresent(SharedRegistry::stop);
        return removed;
    }

    @Override
    public Optional<CircuitBreaker> replace(String name, CircuitBreaker replacement) {
        if (find(name).isEmpty()) {
            return Optional.empty();
        }
        CircuitBreaker shared;
        if (replacement instanceof SharedBreaker) {
            shared = share(replacement, CircuitBreaker.State.CLOSED);
        } else {
            shared = share(replacement, replacement.getState());
            warnIfUsed(replacement);
        }
        Optional<CircuitBreaker> replaced = super.replace(name, shared);
        stop(replaced.orElse(shared));
        return replaced;
    }

    private static void stop(CircuitBreaker breaker) {
        if (breaker instanceof SharedBreaker shared) {
            shared.stop();
        }
    }

    @Override
    public Set<CircuitBreaker> getAllCircuitBreakers() {
        return new HashSet<>(entryMap.values());
    }

    @Override
    public CircuitBreaker circuitBreaker(String name, Supplier<CircuitBreakerConfig> config, Map<String, String> tags) {
        return computeIfAbsent(name, () -> {
            CircuitBreaker template = CircuitBreaker.of(name, config, getAllTags(tags));
            return share(template, template.getState());
        });
    }

    @Override
    public CircuitBreaker circuitBreaker(String name, Supplier<CircuitBreakerConfig> config) {
        return circuitBreaker(name, config, Map.of());
    }

    @Override
    public CircuitBreaker circuitBreaker(String name, CircuitBreakerConfig config, Map<String, String> tags) {
        return circuitBreaker(name, () -> config, tags);
    }

    @Override
    public CircuitBreaker circuitBreaker(String name, CircuitBreakerConfig config) {
        return circuitBreaker(name, config, Map.of());
    }

    @Override
    public CircuitBreaker circuitBreaker(String name, String configName, Map<String, String> tags) {
        return circuitBreaker(
                name,
                () -> getConfiguration(configName).orElseThrow(() -> new ConfigurationNotFoundException(configName)),
                tags);
    }

    @Override
    public CircuitBreaker circuitBreaker(String name, String configName) {
        return circuitBreaker(name, configName, Map.of());
    }

    @Override
    public CircuitBreaker circuitBreaker(String name, Map<String, String> tags) {
        return circuitBreaker(name, this::getDefaultConfig, tags);
    }

    @Override
    public CircuitBreaker circuitBreaker(String name) {
        return circuitBreaker(name, Map.of());
    }

    @Override
    public Optional<CircuitBreakerConfig> getConfiguration(String configName) {
        return original.getConfiguration(configName);
    }

    @Override
    public void addConfiguration(String configName, CircuitBreakerConfig config) {
        original.addConfiguration(configName, config);
    }

    @Override
    public CircuitBreakerConfig removeConfiguration(String configName) {
        return original.removeConfiguration(configName);
    }
}
