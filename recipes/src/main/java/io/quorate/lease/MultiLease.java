package io.quorate.lease;

import static java.util.Objects.requireNonNull;

import io.quorate.Guard;
import io.quorate.Subscription;
import io.quorate.lease.Lease.LossCause;
import io.quorate.recipe.SerialExecutor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The single lease that the user gets for several locks acquired together, see {@link WaitQueue#togetherWith}. Each
 * part is the lease of one lock; if one is lost, the others are released. All parts have the same session, and
 * therefore the same deadline. Safe for use by many threads.
 */
final class MultiLease extends ForwardingLease implements LockLease {

    private final List<Ownership> parts;

    MultiLease(String description, List<Ownership> parts) {
        super(description, parts.get(0));
        this.parts = parts;
        Consumer<LossCause> releaseTheRest = cause -> close();
        parts.forEach(part -> part.onLost(releaseTheRest));
    }

    @Override
    public Lease.State state() {
        // Relies on the order of the constants: HELD, SUSPENDED, RELEASED, LOST.
        Lease.State worst = Lease.State.HELD;
        for (Ownership part : parts) {
            Lease.State state = part.state();
            worst = state.compareTo(worst) > 0 ? state : worst;
        }
        return worst;
    }

    @Override
    public boolean isHeld() {
        return parts.stream().allMatch(Ownership::isHeld);
    }

    @Override
    public void ensureHeld() {
        // A loss releases the other parts, so only the lost one knows the cause.
        parts.stream().filter(part -> part.state() == Lease.State.LOST).forEach(Ownership::ensureHeld);
        parts.forEach(Ownership::ensureHeld);
    }

    @Override
    public Duration remaining() {
        return parts.stream().map(Ownership::remaining).min(Duration::compareTo).orElseThrow();
    }

    @Override
    public Guard guard() {
        return Guard.allOf(parts.stream().map(Ownership::guard).toList());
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
        SerialExecutor shared = parts.get(0).callbacks();
        return all(parts.stream()
                .map(part -> part.onRevokeRequested(this, shared, callback))
                .toList());
    }

    private static Subscription all(List<Subscription> subscriptions) {
        return () -> subscriptions.forEach(Subscription::close);
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        return CompletableFuture.allOf(parts.stream().map(Ownership::closeAsync).toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public void close() {
        parts.forEach(Ownership::closeAsync);
    }
}
