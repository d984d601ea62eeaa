package io.quorate.mutation.testing;

import io.quorate.support.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Counts the planted mistakes that some check notices, and prints a line for each. The script {@code .ci/planted} reads
 * what this prints.
 */
public final class PlantedMistakes {

    /** Each commit plants one of so many parts of the mistakes. */
    private static final int PARTS = 6;

    private final List<String> missed = new ArrayList<>();
    private int planted;

    /**
     * Returns the mistakes that this run plants: a sixth of them, but at least one. {@link Seeds#first()} chooses them,
     * so that the gates of some commits in a row plant nearly all. The environment variable {@code QUORATE_PLANTED=all}
     * selects all of them, as {@code .ci/planted} does.
     */
    public static <T> List<T> ofThisRun(List<T> mistakes) {
        if ("all".equals(System.getenv("QUORATE_PLANTED"))) {
            return mistakes;
        }
        int parts = Math.min(PARTS, mistakes.size());
        int part = Math.floorMod(Seeds.first(), parts);
        return IntStream.range(0, mistakes.size())
                .filter(i -> i % parts == part)
                .mapToObj(mistakes::get)
                .toList();
    }

    /**
     * Does the same for mistakes in sources, and checks that each of them, also those that wait for another commit, can
     * be planted in the sources as they are.
     *
     * @param mutations returns the changes that make a mistake
     */
    public static <T> List<T> ofThisRun(List<T> mistakes, Function<T, List<Mutation>> mutations) {
        mistakes.forEach(mistake -> Mutation.sources(mutations.apply(mistake)));
        return ofThisRun(mistakes);
    }

    /**
     * Reports a mistake that was planted.
     *
     * @param noticed how a check noticed it, null if none did
     */
    public void report(String mistake, @Nullable String noticed) {
        planted++;
        System.out.println(mistake + (noticed == null ? " NOT CAUGHT" : "=" + noticed));
        if (noticed == null) {
            missed.add(mistake);
        }
    }

    /** Prints the sum, and returns the mistakes that no check has noticed. */
    public List<String> missed() {
        System.out.printf("planted=%d caught=%d%n", planted, planted - missed.size());
        return missed;
    }
}
