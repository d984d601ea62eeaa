package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.spi.Backends;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

final class PostgresUriTest {

    private static PGSimpleDataSource dataSource(String uri, Map<String, String> environment) {
        return (PGSimpleDataSource) new PostgresUri(URI.create(uri), environment::get).dataSource();
    }

    @Test
    void partsReachTheDriver() {
        PGSimpleDataSource source =
                dataSource("postgresql://an%20a@one,%5B::1%5D:6432/a+b?sslmode=verify-full", Map.of("PGUSER", "other"));

        assertThat(source.getUser()).isEqualTo("an a");
        assertThat(source.getServerNames()).containsExactly("one", "[::1]");
        assertThat(source.getPortNumbers()).containsExactly(5432, 6432);
        assertThat(source.getDatabaseName()).isEqualTo("a+b");
        assertThat(source.getSslMode()).isEqualTo("verify-full");
        assertThat(source.getTargetServerType()).isEqualTo("primary");
    }

    @Test
    void environmentSuppliesUserAndPassword() {
        PGSimpleDataSource source = dataSource("postgres://one/shop", Map.of("PGUSER", "ana", "PGPASSWORD", "word"));

        assertThat(source.getUser()).isEqualTo("ana");
        assertThat(source.getPassword()).isEqualTo("word");
    }

    @Test
    void parametersSetTheOptions() {
        URI uri = URI.create("postgresql://one/shop?schema=s&createSchema=false&connectionTimeout=2s"
                + "&pollInterval=7ms&losslessFailover=true");

        assertThat(new PostgresUri(uri, name -> null).options())
                .extracting(
                        PostgresOptions::schema,
                        PostgresOptions::createSchema,
                        PostgresOptions::connectionTimeout,
                        PostgresOptions::pollInterval,
                        PostgresOptions::losslessFailover)
                .containsExactly("s", false, Duration.ofSeconds(2), Duration.ofMillis(7), true);
    }

