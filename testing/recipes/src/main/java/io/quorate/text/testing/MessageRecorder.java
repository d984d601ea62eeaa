package io.quorate.text.testing;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedFrame;
import jdk.jfr.consumer.RecordingFile;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records every log event of Quorate at every level, and the message of every exception that its code creates, thrown
 * or not.
 *
 * <p>The JDK's flight recorder reports the exceptions of the whole process, so that no test has to know where they are
 * created. Log events are read from {@code slf4j-simple}. Loggers that do not exist yet keep their configured level, so
 * a test runs once before it records.
 */
final class MessageRecorder implements AutoCloseable {

    private static final int TRACE = 0;

    private final PrintStream standardError = System.err;
    private final Queue<String> logged = new ConcurrentLinkedQueue<>();
    private final Map<Logger, Integer> levels = new HashMap<>();
    private final Recording exceptions = new Recording();

    MessageRecorder() {
        loggers().forEach((name, logger) -> {
            if (name.startsWith("io.quorate.")) {
                levels.put(logger, (Integer) field(logger, "currentLogLevel", TRACE));
            }
        });
        System.setErr(new Capture());
        exceptions.enable("jdk.JavaExceptionThrow").withStackTrace();
        exceptions.enable("jdk.JavaErrorThrow").withStackTrace();
        exceptions.start();
    }

    /** Ends the recording and returns the messages. */
    List<String> stop() {
        exceptions.stop();
        TreeSet<String> messages = new TreeSet<>(logged);
        try {
            Path file = Files.createTempFile("messages", ".jfr");
            try {
                exceptions.dump(file);
                for (RecordedEvent event : RecordingFile.readAllEvents(file)) {
                    // A library may record events of its own.
                    String message = event.hasField("message") ? event.getString("message") : null;
                    String creator = creator(event);
                    if (message != null && creator != null) {
                        messages.add(creator + ": " + message);
                    }
                }
            } finally {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return List.copyOf(messages);
    }

    /**
     * Returns the method of Quorate that created an exception, or null for exceptions of the JDK, of libraries and of
     * this test.
     */
    private static @Nullable String creator(RecordedEvent event) {
        if (event.getStackTrace() == null) {
            return null;
        }
        for (RecordedFrame frame : event.getStackTrace().getFrames()) {
            String type = frame.getMethod().getType().getName();
            if (!frame.getMethod().getName().equals("<init>") && !type.startsWith("jdk.jfr.")) {
                boolean ours =
                        type.startsWith("io.quorate.") && !type.startsWith(MessageRecorder.class.getPackageName());
                return ours ? type + "." + frame.getMethod().getName() + ":" + frame.getLineNumber() : null;
            }
        }
        return null;
    }

    @Override
    public void close() {
        System.setErr(standardError);
        levels.forEach((logger, level) -> field(logger, "currentLogLevel", level));
        exceptions.close();
    }

    private static Map<String, Logger> loggers() {
        ILoggerFactory factory = LoggerFactory.getILoggerFactory();
        @SuppressWarnings("unchecked")
        Map<String, Logger> loggers = (Map<String, Logger>) field(factory, "loggerMap", null);
        return loggers;
    }

    /**
     * Returns the value of a field of slf4j-simple, which has no method for it, and sets it unless the new value is
     * null.
     */
    private static Object field(Object object, String name, @Nullable Object newValue) {
        try {
            Field field = object.getClass().getDeclaredField(name);
            field.setAccessible(true);
            Object value = Objects.requireNonNull(field.get(object));
            if (newValue != null) {
                field.set(object, newValue);
            }
            return value;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this test needs slf4j-simple on its class path", e);
        }
    }

    /** Takes whole log events, which slf4j-simple prints with one call each, and the lines of stack traces. */
    private final class Capture extends PrintStream {

        Capture() {
            super(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
        }

        @Override
        public void println(@Nullable String event) {
            logged.add("log: " + event);
        }

        @Override
        public void println(@Nullable Object line) {
            logged.add("log: " + String.valueOf(line).replaceFirst("^\t+", ""));
        }
    }
}
