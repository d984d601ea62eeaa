package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.RequestCounts;
import java.util.function.Consumer;

/**
 * Creates watchers of live configurations. Inject this bean, and declare each watcher as a bean of its own:
 *
 * <pre>
 * &#64;Bean
 * ConfigWatcher&lt;Pool&gt; pool(ConfigWatchers watchers) throws InterruptedException {
 *     return watchers.watch("pool", Pool.class);
 * }
 * </pre>
 *
 * <p>If the application has a {@code jakarta.validation.Validator}, a watcher rejects any value that violates a
 * constraint of the configuration class.
 *
 * <p>A <i>rollout</i> gives a change to a few instances first. So that the rollout can detect a harmful change, each
 * watcher reports the application's {@link RequestCounts} and the result of the {@link ConfigHealthCheck}.
 */
public interface ConfigWatchers {

    /**
     * Watches a configuration with the default settings, and binds its values to the given record class. See
     * {@link #watch(String, ConfigCodec, Consumer)}.
     *
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    <T> ConfigWatcher<T> watch(String name, Class<T> type) throws InterruptedException;

    /**
     * Watches a configuration, and waits for its first valid value, so that {@link ConfigWatcher#current()} always has
     * a value to return. With {@code quorate.start=lazily} set, this method does not wait. A watcher of a record then
     * returns the record's default values until the backend answers.
     *
     * @param name the name, as for {@link Quorate#watchConfig}
     * @param customizer changes the watcher's settings, such as the file that keeps the last valid configuration
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    <T> ConfigWatcher<T> watch(String name, ConfigCodec<T> codec, Consumer<ConfigWatcher.Builder<T>> customizer)
            throws InterruptedException;
}
