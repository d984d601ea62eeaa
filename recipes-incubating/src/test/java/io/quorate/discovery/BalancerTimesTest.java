package io.quorate.discovery;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.BackendUnavailableException;
import io.quorate.Quorate;
import io.quorate.discovery.ServiceBalancer.Pick;
import io.quorate.discovery.ServiceBalancer.View;
import io.quorate.discovery.ServiceSnapshot.Instance;
import io.quorate.group.Membership;
import io.quorate.recipe.RecipeState;
import io.quorate.spi.Backend;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.testing.AlteredBackend;
import io.quorate.testing.RecipeContract;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** For how long a balancer ejects an instance, and for how long it keeps one that has vanished. */
final class BalancerTimesTest extends RecipeContract {

    private static final String NAME = "payments";
    private static final Duration MOMENT = Duration.ofMillis(100);

    /** The instances by port. Closing one looks like a crash to callers. */
    private final Map<Integer, Membership> instances = new HashMap<>();

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(1, Duration.ZERO);
    }

    @Test
    void successEndsTheCallAndShortensTheNextEjection() {
        ServiceBalancer payments = balancerOf(2);
        refuse(payments, 1);
        pass(Duration.ofSeconds(30));
        assertThat(ejected(payments)).isEmpty();

        for (int i = 0; i < 50; i++) {
            payments.call(Endpoint::port);
            await(payments.callAsync(CompletableFuture::completedFuture));
        }
        assertThat(payments.view()).extracting(View::calls).containsOnly(0);

        refuse(payments, 1);
        pass(Duration.ofSeconds(30).minusNanos(1));
        assertThat(ejected(payments)).containsExactly(1);
        pass(Duration.ofNanos(1));
        assertThat(ejected(payments)).isEmpty();
    }

    @Test
    void ejectionThatEndsFirstYieldsWhenInstancesLeave() {
        ServiceBalancer payments = balancerOf(4);
        refuse(payments, 1);
        pass(Duration.ofSeconds(1));
        refuse(payments, 2);

        crash(4);

        assertThat(ejected(payments)).containsExactly(2);
    }

    @Test
    void failureBeyondTheLimitEndsNoOtherEjection() {
        ServiceBalancer payments = balancerOf(2);
        refuse(payments, 1);
        pass(Duration.ofSeconds(1));

        refuse(payments, 2);

        assertThat(ejected(payments)).containsExactly(1);
    }

    @Test
    void failureWhoseCausesFormACircleIsCounted() {
        ServiceBalancer payments = balancerOf(2);
        IOException failure = new IOException("status 500");
        failure.initCause(new IOException("retried", failure));

        for (int i = 0; i < 5; i++) {
            assertThat(ejected(payments)).isEmpty();
            pickOf(payments, 1).failed(failure);
        }

        assertThat(ejected(payments)).containsExactly(1);
    }

    @Test
    void majorityThatVanishesIsKeptForTenMinutes() {
        ServiceBalancer payments = balancerOf(3);
        crash(1);
        pass(Duration.ofSeconds(58));
        crash(2);

        pass(Duration.ofMinutes(9));
        assertThat(payments.view()).filteredOn(View::missing).hasSize(2);
        pass(Duration.ofSeconds(2));
        assertThat(payments.view()).as("the second one alone is no majority").hasSize(1);

        crash(3);
        assertThat(payments.view()).as("only the third one is kept").hasSize(1);
    }

    @Test
    void instancesThatVanishAMinuteApartAreNotKept() {
        ServiceBalancer payments = balancerOf(3);
        crash(1);
        pass(Duration.ofSeconds(61));

        crash(2);

        assertThat(payments.view()).hasSize(1);
    }

    @Test
    void registrationReportsWhyItIsStillJoining() {
        fixture().stopService();
        ServiceRegistration registration =
                ServiceRegistration.builder(NAME, new Endpoint("pay", 1)).start(openLazily("a"));

        eventually(() -> registration.lastFailure().isPresent(), "an attempt has failed");
        assertThat(registration.lastFailure()).containsInstanceOf(BackendUnavailableException.class);
        assertThat(registration.state()).isEqualTo(RecipeState.JOINING);

        fixture().startService();
        eventually(() -> registration.registered().isPresent(), "it is registered");
        assertThat(registration.state()).isEqualTo(RecipeState.ACTIVE);
        assertThat(registration.lastFailure()).isEmpty();
    }

    /** Callers may see an entry whose owner knows only that its former attempt has failed. */
    @Test
    void registrationDrainsBeforeItKnowsThatItIsListed() {
        AtomicBoolean refuses = new AtomicBoolean(true);
        CompletableFuture<Boolean> reply = new CompletableFuture<>();
        Backend backend = AlteredBackend.of(fixture().backend(), (operation, call) -> {
            if (!operation.startsWith("enqueue")) {
                return call.get();
            }
            return refuses.getAndSet(false)
                    ? CompletableFuture.failedFuture(new BackendUnavailableException("overloaded", null))
                    : ((CompletableFuture<?>) call.get()).thenCombine(reply, (tickets, sent) -> tickets);
        });
        ServiceBalancer payments = ServiceBalancer.builder(NAME).start(open("caller"));
        ServiceRegistration registration = ServiceRegistration.builder(NAME, new Endpoint("pay", 1))
                .drainTime(Duration.ofSeconds(5))
                .start(open(backend, options("a")));
        eventually(() -> !payments.view().isEmpty(), "the caller sees the instance");
        assertThat(registration.lastFailure()).isPresent();

        CompletableFuture<Void> closed = registration.closeAsync();
        pass(MOMENT);
        reply.complete(true);
        pass(Duration.ofSeconds(4));

        assertThat(closed).isNotDone();
        await(closed);
    }

    @Test
    void balancerAndPickAreNamedInLogs() {
        ServiceBalancer payments = balancerOf(1);

        assertThat(payments).hasToString("balancer of service 'payments'");
        try (Pick pick = payments.pick()) {
            assertThat(pick).hasToString("pay:1");
        }
    }

    private ServiceBalancer balancerOf(int count) {
        Quorate client = open("instances");
        for (int port = 1; port <= count; port++) {
            Instance instance = new Instance(new Endpoint("pay", port), Optional.empty(), 100, false, 0, Map.of());
            instances.put(
                    port,
                    Membership.builder(NAME)
                            .root(ServiceRegistration.ROOT)
                            .data(ServiceNote.of(instance))
                            .start(client));
        }
        ServiceBalancer payments = ServiceBalancer.builder(NAME).start(open("caller"));
        eventually(() -> payments.view().size() == count, "all are listed");
        return payments;
    }

    private void crash(int port) {
        await(requireNonNull(instances.get(port)).closeAsync());
        pass(MOMENT);
    }

    private static void refuse(ServiceBalancer payments, int port) {
        pickOf(payments, port).failed(new ConnectException("Connection refused"));
    }

    /** Makes calls that succeed until one goes to the port, and leaves that one in flight. */
    private static Pick pickOf(ServiceBalancer payments, int port) {
        for (int i = 0; i < 1_000; i++) {
            Pick pick = payments.pick();
            if (pick.endpoint().port() == port) {
                return pick;
            }
            pick.close();
        }
        throw new AssertionError("no call went to " + port);
    }

    private static List<Integer> ejected(ServiceBalancer payments) {
        return payments.view().stream()
                .filter(View::ejected)
                .map(view -> view.instance().endpoint().port())
                .toList();
    }

    private void pass(Duration time) {
        fixture().virtualTime().orElseThrow().advance(time);
    }
}
