package io.quorate.mutation.testing;

import io.quorate.support.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Counts the mutants that some check notices, and prints a line for each. The script {@code .ci/source-mutants} reads
 * what this prints.
 */
public final class Mutants {

    /** Each commit runs one of so many parts of the mutants. */
    private static final int PARTS = 6;

    private final List<String> missed = new ArrayList<>();
    private int count;

    /**
     * Returns the mutants of this run: a sixth of them, but at least one. {@link Seeds#first()} chooses them, so that
     * the gates of some commits in a row run nearly all. The environment variable {@code QUORATE_MUTANTS=all} selects
     * all of them, as {@code .ci/source-mutants} does.
     */
    public static <T> List<T> ofThisRun(List<T> mutants) {
        if ("all".equals(System.getenv("QUORATE_MUTANTS"))) {
            return mutants;
        }
        int parts = Math.min(PARTS, mutants.size());
        int part = Math.floorMod(Seeds.first(), parts);
        return IntStream.range(0, mutants.size())
                .filter(i -> i % parts == part)
                .mapToObj(mutants::get)
                .toList();
    }

    /**
     * Does the same for mutants of sources, and checks that each of them, also those that wait for another commit,
     * applies to the sources as they are.
     *
     * @param mutations returns the changes that make a mutant
     */
    public static <T> List<T> ofThisRun(List<T> mutants, Function<T, List<Mutation>> mutations) {
        mutants.forEach(mutant -> Mutation.sources(mutations.apply(mutant)));
        return ofThisRun(mutants);
    }

    /**
     * Reports the result of a mutant.
     *
     * @param noticed how a check noticed it, null if none did
     */
    public void report(String mutant, @Nullable String noticed) {
        count++;
        System.out.println(mutant + (noticed == null ? " NOT CAUGHT" : "=" + noticed));
        if (noticed == null) {
            missed.add(mutant);
        }
    }

    /** Prints the sum, and returns the mutants that no check has noticed. */
    public List<String> missed() {
        System.out.printf("mutants=%d caught=%d%n", count, count - missed.size());
        return missed;
    }
}
