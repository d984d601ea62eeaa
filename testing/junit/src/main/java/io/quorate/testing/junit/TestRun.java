package io.quorate.testing.junit;

import static io.quorate.internal.Printable.printable;

import io.quorate.Quorate;
import java.lang.reflect.Executable;
import java.lang.reflect.Parameter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;

/**
 * Holds the ensemble and the clients of one test. {@link QuorateExtension} calls {@link #end} after the test, and JUnit
 * calls {@link #close} later, which checks for leaks. Not thread-safe: the test's thread makes all calls.
 *
 * <p>A disabled test may get a run for its constructor. JUnit closes that one without {@link #end}.
 */
final class TestRun implements AutoCloseable, ExtensionContext.Store.CloseableResource {

    private final TestEnsemble ensemble;
    private final boolean checksLeaks;
    private final Duration grace;
    private final Map<String, Quorate> clients = new HashMap<>();
    private @Nullable Parameter firstClient;

    /** The check for leaks, which also stops the ensemble. {@link #end} sets it, and {@link #close} runs it. */
    private @Nullable Runnable check;

    /** Begins a test. {@code grace} is the time for its resources to disappear. */
    TestRun(TestEnsemble ensemble, boolean checksLeaks, Duration grace) {
        this.ensemble = ensemble;
        this.checksLeaks = checksLeaks;
        this.grace = grace;
    }

    TestEnsemble ensemble() {
        return ensemble;
    }

    /** Returns the client with the name of a parameter, and opens it if it is new. */
    Quorate client(Parameter parameter, Supplier<Quorate> open) {
        if (firstClient == null) {
            firstClient = parameter;
        }
        Executable first = firstClient.getDeclaringExecutable();
        Executable asking = parameter.getDeclaringExecutable();
        if (!first.equals(asking) && !(firstClient.isNamePresent() && parameter.isNamePresent())) {
            throw new ParameterResolutionException(printable("both " + first.getName() + " and " + asking.getName()
                    + " take a Quorate, and only the names of the parameters can tell whether they mean the same"
                    + " client: compile the tests with -parameters (in Maven, set maven.compiler.parameters to true),"
                    + " or take all clients in one method and keep them in fields"));
        }
        return clients.computeIfAbsent(parameter.getName(), name -> open.get());
    }

    /**
     * Heals the faults of a test that has run. {@link #close()} checks for leaks later, because JUnit closes the
     * {@code @AutoClose} fields after all callbacks of extensions, and only its stores after those.
     *
     * @param failure the failure of the test, which gets the list of faults
     * @param report receives the same list
     */
    void end(Supplier<Optional<Throwable>> failure, Consumer<String> report) {
        String injected = InjectedFaults.describe(
                ensemble.faults().history(), ensemble.ensemble().status());
        check = () -> check(failure.get(), injected, report);
        ensemble.healAll();
    }

    private void check(Optional<Throwable> failure, String injected, Consumer<String> report) {
        Throwable failed = failure.orElse(null);
        try {
            List<String> leaks = cleanUp(checksLeaks && failed == null);
            if (failed == null && !leaks.isEmpty()) {
                throw new LeakError(leaks);
            }
        } catch (RuntimeException | Error e) {
            if (failed == null) {
                failed = e;
                throw e;
            }
            failed.addSuppressed(e);
        } finally {
            if (failed != null) {
                report.accept(injected);
                failed.addSuppressed(new InjectedFaults(injected));
            }
        }
    }

    private List<String> cleanUp(boolean findsLeaks) {
        LeakDetector detector = new LeakDetector(ensemble, grace);
        List<String> leaks = new ArrayList<>();
        try {
            if (findsLeaks) {
                leaks.addAll(detector.inEnsemble());
            }
        } finally {
            ensemble.close();
        }
        if (findsLeaks) {
            leaks.addAll(detector.threads());
        }
        return leaks;
    }

    /**
     * Stops the ensemble.
     *
     * @throws LeakError if the test has run and succeeded, but has left resources behind
     */
    @Override
    public void close() {
        Runnable last = check == null ? ensemble::close : check;
        check = null;
        last.run();
    }
}
