package io.quorate.lease;

import static java.util.Objects.requireNonNull;

import io.quorate.Guard;
import io.quorate.Subscription;
import io.quorate.lease.Lease.LossCause;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.SerialExecutor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The single lease that the user gets for several locks acquired together, see {@link WaitQueue#togetherWith}. Each
 * part is the lease of one lock; if one is lost, the others stay until this lease is closed. All parts have the same
 * session, and therefore the same deadline. Safe for use by many threads.
 */
final class MultiLease extends ForwardingLease implements LockLease {

    private final RecipeContext context;
    private final List<? extends TicketLease> parts;

    MultiLease(RecipeContext context, String description, List<? extends TicketLease> parts) {
        super(description, parts.get(0));
        this.context = context;
        this.parts = parts;
    }

    @Override
    CompletableFuture<Void> whenDelegatesAreVacated() {
        return GrantedTicket.whenVacated(parts);
    }

    @Override
    public Lease.State state() {
        // Relies on the order of the constants: HELD, SUSPENDED, RELEASED, LOST.
        Lease.State worst = Lease.State.HELD;
        for (TicketLease part : parts) {
            Lease.State state = part.state();
            worst = state.compareTo(worst) > 0 ? state : worst;
        }
        return worst;
    }

    @Override
    public boolean isHeld() {
        return parts.stream().allMatch(TicketLease::isHeld);
    }

    @Override
    public void ensureHeld() {
        // The other parts may be released by now, and only the lost one knows the cause.
        parts.stream().filter(part -> part.state() == Lease.State.LOST).forEach(TicketLease::ensureHeld);
        parts.forEach(TicketLease::ensureHeld);
    }

    @Override
    public Duration remaining() {
        return parts.stream()
                .map(TicketLease::remaining)
                .min(Duration::compareTo)
                .orElseThrow();
    }

    @Override
    public Guard guard() {
        return Guard.allOf(parts.stream().map(TicketLease::guard).toList());
    }

    @Override
    public Subscription onLost(Consumer<LossCause> callback) {
        requireNonNull(callback, "callback");
        Consumer<LossCause> once = once(callback);
        return all(parts.stream().map(part -> part.onLost(once)).toList());
    }

    /** Several parts are lost together with their session. The callback runs for the first of them only. */
    private static <T> Consumer<T> once(Consumer<T> callback) {
        AtomicBoolean notified = new AtomicBoolean();
        return value -> {
            if (notified.compareAndSet(false, true)) {
                callback.accept(value);
            }
        };
    }

    @Override
    public Subscription onRevokeRequested(Consumer<LockLease.RevocationRequest> callback) {
        requireNonNull(callback, "callback");
        // Each part has an executor of its own, but the user receives one call at a time.
        SerialExecutor shared = new SerialExecutor(description(), Runnable::run);
        Consumer<LockLease.RevocationRequest> whileHeld = request -> shared.execute(() -> {
            if (!remaining().isZero()) {
                callback.accept(request);
            }
        });
        return all(parts.stream().map(part -> part.onRevokeRequested(whileHeld)).toList());
    }

    private static Subscription all(List<Subscription> subscriptions) {
        return () -> subscriptions.forEach(Subscription::close);
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        return CompletableFuture.allOf(
                parts.stream().map(TicketLease::closeAsync).toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public void close() {
        if (state() == Lease.State.LOST && whenDelegatesAreVacated().isDone()) {
            closeAsync();
        } else {
            context.awaitRelease(this::closeAsync);
        }
    }
}
