package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import io.quorate.spi.Place;
import io.quorate.support.Full;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Surveys the namespaces of real backends. */
final class PlaceTest {

    @AutoClose
    private final TestBackends backends = new TestBackends();

    private static Quorate open(Backend backend, String namespace) throws InterruptedException {
        return Quorate.builder().namespace(Key.of(namespace)).open(backend);
    }

    private static Place place(Backend backend, String namespace) throws InterruptedException {
        try (Quorate tool = open(backend, namespace)) {
            return tool.admin().placeAsync().join();
        }
    }

    private void findsTheApplications(Backend backend, String path) throws InterruptedException {
        assertThat(place(backend, "/orders").doubt())
                .contains("nothing is in " + path + "/orders; no application uses this backend");

        Quorate orders = backends.closeLater(open(backend, "/orders"));
        assertThat(place(backend, "/orders").otherSessions()).isOne();
        assertThat(place(backend, "/orders").doubt())
                .contains("nothing is in " + path + "/orders; the connected clients may use another namespace");
        assertThat(place(backend, "/").doubt()).isEmpty();

        backends.closeLater(orders.lock("jobs").acquire());
        backends.closeLater(open(backend, "/services/mail")).atomicLong("sent").addAndGet(1);
        assertThat(place(backend, "/orders").isUsed()).isTrue();
        assertThat(place(backend, "/order").doubt())
                .contains("nothing is in %s/order; this backend has %s/orders, %s/services/mail"
                        .formatted(path, path, path));
        assertThat(place(backend, "/").isUsed()).isFalse();
        assertThat(place(backend, "/").namespacesBelow()).hasSize(2);
    }

    @Test
    void surveyFindsTheApplicationsOfAnEnsemble() throws Exception {
        findsTheApplications(backends.closeLater(Backends.create("embedded:")), "");
    }

    @Full
    @ParameterizedTest
    @EnumSource
    void surveyFindsTheApplicationsOfAServer(TestBackends.Kind kind) throws Exception {
        findsTheApplications(
                backends.closeLater(Backends.create(backends.create(kind))),
                kind == TestBackends.Kind.ZOOKEEPER ? "/shop" : "");
    }

    @Test
    void surveyLooksBeyondThePathOfTheUri() throws Exception {
        String server = backends.create(TestBackends.Kind.EMBEDDED);
        backends.closeLater(Quorate.open(server + "/shop"));
        Backend right = backends.closeLater(Backends.create(server + "/shop"));
        Backend wrong = backends.closeLater(Backends.create(server + "/shpo?deferSetup=true"));

        assertThat(place(wrong, "/").name()).isEqualTo(server + "/shpo, namespace /");
        assertThat(place(wrong, "/").doubt()).contains("nothing is in /shpo; this backend has /shop");
        assertThat(place(right, "/").isUsed()).isTrue();
        assertThat(place(right, "/").otherNamespaces()).isEmpty();

        assertThat(backends.closeLater(open(wrong, "/")).atomicLong("first").addAndGet(1))
                .isOne();
        assertThat(place(right, "/").otherNamespaces()).containsExactly(Key.of("/shpo"));
    }
}