    @ParameterizedTest
    @CsvSource({"'', true", "?flushLocks=true&losslessFailover=true, true", "?flushLocks=false, false"})
    void locksAreFlushedUnlessTheUriSaysOtherwise(String query, boolean flushes) {
        URI uri = URI.create("postgresql://one/shop" + query);

        assertThat(new PostgresUri(uri, name -> null).options().flushLocks()).isEqualTo(flushes);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            postgresql://app:hunter2@one/shop | PGPASSWORD
            postgresql://app:hunter2@x@one/shop | PGPASSWORD
            postgresql://app:hunter2/x@one/shop | host:port
            postgresql://one/shop?password=hunter2 | PGPASSWORD
            postgresql://one/shop?hunter2 | known are
            postgresql://one/shop?schema=hunter2;drop | lower-case
            postgresql://one/shop?schema=public | Quorate alone
            postgresql://one/shop?schema=a&schema=b | twice
            postgresql://one/shop?passwordFile=hunter2 | can read
            postgresql://one/shop?sslmode=hunter2 | verify-full
            postgresql://one/shop?createSchema=hunter2 | true or false
            postgresql://one/shop?flushLocks=hunter2 | true or false
            postgresql://one/shop?flushLocks=false&losslessFailover=true | remove one of the two
            postgresql://one/shop?pollInterval=hunter2 | a duration
            postgresql://one/shop?connectionTimeout=1ms | between
            postgresql://one/shop?connect_timeout=hunter2 | connect_timeout must
            postgresql://one/shop?channel_binding=hunter2 | channel_binding must
            postgresql://one/shop?target_session_attrs=hunter2 | target_session_attrs must
            postgresql://one/shop?options=hunter2 | parameter options
            postgresql://one/shop?oauth_client_secret=hunter2 | parameter oauth_client_secret
            postgresql://one/shop?tcp_user_timeout=1 | parameter tcp_user_timeout
            postgresql://one:0/shop | a port
            postgresql://one | database
            postgresql://one/shop/more | database
            postgresql://one/shop#hunter2 | fragment
            postgresql:shop | host is missing
            jdbc:postgresql://one/shop?password=hunter2 | postgresql://
            """)
    void malformedUriIsRefusedWithoutBeingRepeated(String uri, String advice) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Backends.create(uri))
                .withMessageContaining(advice)
                .withMessageNotContaining("hunter2")
                .withNoCause();
    }

    @Test
    void driverGetsCertificatesAndTimeouts() {
        PGSimpleDataSource source = dataSource(
                "postgresql://a:1,b:65535/shop?user=u&sslrootcert=r&sslcert=c&sslkey=k&connectionTimeout=7s", Map.of());

        assertThat(source.getUser()).isEqualTo("u");
        assertThat(source.getUrl().split("[?&]", -1))
                .contains(
                        "sslrootcert=r",
                        "sslcert=c",
                        "sslkey=k",
                        "connectTimeout=7",
                        "socketTimeout=7",
                        "cancelSignalTimeout=7",
                        "tcpKeepAlive=true",
                        "ApplicationName=Quorate",
                        "hostRecheckSeconds=1");
    }

    /** Checks the defaults without a connection, because another server may listen on 5432. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            one       | 6432      | [6432]
            one       | ' 6432 '  | [6432]
            one       | ''        | [5432]
            one:7     | 6432      | [7]
            one:7     | malformed | [7]
            one,two   | 6432      | [5432, 5432]
            one:7,two | 6432      | [7, 5432]
            """)
    void portDefaultsAsInLibpq(String servers, String variable, String ports) {
        PGSimpleDataSource source = dataSource("postgresql://" + servers + "/shop", Map.of("PGPORT", variable));

        assertThat(Arrays.toString(source.getPortNumbers())).isEqualTo(ports);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "65536", "1,2", "tcp://10.0.0.1:5432"})
    void malformedPortVariableIsRefused(String port) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> dataSource("postgresql://one/shop", Map.of("PGPORT", port)))
                .withMessageContaining("PGPORT");
    }

    @Test
    void addressHasThePortOfTheVariable() {
        assertThat(DatabaseAddress.of(dataSource("postgresql://one/shop", Map.of("PGPORT", "6432")), "s"))
                .isEqualTo("postgresql://one:6432/shop?schema=s");
    }

    @ParameterizedTest
    @CsvSource({
        "connect_timeout=20, 20, 20",
        "connect_timeout=0, 5, 5",
        "connect_timeout=9999, 3600, 3600",
        "connectionTimeout=7s&connect_timeout=2, 2, 7"
    })
    void connectTimeoutLimitsTheLogin(String query, int driverSeconds, int optionSeconds) {
        PostgresUri uri = new PostgresUri(URI.create("postgresql://one/shop?" + query), name -> null);
        PGSimpleDataSource source = (PGSimpleDataSource) uri.dataSource();

        assertThat(source.getConnectTimeout()).isEqualTo(driverSeconds);
        assertThat(source.getSocketTimeout()).isEqualTo(driverSeconds);
        assertThat(uri.options().connectionTimeout()).hasSeconds(optionSeconds);
    }

    @ParameterizedTest
    @CsvSource({
        "PGTARGETSESSIONATTRS, standby",
        "PGOPTIONS, -c default_transaction_read_only=on -c app.role=x",
        "PGCONNECT_TIMEOUT, 60",
        "PGHOSTADDR, 127.0.0.1",
        "PGSERVICE, shop"
    })
    void variableThatChoosesNothingLeavesACompleteUriAlone(String name, String value) {
        String uri = "postgresql://app@127.0.0.1:1/shop?sslmode=disable";

        assertThat(dataSource(uri, Map.of(name, value)).getUrl())
                .isEqualTo(dataSource(uri, Map.of()).getUrl());
    }

    @Test
    void singleHostMayBeAStandbySoThatTheErrorNamesIt() {
        assertThat(dataSource("postgresql://one/shop", Map.of()).getTargetServerType())
                .isEqualTo("any");
    }
}
