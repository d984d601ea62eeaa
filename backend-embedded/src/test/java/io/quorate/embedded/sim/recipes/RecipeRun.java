package io.quorate.embedded.sim.recipes;

import io.quorate.embedded.sim.SimulatedEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A random schedule of recipes on the full engine, with some clients, some workloads and all faults. In some runs the
 * faults end. Then all users must make progress, and closing all clients must release everything.
 */
public final class RecipeRun {

    /** The number of events in a schedule. */
    public static final long EVENTS = 2_000;

    private static final double LIVENESS_RUNS = 0.5;
    private static final long CLEAN_END_MICROS = 8_000_000;

    /** The time for callbacks that are still in progress when a client has closed, which does not wait for them. */
    private static final long CALLBACK_MICROS = 1_000_000;

    /**
     * The result of a schedule.
     *
     * @param seed the seed
     * @param events the number of events
     * @param traceHash a hash that is equal for equal runs
     * @param failure the violation, or null
     */
    public record Outcome(
            long seed,
            long events,
            long traceHash,
            @Nullable String failure) {}

    private final long seed;
    private final SimulatedEngine engine;
    private final List<Workload> workloads = new ArrayList<>();
    private final Application application;
    private long checked;

    /** Creates the schedule of a seed. */
    public RecipeRun(long seed) {
        this.seed = seed;
        this.engine = new SimulatedEngine(seed);
        Workloads.choose(engine, seed, workloads);
        this.application = new Application(engine, workloads, seed);
    }

    /** Returns whether the name of one of the workloads begins with a text, such as "Job". */
    public boolean hasWorkload(String prefix) {
        return workloads.stream()
                .anyMatch(workload -> workload.getClass().getSimpleName().startsWith(prefix));
    }

    /** Returns the application faults so far. */
    public List<ApplicationFault> applicationFaults() {
        return application.injected();
    }

    /** Returns the {@linkplain Workload#sightings situations} so far. */
    public List<String> sightings() {
        return workloads.stream()
                .flatMap(workload -> workload.sightings().stream())
                .toList();
    }

    /** Sets a receiver for the trace, which gets one line for each event. */
    public RecipeRun trace(Consumer<String> tracer) {
        engine.trace(tracer);
        return this;
    }

    /** Runs until the end, or until a condition is violated. */
    public Outcome run(long eventLimit) {
        String failure = null;
        try {
            engine.begin();
            application.begin();
            // A deployment or an outage takes longer than the other faults.
            long limit = application.isFaulty() ? 2 * eventLimit : eventLimit;
            // The time limits of a workload assume its own length: longer faults leave a longer backlog.
            limit *= workloads.stream().mapToInt(Workload::lengthFactor).min().orElseThrow();
            while (engine.events() < limit) {
                step();
            }
            if (application.isFaulty() || engine.random().chance(LIVENESS_RUNS)) {
                checkLiveness();
            }
            engine.checkEnd();
        } catch (RuntimeException e) {
            failure = describe(e);
        }
        return new Outcome(seed, engine.events(), engine.traceHash(), failure);
    }

    static String describe(Exception e) {
        if (e.getClass().getSimpleName().equals("PropertyViolated")) {
            return String.valueOf(e.getMessage());
        }
        StackTraceElement[] stack = e.getStackTrace();
        return "Unexpected: " + e + (stack.length > 0 ? " at " + stack[0] : "");
    }

    private void step() {
        engine.step(Long.MAX_VALUE);
        application.replaceTheDead();
        if (engine.clientEvents() != checked) {
            checked = engine.clientEvents();
            workloads.forEach(Workload::check);
        }
    }

    // ---- after the faults

    private void checkLiveness() {
        engine.heal();
        application.heal();
        workloads.forEach(Workload::faultsEnded);
        restoreLater();
        expect(
                () -> workloads.stream().allMatch(Workload::hasProgressed),
                engine.progressLimit()
                        + CLEAN_END_MICROS
                        + workloads.stream().mapToLong(Workload::backlogMicros).sum(),
                "Progress",
                () -> workloads.stream()
                        .filter(workload -> !workload.hasProgressed())
                        .map(Workload::describe)
                        .toList());
        application.close();
        expect(
                () -> application.clients().stream().allMatch(RecipeClient::isClosed)
                        && engine.sessions().isEmpty(),
                CLEAN_END_MICROS,
                "CleanEnd",
                engine::sessions);
        long allTold = engine.now() + CALLBACK_MICROS;
        while (engine.now() < allTold) {
            step();
        }
        workloads.forEach(Workload::checkEnd);
    }

    /** Restores the connection of a session that opened while the faults ended, and may still have the last one. */
    private void restoreLater() {
        engine.after(
                1_000_000,
                () -> application.clients().forEach(client -> client.process().restore()));
    }

    private void expect(
            BooleanSupplier condition, long micros, String property, java.util.function.Supplier<Object> missing) {
        long deadline = engine.now() + micros;
        while (!condition.getAsBoolean()) {
            if (engine.now() >= deadline) {
                engine.violated(property, missing.get() + ": " + engine.describe());
            }
            step();
        }
    }
}
