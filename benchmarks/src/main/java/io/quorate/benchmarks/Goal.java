package io.quorate.benchmarks;

import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.Callable;

/**
 * A promise of the guide about time, and the rounds in which it was measured. Smaller values are better.
 *
 * <p>The best round decides, because other processes can only slow a round down. The number of rounds is fixed.
 */
final class Goal {

    private static final int ROUNDS = 9;

    private final String description;
    private final double limit;
    private final double[] rounds = new double[ROUNDS];

    private Goal(String description, double limit) {
        this.description = description;
        this.limit = limit;
    }

    /** Measures all rounds. The description ends with the unit of the limit and of each round's result. */
    static Goal measure(String description, double limit, Callable<Double> round) throws Exception {
        Goal goal = new Goal(description, limit);
        for (int i = 0; i < ROUNDS; i++) {
            goal.rounds[i] = round.call();
        }
        Arrays.sort(goal.rounds);
        return goal;
    }

    /** Returns the milliseconds since a reading of {@link System#nanoTime()}. */
    static double millisSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e6;
    }

    boolean isMet() {
        return rounds[0] < limit;
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%-6s %s: best %.1f, median %.1f, limit %.0f",
                isMet() ? "met" : "MISSED",
                description,
                rounds[0],
                rounds[ROUNDS / 2],
                limit);
    }
}
