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
        ShutdownListener shutdown = new ShutdownListener(context);
        context.addApplicationListener(shutdown);
        return Optional.of(() -> {
            try {
                List<String> problems = hasStarted(context) && !shutdown.hasBegun()
                        ? context.getBean(ConfigHealthCheck.class).problems()
                        : List.of(ConfigWatcher.STARTING);
                // A shutdown may have begun during the check.
                return shutdown.hasBegun() ? List.of(ConfigWatcher.STOPPING) : problems;
            } catch (RuntimeException e) {
                if (shutdown.hasBegun()) {
                    return List.of(ConfigWatcher.STOPPING);
                }
                throw e;
            }
        });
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
