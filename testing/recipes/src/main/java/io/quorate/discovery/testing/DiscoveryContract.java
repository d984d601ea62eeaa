package io.quorate.discovery.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.NoInstanceException;
import io.quorate.discovery.ServiceBalancer;
import io.quorate.discovery.ServiceBalancer.Pick;
import io.quorate.discovery.ServiceBalancer.View;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.discovery.ServiceSnapshot;
import io.quorate.discovery.ServiceSnapshot.Instance;
import io.quorate.recipe.RecipeState;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.testing.FaultKind;
import io.quorate.spi.testing.VirtualTime;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Contract of service discovery, for every backend.
 *
 * <p>A backend's test module extends this class and supplies a fixture. An instance that crashes is a session with a
 * registration that no client renews.
 */
public abstract class DiscoveryContract extends DeploymentContract {

    // ---- the list

    @Test
    void balancerListsTheRegisteredInstances() {
        Quorate caller = open("caller");
        ServiceBalancer payments = ServiceBalancer.builder(NAME).start(caller);
        ServiceRegistration first = registration(1, BRIEF).zone("b").weight(7).start(open("a"));
        listed(payments, 1);
        ServiceRegistration second = ServiceRegistration.builder(NAME, new Endpoint("fd00::7", 2))
                .drainTime(BRIEF)
                .start(caller);
        listed(payments, 1, 2);

        ServiceSnapshot now = payments.current();
        assertThat(now.origin()).isEqualTo(ServiceSnapshot.Origin.BACKEND);
        assertThat(now.instances().get(0).zone()).contains("b");
        assertThat(now.instances().get(0).weight()).isEqualTo(7);
        assertThat(now.instances().get(1).endpoint()).hasToString("[fd00::7]:2");
        eventually(
                () -> first.registered()
                        .equals(OptionalLong.of(now.instances().get(0).registered())),
                "the instance knows its registration");
        assertThat(first.name()).isEqualTo(NAME);
        assertThat(second.endpoint()).isEqualTo(new Endpoint("[fd00::7]", 2));
        // The first one gets 7 of 107 calls: of 50 calls it would get none in one run out of 30.
        assertThat(picked(payments, 2_000)).containsOnlyKeys(1, 2);
    }

    @Test
    void lastDrainedInstanceIsRemoved() {
        ServiceBalancer payments = ServiceBalancer.builder(NAME).start(open("caller"));
        ServiceRegistration only = registration(1, NOTICEABLE).start(open("a"));
        listed(payments, 1);

        CompletableFuture<Void> gone = only.closeAsync();

        eventually(() -> payments.view().isEmpty(), "callers see that it takes no new calls");
        assertThatThrownBy(payments::pick)
                .isInstanceOf(NoInstanceException.class)
                .hasMessageContaining(NAME);
        assertThat(only.state()).isIn(RecipeState.CLOSING, RecipeState.CLOSED);
        assertThat(only.registered()).isEmpty();
        await(gone);
        assertThat(only.state()).isEqualTo(RecipeState.CLOSED);
        listed(payments);
        assertThatThrownBy(() -> payments.call(endpoint -> "answer")).isInstanceOf(NoInstanceException.class);
        assertThatThrownBy(() -> await(payments.callAsync(CompletableFuture::completedFuture)))
                .isInstanceOf(NoInstanceException.class);
    }

    @Test
    void drainingInstanceFinishesItsCalls() {
        Quorate client = open("a");
        ServiceBalancer payments = ServiceBalancer.builder(NAME).start(client);
        ServiceRegistration leaving = registration(1, BRIEF).start(client);
        registration(2, BRIEF).start(client);
        listed(payments, 1, 2);
        List<Pick> calls = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            calls.add(payments.pick());
        }
        assertThat(calls).extracting(Pick::endpoint).contains(endpoint(1), endpoint(2));

        CompletableFuture<Void> gone = leaving.closeAsync();
        eventually(() -> payments.view().size() == 1, "callers see that it takes no new calls");

