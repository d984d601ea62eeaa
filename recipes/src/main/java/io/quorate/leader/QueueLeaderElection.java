package io.quorate.leader;

import static java.util.Objects.requireNonNull;

import io.quorate.Key;
import io.quorate.Subscription;
import io.quorate.internal.EscapingLogger;
import io.quorate.lease.Lease.LossCause;
import io.quorate.lease.TicketLease;
import io.quorate.recipe.Backoff;
import io.quorate.recipe.RecipeContext;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * An election whose leader is the first ticket of a queue.
 *
 * <p>A term has two ends, that of the ownership and that of the body, in either order. The first one brings about the
 * second one, and after that the next term can follow.
 */
public final class QueueLeaderElection extends QueueCandidate implements LeaderElection {

    private static final Logger log = EscapingLogger.of(QueueLeaderElection.class);

    /** How long a body that has used up its close grace gets to react to the stop signal. */
    private static final Duration LAST_GRACE = Duration.ofSeconds(1);

    private final LeaderElectionOptions options;
    private final Duration stopGrace;
    private final BodyRun.Factory bodies;

    /** Whether a body may need the calling thread, be it to begin or to be told to stop. */
    private final BooleanSupplier isNeeded;

    private final Backoff pauses;
    private final CompletableFuture<Void> bodyEnded = new CompletableFuture<>();
    private volatile @Nullable Run current;
    private boolean leaving;

    /** The present term and its body. */
    private static final class Run {
        private final Term term;
        private final BodyRun body;
        private Subscription timer = () -> {};
        private Subscription closeGrace = () -> {};
        private @Nullable Subscription handOver;
        private boolean lost;
        private boolean ended;
        private boolean abandoned;
        private @Nullable Throwable failure;

        Run(Term term, BodyRun body) {
            this.term = term;
            this.body = body;
        }
    }

    /**
     * Creates an election whose terms are up to a factory of runs.
     *
     * @param what the election in words, for messages
     * @param lead what a term owns in words, for messages
     * @param isNeeded whether a run may need the calling thread, be it to begin or to be told to stop
     * @throws IllegalArgumentException if the stop grace is too long for the session timeout
     */
    public QueueLeaderElection(
            RecipeContext context,
            String what,
            String lead,
            String name,
            Key queue,
            BodyRun.Factory bodies,
            BooleanSupplier isNeeded,
            LeaderElectionOptions options) {
        super(
                context,
                what,
                lead,
                name,
                queue,
                options.address(),
                options.suspensionPolicy(),
                new Backoff(options.retryDelay(), options.maxRetryDelay()));
        this.options = options;
        this.bodies = bodies;
        this.isNeeded = isNeeded;
        this.stopGrace = stopGrace(options, context.sessionTimeout());
        this.pauses = new Backoff(options.retryDelay(), options.maxRetryDelay());
    }

    private QueueLeaderElection(
            RecipeContext context,
            String name,
            Key queue,
            BodyRun.Factory bodies,
            BooleanSupplier isNeeded,
            LeaderElectionOptions options) {
        this(
                context,
                "leader election '" + name + "'",
                "the leadership of '" + name + "'",
                name,
                queue,
                bodies,
                isNeeded,
                options);
    }

    /** Returns the election of the given name, whose candidates are in the given queue, with a body that blocks. */
    public static QueueLeaderElection blocking(
            RecipeContext context, String name, Key queue, Body body, LeaderElectionOptions options) {
        requireNonNull(body, "body");
        return new QueueLeaderElection(
                context,
                name,
                queue,
                (term, callbacks) -> new BlockingRun(body, term, context.taskExecutor()),
                () -> false,
                options);
    }

    /**
     * Returns the election of the given name, whose candidates are in the given queue, with a body that does not block.
     */
    public static QueueLeaderElection async(
            RecipeContext context, String name, Key queue, AsyncBody body, LeaderElectionOptions options) {
        requireNonNull(body, "body");
        return new QueueLeaderElection(
                context,
                name,
                queue,
                (term, callbacks) -> new AsyncRun(body, term, callbacks),
                context.callbackExecutor()::isCurrent,
                options);
    }

    private static Duration stopGrace(LeaderElectionOptions options, Duration sessionTimeout) {
        Duration grace = options.stopGrace().orElse(sessionTimeout.dividedBy(10));
        if (grace.compareTo(sessionTimeout.dividedBy(4)) >= 0) {
            throw new IllegalArgumentException("the stop grace must be less than a quarter of the session timeout, "
                    + sessionTimeout + ", but is " + grace);
        }
        return grace;
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        closing = true;
        serialExecutor.execute(this::leave);
        return closed();
    }

