package io.quorate.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class EndpointTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "localhost",
                "pay-7.shop.internal",
                "10.0.0.7",
                "fd00::7",
                "[fd00::7]",
                "::1",
                "::ffff:10.0.0.7",
                "2001:DB8:0:0:8:800:200C:417A"
            })
    void endpointStandsInAUri(String host) {
        Endpoint endpoint = new Endpoint(host, 8443);

        URI uri = URI.create("https://" + endpoint + "/orders");

        assertThat(uri.getPort()).isEqualTo(8443);
        assertThat(uri.getPath()).isEqualTo("/orders");
        assertThat(uri.getAuthority()).isEqualTo(endpoint.toString());
        assertThat(endpoint.host()).doesNotContain("[");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "10.0.0.7:8443",
                "https://pay",
                "pay/orders",
                "user@pay",
                "pay?x",
                "-pay",
                "p\u00e4y",
                "pay\n",
                "fe80::1%eth0",
                "fd00:::7",
                "a:b:c",
                "[pay",
                "0.0.0.0",
                "::",
                "0:0:0:0:0:0:0:0",
                "0",
                "::0.0.0.0"
            })
    void hostThatCallersCannotUseIsRefused(String host) {
        assertThatThrownBy(() -> new Endpoint(host, 8443)).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop_payments_1", "pay.shop_default", "_pay"})
    void hostMayContainUnderscores(String host) throws MalformedURLException {
        URL url = URI.create("https://" + new Endpoint(host, 8443) + "/orders").toURL();

        assertThat(url.getHost()).isEqualTo(host);
        assertThat(url.getPort()).isEqualTo(8443);
    }

    @ParameterizedTest
    @ValueSource(ints = {Integer.MIN_VALUE, -1, 0, 65_536, Integer.MAX_VALUE})
    void portOutOfRangeIsRefused(int port) {
        assertThatThrownBy(() -> new Endpoint("pay", port))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("1 to 65535");
    }

    @ParameterizedTest
    @ValueSource(ints = {Integer.MIN_VALUE, -1, 0, 1_001, Integer.MAX_VALUE})
    void weightOutOfRangeIsRefused(int weight) {
        assertThatThrownBy(() -> registration().weight(weight))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("1 to 1000");
    }

    @Test
    void settersRefuseValuesOutOfRange() {
        ServiceBalancer.Builder balancer = ServiceBalancer.builder("pay");
        List<ThrowingCallable> setters = List.of(
                () -> registration().zone("a\nb"),
                () -> registration().drainTime(Duration.ofNanos(-1)),
                () -> registration().drainTime(Duration.ofHours(1).plusNanos(1)),
                () -> balancer.zone("z".repeat(65)),
                () -> balancer.failuresToEject(0),
                () -> balancer.ejectionTime(Duration.ZERO),
                () -> balancer.fallbackDelay(Duration.ofNanos(-1)));

        setters.forEach(setter -> assertThatThrownBy(setter).isInstanceOf(IllegalArgumentException.class));
    }

    @Test
    void greatestValuesAreAccepted() {
        assertThatCode(() -> ServiceRegistration.builder("pay", new Endpoint("pay", 65_535))
                        .zone("z".repeat(64))
                        .weight(1_000))
                .doesNotThrowAnyException();
    }

    private static ServiceRegistration.Builder registration() {
        return ServiceRegistration.builder("pay", new Endpoint("pay", 8443));
    }
}