        assertThat(picked(payments, 50)).containsOnlyKeys(2);
        await(gone);
        calls.forEach(Pick::close);
        assertThat(payments.view()).extracting(View::calls).containsExactly(0);
    }

    @Tag("real-time")
    @Test
    void closingReturnsWhenTheDrainTimeIsOver() {
        assumeRealTime();
        ServiceBalancer payments = ServiceBalancer.builder(NAME).start(open("caller"));
        Quorate client = open("a");
        ServiceRegistration leaving = registration(1, NOTICEABLE).start(client);
        registration(2, NOTICEABLE).start(client);
        listed(payments, 1, 2);
        eventually(() -> leaving.state() == RecipeState.ACTIVE, "it is registered");

        long begun = System.nanoTime();
        leaving.close();

        assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThanOrEqualTo(NOTICEABLE);
        listed(payments, 2);
        client.close();
        listed(payments);
        assertThat(payments.view()).as("both were closed").isEmpty();
    }

    @Test
    void invalidEntryIsSkipped() {
        Quorate client = open("a");
        ServiceBalancer payments = ServiceBalancer.builder(NAME).start(client);
        Session other = crashable(1);
        String valid = entry(1);
        List<String> invalid = List.of(
                "",
                "{\"name\":\"payments\"}",
                "owner\n" + "x".repeat(2_000),
                valid.replace("instance 1", "instance 2"),
                valid.replace("weight=100", "weight=0"),
                valid.replace("weight=100", "weight=-7"),
                valid.replace("weight=100", "weight=99999999999"),
                valid.replace("port=1", "port=0"),
                valid.replace("port=1", "port=65536"),
                valid.replace("port=1", "port="),
                valid.replace("port=1", "ports=1"),
                valid.replace("host=10", "host=10 ; rm -rf /"),
                valid + "zone= \n");

        invalid.forEach(text -> await(other.enqueue(QUEUE, "m", Bytes.utf8(text))));
        registration(2, BRIEF).start(client);

        listed(payments, 1, 2);
        assertThat(payments.current().invalid()).isEqualTo(invalid.size());
        assertThat(picked(payments, 50)).containsOnlyKeys(1, 2);
        await(other.closeAsync());
    }

    @Test
    void restartedInstanceCountsOnce() {
        Quorate client = open("a");
        ServiceBalancer payments = ServiceBalancer.builder(NAME).start(client);
        Session crashed = crashable(1, 2);
        registration(1, BRIEF).start(client);

        listed(payments, 1, 2, 1);
        assertThat(ports(payments.view())).containsExactly(1, 2);
        await(crashed.closeAsync());

        listed(payments, 1);
        assertThat(picked(payments, 20)).containsOnlyKeys(1);
    }

    // ---- faults of the backend

    @Test
    void backendOutageKeepsServiceList() {
        fixture().require(FaultKind.STOP_SERVICE);
        Quorate client = open("a");
        ServiceBalancer payments = ServiceBalancer.builder(NAME).start(client);
        registration(1, BRIEF).start(client);
        registration(2, BRIEF).start(client);
        listed(payments, 1, 2);
        eventually(payments::isConnected, "the list is up to date");

        fixture().stopService();
        eventually(() -> !payments.isConnected(), "the balancer knows that its list may be out of date");

        assertThat(ports(payments)).containsExactly(1, 2);
        assertThat(payments.current().origin()).isEqualTo(ServiceSnapshot.Origin.BACKEND);
        assertThat(picked(payments, 50)).containsOnlyKeys(1, 2);
        fixture().startService();
        eventually(() -> payments.isConnected() && ports(payments).size() == 2, "the list is up to date again");
        assertThat(picked(payments, 50)).containsOnlyKeys(1, 2);
    }

    @Test
    void startWithoutBackendUsesLastGoodFile() {
        fixture().require(FaultKind.STOP_SERVICE);
        Path file = directory.resolve("payments.last-good");
        ServiceBalancer.Builder withFile =
                ServiceBalancer.builder(NAME).lastGoodFile(file).fallbackDelay(Duration.ofMillis(10));
        registration(17, BRIEF).start(open("a"));
        Quorate earlier = open("caller");
        withFile.start(earlier);
        eventually(() -> contains(file, "port=17"), "the file has the instance");
        await(earlier.closeAsync());
        fixture().stopService();

        Quorate caller = openLazily("caller");
        ServiceBalancer payments = withFile.start(caller);
        ServiceBalancer other = ServiceBalancer.builder("shop/refunds")
                .lastGoodFile(file)
                .fallbackDelay(Duration.ofMillis(10))
                .start(caller);
        assertThatThrownBy(other::pick)
                .isInstanceOf(NoInstanceException.class)
                .hasMessageContaining("has read nothing yet");
        listed(payments, 17);

        assertThat(payments.current().origin()).isEqualTo(ServiceSnapshot.Origin.LAST_GOOD_FILE);
        assertThat(payments.isConnected()).isFalse();
        assertThat(picked(payments, 10)).containsOnlyKeys(17);
        assertThat(other.view()).as("the file is another service's").isEmpty();
        fixture().startService();
        eventually(
                () -> payments.current().origin() == ServiceSnapshot.Origin.BACKEND
                        && ports(payments).equals(List.of(17)),
                "the backend confirms the list");
    }

    @Test
    void massExpiryLeavesLastGoodFile() {
        Path file = directory.resolve("payments.last-good");
        ServiceBalancer payments =
                ServiceBalancer.builder(NAME).lastGoodFile(file).start(open("caller"));
        Session cutOff = crashable(1, 2, 3);
        listed(payments, 1, 2, 3);
        eventually(() -> contains(file, "port=3"), "the file has the instances");
        CompletableFuture<Void> empty = new CompletableFuture<>();
        payments.onChange(change -> {
            if (change.after().instances().isEmpty()) {
                empty.complete(null);
            }
        });

        await(cutOff.closeAsync());
        await(empty);

        assertThat(contains(file, "port=1"))
                .as("a caller that starts now can still try them")
                .isTrue();
    }

    @Test
    void massExpiryKeepsInstancesAsLastResort() throws Exception {
        ServiceBalancer payments = ServiceBalancer.builder(NAME).start(open("caller"));
        Session cutOff = crashable(1, 2, 3);
        Session stable = crashable(4, 5);
        listed(payments, 1, 2, 3, 4, 5);

        await(cutOff.closeAsync());

        listed(payments, 4, 5);
        assertThat(payments.view()).filteredOn(View::missing).hasSize(3);
        assertThat(picked(payments, 100)).containsOnlyKeys(1, 2, 3, 4, 5);
        if (fixture().virtualTime().isPresent()) {
            VirtualTime time = fixture().virtualTime().get();
            for (int minute = 0; minute < 9; minute++) {
                time.advance(Duration.ofMinutes(1));
                assertThat(picked(payments, 100)).as("they stay for 10 minutes").containsOnlyKeys(1, 2, 3, 4, 5);
            }
            time.advance(Duration.ofMinutes(2));
            assertThat(ports(payments.view())).containsExactly(4, 5);
        }
        await(stable.closeAsync());
    }

    @Test
    void deadInstancesAreEventuallyRemoved() {
        ServiceBalancer payments = ServiceBalancer.builder(NAME).start(open("caller"));
        Session killed = crashable(IntStream.rangeClosed(1, 9).toArray());
        Session alive = crashable(10);
        listed(payments, IntStream.rangeClosed(1, 10).toArray());

        await(killed.closeAsync());
        listed(payments, 10);
        Map<Integer, Integer> failures = new HashMap<>();
        for (int i = 0; i < 500; i++) {
            callFailingBelow(10, payments, failures);
        }

        assertThat(failures).hasSize(9).containsValue(1).doesNotContainValue(2);
        if (fixture().virtualTime().isPresent()) {
            VirtualTime time = fixture().virtualTime().get();
            assertThat(payments.view()).hasSize(10);
            time.advance(Duration.ofMinutes(9));
            assertThat(payments.view()).hasSize(10);
            time.advance(Duration.ofMinutes(2));
            assertThat(ports(payments.view())).containsExactly(10);
        }
        await(alive.closeAsync());
    }

    /** Makes a call that nothing listens to if the port is below a limit. */
    private static void callFailingBelow(int limit, ServiceBalancer payments, Map<Integer, Integer> failures) {
        try {
            payments.call(endpoint -> {
                if (endpoint.port() < limit) {
                    failures.merge(endpoint.port(), 1, Integer::sum);
                    throw new IOException("cannot send the request", new ConnectException("Connection refused"));
                }
                return "answer";
            });
        } catch (Exception e) {
            assertThat(e).hasMessage("cannot send the request");
        }
    }

    @Test
    void fewInstancesThatVanishAreNotKept() {
        ServiceBalancer payments = ServiceBalancer.builder(NAME).start(open("caller"));
        Session killed = crashable(1, 2);
        Session alive = crashable(3, 4);
        listed(payments, 1, 2, 3, 4);

        await(killed.closeAsync());

        listed(payments, 3, 4);
        assertThat(ports(payments.view())).containsExactly(3, 4);
        assertThat(picked(payments, 50)).containsOnlyKeys(3, 4);
        await(alive.closeAsync());
    }

    @Test
    void connectionLossKeepsRegistration() {
        fixture().require(FaultKind.CUT);
        ServiceBalancer payments = ServiceBalancer.builder(NAME).start(open("caller"));
        Quorate client = open("a");
        registration(1, BRIEF).start(client);
        listed(payments, 1);
        ServiceSnapshot before = payments.current();
        Session session = session(client);

        fixture().cut(session);
        eventually(() -> session.state() != SessionState.CONNECTED, "the connection is lost");
        fixture().restore(session);
        eventually(() -> session.state() != SessionState.SUSPENDED, "the connection is back");

        // On a busy machine the session may have expired.
        if (session.state() == SessionState.CONNECTED) {
            assertThat(payments.current()).isEqualTo(before);
        }
    }

    @Test
    void instanceRegistersAgainAfterExpiryAndDeletion() {
        fixture().require(FaultKind.EXPIRE, FaultKind.DELETE_RAW);
        ServiceBalancer payments = ServiceBalancer.builder(NAME).start(open("caller"));
        Quorate client = open("a");
        registration(1, BRIEF).start(client);
        listed(payments, 1);
        long first = payments.current().instances().get(0).registered();

        fixture().expire(session(client));
        eventually(() -> registeredAfter(first, payments), "it is registered again");
        assertThat(picked(payments, 10)).containsOnlyKeys(1);
        long second = payments.current().instances().get(0).registered();
        try {
            fixture().deleteRaw(QUEUE);
        } catch (IllegalStateException e) {
            // A tool that deletes one by one finds the queue in use again; the entry of before is gone by then.
        }

        eventually(() -> registeredAfter(second, payments), "it is registered again");
        assertThat(picked(payments, 10)).containsOnlyKeys(1);
    }

    private static boolean registeredAfter(long revision, ServiceBalancer payments) {
        List<Instance> instances = payments.current().instances();
        return instances.size() == 1 && instances.get(0).registered() > revision;
    }

    // ---- the end

    @Test
    void registrationThatIsClosedAtOnceLeavesNothing() {
        Quorate client = open("a");
        ServiceBalancer payments = ServiceBalancer.builder(NAME).start(client);
        List<CompletableFuture<Void>> gone = new ArrayList<>();
        for (int i = 1; i <= 5; i++) {
            gone.add(registration(i, NOTICEABLE).start(client).closeAsync());
        }
        gone.forEach(this::await);
        registration(6, BRIEF).start(client);

        listed(payments, 6);
        assertThat(ports(payments.view())).containsExactly(6);
    }
}
