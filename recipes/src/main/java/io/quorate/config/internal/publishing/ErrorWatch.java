package io.quorate.config.internal.publishing;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.config.ConfigPublisher.Evidence;
import io.quorate.config.RolloutPlan;
import io.quorate.config.internal.storage.InstanceEntry;
import io.quorate.config.internal.storage.RequestReport;
import io.quorate.config.internal.storage.Tally;
import io.quorate.recipe.Timer;
import io.quorate.spi.Session;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Collects the request counts of the instances while a stage of a rollout bakes, and compares their error rates. A
 * stage gives the new revision to further instances, and <i>bakes</i> while it watches them for a fixed time.
 *
 * <p>The publisher begins each round by writing a question into an entry that all instances watch. Each one answers in
 * its status with its totals; the difference between two answers is one interval. So all counts cover the same
 * intervals. With timers of their own, the instance that reports first would seem to be the only victim of an outage.
 * An interval counts for an instance only if it ran the same revision at both ends, so instances may join or leave a
 * stage.
 *
 * <p>Confined to the serial executor of the rollout.
 */
final class ErrorWatch {

    /** The shortest time between two rounds, and the time for the answers to the last one. */
    static final Duration INTERVAL = Duration.ofSeconds(5);

    /** Lengthens the interval of a large fleet, which then writes 20 times a second. */
    private static final Duration INTERVAL_PER_INSTANCE = Duration.ofMillis(50);

    /** The greatest probability that chance withdraws a rollout. */
    private static final double FALSE_ALARMS = 0.01;

    private static final Evidence NOT_COUNTED =
            new Evidence(false, "no evidence about errors: no instance counts its requests");

    private final Session session;
    private final Key entry;
    private final Timer timer;
    private final Supplier<Collection<InstanceEntry>> group;
    private final Runnable onRound;

    /** Divides the false alarms among all rounds of all stages, which is the Bonferroni correction. */
    private final double level;

    /** The requests of this stage under the new revision. {@code others} has those under any other revision. */
    private final Map<SessionId, Share> updated = new HashMap<>();

    private final Map<SessionId, Share> others = new HashMap<>();

    /** The instances that were counted as updated in an earlier stage. */
    private final Set<SessionId> updatedEarlier = new HashSet<>();

    private long revision;
    private long rounds;

    /** The open question; empty if its answers have been counted. */
    private String question = "";

    private Map<SessionId, RequestReport> lastAnswers = Map.of();
    private boolean wasAsked;
    private Optional<String> problem = Optional.empty();
    private Evidence best = new Evidence(false, "no evidence about errors: no stage has ended");

    /**
     * Creates a watch that is idle.
     *
     * @param group returns the instances to compare, whether they are updated or not
     * @param onRound runs when the timer has ended a round, which may have found a problem
     */
    ErrorWatch(
            Session session,
            Key entry,
            RolloutPlan plan,
            Executor executor,
            Supplier<Collection<InstanceEntry>> group,
            Runnable onRound) {
        this.session = session;
        this.entry = entry;
        this.timer = new Timer(session, executor);
        this.group = group;
        this.onRound = onRound;
        this.level = FALSE_ALARMS / plan.stages().size() / (plan.bakeTime().dividedBy(INTERVAL) + 1);
    }

    /** Begins to count for a stage whose instances run the revision. */
    void beginStage(long canary) {
        revision = canary;
        question = "";
        lastAnswers = Map.of();
        updatedEarlier.addAll(updated.keySet());
        updated.clear();
        others.clear();
        wasAsked = false;
        askRepeatedly();
    }

    /** Begins the last round of a stage. */
    void askLastTime() {
        timer.cancel();
        ask();
    }

    /**
     * Ends the round if all instances have answered, and returns why the revision must be withdrawn. Call it after each
     * change of the instances or the rollout's entry.
     */
    Optional<String> problem() {
        if (!isAnswered()
                && reports().values().stream().allMatch(report -> report.round().equals(question))) {
            endRound();
        }
        return problem;
    }

    boolean isAnswered() {
        return question.isEmpty();
    }

    /** Ends a stage without the answers that are still missing, and returns what it shows unless it has a problem. */
    Evidence endStage() {
        endRound();
        Evidence evidence = wasAsked ? comparison().evidence() : NOT_COUNTED;
        if (evidence.isSufficient() || !best.isSufficient()) {
            best = evidence;
        }
        return evidence;
    }

    /** Returns the evidence of the last stage that had enough requests, or else of the last stage. */
    Evidence evidence() {
        return best;
    }

    void close() {
        timer.cancel();
    }

    private void askRepeatedly() {
        ask();
        Duration ofFleet = INTERVAL_PER_INSTANCE.multipliedBy(group.get().size());
        timer.set(ofFleet.compareTo(INTERVAL) > 0 ? ofFleet : INTERVAL, () -> {
            askRepeatedly();
            onRound.run();
        });
    }

    private void ask() {
        endRound();
        if (!reports().isEmpty()) {
            wasAsked = true;
            question = entry.name() + " " + ++rounds;
            // If this commit fails, the round has no answers, and its requests are missing from the evidence.
            session.commit(Commit.builder().update(entry, Bytes.utf8(question)).build());
        }
    }

    private void endRound() {
        if (isAnswered()) {
            return;
        }
        Map<SessionId, RequestReport> answers = reports();
        answers.values().removeIf(report -> !report.round().equals(question) || report.revision() < 0);
        answers.forEach((instance, now) -> {
            RequestReport last = lastAnswers.get(instance);
            if (last != null && last.revision() == now.revision()) {
                Share interval = new Share(now.total().minus(last.total()), now.before());
                if (interval.served().isValid() && interval.before().isValid()) {
                    (now.revision() == revision ? updated : others).merge(instance, interval, Share::then);
                }
            }
        });
        lastAnswers = answers;
        question = "";
        ErrorComparison comparison = comparison();
        if (problem.isEmpty() && comparison.hasRisen(level)) {
            problem = Optional.of("the error rate has risen: " + comparison);
        }
    }

    /** Returns one report for each client, because its watchers count the same requests. */
    private Map<SessionId, RequestReport> reports() {
        Map<SessionId, RequestReport> reports = new HashMap<>();
        for (InstanceEntry each : group.get()) {
            RequestReport.of(each.fields())
                    .ifPresent(report -> reports.putIfAbsent(each.instance().session(), report));
        }
        return reports;
    }

    private ErrorComparison comparison() {
        // An instance that was updated in an earlier stage has its baseline from before that stage, so an outage since
        // then looks like a rise. The instances on the old revision would show such an outage too. If there are none,
        // count only the instances that this stage has updated.
        Map<SessionId, Share> latest = new HashMap<>(updated);
        latest.keySet().removeAll(updatedEarlier);
        Share ours = Share.sum(others.isEmpty() && !latest.isEmpty() ? latest : updated);
        Share theirs = Share.sum(others);
        return new ErrorComparison(ours.served(), ours.before(), theirs.served(), theirs.before());
    }

    /** The requests of some instances in this stage, and before the change. */
    private record Share(Tally served, Tally before) {

        static Share sum(Map<SessionId, Share> shares) {
            return new Share(
                    shares.values().stream().map(Share::served).reduce(Tally.NONE, Tally::plus),
                    shares.values().stream().map(Share::before).reduce(Tally.NONE, Tally::plus));
        }

        /** Adds the next interval of the same instance. */
        Share then(Share next) {
            return new Share(served.plus(next.served), next.before);
        }
    }
}