    @Override
    public void close() {
        closeAsync();
        Run run = current;
        if (!context.mayBlock() || isNeeded.getAsBoolean() || (run != null && run.body.isOnBody())) {
            return;
        }
        try {
            context.awaitForever(() -> bodyEnded.copy());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void elected(TicketLease ownership) {
        if (closing) {
            ownership.closeAsync();
            return;
        }
        Term term = begin(ownership);
        Run run = new Run(term, bodies.create(term, callbacks));
        current = run;
        tellElected(term);
        run.body.start(failure -> serialExecutor.execute(() -> bodyEnded(run, failure)));
        stopInTime(run);
    }

    @Override
    public void ended(long token, LossCause cause) {
        Run run = current;
        if (run == null || run.term.token() != token || run.lost) {
            return;
        }
        run.lost = true;
        stop(run);
        tellEnded(run.term, cause);
        finishIfOver(run);
    }

    @Override
    public void clientClosed() {
        closeAsync();
    }

    @Override
    void stepDown(Term term) {
        serialExecutor.execute(() -> {
            Run run = current;
            if (run != null && run.term == term) {
                stop(run);
            }
        });
    }

    /**
     * Tells the body to stop before its proof ends. Renewals move that moment, so the flow of events checks it again
     * each time.
     */
    private void stopInTime(Run run) {
        if (run.lost || run.ended) {
            return;
        }
        Duration left = run.term.remaining().minus(stopGrace);
        if (left.isNegative() || left.isZero()) {
            stop(run);
        } else {
            run.timer = context.schedule(left, () -> serialExecutor.execute(() -> stopInTime(run)));
        }
    }

    private void stop(Run run) {
        run.timer.close();
        state = new State.Stopping(run.term);
        run.term.stop();
        run.body.stop();
        if (run.handOver == null && !run.lost && !run.ended && !leaving) {
            run.handOver = context.schedule(options.closeGrace(), () -> serialExecutor.execute(() -> handOver(run)));
        }
    }

    /**
     * Ends the term of a body that ignores its stop signal. The candidate joins again only after that body has ended.
     */
    private void handOver(Run run) {
        if (!run.ended && run.term.isHeld()) {
            warnOfLateBody(run);
            CompletableFuture<Void> unused = run.term.release();
        }
    }

    private void warnOfLateBody(Run run) {
        log.warn(
                "The body of {} did not end within {}; its leadership, term {}, is handed over all the same",
                what,
                options.closeGrace(),
                run.term.token());
    }

    private void bodyEnded(Run run, @Nullable Throwable failure) {
        if (failure != null) {
            log.error("The body of {} failed in term {}", what, run.term.token(), failure);
        }
        if (run.ended) {
            // The election did not wait for it any longer.
            return;
        }
        run.ended = true;
        run.failure = failure;
        stop(run);
        // The end of the term follows in the flow of events, unless it came first.
        run.term.release();
        finishIfOver(run);
    }

    private void finishIfOver(Run run) {
        if (!run.lost || !run.ended || current != run) {
            return;
        }
        current = null;
        run.closeGrace.close();
        if (run.handOver != null) {
            run.handOver.close();
        }
        Optional<Throwable> failure = Optional.ofNullable(run.failure);
        if (leaving) {
            finishLeaving(!run.abandoned);
        } else if (!run.body.wasSkipped() && isLastTerm(failure)) {
            end(failure);
        } else {
            state = new State.Joining(failure);
            candidacy.enterAfter(pauseAfter(failure));
        }
    }

    private boolean isLastTerm(Optional<Throwable> failure) {
        return switch (options.requeue()) {
            case ALWAYS -> false;
            case UNTIL_FAILURE -> failure.isPresent();
            case NEVER -> true;
        };
    }

    /**
     * Returns how long to pause. There is a pause after a success as well: a body may return at once, again and again.
     */
    private Duration pauseAfter(Optional<Throwable> failure) {
        if (failure.isEmpty()) {
            pauses.reset();
            return options.retryDelay();
        }
        return pauses.next();
    }

    private void leave() {
        if (leaving) {
            return;
        }
        leaving = true;
        candidacy.leave();
        Run run = current;
        if (run == null) {
            finishLeaving(true);
            return;
        }
        Duration grace = options.closeGrace();
        if (run.body.finishesOnClose() && !grace.isZero()) {
            Duration rest = grace.compareTo(LAST_GRACE) < 0 ? grace : LAST_GRACE;
            run.closeGrace = context.schedule(grace, () -> serialExecutor.execute(() -> stopWithin(run, rest)));
        } else {
            stopWithin(run, grace);
        }
    }

    private void stopWithin(Run run, Duration grace) {
        if (current == run) {
            stop(run);
            run.closeGrace = context.schedule(grace, () -> serialExecutor.execute(() -> giveUpOn(run)));
        }
    }

    private void giveUpOn(Run run) {
        if (run.ended) {
            return;
        }
        warnOfLateBody(run);
        run.ended = true;
        run.abandoned = true;
        run.term.release();
        finishIfOver(run);
    }

    private void finishLeaving(boolean clean) {
        finish(clean);
        bodyEnded.complete(null);
    }

    /** Closes the election. The future completes when the body has ended, and does not wait for the backend. */
    @Override
    public CompletableFuture<Void> endWithClient() {
        CompletableFuture<Void> ignored = closeAsync();
        return bodyEnded.copy();
    }
}
