package io.quorate.spring.internal.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alibaba.druid.pool.DruidDataSource;
import com.alibaba.druid.wall.WallConfig;
import com.alibaba.druid.wall.WallFilter;
import com.ulisesbocchio.jasyptspringbootstarter.JasyptSpringBootAutoConfiguration;
import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.lease.Lease;
import io.quorate.lease.LockLease;
import io.quorate.lease.TicketLease;
import io.quorate.postgres.PostgresBackend;
import io.quorate.postgres.PostgresFence;
import io.quorate.spi.Backend;
import io.quorate.spring.CurrentLease;
import io.quorate.spring.Locked;
import io.quorate.spring.TransactionFence;
import io.quorate.support.Gate;
import io.quorate.support.NeedsPostgres;
import io.quorate.support.postgres.PostgresServer;
import java.util.List;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** An application that has only a data source. */
@NeedsPostgres
final class PostgresTest {

    @AutoClose
    private static final PostgresServer SERVER = PostgresServer.start();

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration(
            exclude = JasyptSpringBootAutoConfiguration.class,
            excludeName = {
                "org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration",
                "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration"
            })
    static class Application {}

    static class Invoices {
        private final TransactionFence fence;
        private final JdbcClient jdbc;

        Invoices(TransactionFence fence, JdbcClient jdbc) {
            this.fence = fence;
            this.jdbc = jdbc;
        }

        @Transactional
        public void write(Lease lease, int customer) {
            fence.protect(lease);
            jdbc.sql("insert into invoices (customer) values (?)")
                    .param(customer)
                    .update();
        }
    }

    static class Billing {
        private final Quorate quorate;
        private final Invoices invoices;

        Billing(Quorate quorate, Invoices invoices) {
            this.quorate = quorate;
            this.invoices = invoices;
        }

        void bill(int customer) throws InterruptedException {
            try (LockLease lease = quorate.lock("billing/" + customer).acquire()) {
                invoices.write(lease, customer);
            }
        }
    }

    private static ConfigurableApplicationContext start(List<Class<?>> beans, String... properties) {
        SERVER.query("drop table if exists invoices; create table invoices (customer int)");
        return new SpringApplicationBuilder(Application.class)
                .sources(beans.toArray(Class<?>[]::new))
                .web(WebApplicationType.NONE)
                .properties("spring.main.banner-mode=off", "spring.datasource.url=" + SERVER.jdbcUrl())
                .properties(properties)
                .run();
    }

    private static String invoices() {
        return SERVER.query("select count(*) from invoices");
    }

    @Test
    void dataSourceIsEnoughForAFencedTransaction() throws Exception {
        try (ConfigurableApplicationContext context = start(List.of(Invoices.class, Billing.class))) {
            context.getBean(Billing.class).bill(7);

            assertThat(invoices()).isEqualTo("1");
            assertThat(SERVER.query("select count(*) from quorate.sessions")).isEqualTo("1");
        }
        assertThat(SERVER.query("select count(*) from quorate.sessions")).isEqualTo("0");
    }

    @Configuration(proxyBeanMethods = false)
    static class DruidWithWall {
        @Bean
        DruidDataSource dataSource(Environment environment) {
            WallFilter wall = new WallFilter();
            wall.setConfig(new WallConfig());
            wall.getConfig().setWrapAllow(environment.getProperty("wrap-allow", Boolean.class, true));
            DruidDataSource pool = new DruidDataSource();
            pool.setUrl(SERVER.jdbcUrl() + "&autosave=always");
            pool.setValidationQuery("select 1");
            pool.setProxyFilters(List.of(wall));
            return pool;
        }
    }

    static class LockedInvoices {
        private final JdbcClient jdbc;

        LockedInvoices(JdbcClient jdbc) {
            this.jdbc = jdbc;
        }

        @Locked("invoices")
        @Transactional
        public void write(Runnable beforeCommit) {
            jdbc.sql("insert into invoices (customer) values (1)").update();
            beforeCommit.run();
        }
    }

