package io.quorate.config.internal.publishing;

import io.quorate.config.internal.storage.Tally;

/**
 * Fisher's exact test of two proportions, one-sided. See R. A. Fisher, "The Logic of Inductive Inference", 1935, and A.
 * Agresti, "Categorical Data Analysis", 3rd edition, section 3.5. Unlike a z-test, it also holds for few requests and
 * for rates near 0 or 1.
 */
final class FisherExact {

    /** Terms that are this much smaller than the largest one do not change a decision. */
    private static final double NEGLIGIBLE = 1e-20;

    private FisherExact() {}

    /** Returns the probability that the first group has at least its errors, if both groups have the same rate. */
    static double pValue(Tally first, Tally second) {
        long errors = first.errors() + second.errors();
        long mode = (long) ((errors + 1.0) * (first.requests() + 1.0) / (first.requests() + second.requests() + 2.0));
        // Sums the hypergeometric distribution outwards from its mode, which needs no factorials. The ratio of two
        // neighbours is zero at both ends.
        double all = 0;
        double tail = 0;
        double term = 1;
        for (long k = mode; term > NEGLIGIBLE; k++) {
            all += term;
            tail += k >= first.errors() ? term : 0;
            term *= (double) (first.requests() - k) * (errors - k) / ((k + 1.0) * (second.requests() - errors + k + 1));
        }
        term = 1;
        for (long k = mode; term > NEGLIGIBLE; k--) {
            term *= (double) k * (second.requests() - errors + k) / ((first.requests() - k + 1.0) * (errors - k + 1));
            all += term;
            tail += k - 1 >= first.errors() ? term : 0;
        }
        return tail / all;
    }
}
