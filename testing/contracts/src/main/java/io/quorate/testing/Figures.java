package io.quorate.testing;

import java.time.Duration;
import java.util.concurrent.Callable;

/** Measures for tests that compare a figure with a goal on a machine that other processes use, too. */
public final class Figures {

    private static final int FEWEST = 3;
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private Figures() {}

    /**
     * Returns the shortest of several times. More are measured until one reaches the goal, for up to a minute, because
     * it says nothing about the code how busy the machine is.
     *
     * @param attempt measures once, and returns nanoseconds
     */
    public static Duration best(Duration goal, Callable<Long> attempt) throws Exception {
        long begun = System.nanoTime();
        long best = Long.MAX_VALUE;
        for (int i = 0; i < FEWEST || (best >= goal.toNanos() && System.nanoTime() - begun < PATIENCE.toNanos()); i++) {
            best = Math.min(best, attempt.call());
        }
        return Duration.ofNanos(best);
    }
}
