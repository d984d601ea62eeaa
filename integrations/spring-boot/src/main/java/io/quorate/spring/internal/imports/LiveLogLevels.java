package io.quorate.spring.internal.imports;

import io.quorate.spring.internal.trial.LogLevels;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggerGroup;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.core.env.Environment;

/**
 * Gives changes of the properties below {@code logging.level} to the logging system. Spring Boot reads them only once,
 * at startup. Not thread-safe.
 */
final class LiveLogLevels {

    private static final String ROOT = LoggingSystem.ROOT_LOGGER_NAME;

    private final BeanFactory beans;
    private final Environment environment;

    /** By logger, the levels that properties have replaced since the startup, such as those of {@code logback.xml}. */
    private final Map<String, LogLevel> replaced = new HashMap<>();

    /** By logger, the levels that the properties set. */
    private Map<String, LogLevel> levels;

    LiveLogLevels(BeanFactory beans, Environment environment) {
        this.beans = beans;
        this.environment = environment;
        this.levels = levelsByLogger();
    }

    /** Applies the levels that have changed. A logger that loses its property gets the level that it had before. */
    void update() {
        Map<String, LogLevel> before = levels;
        levels = levelsByLogger();
        Set<String> changed = ImportCodec.differences(before, levels);
        LoggingSystem logging = beans.getBeanProvider(LoggingSystem.class).getIfAvailable();
        if (logging == null || changed.isEmpty()) {
            return;
        }
        for (String logger : changed) {
            if (!before.containsKey(logger)) {
                // The root logger of java.util.logging has the empty name.
                configuredLevel(logging, logger)
                        .or(() -> logger.equals(ROOT) ? configuredLevel(logging, "") : Optional.empty())
                        .ifPresent(level -> replaced.put(logger, level));
            }
            LogLevel level = levels.containsKey(logger) ? levels.get(logger) : replaced.remove(logger);
            if (logger.equals(ROOT)) {
                logging.setLogLevel(null, level == null ? LogLevel.INFO : level);
            } else {
                logging.setLogLevel(logger, level);
            }
        }
    }

    private static Optional<LogLevel> configuredLevel(LoggingSystem logging, String logger) {
        try {
            return Optional.ofNullable(logging.getLoggerConfiguration(logger))
                    .map(LoggerConfiguration::getConfiguredLevel);
        } catch (UnsupportedOperationException e) {
            // A logging system of the application's own need not report its levels.
            return Optional.empty();
        }
    }

    /** Replaces each group by its loggers. As at startup, the later of two properties for one logger counts. */
    private Map<String, LogLevel> levelsByLogger() {
        LoggerGroups groups = beans.getBeanProvider(LoggerGroups.class).getIfAvailable(LoggerGroups::new);
        Map<String, LogLevel> byLogger = new HashMap<>();
        LogLevels.read(environment).forEach((name, level) -> {
            LoggerGroup group = groups.get(name);
            for (String logger : group != null && group.hasMembers() ? group.getMembers() : List.of(name)) {
                byLogger.put(logger.equalsIgnoreCase(ROOT) ? ROOT : logger, level);
            }
        });
        return byLogger;
    }
}
