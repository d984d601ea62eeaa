package io.quorate.spring.internal.monitoring;

import io.quorate.config.ConfigWatcher;
import io.quorate.spring.ConfigHealthCheck;
import java.util.List;
import java.util.Optional;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Asks the application's {@link ConfigHealthCheck} for a rollout. While the application starts or stops, it reports
 * that instead, because the rollout would otherwise blame the change for the bad health.
 */
public final class RolloutHealth {

    private RolloutHealth() {}

    /** Returns the application's check without creating its bean, which may need the configurations itself. */
    public static Optional<ConfigHealthCheck> checkOf(ConfigurableApplicationContext context) {
        if (context.getBeanNamesForType(ConfigHealthCheck.class, true, false).length == 0) {
            return Optional.empty();
        }
        return Optional.of(() -> {
            try {
                List<String> problems = hasStarted(context) && !isStopping(context)
                        ? context.getBean(ConfigHealthCheck.class).problems()
                        : List.of(ConfigWatcher.STARTING);
                // A shutdown may have begun during the check.
                return isStopping(context) ? List.of(ConfigWatcher.STOPPING) : problems;
            } catch (RuntimeException e) {
                if (isStopping(context)) {
                    return List.of(ConfigWatcher.STOPPING);
                }
                throw e;
            }
        });
    }

    /**
     * A web application refuses traffic first, and counts as closed only when all listeners of that event have
     * returned. An application that is unwell publishes the same event. So until then, only the JVM can tell the two
     * apart.
     */
    private static boolean isStopping(ConfigurableApplicationContext context) {
        try {
            // This thread is no hook, so the call changes nothing. It throws once the JVM has begun to shut down.
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
            return context.isClosed();
        } catch (IllegalStateException shutdownInProgress) {
            return true;
        }
    }

    /** Spring Boot reports an application as not ready until its runners have returned. */
    private static boolean hasStarted(ConfigurableApplicationContext context) {
        if (!context.isRunning()) {
            return false;
        }
        ApplicationAvailability state =
                context.getBeanProvider(ApplicationAvailability.class).getIfUnique();
        return state == null
                || !context.containsBean("springApplicationArguments")
                || state.getLastChangeEvent(ReadinessState.class) != null;
    }
}
