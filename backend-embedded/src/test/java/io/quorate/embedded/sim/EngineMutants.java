package io.quorate.embedded.sim;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.member.RuntimeFlaw;
import io.quorate.mutation.testing.Mutants;
import io.quorate.mutation.testing.MutatedClasses;
import io.quorate.mutation.testing.Mutation;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Mutates the engine or its simulated environment, one mutant at a time, and runs schedules until a check detects each.
 */
final class EngineMutants {

    /** Mistakes of the state that random schedules of the full engine must detect. */
    private static final List<SourceBug> STATES =
            List.of(SourceBug.CLOSE_LEAVES_A_NODE, SourceBug.RETRY_REPEATED, SourceBug.MEMBER_APPLIES_HALF_A_COMMIT);

    private final int schedulesPerBug;
    private final @Nullable String only;
    private final Mutants mutants = new Mutants();

    /** Creates a run of all mistakes, or of one. */
    EngineMutants(int schedulesPerBug, @Nullable String only) {
        this.only = only;
        this.schedulesPerBug = schedulesPerBug;
    }

    public static void main(String[] args) throws Exception {
        EngineMutants bugs = new EngineMutants(
                args.length > 0 ? Integer.parseInt(args[0]) : 3_000, args.length > 1 ? args[1] : null);
        if (!bugs.run().isEmpty()) {
            System.exit(1);
        }
    }

    /** Runs all mistakes, and returns the names of the undetected ones. */
    List<String> run() throws Exception {
        for (ProtocolBug bug : chosen(Mutants.ofThisRun(List.of(ProtocolBug.values()), each -> each.mutations))) {
            mutants.report(bug.name(), failure(bug.mutations, bug.name(), false));
        }
        for (DiskFlaw flaw : chosen(Mutants.ofThisRun(List.of(DiskFlaw.values())))) {
            if (flaw != DiskFlaw.NONE) {
                search(flaw.name(), seed -> new RandomRun(seed, flaw).run(Simulation.EVENTS));
            }
        }
        for (RuntimeFlaw flaw : chosen(Mutants.ofThisRun(List.of(RuntimeFlaw.values())))) {
            if (flaw != RuntimeFlaw.NONE) {
                search("RUNTIME_" + flaw, seed -> twice(seed, flaw));
            }
        }
        for (SourceBug bug : chosen(Mutants.ofThisRun(STATES))) {
            mutants.report("STATE_" + bug, failure(bug.mutations, "STATE_" + bug, true));
        }
        return mutants.missed();
    }

    private <T extends Enum<T>> List<T> chosen(List<T> mistakes) {
        return mistakes.stream()
                .filter(mistake -> only == null || mistake.name().equals(only))
                .toList();
    }

    private @Nullable String failure(List<Mutation> mutations, String name, boolean wholeEngine) throws Exception {
        return (String) MutatedClasses.with(mutations, Quorate.class, EmbeddedEnsemble.class)
                .call(EngineMutants.class, "firstFailure", name, schedulesPerBug, wholeEngine);
    }

    /**
     * Runs schedules with the class loader of this class, until one detects its mistake. Returns the violation, or
     * null.
     */
    static @Nullable String firstFailure(String name, int schedules, boolean wholeEngine) {
        return KnownSeeds.firstFailure(
                name,
                schedules,
                seed -> (wholeEngine
                                ? new EngineRun(seed, RuntimeFlaw.NONE).run(Simulation.EVENTS)
                                : new RandomRun(seed, DiskFlaw.NONE).run(Simulation.EVENTS))
                        .failure());
    }

    /** Runs a seed, and again if the mistake should cause a difference between two runs. */
    private static RandomRun.Outcome twice(long seed, RuntimeFlaw flaw) {
        RandomRun.Outcome outcome = new EngineRun(seed, flaw).run(Simulation.EVENTS);
        if (outcome.failure() == null && flaw == RuntimeFlaw.CHOICE_WITHOUT_SEED) {
            RandomRun.Outcome again = new EngineRun(seed, flaw).run(Simulation.EVENTS);
            return again.equals(outcome)
                    ? outcome
                    : new RandomRun.Outcome(seed, again.events(), again.traceHash(), "Determinism: not the same twice");
        }
        return outcome;
    }

    private void search(String name, LongFunction<RandomRun.Outcome> schedule) {
        mutants.report(
                name,
                KnownSeeds.firstFailure(
                        name, schedulesPerBug, seed -> schedule.apply(seed).failure()));
    }
}
