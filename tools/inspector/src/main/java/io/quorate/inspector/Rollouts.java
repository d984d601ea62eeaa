package io.quorate.inspector;

import io.quorate.Quorate;
import io.quorate.TimeoutExceededException;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigPublisher.Publication;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Rollout;
import io.quorate.config.RolloutWithdrawnException;
import io.quorate.config.UpdateParts;
import io.quorate.internal.Durations;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.Failures;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs the rollouts that operators begin on the page, and keeps their progress and outcomes. Thread-safe.
 *
 * <p>A <i>rollout</i> gives a new revision of a configuration to more instances in each stage, and publishes it after
 * the last one. Until then the revision is a <i>canary</i>, which can be withdrawn. Cancelling a rollout's future
 * withdraws it.
 */
final class Rollouts implements AutoCloseable {

    static final int MAX_ROLLOUTS = 16;
    private static final int MAX_LINES = 50;

    /** A line names instances, and there may be thousands. */
    private static final int MAX_LINE_LENGTH = 1000;

    private static final Logger log = EscapingLogger.of(Rollouts.class);

    private final Quorate quorate;

    /** The oldest comes first. Guarded by this, as is the field below. */
    private final List<Run> runs = new ArrayList<>();

    private boolean closed;

    Rollouts(Quorate quorate) {
        this.quorate = quorate;
    }

    /**
     * Returns as soon as the instances have accepted an update and its first stage is stored. Fails as a publish does.
     *
     * @throws IllegalStateException if too many rollouts are running
     */
    void begin(ConfigPublisher publisher, ConfigUpdate update, Rollout plan, Duration checkTimeout)
            throws InterruptedException {
        Run run = start(publisher, update, plan);
        Duration timeout =
                Durations.capped(quorate.context().operationTimeout()).plus(checkTimeout);
        try {
            quorate.context()
                    .await(
                            timeout,
                            () -> run.begun,
                            () -> new TimeoutExceededException(
                                    "beginning a rollout", timeout, "the backend did not answer"));
        } catch (RuntimeException | InterruptedException e) {
            run.result.cancel(false);
            forget(run);
            throw e;
        }
        run.result.whenComplete(run::end);
    }

    private synchronized Run start(ConfigPublisher publisher, ConfigUpdate update, Rollout plan) {
        if (closed) {
            throw new IllegalStateException("the inspector is closed");
        }
        if (runs.size() == MAX_ROLLOUTS) {
            runs.remove(runs.stream()
                    .filter(run -> run.result.isDone())
                    .findFirst()
                    .orElseThrow(() ->
                            new IllegalStateException(MAX_ROLLOUTS + " rollouts are running; wait, or withdraw one")));
        }
        Run run = new Run(publisher, update, plan);
        runs.add(run);
        return run;
    }

    private synchronized void forget(Run run) {
        runs.remove(run);
    }

    /** Returns the latest rollout of a configuration that has begun. */
    synchronized Optional<Run> latest(String name) {
        return runs.stream()
                .filter(run -> run.name.equals(name) && run.begun.isDone() && !run.begun.isCompletedExceptionally())
                .reduce((earlier, later) -> later);
    }

    /** Withdraws the running rollouts, and does not wait for the backend. */
    @Override
    public void close() {
        List<Run> all;
        synchronized (this) {
            closed = true;
            all = List.copyOf(runs);
        }
        all.forEach(run -> run.result.cancel(false));
    }

    private static String abbreviated(String line) {
        return line.length() > MAX_LINE_LENGTH ? line.substring(0, MAX_LINE_LENGTH - 1) + "…" : line;
    }

    /** One rollout. */
    static final class Run {

        private final String name;
        private final String comment;
        private final CompletableFuture<Boolean> begun = new CompletableFuture<>();
        private final CompletableFuture<Publication> result;

        /** Guarded by this, as are the fields below. */
        private final Deque<String> lines = new ArrayDeque<>();

        private String state = "running";
        private String outcome = "";
        private long withdrawnRevision;

        /** The operator's reason, which the publisher cannot know. */
        private Optional<Withdrawal> withdrawal = Optional.empty();

        private record Withdrawal(long revision, String reason) {}

        private Run(ConfigPublisher publisher, ConfigUpdate update, Rollout plan) {
            this.name = publisher.name();
            this.comment = UpdateParts.of(update).comment();
            this.result = publisher.rollOutAsync(update, plan.onProgress(this::onProgress));
            result.whenComplete((published, failure) -> {
                if (failure == null) {
                    begun.complete(true);
                } else {
                    begun.completeExceptionally(failure);
                }
            });
        }

        /** The first line follows the commit of the first stage. */
        private void onProgress(String line) {
            synchronized (this) {
                if (lines.size() == MAX_LINES) {
                    lines.removeFirst();
                }
                lines.add(abbreviated(line));
            }
            begun.complete(true);
        }

        private synchronized void end(@Nullable Publication published, @Nullable Throwable failure) {
            Throwable cause = failure == null ? null : Failures.cause(failure);
            if (published != null) {
                state = "published";
                outcome = "revision " + published.revision() + " was published"
                        + published
                                .evidence()
                                .map(evidence -> "; " + evidence.summary())
                                .orElse("");
            } else if (cause instanceof RolloutWithdrawnException withdrawn) {
                state = "withdrawn";
                withdrawnRevision = withdrawn.revision();
                outcome = abbreviated("revision " + withdrawnRevision + " was withdrawn: " + withdrawn.reason());
            } else {
                state = "ended";
                outcome = cause == null || cause instanceof CancellationException
                        ? "the inspector was closed, which withdraws it unless its last commit was sent"
                        : abbreviated(String.valueOf(cause.getMessage()));
            }
            log.warn("An operator's rollout of {} has ended: {}. It was begun because: {}", name, outcome, comment);
        }

        /** Notes that an operator has withdrawn a canary, which may be that of this rollout. */
        synchronized void onWithdrawal(long revision, String reason) {
            if (withdrawal.isEmpty()) {
                withdrawal = Optional.of(new Withdrawal(revision, abbreviated(reason)));
            }
        }

        /** Returns what the page shows, which contains no values. */
        synchronized Map<String, Object> describe() {
            String shown = withdrawal
                    .filter(own -> own.revision() == withdrawnRevision)
                    .map(own -> "revision " + own.revision() + " was withdrawn by an operator: " + own.reason())
                    .orElse(outcome);
            return Map.of("state", state, "reason", comment, "lines", List.copyOf(lines), "outcome", shown);
        }
    }
}
