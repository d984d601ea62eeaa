package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import java.lang.reflect.Proxy;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.ds.PGSimpleDataSource;

final class DatabaseAddressTest {

    /** Has the getter of Spring's wrappers. */
    public interface Wrapper extends DataSource {
        DataSource getTargetDataSource();
    }

    @Test
    void stagingAndProductionDiffer() {
        assertThat(Stream.of(
                                "postgresql://production/shop",
                                "postgresql://staging/shop",
                                "postgresql://production:6432/shop",
                                "postgresql://production/staging",
                                "postgresql://production/shop?schema=staging")
                        .map(DatabaseAddressTest::addressOf))
                .doesNotHaveDuplicates();
    }

    @Test
    void addressIgnoresOrderOfHostsUserAndTuning() {
        assertThat(addressOf("postgresql://ana@Two:6432,one/shop?sslmode=require&pollInterval=7ms"))
                .isEqualTo(addressOf("postgres://one:5432,two:6432/shop"))
                .isEqualTo("postgresql://one:5432,two:6432/shop?schema=quorate");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            jdbc:postgresql://one/shop?user=ana&password=hunter2 | postgresql://one:5432/shop?schema=quorate
            jdbc:otel:postgresql://[::1],one:1/shop | postgresql://[::1]:5432,one:1/shop?schema=quorate
            jdbc:postgresql:shop | postgresql:///shop?schema=quorate
            jdbc:postgresql:///a?cloudSqlInstance=b:c&ssl | postgresql:///a?schema=quorate&cloudSqlInstance=b:c
            jdbc:postgresql://ana:hunter2@one/shop | postgresql:?schema=quorate
            jdbc:postgresql://ana:hunter2/x@one/shop | postgresql:?schema=quorate
            jdbc:postgresql://ana:hunter2?x@one/shop | postgresql:?schema=quorate
            """)
    void poolShowsItsAddressWithoutStarting(String url, String expected) {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(url);

            assertThat(addressOf(pool)).isEqualTo(expected);
            assertThat(pool.isRunning()).isFalse();
        }
    }

    @Test
    void addressIsFoundBehindWrappers() {
        PGSimpleDataSource driver = new PGSimpleDataSource();
        driver.setUrl("jdbc:postgresql://one/shop?password=hunter2");
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl("jdbc:postgresql://ignored/shop");
            pool.setDataSource(driver);

            assertThat(addressOf(wrapperOf(() -> pool))).isEqualTo("postgresql://one:5432/shop?schema=quorate");
        }
    }

    @Test
    void endlessWrappersLeaveOnlyTheSchema() {
        assertThat(addressOf(endless())).isEqualTo("postgresql:?schema=quorate");
    }

    private static DataSource endless() {
        return wrapperOf(DatabaseAddressTest::endless);
    }

    private static DataSource wrapperOf(Supplier<DataSource> target) {
        return (DataSource) Proxy.newProxyInstance(
                Wrapper.class.getClassLoader(), new Class<?>[] {Wrapper.class}, (proxy, method, arguments) -> {
                    assertThat(method.getName()).isEqualTo("getTargetDataSource");
                    return target.get();
                });
    }

    private static String addressOf(DataSource dataSource) {
        try (Backend backend = PostgresBackend.create(dataSource)) {
            return backend.address();
        }
    }

    private static String addressOf(String uri) {
        try (Backend backend = Backends.create(uri)) {
            return backend.address();
        }
    }
}
