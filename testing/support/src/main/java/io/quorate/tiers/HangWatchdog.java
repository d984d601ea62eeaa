package io.quorate.tiers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Prints all threads and ends the JVM if a test hangs. JUnit's timeout only interrupts a test, which ends neither a
 * {@code join()} nor a read from a socket. It does not cover constructors and extensions either.
 *
 * <p>JUnit's parameter {@code quorate.watchdog} is the timeout in ISO 8601, or {@code off}. It applies to each test,
 * and to the time between two events of the run. Thread-safe.
 */
public final class HangWatchdog implements TestExecutionListener {
    private static final String NEXT_EVENT = "";

    /** The timers of the running tests by their unique ID, and the timer of the next event. */
    private final Map<String, CompletableFuture<Void>> timers = new ConcurrentHashMap<>();

    private volatile @Nullable Duration timeout;

    /** For JUnit's service loader. */
    public HangWatchdog() {}

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        String value = plan.getConfigurationParameters().get("quorate.watchdog").orElse("off");
        timeout = value.equals("off") ? null : Duration.parse(value);
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (test.isTest()) {
            startTimer(test.getUniqueId(), "in " + test.getUniqueId());
        }
        startTimer(NEXT_EVENT, "in " + test.getUniqueId());
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        stop(timers.remove(test.getUniqueId()));
        startTimer(NEXT_EVENT, "after " + test.getUniqueId());
    }

    @Override
    public void testPlanExecutionFinished(TestPlan plan) {
        stop(timers.remove(NEXT_EVENT));
    }

    private void startTimer(String key, String place) {
        Duration limit = timeout;
        if (limit != null) {
            CompletableFuture<Void> timer = new CompletableFuture<>();
            stop(timers.put(key, timer));
            timer.orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS).exceptionally(expired -> {
                halt("The tests hung for " + limit.toSeconds() + " s " + place);
                return null;
            });
        }
    }

    private static void stop(@Nullable CompletableFuture<Void> timer) {
        if (timer != null) {
            timer.complete(null);
        }
    }

    private static void halt(String reason) {
        // Surefire redirects System.err to a report, which it may not finish for a JVM that halts.
        PrintStream console = new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8);
        console.println(reason);
        Thread.getAllStackTraces().forEach((thread, frames) -> {
            console.println("\"" + thread.getName() + "\" " + thread.getState());
            for (StackTraceElement frame : frames) {
                console.println("\tat " + frame);
            }
        });
        // Shutdown hooks could hang as well, so none of them stops the servers of the tests.
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
        Runtime.getRuntime().halt(1);
    }
}
