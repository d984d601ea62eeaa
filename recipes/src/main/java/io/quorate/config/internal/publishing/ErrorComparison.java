package io.quorate.config.internal.publishing;

import io.quorate.config.ConfigPublisher.Evidence;
import io.quorate.config.internal.storage.Tally;
import java.util.List;
import java.util.stream.Stream;

/**
 * Decides whether a revision has raised the error rate in one stage of a rollout.
 *
 * <p>The updated instances must be worse than two controls. The other instances rule out an outage that hits all. Their
 * own past rules out instances that were worse already. Both tests must reject, so neither needs a stricter level (R.
 * Berger, "Multiparameter Hypothesis Testing and Acceptance Sampling", 1982). If one control is missing, as in a stage
 * of 100 %, the other decides alone.
 *
 * @param updated the requests that instances have served with the revision
 * @param updatedBefore the last requests of those instances with the published revision
 * @param others the requests that the other instances have served in the same intervals
 * @param othersBefore the last requests of the other instances before the rollout
 */
record ErrorComparison(Tally updated, Tally updatedBefore, Tally others, Tally othersBefore) {

    /** With this many requests in each group, the test finds 99 % of the rises from 5 to 25 %. */
    static final int ENOUGH = 300;

    /** Fewer requests withdraw nothing, because the controls may not have served any yet. */
    private static final int FEWEST = 20;

    /** No two instances are equal, and heavy traffic makes any difference significant. */
    private static final double TOLERANCE = 0.01;

    /** Returns whether the rate has risen. By chance, this is true with at most the given probability. */
    boolean hasRisen(double level) {
        double commonRise =
                isControl(others) && othersBefore.requests() > 0 ? Math.max(0, others.rate() - othersBefore.rate()) : 0;
        return updated.requests() >= FEWEST
                && !controls().isEmpty()
                && (!isControl(others) || exceeds(others, TOLERANCE, level))
                && (!isControl(updatedBefore) || exceeds(updatedBefore, TOLERANCE + commonRise, level));
    }

    /** Returns what the counts show if the rate has not risen. */
    Evidence evidence() {
        boolean isEnough = updated.requests() >= ENOUGH
                && !controls().isEmpty()
                && controls().stream().allMatch(control -> control.requests() >= ENOUGH);
        return new Evidence(
                isEnough,
                isEnough
                        ? "no rise in errors: " + this
                        : "no evidence about errors: " + this + "; a comparison needs " + ENOUGH + " on each side");
    }

    private boolean exceeds(Tally control, double allowance, double level) {
        long excess = Math.max(0, updated.errors() - Math.round(allowance * updated.requests()));
        return FisherExact.pValue(new Tally(updated.requests(), excess), control) <= level;
    }

    private List<Tally> controls() {
        return Stream.of(others, updatedBefore).filter(this::isControl).toList();
    }

    /** A group that is almost idle, such as a standby, could never confirm a rise. It must not prevent the decision. */
    private boolean isControl(Tally group) {
        return group.requests() > Math.min(ENOUGH - 1, updated.requests() / 10);
    }

    @Override
    public String toString() {
        return updated + " requests failed on the updated instances, " + updatedBefore + " before the change, and "
                + others + " on the others";
    }
}
