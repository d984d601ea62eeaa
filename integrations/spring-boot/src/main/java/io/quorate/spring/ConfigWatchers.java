package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.TimeoutExceededException;
import io.quorate.config.ConfigOptions;
import io.quorate.config.ConfigWatcher;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Creates watchers of live configurations, to be declared as beans.
 *
 * <p>If the application has a {@code jakarta.validation.Validator}, a configuration that violates a constraint of its
 * class never becomes current.
 */
public final class ConfigWatchers {

    private final Quorate quorate;
    private final Function<Object, List<String>> constraints;
    private final Optional<Duration> patience;

    /**
     * Creates it.
     *
     * @param constraints returns the violations of a value
     * @param patience how long to wait for the first value; empty if the application starts without it
     */
    ConfigWatchers(Quorate quorate, Function<Object, List<String>> constraints, Optional<Duration> patience) {
        this.quorate = quorate;
        this.constraints = constraints;
        this.patience = patience;
    }

    /**
     * Watches a configuration that is a record, with default options. See {@link #watch(String, ConfigOptions)}.
     *
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    public <T extends Record> ConfigWatcher<T> watch(String name, Class<T> type) throws InterruptedException {
        return watch(name, ConfigOptions.builder(type).build());
    }

    /**
     * Watches a configuration, and waits for its first valid value, so that {@link ConfigWatcher#current()} always has
     * one. With {@code quorate.start=lazily} it does not wait.
     *
     * @param name the name, as for {@link Quorate#watchConfig}
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    public <T> ConfigWatcher<T> watch(String name, ConfigOptions<T> options) throws InterruptedException {
        ConfigWatcher<T> watcher = quorate.watchConfig(
                name, options.toBuilder().validator(constraints).build());
        if (patience.isPresent()) {
            try {
                watcher.await(patience.get());
            } catch (TimeoutExceededException e) {
                watcher.close();
                throw new StartException(
                        "The configuration '" + name + "' has no valid value: " + e.getMessage(),
                        "Publish one, give each component of the record a @DefaultValue, or set quorate.start=lazily.",
                        e);
            }
        }
        return watcher;
    }
}
