package io.quorate.discovery.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceBalancer;
import io.quorate.discovery.ServiceBalancer.Pick;
import io.quorate.discovery.ServiceBalancer.View;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.spi.Session;
import io.quorate.spi.Ticket;
import io.quorate.spi.testing.VirtualTime;
import io.quorate.testing.RecipeContract;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Contract of the balancer's choices, and short forms of frequent steps. Part of {@link DiscoveryContract}. */
abstract class BalancerContract extends RecipeContract {

    static final String NAME = "shop/payments";
    static final Key QUEUE = Key.of("/services/shop~/payments");
    static final Duration BRIEF = Duration.ofMillis(30);

    /** Long enough for callers on a busy machine to see that an instance drains. */
    static final Duration NOTICEABLE = Duration.ofSeconds(1);

    static ServiceRegistration.Builder registration(int port, Duration drainTime) {
        return ServiceRegistration.builder(NAME, endpoint(port)).drainTime(drainTime);
    }

    // ---- dividing the calls

    @Test
    void busyInstanceGetsFewerCalls() {
        ServiceBalancer payments = ServiceBalancer.builder(NAME).start(open("caller"));
        Session instances = crashable(1, 2);
        listed(payments, 1, 2);
        List<Pick> busy = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            Pick pick = payments.pick();
            if (pick.endpoint().port() == 1) {
                busy.add(pick);
            } else {
                pick.close();
            }
        }
        assertThat(busy).as("the idle one is preferred").hasSizeLessThanOrEqualTo(1);
        while (busy.size() < 5) {
            busy.add(payments.pick());
        }