    @Test
    @Gate
    void fenceWorksWithDruidsWallAndAutosave() throws Exception {
        try (ConfigurableApplicationContext context =
                start(List.of(DruidWithWall.class, Invoices.class, Billing.class, LockedInvoices.class))) {
            LockedInvoices locked = context.getBean(LockedInvoices.class);
            context.getBean(Billing.class).bill(7);
            // Above READ COMMITTED, @Locked also asks for the transaction's snapshot.
            TransactionTemplate strict = context.getBean(TransactionTemplate.class);
            strict.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);
            strict.executeWithoutResult(status -> locked.write(() -> {}));

            assertThatThrownBy(() -> locked.write(() -> SERVER.query(
                            "select quorate.delete_key(key) from quorate.entries where owner is not null")))
                    .isInstanceOf(OwnershipLostException.class);
            assertThat(invoices()).isEqualTo("2");
        }
    }

    @Test
    @Gate
    void poolThatHidesTheDriverEndsTheStart() {
        assertThatThrownBy(() -> start(List.of(DruidWithWall.class), "wrap-allow=false"))
                .hasStackTraceContaining("set wrapAllow to true");
    }

    @Test
    @Gate
    void transactionThatHidesTheDriverIsCheckedByTheClient() throws Exception {
        try (ConfigurableApplicationContext context = start(
                List.of(DruidWithWall.class, Invoices.class, LockedInvoices.class),
                "wrap-allow=false",
                "quorate.uri=" + SERVER.uri())) {
            LockedInvoices locked = context.getBean(LockedInvoices.class);
            CurrentLease current = context.getBean(CurrentLease.class);

            locked.write(() -> {});

            assertThatThrownBy(() -> locked.write(() -> current.lock().close()))
                    .isInstanceOf(OwnershipLostException.class);
            assertThat(invoices()).isEqualTo("1");
        }
    }

    @Test
    void commitAfterALossThrowsOwnershipLost() throws Exception {
        try (ConfigurableApplicationContext context = start(List.of(Invoices.class))) {
            Quorate quorate = context.getBean(Quorate.class);
            List<Consumer<LockLease>> losses = List.of(
                    lease -> ((TicketLease) lease).lose(Lease.LossCause.ENTRY_DELETED),
                    lease -> SERVER.query(
                            "select quorate.delete_key('" + lease.guard().key() + "')"));

            for (Consumer<LockLease> loss : losses) {
                LockLease lease = quorate.lock("a").acquire();
                assertThatThrownBy(() -> context.getBean(TransactionTemplate.class)
                                .executeWithoutResult(status -> {
                                    context.getBean(Invoices.class).write(lease, 7);
                                    loss.accept(lease);
                                }))
                        .isInstanceOf(OwnershipLostException.class);
            }

            assertThat(invoices()).isEqualTo("0");
            assertThatIllegalStateException()
                    .isThrownBy(() -> context.getBean(TransactionFence.class)
                            .protect(quorate.lock("a").acquire()))
                    .withMessageContaining("@Transactional");
        }
    }

    @Test
    @Gate
    void onlyATransactionOnItsDataSourceCanBeProtected() throws Exception {
        try (ConfigurableApplicationContext context = start(List.of(), "spring.datasource.hikari.auto-commit=false")) {
            Quorate quorate = context.getBean(Quorate.class);
            LockLease lease = quorate.lock("a").acquire();
            TransactionFence fence = new TransactionFence(
                    PostgresFence.of(quorate), new TransactionAwareDataSourceProxy(context.getBean(DataSource.class)));
            context.getBean(TransactionTemplate.class).executeWithoutResult(status -> fence.protect(lease));

            new TransactionTemplate(new DataSourceTransactionManager(SERVER.dataSource()))
                    .executeWithoutResult(status -> {
                        context.getBean(JdbcClient.class)
                                .sql("select 1")
                                .query()
                                .singleValue();
                        assertThatIllegalStateException().isThrownBy(() -> fence.protect(lease));
                    });
        }
    }

    @Test
    @Gate
    void scriptsOfTheApplicationRunFirst() {
        try (ConfigurableApplicationContext context = start(
                List.of(),
                "quorate.postgres.create-schema=false",
                "spring.sql.init.mode=always",
                "spring.sql.init.separator=^^^ END OF SCRIPT ^^^",
                "spring.sql.init.schema-locations=classpath:db/quorate/schema.sql")) {
            assertThat(context.getBean(Backend.class)).isInstanceOf(PostgresBackend.class);
        }
    }

    @Test
    @Gate
    void flushLocksReachesTheServerAndKeepsTheFence() throws Exception {
        try (ConfigurableApplicationContext context =
                start(List.of(Invoices.class, Billing.class), "quorate.postgres.flush-locks=false")) {
            context.getBean(Billing.class).bill(1);

            assertThat(invoices()).isEqualTo("1");
            assertThat(SERVER.query("select count(*) from quorate.sessions where not quorate.flushes_locks(channel)"))
                    .isEqualTo("1");
        }
    }

    @Test
    @Gate
    void flushLocksIsRefusedBesideLosslessFailoverOrAUri() {
        String option = "quorate.postgres.flush-locks=false";

        assertThatThrownBy(() -> start(List.of(), option, "quorate.postgres.lossless-failover=true"))
                .hasStackTraceContaining("Remove quorate.postgres.flush-locks or quorate.postgres.lossless-failover");
        assertThatThrownBy(() -> start(List.of(), option, "quorate.uri=" + SERVER.uri()))
                .hasStackTraceContaining("below quorate.postgres");
    }

    @BeforeEach
    void dropSchema() {
        SERVER.query("drop schema if exists quorate cascade");
    }

    @Test
    @Gate
    void settingThatCannotWorkEndsTheStart() {
        assertThatThrownBy(() -> start(List.of(), "spring.datasource.hikari.maximum-pool-size=2"))
                .hasStackTraceContaining("keeps two connections");
        assertThatThrownBy(() -> start(List.of(), "quorate.uri=postgresql://localhost/a", "quorate.postgres.schema=a"))
                .hasStackTraceContaining("below quorate.postgres");
        assertThatThrownBy(() -> start(List.of(), "quorate.postgres.schema=public"))
                .hasStackTraceContaining("for Quorate alone");
    }
}
