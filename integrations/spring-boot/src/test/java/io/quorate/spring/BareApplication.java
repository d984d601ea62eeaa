package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.QuorateListener;
import io.quorate.embedded.testing.VirtualClient;
import io.quorate.job.JobSnapshot;
import io.quorate.job.ScheduledJob;
import io.quorate.spi.Backend;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.function.SingletonSupplier;

/**
 * An application with the starter's beans for the annotations, registered by hand. It starts many times faster than one
 * that parses the auto-configuration.
 */
final class BareApplication extends GenericApplicationContext {

    static final Duration LIMIT = Duration.ofSeconds(30);

    private final Map<String, Object> values = new HashMap<>(Map.of("quorate.uri", "embedded:"));

    BareApplication(Class<?>... beans) {
        getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", values));
        QuorateAutoConfiguration starter = new QuorateAutoConfiguration();
        Supplier<QuorateProperties> properties = SingletonSupplier.of(
                () -> Binder.get(getEnvironment()).bindOrCreate("quorate", QuorateProperties.class));
        AnnotatedMethods methods = new AnnotatedMethods(getBeanFactory());
        registerBean(AnnotatedMethods.class, () -> methods);
        registerBean(MissedBeans.class, MissedBeans::new);
        registerBean(
                Backend.class,
                () -> starter.quorateBackend(starter.quorateConnectionDetails(properties.get(), getEnvironment())),
                definition -> definition.setDestroyMethodName("close"));
        registerBean(Quorate.class, () -> open(starter, properties.get()));
        registerBean(
                RecipeLifecycle.class,
                () -> starter.quorateLifecycle(quorate(), getBeanFactory(), methods, properties.get()));
        for (Class<?> bean : beans) {
            registerBean(bean);
        }
    }

    private Quorate open(QuorateAutoConfiguration starter, QuorateProperties properties) {
        try {
            return starter.quorate(
                    getBean(Backend.class),
                    properties,
                    getEnvironment(),
                    this,
                    getBeanProvider(QuorateBuilderCustomizer.class),
                    getBeanProvider(QuorateListener.class));
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    BareApplication with(String property, String value) {
        values.put(property, value);
        return this;
    }

    BareApplication started() {
        refresh();
        return this;
    }

    /** Starts in virtual time, which suits neither jobs nor blocking {@link Locked} methods. */
    BareApplication startedOn(VirtualClient client) {
        removeBeanDefinition(Backend.class.getName());
        removeBeanDefinition(Quorate.class.getName());
        Duration timeout = Binder.get(getEnvironment())
                .bindOrCreate("quorate", QuorateProperties.class)
                .sessionTimeout();
        registerBean(
                Quorate.class, () -> client.builder().sessionTimeout(timeout).openLazily(client.backend()));
        return with("quorate.leader-only-grace", "0s").started();
    }

    Quorate quorate() {
        return getBean(Quorate.class);
    }

    CurrentLease current() {
        return getBean(AnnotatedMethods.class).calls().current();
    }

    /** Asks for a run of a job, and returns it once it has ended. */
    JobSnapshot.Run run(String name) throws InterruptedException {
        ScheduledJob job = quorate().scheduledJob(name, after -> Optional.empty(), run -> {});
        job.runNow();
        eventually(() -> job.view().runs().stream().anyMatch(run -> run.outcome() != JobSnapshot.Outcome.RUNNING));
        return job.view().runs().get(0);
    }

    static void eventually(Callable<Boolean> condition) {
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(2))
                .atMost(LIMIT)
                .until(condition);
    }
}
