package io.quorate.leader;

import io.quorate.AccessDeniedException;
import io.quorate.CommitFailedException;
import io.quorate.InvalidKeyException;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.TooLargeException;
import io.quorate.internal.Durations;
import io.quorate.internal.EscapingLogger;
import io.quorate.lease.Lease.LossCause;
import io.quorate.lease.QueueView;
import io.quorate.lease.TicketLease;
import io.quorate.lease.TicketNote;
import io.quorate.lease.WaitQueue;
import io.quorate.recipe.Backoff;
import io.quorate.recipe.Failures;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.Timer;
import io.quorate.spi.Session;
import io.quorate.spi.Ticker;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Enters one candidate into an election's queue, again after each term (one leadership). It appends a ticket, an entry
 * that ends with the session, and waits until that ticket is the first. Attempts that fail are repeated after growing
 * pauses. The {@link Listener} decides how long the candidate leads, and whether it joins the queue again.
 *
 * <p>Unless a method says otherwise, confined to the candidate's serial executor, to which it forwards everything that
 * happens on other threads.
 */
final class Candidacy {

    /** The candidate. Its serial executor makes the calls. */
    interface Listener {

        /** The candidate leads. It is responsible for the release of the lease. */
        void elected(TicketLease lease);

        /** The term with this fencing token is over. It may be one for which {@link #elected} was not called. */
        void ended(long term, LossCause cause);

        /** An attempt failed, and another one follows. */
        void retrying(QuorateException failure);

        /** No further attempt can help. */
        void failed(QuorateException cause);

        /** There will be no further session. */
        void clientClosed();
    }

    /** The label of a candidate's ticket. */
    private static final String LABEL = "c";

    private static final Logger log = EscapingLogger.of(Candidacy.class);

    private final RecipeContext context;
    private final String what;
    private final TermLog termLog;
    private final WaitQueue queue;
    private final Backoff backoff;
    private final Timer pause;
    private final Executor serialExecutor;
    private final Listener listener;

    /** Emits the events of this candidate to the client's listener. */
    private final LeadershipObservation observation;

    private volatile @Nullable Attempt current;
    private boolean isEligible = true;

    /** Whether the candidate joins the queue as soon as it is eligible. */
    private boolean isDeferred;

    /**
     * Creates a candidacy that has not joined the queue.
     *
     * @param serialExecutor the candidate's serial executor
     */
    Candidacy(
            RecipeContext context,
            String kind,
            String name,
            Key queue,
            CandidateSettings settings,
            Executor serialExecutor,
            Listener listener) {
        this.context = context;
        this.what = kind + " '" + name + "'";
        this.termLog = new TermLog(context, what, settings.isPart());
        WaitQueue.Builder builder = WaitQueue.builder(name, queue)
                .description(settings.isPart() ? "the lease of " + what : "the leadership of '" + name + "'")
                .label(LABEL)
                .suspensionPolicy(settings.suspensionPolicy());
        settings.address().ifPresent(text -> builder.field(TicketNote.ADDRESS, text));
        this.queue = builder.build(context);
        this.backoff = settings.newBackoff();
        this.pause = new Timer(context, serialExecutor);
        this.serialExecutor = serialExecutor;
        this.listener = listener;
        this.observation = new LeadershipObservation(name, context);
    }

    /** Takes a ticket at the end of the queue, once the candidate is eligible. */
    void enter() {
        if (!isEligible) {
            leave();
            isDeferred = true;
            return;
        }
        isDeferred = false;
        Attempt attempt = new Attempt();
        current = attempt;
        attempt.begin();
    }

    /** Takes a ticket at the end of the queue after a pause. */
    void enterAfter(Duration delay) {
        // A placeholder for the pause, so that setEligible sees a pending attempt instead of the last term.
        current = new Attempt();
        pause.set(delay, this::enter);
    }

    /** Keeps the candidate out of the queue, or lets it return. Has no effect on a term. */
    void setEligible(boolean eligible) {
        isEligible = eligible;
        Attempt attempt = current;
        if (eligible ? isDeferred : attempt != null && !attempt.observed) {
            enter();
        }
    }

    /** Leaves the queue. Has no effect on a term. The future completes when a waiting ticket is gone. */
    CompletableFuture<Void> leave() {
        isDeferred = false;
        Attempt left = current;
        current = null;
        pause.cancel();
        return left == null ? CompletableFuture.completedFuture(null) : left.cancel();
    }

