package io.quorate.leader;

import static java.util.Objects.requireNonNull;

import io.quorate.Subscription;
import io.quorate.lease.ForwardingLease;
import io.quorate.lease.TicketLease;
import io.quorate.recipe.Listeners;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** An ownership as a leader sees it. */
public class Term extends ForwardingLease implements Leadership {

    private final TicketLease ownership;
    private final Listeners<Long> stop;
    private final Listeners<LossCause> loss;
    private final Consumer<Term> stepDown;

    /**
     * Creates the term of an ownership.
     *
     * @param what the candidate in words, for the log
     * @param callbacks the serial executor of the candidate's callbacks
     * @param stepDown gives up a term of the candidate
     */
    Term(TicketLease ownership, String what, Executor callbacks, Consumer<Term> stepDown) {
        super(what, ownership);
        this.ownership = ownership;
        this.stop = new Listeners<>(what, callbacks);
        this.loss = new Listeners<>(what, callbacks);
        this.stepDown = stepDown;
    }

    /** Creates another view of a term, which ends with it. */
    protected Term(Term other) {
        super(other.description(), other.ownership);
        this.ownership = other.ownership;
        this.stop = other.stop;
        this.loss = other.loss;
        this.stepDown = view -> other.stepDown();
    }

    /** Tells everything that works under this term to stop. */
    void stop() {
        stop.complete(token());
    }

    /** Tells that the term is over. The ownership has ended before. */
    void ended(LossCause cause) {
        stop();
        if (cause != LossCause.RELEASED) {
            loss.complete(cause);
        }
    }

    /** Gives the leadership back; see {@link TicketLease#closeAsync()}. */
    CompletableFuture<Void> release() {
        return ownership.closeAsync();
    }

    @Override
    public boolean shouldStop() {
        return stop.state() != null || !isHeld();
    }

    @Override
    public Subscription onStop(Runnable callback) {
        requireNonNull(callback, "callback");
        return stop.add(term -> callback.run());
    }

    @Override
    public void stepDown() {
        stepDown.accept(this);
    }

    @Override
    public Subscription onLost(Consumer<LossCause> callback) {
        requireNonNull(callback, "callback");
        return loss.add(callback);
    }
}
