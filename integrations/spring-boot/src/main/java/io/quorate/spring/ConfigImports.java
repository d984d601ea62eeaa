package io.quorate.spring;

import static java.util.Objects.requireNonNull;

import io.quorate.BackendUnavailableException;
import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.Subscription;
import io.quorate.config.ConfigSnapshot;
import io.quorate.config.ConfigWatcher;
import io.quorate.internal.EscapingLogger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.logging.LogLevel;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Puts the configurations that {@code spring.config.import} names into the environment, and keeps them up to date.
 *
 * <p>Spring creates a {@link BeanFactoryInitializer} before the other beans, so they see the values. Only the client
 * and the beans that it needs come earlier.
 */
final class ConfigImports
        implements BeanFactoryInitializer<ListableBeanFactory>,
                SmartLifecycle,
                ApplicationListener<ContextRefreshedEvent>,
                DisposableBean {

    /** Applies changed properties to the beans. */
    interface Refresh {
        void onChange(Set<String> properties);
    }

    private static final Logger log = EscapingLogger.of(ConfigImports.class);

    private final ConfigurableListableBeanFactory beans;
    private final ConfigurableEnvironment environment;
    private final Map<ImportCodec, ConfigWatcher<Map<String, String>>> watchers = new LinkedHashMap<>();
    private final List<Subscription> subscriptions = new CopyOnWriteArrayList<>();

    /** The records that lack the outcome of this start. */
    private final List<StartRecord> starts = new CopyOnWriteArrayList<>();

    /** Keeps two imports from refreshing the beans at the same time. */
    private final ReentrantLock changing = new ReentrantLock();

    private Map<String, LogLevel> levels;

    ConfigImports(ConfigurableListableBeanFactory beans, ConfigurableEnvironment environment) {
        this.beans = beans;
        this.environment = environment;
        this.levels = LogLevels.read(environment);
    }

    static List<ImportLoader.Marker> markers(ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .filter(ImportLoader.Marker.class::isInstance)
                .map(ImportLoader.Marker.class::cast)
                .toList();
    }

    /** Waits for a valid revision of each import. */
    void load(Quorate quorate, QuorateProperties settings, PropertyUses uses) throws InterruptedException {
        List<ImportCodec> codecs = new ArrayList<>();
        for (ImportLoader.Marker marker : markers(environment)) {
            ImportCodec codec = new ImportCodec(marker, environment, uses);
            environment.getPropertySources().addBefore(marker.getName(), codec.recorder());
            environment.getPropertySources().addBefore(marker.getName(), codec.source(Map.of()));
            codecs.add(codec);
        }
        if (codecs.size() > 1) {
            // The check of one import needs the values of the others.
            for (ImportCodec codec : codecs) {
                replace(codec, unchecked(quorate, codec));
            }
        }
        List<CompletableFuture<?>> loaded = new ArrayList<>();
        for (ImportCodec codec : codecs) {
            ConfigWatcher.Builder<Map<String, String>> builder =
                    ConfigWatcher.builder(codec.location().name(), codec);
            codec.location().lastGoodFile().ifPresent(builder::lastGoodFile);
            ConfigWatcher<Map<String, String>> watcher = builder.start(quorate);
            watchers.put(codec, watcher);
            loaded.add(watcher.awaitAsync(any -> true).thenAccept(first -> replace(codec, first.value())));
        }
        try {
            CompletableFuture.allOf(loaded.toArray(CompletableFuture<?>[]::new))
                    .get(settings.operationTimeout().toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            loaded.forEach(future -> future.cancel(false));
        }
        for (ImportCodec codec : codecs) {
            replace(codec, first(quorate, codec, requireNonNull(watchers.get(codec))));
        }
        applyLogLevels();
    }

    private static Map<String, String> unchecked(Quorate quorate, ImportCodec codec) throws InterruptedException {
        try {
            return codec.properties(
                    quorate.configPublisher(codec.location().name()).current().entries());
        } catch (QuorateException e) {
            // The watcher reports it.
            return Map.of();
        }
    }

    private Map<String, String> first(Quorate quorate, ImportCodec codec, ConfigWatcher<Map<String, String>> watcher)
            throws InterruptedException {
        ImportLocation location = codec.location();
        ConfigSnapshot<Map<String, String>> snapshot;
        try {
            snapshot = watcher.current();
        } catch (BackendUnavailableException e) {
            return without(location, watcher, String.valueOf(e.getMessage()));
        }
        if (!watcher.isConnected()) {
            return snapshot.value();
        }
        StartRecord start =
                new StartRecord(quorate, location.name(), environment.getProperty("spring.application.name", ""));
        Map<String, String> properties = start.choose(snapshot, codec);
        starts.add(start);
        if (snapshot.revision() == 0) {
            if (snapshot.origin() == ConfigSnapshot.Origin.HISTORY && !start.hasEverStarted()) {
                // The defaults are no last good state of an application that has never run on them.
                return without(
                        location,
                        watcher,
                        watcher.rejection()
                                .map(refused -> String.join("; ", refused.reasons()))
                                .orElse(""));
            }
            log.warn("The import {} has no values: nothing valid is published under that name", location);
        }
        return properties;
    }

    private static Map<String, String> without(ImportLocation location, ConfigWatcher<?> watcher, String reason) {
        if (location.isRequired()) {
            throw new StartException(
                    "The import " + location + " has no valid revision: " + reason,
                    watcher.isConnected()
                            ? "Publish one, give the property a default, or put optional: before the import."
                            : "Start the backend, give the import a last-good-file, or put optional: before it.",
                    null);
        }
        log.warn("The application starts without the import {}: {}", location, reason);
        return Map.of();
    }

    /** Replaces all properties of an import in one step, and returns the names of those that have changed. */
    private Set<String> replace(ImportCodec codec, Map<String, String> properties) {
        MapPropertySource after = codec.source(properties);
        Map<String, String> before = propertiesOf(codec);
        environment.getPropertySources().replace(after.getName(), after);
        return differences(before, properties);
    }

    @SuppressWarnings("unchecked") // Another library may have wrapped the source, but its map stays.
    private Map<String, String> propertiesOf(ImportCodec codec) {
        return (Map<String, String>) requireNonNull(
                        environment.getPropertySources().get(codec.location().toString()))
                .getSource();
    }

    private static Set<String> differences(Map<String, ?> before, Map<String, ?> after) {
        return Stream.concat(before.keySet().stream(), after.keySet().stream())
                .filter(key -> !Objects.equals(before.get(key), after.get(key)))
                .collect(Collectors.toSet());
    }

    private void applyLogLevels() {
        Map<String, LogLevel> before = levels;
        levels = LogLevels.read(environment);
        differences(before, levels).forEach(logger -> LogLevels.set(beans, logger, levels.get(logger)));
    }

    @Override
    public void initialize(ListableBeanFactory factory) {}

    /** Follows changes once all beans exist, so that they all start on one revision. */
    @Override
    public void start() {
        Refresh refresh = beans.getBeanProvider(Refresh.class)
                .getIfAvailable(() -> changed -> log.info(
                        "Beans keep their values of {} until a restart, because Spring Cloud Context is absent",
                        changed));
        watchers.forEach((codec, watcher) -> {
            codec.onStarted(propertiesOf(codec));
            subscriptions.add(
                    watcher.onChange(change -> apply(codec, change.after().value(), refresh)));
        });
    }

    private void apply(ImportCodec codec, Map<String, String> properties, Refresh refresh) {
        changing.lock();
        try {
            Set<String> changed = replace(codec, properties);
            if (!changed.isEmpty()) {
                applyLogLevels();
                refresh.onChange(changed);
            }
        } finally {
            changing.unlock();
        }
    }

    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        // The events of child contexts arrive here, too.
        if (event.getApplicationContext().getAutowireCapableBeanFactory() == beans) {
            starts.forEach(start -> start.end(true));
            starts.clear();
        }
    }

    @Override
    public void destroy() {
        starts.forEach(start -> start.end(false));
    }

    @Override
    public void stop() {
        subscriptions.forEach(Subscription::close);
        subscriptions.clear();
    }

    @Override
    public boolean isRunning() {
        return !subscriptions.isEmpty();
    }
}