    /** Returns whether the ticket is in the queue and others are ahead. Callable by any thread. */
    boolean isWaiting() {
        Attempt attempt = current;
        return attempt != null && attempt.isWaiting();
    }

    /** Returns what is known about the reason for not leading, in words. Callable by any thread. */
    String whyNotYet() {
        Attempt attempt = current;
        return attempt == null ? "it is not in the queue" : attempt.whyNotYet();
    }

    /** Reads the queue. Callable by any thread; the future completes on the event loop. */
    CompletableFuture<QueueView> view() {
        return context.call(queue::list);
    }

    private void elected(Attempt attempt, TicketLease lease) {
        if (current != attempt) {
            lease.closeAsync();
            return;
        }
        backoff.reset();
        if (!lease.isHeld()) {
            // Lost before the candidate learned of the term.
            lease.closeAsync();
            enter();
            return;
        }
        attempt.observe(observation);
        observation.acquired(lease.token());
        listener.elected(lease);
    }

    private void ended(Attempt attempt, long term, LossCause cause) {
        if (attempt.observed) {
            observation.ended(term, cause);
        }
        listener.ended(term, cause);
    }

    private void failed(Attempt attempt, QuorateException failure) {
        if (current != attempt) {
            return;
        }
        if (context.isClosed()) {
            current = null;
            listener.clientClosed();
            return;
        }
        if (isFinal(failure)) {
            current = null;
            log.error(
                    "The {} has stopped and will not retry: {}; fix the cause, then create it again or restart",
                    what,
                    failure.getMessage());
            log.debug("The {} has stopped", what, failure);
            observation.failed(failure);
            listener.failed(failure);
            return;
        }
        Duration delay = backoff.next();
        log.warn("The {} retries in {}: {}", what, Durations.format(delay), failure.getMessage());
        log.debug("The {} could not join its election", what, failure);
        observation.retrying(failure, delay);
        listener.retrying(failure);
        pause.set(delay, this::enter);
    }

    /** Returns whether every repetition would fail as well. */
    private static boolean isFinal(QuorateException failure) {
        return failure instanceof AccessDeniedException
                || failure instanceof InvalidKeyException
                || failure instanceof SessionClosedException
                || failure instanceof TooLargeException
                || CommitFailedException.Reason.PARENT_IS_OWNED.isReasonOf(failure);
    }

    /** One ticket in the queue, from the request for it to the end of the term. */
    private final class Attempt implements WaitQueue.Observer {

        /** Absent during the pause before the attempt. */
        private volatile WaitQueue.@Nullable Attempt begun;

        private volatile @Nullable Ticker ticker;
        private volatile long begunNanos;

        /** Whether this attempt has become a term. Confined to the serial executor. */
        private boolean observed;

        void begin() {
            WaitQueue.Attempt attempt = queue.attempt(this);
            begun = attempt;
            attempt.lease()
                    .whenComplete((lease, failure) -> serialExecutor.execute(() -> {
                        if (lease != null) {
                            elected(this, lease);
                        } else {
                            failed(this, Failures.of(failure));
                        }
                    }));
        }

        CompletableFuture<Void> cancel() {
            WaitQueue.Attempt attempt = begun;
            return attempt == null ? CompletableFuture.completedFuture(null) : attempt.cancel();
        }

        boolean isWaiting() {
            WaitQueue.Attempt attempt = begun;
            return attempt != null && attempt.isWaiting();
        }

        String whyNotYet() {
            WaitQueue.Attempt attempt = begun;
            return attempt == null ? "the backend did not answer" : attempt.whyNotYet();
        }

        void observe(LeadershipObservation target) {
            Ticker clock = ticker;
            observed = true;
            if (clock != null) {
                target.queued(clock, begunNanos);
            }
        }

        @Override
        public void began(Session session) {
            if (ticker == null) {
                begunNanos = session.ticker().nanos();
                ticker = session.ticker();
            }
        }

        @Override
        public void granted(long term, int others) {
            termLog.begun(term);
        }

        @Override
        public void ended(long term, LossCause cause) {
            // A closing client may end its log before the next callback.
            termLog.ended(term, cause == LossCause.RELEASED || cause == LossCause.SESSION_CLOSED);
            serialExecutor.execute(() -> Candidacy.this.ended(this, term, cause));
        }
    }
}
