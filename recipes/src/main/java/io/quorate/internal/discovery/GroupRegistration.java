package io.quorate.internal.discovery;

import static io.quorate.spi.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.Key;
import io.quorate.Subscription;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.RegistrationOptions;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.discovery.ServiceSnapshot.Instance;
import io.quorate.group.Membership;
import io.quorate.internal.Await;
import io.quorate.internal.Client;
import io.quorate.internal.group.QueueMembership;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** A registration that is a membership in the group of the service. */
public final class GroupRegistration implements ServiceRegistration {

    private final Client client;
    private final Endpoint endpoint;
    private final RegistrationOptions options;
    private final Membership membership;
    private final AtomicBoolean closing = new AtomicBoolean();

    /** Completes when callers had the drain time to notice. */
    private final CompletableFuture<Void> drained = new CompletableFuture<>();

    private final CompletableFuture<Void> gone = new CompletableFuture<>();

    private GroupRegistration(Client client, String name, Key group, Endpoint endpoint, RegistrationOptions options) {
        this.client = client;
        this.endpoint = requireNonNull(endpoint, "endpoint");
        this.options = options;
        this.membership =
                QueueMembership.join(client.forParts(), "service", name, group, ServiceNote.of(instance(false)));
    }

    /** Returns a registration that has begun. */
    public static ServiceRegistration begin(
            Client client, String name, Key group, Endpoint endpoint, RegistrationOptions options) {
        GroupRegistration registration = new GroupRegistration(client, name, group, endpoint, options);
        Subscription open = client.openRecipes().add(() -> {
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
            boolean mayBeListed = client.sessions().openSession() != null;
            membership.update(ServiceNote.of(instance(true)));
            Duration drainTime = options.drainTime();
            if (mayBeListed && !drainTime.isZero()) {
                Subscription unused = client.delays().insist(this::leave, drainTime);
            } else {
                leave();
            }
        }
        return gone.copy();
    }

    private void leave() {
        membership.closeAsync().thenAccept(gone::complete);
        drained.complete(null);
    }

    @Override
    public void close() {
        closeAsync();
        if (client.sessions().isOnLane() || client.callbackExecutor().isCurrent()) {
            return;
        }
        try {
            Await.forever(client.sessions(), drained.copy());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public String toString() {
        return printable("registration of " + endpoint + " in service '" + name() + "'");
    }
}
