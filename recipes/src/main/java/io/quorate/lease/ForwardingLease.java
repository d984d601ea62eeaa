package io.quorate.lease;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.ForAuthors;
import io.quorate.Guard;
import io.quorate.Subscription;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A lease that forwards to another one. Extend it to give the lease of a recipe further methods, or to let it end
 * earlier. In the latter case, override all methods that report the state.
 */
@ForAuthors
public abstract class ForwardingLease implements Lease {

    private final String description;
    private final Lease delegate;

    /**
     * Creates a lease that forwards to another one.
     *
     * @param description the held thing in words, for messages, such as {@code lock 'orders'}
     */
    protected ForwardingLease(String description, Lease delegate) {
        this.description = requireNonNull(description, "description");
        this.delegate = requireNonNull(delegate, "delegate");
    }

    /**
     * Returns {@link TicketLease#whenVacated()} of the tickets behind any lease. A lease without a ticket is vacated
     * when it is lost.
     */
    public static CompletableFuture<Void> whenVacated(Lease lease) {
        if (lease instanceof TicketLease ticket) {
            return ticket.whenVacated();
        } else if (lease instanceof ForwardingLease forwarding) {
            return forwarding.whenDelegatesAreVacated();
        }
        CompletableFuture<Void> lost = new CompletableFuture<>();
        lease.onLost(cause -> lost.complete(null));
        return lost;
    }

    CompletableFuture<Void> whenDelegatesAreVacated() {
        return whenVacated(delegate);
    }

    /**
     * Returns whether an interrupt of the holder's thread has caused the loss of this lease. {@link Acquirable#call}
     * then leaves its thread interrupted. The default is false.
     */
    protected boolean wasLostByInterrupt() {
        return false;
    }

    /** Returns the held thing in words. */
    protected final String description() {
        return description;
    }

    @Override
    public long token() {
        return delegate.token();
    }

    @Override
    public State state() {
        return delegate.state();
    }

    @Override
    public boolean isHeld() {
        return delegate.isHeld();
    }

    @Override
    public void ensureHeld() {
        delegate.ensureHeld();
    }

    @Override
    public Duration remaining() {
        return delegate.remaining();
    }

    @Override
    public Guard guard() {
        return delegate.guard();
    }

    @Override
    public Subscription onLost(Consumer<LossCause> callback) {
        return delegate.onLost(callback);
    }

    /** Checks {@link #ensureHeld()} and {@link #remaining()} of this lease, so that a subclass need not override it. */
    @Override
    public final void ensureHeld(Duration atLeast) {
        GrantedTicket.ensureHeld(this, description, atLeast);
    }

    /** Returns the description with the token and the state. */
    @Override
    public String toString() {
        return printable(description + " (token " + token() + ", " + state() + ")");
    }
}
