package io.quorate.spring.autoconfigure;

import io.quorate.Quorate;
import io.quorate.TimeoutExceededException;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.RequestCounts;
import io.quorate.spring.ConfigHealthCheck;
import io.quorate.spring.ConfigWatchers;
import io.quorate.spring.internal.client.StartException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.springframework.beans.factory.ObjectProvider;

/** Creates watchers with the application's validator, health check and request counts. Thread-safe. */
final class WatcherFactory implements ConfigWatchers {

    private final Quorate quorate;
    private final Function<Object, List<String>> constraints;
    private final Optional<Duration> startTimeout;
    private final Optional<ConfigHealthCheck> health;
    private final ObjectProvider<RequestCounts> requests;

    /**
     * Creates a factory of watchers on a client.
     *
     * @param constraints returns the violations of a value
     * @param startTimeout how long to wait for the first value; empty if the application starts without it
     */
    WatcherFactory(
            Quorate quorate,
            Function<Object, List<String>> constraints,
            Optional<Duration> startTimeout,
            Optional<ConfigHealthCheck> health,
            ObjectProvider<RequestCounts> requests) {
        this.quorate = quorate;
        this.constraints = constraints;
        this.startTimeout = startTimeout;
        this.health = health;
        this.requests = requests;
    }

    @Override
    public <T> ConfigWatcher<T> watch(String name, Class<T> type) throws InterruptedException {
        return watch(name, ConfigCodec.ofRecord(type), builder -> {});
    }

    @Override
    public <T> ConfigWatcher<T> watch(String name, ConfigCodec<T> codec, Consumer<ConfigWatcher.Builder<T>> customizer)
            throws InterruptedException {
        ConfigWatcher.Builder<T> builder = ConfigWatcher.builder(name, codec);
        health.ifPresent(check -> builder.healthCheck(check::problems));
        requests.ifAvailable(builder::requestCounts);
        customizer.accept(builder);
        ConfigWatcher<T> watcher = builder.validator(constraints).start(quorate);
        if (startTimeout.isPresent()) {
            try {
                watcher.await(startTimeout.get());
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
