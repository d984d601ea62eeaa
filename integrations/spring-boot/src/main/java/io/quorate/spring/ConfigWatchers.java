package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.RequestCounts;
import java.util.function.Consumer;

/**
 * Creates watchers of live configurations, to be declared as beans.
 *
 * <p>If the application has a {@code jakarta.validation.Validator}, a configuration that violates a constraint of its
 * class never becomes current. During a rollout, a watcher reports the {@link ConfigHealthCheck} of the application,
 * and its {@link RequestCounts}.
 */
public interface ConfigWatchers {

    /**
     * Watches a configuration that is a record, with the default settings. See {@link #watch(String, ConfigCodec,
     * Consumer)}.
     *
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    <T> ConfigWatcher<T> watch(String name, Class<T> type) throws InterruptedException;

    /**
     * Watches a configuration, and waits for its first valid value, so that {@link ConfigWatcher#current()} always has
     * one. With {@code quorate.start=lazily} it does not wait, and a record has its defaults until the backend answers.
     *
     * @param name the name, as for {@link Quorate#watchConfig}
     * @param customizer changes the settings, such as the last good file
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    <T> ConfigWatcher<T> watch(String name, ConfigCodec<T> codec, Consumer<ConfigWatcher.Builder<T>> customizer)
            throws InterruptedException;
}
