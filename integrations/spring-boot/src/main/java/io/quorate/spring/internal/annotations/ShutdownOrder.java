package io.quorate.spring.internal.annotations;

import io.quorate.Quorate;
import io.quorate.spring.internal.calls.Attributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;

/**
 * Lets the work under leases end before Spring destroys the client. It stops just after Spring's own scheduler, so that
 * its wait and the scheduler's do not add up. There it waits for the jobs and leaders that {@link RecipeLifecycle} has
 * closed. It also tells Spring to destroy the executors and the annotated beans before the client.
 */
public final class ShutdownOrder extends ShutdownPhase {

    private final ConfigurableListableBeanFactory beans;
    private final AnnotatedMethods methods;
    private final ShutdownPhase afterRequests = new ShutdownPhase(ExecutorConfigurationSupport.DEFAULT_PHASE + 1);

    ShutdownOrder(ConfigurableListableBeanFactory beans, AnnotatedMethods methods) {
        super(ExecutorConfigurationSupport.DEFAULT_PHASE - 1);
        this.beans = beans;
        this.methods = methods;
    }

    /**
     * Returns how long a running method may continue by default, counted from the beginning of the shutdown. It is five
     * sixths of Spring Boot's time for a {@code @Scheduled} method. Kubernetes kills a process after the same 30
     * seconds, so the last sixth is left for stopping the method and handing over.
     */
    static Duration defaultGrace(Attributes attributes) {
        Duration ofSpring = Collections.max(List.of(
                property(attributes, "spring.lifecycle.timeout-per-shutdown-phase", "30s"),
                property(attributes, "spring.task.scheduling.shutdown.await-termination-period", "0s")));
        return ofSpring.minus(ofSpring.dividedBy(6));
    }

    private static Duration property(Attributes attributes, String name, String byDefault) {
        String value = attributes
                .beans()
                .getBean(ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME, Environment.class)
                .getProperty(name, "");
        return attributes.value(name, value.isBlank() ? byDefault : value, Duration.class);
    }

    /** Returns the phase between the web server's last request and the scheduler's wait. It is a bean, too. */
    ShutdownPhase afterRequests() {
        return afterRequests;
    }

    @Override
    public void stop() {
        for (String client : beans.getBeanNamesForType(Quorate.class, false, false)) {
            destroyUsersBefore(client);
        }
        super.stop();
    }

    /** An executor may wait for tasks that call annotated methods, and Spring knows of neither dependency. */
    private void destroyUsersBefore(String client) {
        Set<String> needed = new HashSet<>();
        addWithDependencies(client, needed);
        List<String> newestFirst = new ArrayList<>(List.of(beans.getSingletonNames()));
        Collections.reverse(newestFirst);
        List<String> executors = List.of(beans.getBeanNamesForType(Executor.class, false, false));
        Stream.concat(
                        newestFirst.stream().filter(executors::contains),
                        newestFirst.stream().filter(methods::hasProcessed))
                .filter(user -> !needed.contains(user))
                .forEach(user -> beans.registerDependentBean(client, user));
    }

    private void addWithDependencies(String bean, Set<String> found) {
        if (found.add(bean)) {
            for (String dependency : beans.getDependenciesForBean(bean)) {
                addWithDependencies(dependency, found);
            }
        }
    }
}
