package io.quorate.testing.junit;

import static java.util.Objects.requireNonNull;

import io.quorate.ForAuthors;
import io.quorate.Incubating;
import io.quorate.Quorate;
import io.quorate.spi.Backend;
import org.junit.jupiter.api.function.Executable;

/**
 * Runs the instances of an application in a test with {@link EveryFault}. The test takes it as a parameter, prepares
 * its data, adds the instances, calls {@link #run()}, and asserts on the final state. Faults occur only inside of
 * {@code run()}.
 *
 * <p>Call {@link #add} and {@link #run()} on the test's thread. Any thread may call the static methods.
 */
@Incubating
public final class Sweep {

    private final SweepRun run;

    Sweep(SweepRun run) {
        this.run = run;
    }

    /**
     * Adds an instance of the application.
     *
     * @param name appears in the names of the runs
     * @param client a parameter of a {@link QuorateTest}, the client of a Spring context in a test, or a client on
     *     {@link #backend}
     * @param work uses the client, on its own thread or on others, and ends without waiting for another instance
     * @throws IllegalArgumentException if the name or the client was added before, or the client is of another origin
     */
    public void add(String name, Quorate client, Executable work) {
        run.add(requireNonNull(name, "name"), requireNonNull(client, "client"), requireNonNull(work, "work"));
    }

    /**
     * Runs the work of the instances one after another, each on a new thread, and injects the fault of this run. Each
     * instance goes first in some runs. If one stalls, the remaining ones go ahead. It continues when they have ended,
     * or have taken no further step for two seconds, as when they wait for its database transaction. Before and after
     * each work, the clients catch up with the backend.
     *
     * <p>This returns normally if the instance with the fault ends with an exception that the fault explains: a lost
     * lease or session, an interrupt, an unknown outcome, a failed guard or fence, any refused commit after a stall, or
     * the failure of a marked call. Any instance may see a withdrawn rollout, or an open breaker after such a failure.
     * Such a cause of an exception counts, too.
     *
     * @throws AssertionError if any work throws something else or hangs, or if the fault was not injected
     * @throws IllegalStateException if there are fewer than two instances, or on a second call
     */
    public void run() {
        run.execute();
    }

    /**
     * Makes this point a step of the client's instance. Does nothing outside of the work, the tasks and the listeners
     * of that instance in {@link #run()}.
     *
     * @throws IllegalStateException on the client's event loop, which must not stall
     */
    public static void mark(Quorate client, String name) {
        SweptClient.mark(client, Step.Kind.MARK, "'" + requireNonNull(name, "name") + "'");
    }

    /**
     * Returns a proxy that sets a {@linkplain #mark mark} before each call, for a resource outside of Quorate. The
     * proxy of a JDBC {@code DataSource} or {@code Connection} marks each execution of a statement and each commit.
     *
     * <p>In some runs, one call fails without reaching the target. It throws the first exception that the method
     * declares and that has a constructor with a message or without parameters, or else a {@link RuntimeException}.
     *
     * @throws IllegalArgumentException if the type is no interface
     */
    public static <T> T marked(Quorate client, Class<T> type, T target) {
        return type.cast(MarkingProxy.of(requireNonNull(client, "client"), type, requireNonNull(target, "target")));
    }

    /**
     * Returns a backend whose clients can take part in a sweep, for example on your PostgreSQL. Starting a recipe on
     * such a client waits for the backend, so the instance that starts an election first leads in each run.
     *
     * @param backend must support {@link Backend#endSession}, which ZooKeeper does not. It closes with the result
     */
    public static Backend backend(Backend backend) {
        return new SweptBackend(requireNonNull(backend, "backend"), true);
    }

    /** Like {@link #backend}, for clients that also serve other tests. It changes nothing outside of {@link #run()}. */
    @ForAuthors
    public static Backend sharedBackend(Backend backend) {
        return new SweptBackend(requireNonNull(backend, "backend"), false);
    }
}
