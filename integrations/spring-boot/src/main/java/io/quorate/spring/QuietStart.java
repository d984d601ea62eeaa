package io.quorate.spring;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;

/**
 * Silences ZooKeeper's client while the application waits for the backend. The client logs a stack trace for each
 * attempt to connect, and these would hide the message that says why the start failed. A logger whose level the user
 * has set stays as it is.
 */
final class QuietStart {

    private static final List<String> LOGGERS = List.of("org.apache.zookeeper", "org.apache.curator");

    private final @Nullable LoggingSystem logging;
    private final List<String> silenced = new ArrayList<>();

    /** Silences the loggers, if Spring Boot controls the logging. */
    QuietStart(@Nullable LoggingSystem logging) {
        this.logging = logging;
        if (logging != null) {
            LOGGERS.stream().filter(name -> !isConfigured(logging, name)).forEach(name -> {
                logging.setLogLevel(name, LogLevel.OFF);
                silenced.add(name);
            });
        }
    }

    private static boolean isConfigured(LoggingSystem logging, String name) {
        LoggerConfiguration configuration = logging.getLoggerConfiguration(name);
        return configuration != null && configuration.getConfiguredLevel() != null;
    }

    /**
     * Lets the loggers log again. Not called after a failure, because the client may still try to connect until it is
     * closed.
     */
    void end() {
        if (logging != null) {
            silenced.forEach(name -> logging.setLogLevel(name, null));
        }
    }
}
