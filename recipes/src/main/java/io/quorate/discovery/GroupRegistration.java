package io.quorate.discovery;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.Key;
import io.quorate.Subscription;
import io.quorate.discovery.ServiceSnapshot.Instance;
import io.quorate.group.Membership;
import io.quorate.group.QueueMembership;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.RecipeContext;
import io.quorate.spi.Session;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/** A registration that is a membership in the group of the service. */
public final class GroupRegistration implements ServiceRegistration {

    private static final Logger log = EscapingLogger.of(GroupRegistration.class);

    /**
     * With a shorter drain time, {@code close()} still waits this long for the backend to confirm that the instance
     * leaves.
     */
    private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(2);

    private final RecipeContext context;
    private final Key group;
    private final Endpoint endpoint;
    private final RegistrationOptions options;
    private final QueueMembership membership;
    private final AtomicBoolean closing = new AtomicBoolean();

    /** Completes when callers had the drain time to notice. */
    private final CompletableFuture<Void> drained = new CompletableFuture<>();

    private final CompletableFuture<Void> gone = new CompletableFuture<>();

    private GroupRegistration(
            RecipeContext context, String name, Key group, Endpoint endpoint, RegistrationOptions options) {
        this.context = context;
        this.group = group;
        this.endpoint = requireNonNull(endpoint, "endpoint");
        this.options = options;
        this.membership =
                QueueMembership.join(context.forParts(), "service", name, group, ServiceNote.of(instance(false)));
    }

    /** Returns a registration that has begun. */
    public static ServiceRegistration begin(
            RecipeContext context, String name, Key group, Endpoint endpoint, RegistrationOptions options) {
        GroupRegistration registration = new GroupRegistration(context, name, group, endpoint, options);
        Subscription open = context.onClose(() -> {
            registration.closeAsync();
            return registration.drained;
        });
        registration.drained.thenRun(open::close);
        return registration;
    }

    private Instance instance(boolean draining) {
        return new Instance(endpoint, options.zone(), options.weight(), draining, 0);
    }

    @Override
    public String name() {
        return membership.name();
    }

    @Override
    public Endpoint endpoint() {
        return endpoint;
    }

    @Override
    public State state() {
        if (closing.get()) {
            return new State.Closed();
        }
        Membership.State state = membership.state();
        if (state instanceof Membership.State.Joined joined) {
            return new State.Registered(joined.joined());
        }
        return state instanceof Membership.State.Joining joining
                ? new State.Registering(joining.lastFailure())
                : new State.Closed();
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        if (closing.compareAndSet(false, true)) {
            // Callers may see the entry before this client knows that it exists, but without a session there is none.
            boolean mayBeListed = context.openSession() != null;
            membership.update(ServiceNote.of(instance(true)));
            if (mayBeListed) {
                drain();
            } else {
                leave();
            }
        }
        return gone.copy();
    }

    /** Leaves when the drain time is over and the {@link CloseMarker} is written. */
    private void drain() {
        Duration drainTime = options.drainTime();
        CompletableFuture<Void> draining = membership.whenWritten();
        CompletableFuture<Void> noticed = new CompletableFuture<>();
        Subscription unused = context.schedule(drainTime, () -> noticed.complete(null));
        Subscription timeout = context.schedule(
                drainTime.compareTo(CONFIRMATION_TIMEOUT) > 0 ? drainTime : CONFIRMATION_TIMEOUT, () -> {
                    draining.complete(null);
                    drained.complete(null);
                });
        var unusedEnd = draining.thenCompose(done -> writeMarker())
                .exceptionally(failure -> {
                    log.info("Callers may take the end of the {} for a crash: {}", this, failure.getMessage());
                    return null;
                })
                .runAfterBoth(noticed, () -> {
                    timeout.close();
                    leave();
                });
    }

    private CompletableFuture<?> writeMarker() {
        Session session = context.openSession();
        return session == null ? CompletableFuture.completedFuture(null) : CloseMarker.write(session, group);
    }

    private void leave() {
        membership.closeAsync().thenAccept(gone::complete);
        drained.complete(null);
    }

    @Override
    public void close() {
        closeAsync();
        if (!context.mayBlock() || context.callbackExecutor().isCurrent()) {
            return;
        }
        try {
            context.awaitForever(() -> drained.copy());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public String toString() {
        return printable("registration of " + endpoint + " in service '" + name() + "'");
    }
}