        assertThat(payments.view()).extracting(View::calls).allMatch(calls -> calls == 2 || calls == 3);
        busy.forEach(Pick::close);
        await(instances.closeAsync());
    }

    @Test
    void callsStayInTheZoneAsLongAsItHasAnInstance() {
        Quorate client = open("a");
        ServiceBalancer payments = ServiceBalancer.builder(NAME).zone("b").start(client);
        ServiceRegistration near = registration(1, BRIEF).zone("b").start(client);
        registration(2, BRIEF).zone("a").start(client);
        registration(3, BRIEF).start(client);
        eventually(() -> ports(payments).size() == 3, "all are listed");
        assertThat(picked(payments, 50)).containsOnlyKeys(1);

        payments.pick().failed(new ConnectException("Connection refused"));
        assertThat(picked(payments, 50)).as("it is ejected").containsOnlyKeys(2, 3);
        ServiceRegistration replacement = registration(4, BRIEF).zone("b").start(client);
        eventually(() -> ports(payments).size() == 4, "all are listed");
        assertThat(picked(payments, 50)).containsOnlyKeys(4);
        near.closeAsync();
        await(replacement.closeAsync());

        eventually(() -> payments.view().size() == 2, "the zone has no instance");
        assertThat(picked(payments, 50)).containsOnlyKeys(2, 3);
    }

    @Test
    void callsLeaveTheZoneWhileItsOnlyInstanceHangs() {
        Quorate client = open("a");
        ServiceBalancer payments = ServiceBalancer.builder(NAME).zone("b").start(client);
        registration(1, BRIEF).zone("b").start(client);
        Session others = crashable(2, 3, 4, 5, 6, 7, 8, 9, 10);
        eventually(() -> payments.view().size() == 10, "all are listed");
        List<Pick> hanging = new ArrayList<>();

        for (int i = 0; i < 500; i++) {
            Pick pick = payments.pick();
            if (pick.endpoint().port() == 1) {
                hanging.add(pick);
            } else {
                pick.close();
            }
        }

        assertThat(hanging.size()).isEqualTo(16);
        assertThat(instancesOfKeys(payments).values()).as("keys do not move").containsOnly(1);
        while (hanging.size() < 500) {
            hanging.add(payments.pick());
        }
        assertThat(payments.view()).as("all hang").allMatch(view -> view.calls() > 25 && view.calls() < 80);
        hanging.forEach(Pick::close);
        assertThat(picked(payments, 50)).containsOnlyKeys(1);
        await(others.closeAsync());
    }

    @Test
    void keyMovesOnlyIfItsInstanceLeaves() {
        Quorate client = open("caller");
        ServiceBalancer payments = ServiceBalancer.builder(NAME).start(client);
        ServiceBalancer other = ServiceBalancer.builder(NAME).start(client);
        Session leaving = crashable(1);
        Session staying = crashable(2, 3, 4);
        listed(payments, 1, 2, 3, 4);
        listed(other, 1, 2, 3, 4);
        Map<String, Integer> before = instancesOfKeys(payments);
        assertThat(instancesOfKeys(other)).isEqualTo(before);
        assertThat(new HashSet<>(before.values())).hasSize(4);

        await(leaving.closeAsync());
        listed(payments, 2, 3, 4);

        Map<String, Integer> after = instancesOfKeys(payments);
        before.forEach((key, port) -> {
            if (port != 1) {
                assertThat(after).containsEntry(key, port);
            }
        });
        await(staying.closeAsync());
    }

    private static Map<String, Integer> instancesOfKeys(ServiceBalancer payments) {
        Map<String, Integer> instances = new HashMap<>();
        for (int i = 0; i < 100; i++) {
            try (Pick pick = payments.pickFor("customer-" + i)) {
                instances.put("customer-" + i, pick.endpoint().port());
            }
        }
        return instances;
    }

    // ---- failing instances

    @Test
    void balancerNeverEjectsAllInstances() {
        ServiceBalancer payments =
                ServiceBalancer.builder(NAME).failuresToEject(2).start(open("caller"));
        Session instances = crashable(1, 2, 3);
        listed(payments, 1, 2, 3);

        for (int i = 0; i < 100; i++) {
            payments.pick().failed(new IOException("status 500"));
        }

        assertThat(payments.view()).filteredOn(View::ejected).hasSize(1);
        assertThat(picked(payments, 50)).hasSize(2);
        for (int i = 0; i < 100; i++) {
            payments.pick().failed(new ConnectException("Connection refused"));
        }
        assertThat(payments.view()).filteredOn(View::ejected).hasSize(1);
        assertThat(picked(payments, 50)).hasSize(2);
        await(instances.closeAsync());
    }

    @Test
    void ejectionEndsAndGrowsIfTheNextCallFails() {
        Duration time = Duration.ofSeconds(1);
        ServiceBalancer payments =
                ServiceBalancer.builder(NAME).ejectionTime(time).start(open("caller"));
        Session instances = crashable(1, 2);
        listed(payments, 1, 2);

        for (int i = 0; i < 4; i++) {
            failNextCallTo(1, payments);
        }
        assertThat(payments.view()).noneMatch(View::ejected);
        failNextCallTo(1, payments);
        assertThat(payments.view()).filteredOn(View::ejected).hasSize(1);
        eventually(() -> payments.view().stream().noneMatch(View::ejected), "it gets another chance");
        if (fixture().virtualTime().isPresent()) {
            VirtualTime world = fixture().virtualTime().get();
            failNextCallTo(1, payments);
            world.advance(time.plusMillis(50));
            assertThat(payments.view()).filteredOn(View::ejected).hasSize(1);
            world.advance(time);
            assertThat(payments.view()).noneMatch(View::ejected);
            picked(payments, 20);
            failNextCallTo(1, payments);
            assertThat(payments.view()).as("a success ends the row").noneMatch(View::ejected);
        }
        await(instances.closeAsync());
    }

    private static void failNextCallTo(int port, ServiceBalancer payments) {
        pickOf(port, payments).failed(new IOException("status 500"));
    }

    /** Makes calls that succeed until one goes to the port, and leaves that one in flight. */
    static Pick pickOf(int port, ServiceBalancer payments) {
        for (int i = 0; i < 1_000; i++) {
            Pick pick = payments.pick();
            if (pick.endpoint().port() == port) {
                return pick;
            }
            pick.close();
        }
        throw new AssertionError("no call went to " + port);
    }

    @Test
    void eachCallIsCountedOnceHoweverItEnds() {
        ServiceBalancer payments =
                ServiceBalancer.builder(NAME).failuresToEject(1).start(open("caller"));
        Session instances = crashable(1, 2);
        listed(payments, 1, 2);

        Pick pick = payments.pick();
        assertThat(payments.view()).extracting(View::calls).containsExactlyInAnyOrder(0, 1);
        pick.close();
        pick.close();
        pick.failed(new IOException("too late"));
        assertThatThrownBy(() -> payments.call(endpoint -> {
                    throw new AssertionError("the caller's own mistake");
                }))
                .isInstanceOf(AssertionError.class);
        assertThatThrownBy(() -> payments.call(endpoint -> {
                    throw new InterruptedException();
                }))
                .isInstanceOf(InterruptedException.class);
        assertThatThrownBy(() -> payments.call(endpoint -> {
                    throw new ClosedByInterruptException();
                }))
                .isInstanceOf(ClosedByInterruptException.class);
        CompletableFuture<String> answer = new CompletableFuture<>();
        CompletableFuture<String> outcome = payments.callAsync(endpoint -> answer);
        answer.cancel(false);
        assertThatThrownBy(() -> await(outcome)).isInstanceOf(CancellationException.class);
        assertThat(payments.callAsync(endpoint -> {
                    throw new AssertionError("the caller's own mistake");
                }))
                .isCompletedExceptionally();

        assertThat(payments.view()).allMatch(view -> view.calls() == 0 && !view.ejected());
        int port = await(payments.callAsync(endpoint -> CompletableFuture.completedFuture(endpoint.port())));
        assertThat(port).isBetween(1, 2);
        await(instances.closeAsync());
    }

    @Test
    void predicateAndFailureThatThrowHideNothing() {
        ServiceBalancer payments = ServiceBalancer.builder(NAME)
                .failuresToEject(1)
                .failureException(failure -> {
                    throw new AssertionError("a user's predicate fails");
                })
                .start(open("caller"));
        Session instances = crashable(1, 2);
        listed(payments, 1, 2);

        assertThatThrownBy(() -> payments.call(endpoint -> {
                    throw new UnreadableException();
                }))
                .isInstanceOf(UnreadableException.class);

        assertThat(payments.view()).filteredOn(View::ejected).hasSize(1);
        await(instances.closeAsync());
    }

    private static final class UnreadableException extends IOException {

        private static final long serialVersionUID = 1L;

        @Override
        public String getMessage() {
            throw new UnsupportedOperationException("a user's exception fails");
        }
    }

    // ---- short forms

    static Endpoint endpoint(int port) {
        return new Endpoint("10.0.0.7", port);
    }

    /** Opens a session that owns a registration for each port, and crashes when it is closed. */
    Session crashable(int... ports) {
        Session session = await(fixture().backend().open(fixture().options("crashing")));
        List<CompletableFuture<Ticket>> registrations = IntStream.of(ports)
                .mapToObj(port -> session.enqueue(QUEUE, "m", Bytes.utf8(entry(port))))
                .toList();
        registrations.forEach(this::await);
        return session;
    }

    /**
     * Returns what the entry of an instance contains. Callers of this release and of later ones must be able to read
     * it.
     */
    static String entry(int port) {
        return "crashing\nquorate service instance 1\nhost=10.0.0.7\nport=" + port + "\nweight=100\ndraining=false\n";
    }

    /** Waits until the service has instances with exactly these ports, in this order. */
    void listed(ServiceBalancer payments, int... ports) {
        List<Integer> expected = IntStream.of(ports).boxed().toList();
        eventually(() -> ports(payments).equals(expected), "listed are " + expected);
    }

    /** Returns the ports of the registered instances that take calls; none before the first list has arrived. */
    static List<Integer> ports(ServiceBalancer payments) {
        try {
            return payments.current().instances().stream()
                    .filter(instance -> !instance.draining())
                    .map(instance -> instance.endpoint().port())
                    .toList();
        } catch (BackendUnavailableException e) {
            return List.of();
        }
    }

    static List<Integer> ports(List<View> view) {
        return view.stream().map(each -> each.instance().endpoint().port()).toList();
    }

    /** Makes calls that succeed, one after the other, and returns how many went to each port. */
    static Map<Integer, Integer> picked(ServiceBalancer payments, int calls) {
        Map<Integer, Integer> picked = new HashMap<>();
        for (int i = 0; i < calls; i++) {
            try (Pick pick = payments.pick()) {
                picked.merge(pick.endpoint().port(), 1, Integer::sum);
            }
        }
        return picked;
    }
}
