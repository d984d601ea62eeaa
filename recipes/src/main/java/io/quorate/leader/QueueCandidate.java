package io.quorate.leader;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.Subscription;
import io.quorate.lease.Lease.LossCause;
import io.quorate.lease.Lease.SuspensionPolicy;
import io.quorate.lease.QueueView;
import io.quorate.lease.TicketLease;
import io.quorate.recipe.Backoff;
import io.quorate.recipe.Listeners;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.SerialExecutor;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A candidate whose place is a ticket in a queue: what a latch and an election have in common.
 *
 * <p>The {@link #serialExecutor} of events alone writes the fields, except {@link #closing}.
 *
 * <pre>
 *   Idle ─▶ Joining ─▶ Leading ─▶ Stopping ─▶ Ended
 *            │   ▲        │          │
 *            │   └────────┴──────────┘
 *            └─▶ Failed                           any ─▶ Closed
 * </pre>
 */
abstract class QueueCandidate implements Candidate, Candidacy.Listener {

    final RecipeContext context;
    final String what;
    final String lead;
    final SerialExecutor serialExecutor;
    final SerialExecutor callbacks;
    final Candidacy candidacy;

    /** The state, which never is {@link State.Waiting}: the candidacy knows whether it has its place. */
    volatile State state = new State.Idle();

    /**
     * Whether {@link #closeAsync} was called, which counts from that moment on, whatever the flow of events is doing.
     */
    volatile boolean closing;

    private final String name;
    private final TermCallbacks elected;
    private final Listeners<QuorateException> failure;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private Subscription registration = () -> {};
    private @Nullable Term lastTerm;
    private volatile Consumer<QuorateException> refusals = cause -> {};

    /**
     * Creates a candidate.
     *
     * @param what the candidate in words, for messages
     * @param lead what a term owns in words, for messages
     */
    QueueCandidate(
            RecipeContext context,
            String what,
            String lead,
            String name,
            Key queue,
            Optional<String> address,
            SuspensionPolicy policy,
            Backoff backoff) {
        this.context = context;
        this.what = what;
        this.lead = lead;
        this.name = name;
        this.serialExecutor = new SerialExecutor(what, Runnable::run);
        this.callbacks = new SerialExecutor(what, context.callbackExecutor());
        this.elected = new TermCallbacks(serialExecutor, callbacks);
        this.failure = new Listeners<>(what, callbacks);
        this.candidacy = new Candidacy(context, lead, name, queue, address, policy, backoff, serialExecutor, this);
    }

    /** Begins the end of everything that must not outlast the client, and returns when that has ended. */
    abstract CompletableFuture<Void> endWithClient();

    /** Gives up a term. */
    abstract void stepDown(Term term);

    @Override
    public final String name() {
        return name;
    }

    @Override
    public final void start() {
        if (closing) {
            throw closedException();
        }
        serialExecutor.execute(() -> {
            if (state instanceof State.Idle) {
                state = new State.Joining(Optional.empty());
                registration = context.onClose(this::endWithClient);
                candidacy.enter();
            }
        });
    }

    @Override
    public Optional<Leadership> leadership() {
        State now = state;
        Leadership term = now instanceof State.Leading leading
                ? leading.leadership()
                : now instanceof State.Stopping stopping ? stopping.leadership() : null;
        return Optional.ofNullable(term).filter(Leadership::isHeld);
    }

    @Override
    public State state() {
        State now = state;
        if (now instanceof State.Joining && candidacy.isWaiting()) {
            return new State.Waiting();
        }
        // The flow of events learns of a loss a moment later.
        return now instanceof State.Leading leading && !leading.leadership().isHeld()
                ? new State.Stopping(leading.leadership())
                : now;
    }

    @Override
    public final Subscription onElected(Consumer<? super Leadership> callback) {
        requireNonNull(callback, "callback");
        return elected.register(callback);
    }

    @Override
    public final Subscription onFailed(Consumer<? super QuorateException> callback) {
        requireNonNull(callback, "callback");
        return failure.add(callback);
    }

    /**
     * Sets the listener for each failed attempt to join the queue, whether another one follows or not. The flow of
     * events calls it after the state has changed. It must not block.
     */
    public final void onRefused(Consumer<QuorateException> listener) {
        refusals = listener;
    }

    @Override
    public final QueueView view() throws InterruptedException {
        return context.await("listing the candidates for '" + name + "'", candidacy::view);
    }

    @Override
    public final CompletableFuture<QueueView> viewAsync() {
        return context.onCallbackExecutor(candidacy.view());
    }

    @Override
    public final String toString() {
        return printable(what);
    }

    @Override
    public void retrying(QuorateException cause) {
        state = new State.Joining(Optional.of(cause));
        refusals.accept(cause);
    }

    @Override
    public void failed(QuorateException cause) {
        state = new State.Failed(cause);
        registration.close();
        failure.complete(cause);
        refusals.accept(cause);
    }

    /** Begins a term. */
    final Term begin(TicketLease ownership) {
        Term term = new Term(ownership, what, callbacks, this::stepDown);
        lastTerm = term;
        state = new State.Leading(term);
        return term;
    }

    /** Tells the callbacks of a term that has begun. */
    final void tellElected(Term term) {
        elected.begun(term);
    }

    /** Tells the callbacks of a term that it is over. */
    final void tellEnded(Term term, LossCause cause) {
        elected.over();
        term.ended(cause);
    }

    /** Gives the last term back, if there was one. The future completes when its ticket is gone. */
    final CompletableFuture<Void> releaseLast() {
        Term last = lastTerm;
        return last == null ? CompletableFuture.completedFuture(null) : last.release();
    }

    /** Takes no further part, by its own policy. */
    final void end(Optional<Throwable> cause) {
        state = new State.Ended(cause);
        registration.close();
    }

    /** Completes the end. */
    final void finish(boolean clean) {
        state = new State.Closed(clean);
        registration.close();
        releaseLast().whenComplete((done, unclean) -> closed.complete(null));
    }

    final CompletableFuture<Void> closed() {
        return closed.copy();
    }

    final RuntimeException closedException() {
        try {
            context.ensureOpen();
        } catch (SessionClosedException e) {
            return e;
        }
        return new IllegalStateException(printable(what + " is closed; create another"));
    }
}
