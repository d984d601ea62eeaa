package io.quorate.internal;

import static io.quorate.internal.Printable.printable;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.spi.CallerBoundaryAware;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Escapes foreign text in log events, see {@link Printable}, and formats durations.
 *
 * <p>All classes of Quorate use it, so that no log statement has to know which of its arguments are foreign.
 */
public final class EscapingLogger extends LegacyAbstractLogger {

    private static final long serialVersionUID = 1L;

    private static final String CALLER_BOUNDARY = EscapingLogger.class.getName();

    private final transient Logger target;

    private EscapingLogger(Logger target) {
        this.name = target.getName();
        this.target = target;
    }

    /** Returns the logger of a class. */
    public static Logger of(Class<?> type) {
        return of(type.getName());
    }

    /** Returns the logger with a name. */
    public static Logger of(String name) {
        return new EscapingLogger(LoggerFactory.getLogger(name));
    }

    @Override
    protected void handleNormalizedLoggingCall(
            Level level,
            @Nullable Marker marker,
            @Nullable String pattern,
            Object @Nullable [] arguments,
            @Nullable Throwable thrown) {
        try {
            log(level, marker, pattern, arguments, thrown);
        } catch (Throwable e) {
            // An exception or an argument of the user's that cannot be printed must not keep the caller from its work.
            String type =
                    thrown == null ? e.getClass().getName() : thrown.getClass().getName();
            try {
                log(level, marker, pattern + " (the details cannot be printed: " + type + ")", null, null);
            } catch (Throwable failureOfTheLog) {
                // Logging itself is broken, so this failure cannot be reported.
            }
        }
    }

    private void log(
            Level level,
            @Nullable Marker marker,
            @Nullable String pattern,
            Object @Nullable [] arguments,
            @Nullable Throwable thrown) {
        LoggingEventBuilder event = target.atLevel(level);
        if (event instanceof CallerBoundaryAware aware) {
            aware.setCallerBoundary(CALLER_BOUNDARY);
        }
        if (marker != null) {
            event = event.addMarker(marker);
        }
        if (thrown != null) {
            event = event.setCause(PrintableThrowable.of(thrown));
        }
        event.log(printable(String.valueOf(pattern)), escaped(arguments));
    }

    private static Object[] escaped(Object @Nullable [] arguments) {
        Object[] escaped = arguments == null ? new Object[0] : arguments.clone();
        for (int i = 0; i < escaped.length; i++) {
            if (escaped[i] instanceof Duration duration) {
                escaped[i] = Durations.format(duration);
            } else if (!(escaped[i] instanceof Number)) {
                escaped[i] = printable(String.valueOf(escaped[i]));
            }
        }
        return escaped;
    }

    @Override
    protected @Nullable String getFullyQualifiedCallerName() {
        return CALLER_BOUNDARY;
    }

    @Override
    public boolean isTraceEnabled() {
        return target.isTraceEnabled();
    }

    @Override
    public boolean isDebugEnabled() {
        return target.isDebugEnabled();
    }

    @Override
    public boolean isInfoEnabled() {
        return target.isInfoEnabled();
    }

    @Override
    public boolean isWarnEnabled() {
        return target.isWarnEnabled();
    }

    @Override
    public boolean isErrorEnabled() {
        return target.isErrorEnabled();
    }
}
