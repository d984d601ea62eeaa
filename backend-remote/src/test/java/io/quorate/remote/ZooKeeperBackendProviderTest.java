package io.quorate.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.Key;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendProvider;
import io.quorate.spi.Backends;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ZooKeeperBackendProviderTest {

    private static ZooKeeperOptions config(String uri) {
        return ZooKeeperBackendProvider.config(URI.create(uri));
    }

    @Test
    void isFoundByTheServiceLoader() {
        assertThat(ServiceLoader.load(BackendProvider.class))
                .anySatisfy(provider -> assertThat(provider.schemes()).containsExactly("zookeeper"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"[::1]:2181", "[::1]:2181,one:2181", "one:2181,[2001:db8::1]:2182", "[::1]:2181,[::1]:2182"})
    void uriMayNameIpv6AddressesAmongItsServers(String servers) {
        try (Backend backend = Backends.create("zookeeper://" + servers + "/shop?connectionTimeout=5s")) {
            assertThat(backend).isInstanceOf(ZooKeeperBackend.class);
        }
        assertThat(config("zookeeper://" + servers.replace("[", "%5B").replace("]", "%5D"))
                        .connectString())
                .isEqualTo(servers);
    }

    /** Docker Compose makes such names, and {@link URI#getHost()} returns null for them. */
    @ParameterizedTest
    @ValueSource(strings = {"shop_zk_1:2181", "shop_zk_1", "shop_zk_1:2181,shop_zk_2.shop_default:2181"})
    void uriMayNameHostsWithUnderscores(String servers) {
        try (Backend backend = Backends.create("zookeeper://" + servers + "/shop")) {
            assertThat(backend).isInstanceOf(ZooKeeperBackend.class);
        }
        assertThat(config("zookeeper://" + servers + "/shop").connectString()).startsWith(servers);
    }

    @Test
    void stagingAndProductionHaveDifferentAddresses() {
        assertThat(Stream.of("production/shop", "staging/shop", "production:2182/shop", "production/staging")
                        .map(rest -> addressOf(config("zookeeper://" + rest))))
                .doesNotHaveDuplicates();
    }

    @Test
    void addressIgnoresOrderOfHostsCredentialsAndTuning() {
        ZooKeeperOptions other = config("zookeeper://Two,one/shop?connectionTimeout=1s").toBuilder()
                .authentication(new ZooKeeperOptions.Authentication.Digest("ana", ZooKeeperOptions.Secret.of("word")))
                .build();

        assertThat(addressOf(other))
                .isEqualTo(addressOf(config("zookeeper://one:2181,two:2181/shop")))
                .isEqualTo("zookeeper://one:2181,two:2181?namespace=/shop");
    }

    @Test
    void addressNamesServersAndChrootOfTheCuratorBuilder() {
        ZooKeeperOptions options = config("zookeeper://unused/shop").toBuilder()
                .curator(() -> CuratorFrameworkFactory.builder().connectString("two:1,one/Staging"))
                .build();

        assertThat(addressOf(options)).isEqualTo("zookeeper://one:2181,two:1/Staging?namespace=/shop");
    }

    private static String addressOf(ZooKeeperOptions options) {
        try (Backend backend = ZooKeeperBackend.create(options)) {
            return backend.address();
        }
    }

    @Test
    void uriNamesServersNamespaceAndDurations() {
        ZooKeeperOptions config = config(
                "zookeeper://one:2181,two:2182/team/app?connectionTimeout=5s&minSessionTimeout=500ms&maxSessionTimeout=PT1M");
        assertThat(config.connectString()).isEqualTo("one:2181,two:2182");
        assertThat(config.namespace()).isEqualTo(Key.of("team/app"));
        assertThat(config.connectionTimeout()).isEqualTo(Duration.ofSeconds(5));
        assertThat(config.minSessionTimeout()).isEqualTo(Duration.ofMillis(500));
        assertThat(config.maxSessionTimeout()).isEqualTo(Duration.ofMinutes(1));
        assertThat(config("zookeeper://one:2181").namespace()).isEqualTo(Key.ROOT);
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {
                "http://one:2181, scheme",
                "zookeeper:///x, servers are missing",
                "zookeeper://one:2181/a//b, segment must not be empty",
                "zookeeper://one:2181/quorate, reserved",
                "zookeeper://one:2181?conectionTimeout=5s, unknown parameter 'conectionTimeout'",
                "zookeeper://one:2181?connectionTimeout=5, must be a duration",
                "zookeeper://one:2181?connectionTimeout=5s&connectionTimeout=6s, occurs twice",
                "zookeeper://one:2181#x, fragment"
            })
    void malformedUriIsRefusedWithTheReason(String uri, String reason) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> config(uri))
                .withMessageContaining(reason)
                .withMessageContaining("expected zookeeper://");
    }

    /** The author of each of these means other servers, another namespace or other parameters than the text names. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "zookeeper://h1:2181/shop,h2:2181/shop | name all servers first, then the namespace once",
                "zookeeper://h1:2181/shop;h2:2181/shop | name all servers first, then the namespace once",
                "zookeeper://h1/shop:2181              | name all servers first, then the namespace once",
                "zookeeper://h1:2181/shop&connectionTimeout=5s | the parameters after a '?'",
                "zookeeper://h1:2181/a%2Fb             | escaped slash",
                "zookeeper://h1:2181/shop/             | must not be empty",
                "zookeeper://h1:2181/a/../b            | must not be '.' or '..'",
                "zookeeper://h1:2181/%FF               | U+FFFD is not allowed",
                "zookeeper://h1:2181;h2:2181/shop      | brackets, and one port",
                "zookeeper://h1:2181,/shop             | host is missing",
                "zookeeper://h1:2181,,h2:2181/shop     | host is missing",
                "zookeeper://:2181/shop                | host is missing",
                "zookeeper://h1:/shop                  | number from 1 to 65535",
                "zookeeper://h1:2181:2182/shop         | brackets, and one port",
                "zookeeper://h1,h2,h3:2182/shop        | give each server its port",
                "zookeeper://h1:2181,H1:2181/shop      | named twice",
                "zookeeper://h1,h1:2181/shop           | named twice",
                "zookeeper://::1/shop                  | brackets",
                "zookeeper://fe80::1:2181/shop         | brackets",
                "zookeeper://[fe80::1%25eth0]:2181/    | percent escapes",
                "zookeeper://h1%2Ch2:2181/             | percent escapes",
                "zookeeper://2181/shop                 | neither a host name nor an IP address",
                "zookeeper://127.1:2181/shop           | neither a host name nor an IP address",
                "zookeeper://127.0.0.01:2181/shop      | neither a host name nor an IP address",
                "zookeeper://h1..example:2181/shop     | neither a host name nor an IP address",
                "zookeeper:h1:2181/shop                | servers are missing",
                "zookeeper:/h1:2181/shop               | servers are missing",
                "zookeeper://h1:2181/?ConnectionTimeout=5s | unknown parameter",
                "zookeeper://h1:2181/?connectionTimeout=5%73 | must be a duration",
            })
    void uriThatNamesSomethingElseIsRefused(String uri, String reason) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> config(uri))
                .withMessageContaining(reason)
                .withMessageContaining("expected zookeeper://");
    }

    /** Puts the parts of URIs together at random: what is accepted says the same when it is printed and read again. */
    @Test
    void acceptedUriMeansExactlyWhatItsPartsSay() {
        String[] parts = {
            "h1",
            "h2",
            "h-3.example",
            "10.0.0.7",
            "[::1]",
            "::1",
            ":2181",
            ":2182",
            ",",
            ",",
            "/",
            "/",
            "shop",
            "a.b",
            "%2C",
            "%20",
            "%2F",
            ";",
            "@",
            "=",
            "&",
            "?",
            "#",
            "?connectionTimeout=5s",
            "7",
            "é"
        };
        Random random = new Random(17);
        int accepted = 0;
        for (int i = 0; i < 30_000; i++) {
            StringBuilder text = new StringBuilder("zookeeper://h0");
            for (int length = random.nextInt(8); length > 0; length--) {
                text.append(parts[random.nextInt(parts.length)]);
            }
            Optional<ZooKeeperOptions> read = accepted(text.toString());
            if (read.isEmpty()) {
                continue;
            }
            accepted++;
            String[] serversAndPath =
                    text.substring("zookeeper://".length()).split("\\?", 2)[0].split("/", 2);
            String namespace = serversAndPath.length > 1 ? serversAndPath[1] : "";
            assertThat(namespace).as(text.toString()).matches("[^,;:@=&]*");
            ZooKeeperOptions config = read.get();
            assertThat(config.namespace().toString())
                    .as(text.toString())
                    .isEqualTo("/" + URLDecoder.decode(namespace, StandardCharsets.UTF_8));
            List<String> servers = Stream.of(serversAndPath[0].split(",", -1))
                    .map(server -> server.matches(".*:[0-9]+") ? server : server + ":2181")
                    .toList();
            assertThat(List.of(config.connectString().split(",", -1)))
                    .as(text.toString())
                    .isEqualTo(servers);
            ZooKeeperOptions again = config("zookeeper://" + config.connectString() + "/" + namespace);
            assertThat(again.connectString()).isEqualTo(config.connectString());
            assertThat(again.namespace()).isEqualTo(config.namespace());
        }
        assertThat(accepted).isGreaterThan(1000);
    }

    private static Optional<ZooKeeperOptions> accepted(String uri) {
        try {
            return Optional.of(config(uri));
        } catch (IllegalArgumentException refused) {
            return Optional.empty();
        }
    }

    @Test
    void userInformationIsRefusedAndNotRepeated() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> config("zookeeper://me:hunter2@one:2181/"))
                .withMessageContaining("user information")
                .satisfies(e -> assertThat(e.getMessage()).doesNotContain("hunter2"));
    }
}
