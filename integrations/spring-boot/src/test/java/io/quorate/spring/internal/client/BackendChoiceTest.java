package io.quorate.spring.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.spi.Backend;
import io.quorate.spring.QuorateDataSource;
import io.quorate.spring.TransactionFence;
import io.quorate.spring.autoconfigure.QuorateAutoConfiguration;
import io.quorate.support.Full;
import io.quorate.support.NeedsPostgres;
import io.quorate.support.postgres.PostgresServer;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;
import org.awaitility.Awaitility;
import org.h2.tools.Server;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.lookup.IsolationLevelDataSourceRouter;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The backend that an application gets for its data sources, properties and environment variables. */
@ExtendWith(OutputCaptureExtension.class)
@NeedsPostgres
final class BackendChoiceTest {

    @AutoClose
    private static final PostgresServer SERVER = PostgresServer.start();

    private static final String H2 = "jdbc:h2:mem:shop";

    private final ApplicationContextRunner application =
            new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(QuorateAutoConfiguration.class));

    @Configuration(proxyBeanMethods = false)
    static class Marked {
        @Bean
        @QuorateDataSource
        DataSource coordination() {
            return SERVER.dataSource();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class MarkedAndHidden {
        @Bean(defaultCandidate = false)
        @QuorateDataSource
        DataSource coordination() {
            return SERVER.dataSource();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"wait", "lazily"})
    void databaseInMemoryGetsAPrivateBackendAndAWarning(String start, CapturedOutput log) {
        assertLocksOn("embedded:", on(H2).withPropertyValues("quorate.postgres.schema=a", "quorate.start=" + start));

        assertThat(log).containsPattern("WARN.*private backend");
    }

    @Test
    void fenceOnADatabaseInMemoryChecksTheLease() {
        on(H2).run(context -> {
            TransactionFence fence = context.getBean(TransactionFence.class);
            TransactionTemplate transaction =
                    new TransactionTemplate(new JdbcTransactionManager(context.getBean(DataSource.class)));
            LockLease lease = context.getBean(Quorate.class).lock("a").acquire();
            transaction.executeWithoutResult(status -> fence.protect(lease));

            lease.close();

            assertThatThrownBy(() -> transaction.executeWithoutResult(status -> fence.protect(lease)))
                    .isInstanceOf(OwnershipLostException.class);
        });
    }

    @Test
    void databaseInMemoryNamesTheMissingDependency() {
        assertFails(
                on(H2).withClassLoader(new FilteredClassLoader("io.quorate.embedded")),
                "add the dependency io.quorate:quorate-backend-embedded with the scope that H2 has");
    }

    @ParameterizedTest
    @ValueSource(strings = {"wait", "lazily"})
    void databaseThatOthersMayShareIsRefused(String start, @TempDir Path folder) throws SQLException {
        Server server = Server.createTcpServer("-tcpPort", "0", "-ifNotExists").start();
        try {
            for (String place : new String[] {"tcp://localhost:" + server.getPort() + "/mem:a", folder + "/shop"}) {
                assertFails(
                        on("jdbc:h2:" + place).withPropertyValues("quorate.start=" + start),
                        "Keep H2 for your data, and give Quorate another backend");
            }
        } finally {
            server.stop();
        }
    }

    @Test
    void postgresThatIsDownNeverBecomesAPrivateBackend() {
        on("jdbc:postgresql://127.0.0.1:1/shop")
                .withPropertyValues("quorate.start=lazily")
                .run(context ->
                        assertThat(context.getBean(Backend.class).address()).startsWith("postgresql:"));
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                com.zaxxer.hikari.HikariDataSource.class,
                org.apache.tomcat.jdbc.pool.DataSource.class,
                org.apache.commons.dbcp2.BasicDataSource.class
            })
    void eachPoolOfSpringBootServesAndIsLogged(Class<? extends DataSource> pool, CapturedOutput log) {
        assertLocksOn(
                "postgresql:",
                application
                        .withPropertyValues("quorate.namespace=/shop")
                        .withBean(
                                DataSource.class,
                                () -> DataSourceBuilder.create()
                                        .type(pool)
                                        .url(SERVER.jdbcUrl() + "&sslpassword=secret")
                                        .build(),
                                bean -> bean.setDestroyMethodName("close")));

        assertThat(log)
                .containsPattern("uses the backend postgresql://\\S+ with the namespace /shop")
                .doesNotContain("secret");
    }

    @ParameterizedTest
    @ValueSource(classes = {Marked.class, MarkedAndHidden.class})
    void markedDataSourceComesBeforeThePrimaryOne(Class<?> marked) {
        assertLocksOn(
                "postgresql:",
                application
                        .withBean(
                                DataSource.class, () -> new DriverManagerDataSource(H2), bean -> bean.setPrimary(true))
                        .withUserConfiguration(marked));
    }

    @Test
    void markedDataSourceMustNotReplaceTheApplications() {
        String url = "spring.datasource.url=" + H2;
        assertFails(
                application.withUserConfiguration(Marked.class).withPropertyValues(url), "defaultCandidate = false");
        assertLocksOn("postgresql:", application.withUserConfiguration(Marked.class));
        assertLocksOn(
                "postgresql:",
                application.withUserConfiguration(MarkedAndHidden.class).withPropertyValues(url));
        assertLocksOn("postgresql:", on(H2).withUserConfiguration(Marked.class).withPropertyValues(url));
    }

    @ParameterizedTest
    @ValueSource(strings = {"wait", "lazily"})
    void routingWithoutADefaultTargetNamesTheRemedy(String start) {
        IsolationLevelDataSourceRouter router = new IsolationLevelDataSourceRouter();
        router.setTargetDataSources(Map.of("ISOLATION_SERIALIZABLE", SERVER.dataSource()));
        assertFails(
                application.withBean(DataSource.class, () -> router).withPropertyValues("quorate.start=" + start),
                "Give it a default target");
    }

    @Test
    void fenceProtectsTheApplicationBesideAMarkedDataSource() {
        on(SERVER.jdbcUrl()).withUserConfiguration(MarkedAndHidden.class).run(context -> {
            TransactionTemplate transaction =
                    new TransactionTemplate(new JdbcTransactionManager(context.getBean("orders", DataSource.class)));
            LockLease lease = context.getBean(Quorate.class).lock("fenced").acquire();
            TransactionFence fence = context.getBean(TransactionFence.class);
            transaction.executeWithoutResult(status -> fence.protect(lease));

            assertThatThrownBy(() -> transaction.executeWithoutResult(status -> {
                        fence.protect(lease);
                        SERVER.query(
                                "select quorate.delete_key('" + lease.guard().key() + "')");
                    }))
                    .isInstanceOf(OwnershipLostException.class);
        });
    }

    @Test
    @Full
    void leakDetectorOfTomcatEndsNoLease() {
        org.apache.tomcat.jdbc.pool.DataSource pool = new org.apache.tomcat.jdbc.pool.DataSource();
        pool.setDriverClassName("org.postgresql.Driver");
        pool.setUrl(SERVER.jdbcUrl());
        pool.setRemoveAbandoned(true);
        pool.setRemoveAbandonedTimeout(2);
        pool.setTimeBetweenEvictionRunsMillis(1000);

        assertLeaseSurvivesNewConnections(pool);
    }

    @Test
    @Full
    void leakDetectorOfDbcpEndsNoLease() {
        BasicDataSource pool = new BasicDataSource();
        pool.setUrl(SERVER.jdbcUrl());
        pool.setRemoveAbandonedOnMaintenance(true);
        pool.setRemoveAbandonedTimeout(Duration.ofSeconds(2));
        pool.setDurationBetweenEvictionRuns(Duration.ofMillis(100));

        assertLeaseSurvivesNewConnections(pool);
    }

    private void assertLeaseSurvivesNewConnections(DataSource pool) {
        application
                .withBean(DataSource.class, () -> pool, bean -> bean.setDestroyMethodName("close"))
                .run(context -> {
                    Quorate quorate = context.getBean(Quorate.class);
                    LockLease lease = quorate.lock("kept").acquire();
                    String process = "select pid from quorate.sessions where id = "
                            + quorate.context().session().join().id().value();
                    for (int i = 0; i < 2; i++) {
                        String before = SERVER.query(process);
                        Awaitility.await()
                                .atMost(Duration.ofSeconds(40))
                                .until(() -> !SERVER.query(process).equals(before));
                    }
                    assertThat(lease.isHeld()).isTrue();
                });
    }

    @Test
    void twoEqualDataSourcesNeedTheMark() {
        assertFails(
                on(H2).withBean("reports", DataSource.class, SERVER::dataSource),
                "[orders, reports]. Mark exactly one of them with @QuorateDataSource");
    }

    @Test
    void onlyTheVariableOfTheStarterChoosesTheBackend() {
        assertLocksOn("postgresql:", with("QUORATE_URI", SERVER.uri(), on(H2)));
        assertLocksOn("embedded:", with("QUORATE_CLI_URI", SERVER.uri(), on(H2)));
    }

    @Test
    void testMayReplaceTheBackendAndKeepItsProperties() {
        assertLocksOn(
                "embedded:", application.withPropertyValues("quorate.uri=embedded:", "quorate.postgres.schema=a"));
    }

    private ApplicationContextRunner on(String url) {
        return application.withBean("orders", DataSource.class, () -> new DriverManagerDataSource(url));
    }

    /** Sets an environment variable. It takes precedence over the properties, as it does over files. */
    private static ApplicationContextRunner with(String variable, String value, ApplicationContextRunner application) {
        return application.withInitializer(context -> context.getEnvironment()
                .getPropertySources()
                .addFirst(new SystemEnvironmentPropertySource("systemEnvironment", Map.of(variable, value))));
    }

    private static void assertLocksOn(String scheme, ApplicationContextRunner application) {
        application.run(context -> {
            assertThat(context.getBean(Backend.class).address()).startsWith(scheme);
            context.getBean(Quorate.class).lock("a").acquire().close();
        });
    }

    private static void assertFails(ApplicationContextRunner application, String message) {
        application.run(context -> assertThat(context).getFailure().hasMessageContaining(message));
    }
}
