package io.quorate.spring.internal.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.OwnershipLostException;
import io.quorate.lease.LockLease;
import io.quorate.spi.Backend;
import io.quorate.spring.CurrentLease;
import io.quorate.spring.TransactionFence;
import io.quorate.support.Gate;
import io.quorate.support.postgres.PostgresServer;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs locked transactions for tenants that have their own database, schema or role. */
@Gate
final class TenantsTest {

    @AutoClose
    private static final PostgresServer SERVER = PostgresServer.start();

    private static final Routing ROUTING = new Routing();
    private static final ConfigurableApplicationContext APPLICATION = start();

    private final AnnotatedTransactionsTest.Accounts accounts =
            APPLICATION.getBean(AnnotatedTransactionsTest.Accounts.class);
    private final JdbcTemplate jdbc = new JdbcTemplate(ROUTING);

    private static final class Routing extends AbstractRoutingDataSource {
        private static final ThreadLocal<String> TENANT = new InheritableThreadLocal<>();

        @Override
        protected @Nullable Object determineCurrentLookupKey() {
            return TENANT.get();
        }
    }

    private static ConfigurableApplicationContext start() {
        SERVER.administer("create database ana owner app");
        SERVER.administer("create role ben login; grant ben to app");
        SERVER.query("create schema ben; create table ben.notes (author text default current_user);"
                + " grant usage on schema ben to ben; grant insert on ben.notes to ben");
        ROUTING.setDefaultTargetDataSource(SERVER.dataSource());
        ROUTING.setTargetDataSources(Map.of(
                "ana",
                PostgresServer.dataSource(SERVER.port(), "ana", PostgresServer.USER),
                "ben",
                PostgresServer.dataSource(SERVER.port(), PostgresServer.DATABASE, "ben")));
        // The backend's threads must not inherit this tenant.
        Routing.TENANT.set("ana");
        try {
            return new SpringApplicationBuilder(
                            AnnotatedTransactionsTest.Jdbc.class, AnnotatedTransactionsTest.Accounts.class)
                    .web(WebApplicationType.NONE)
                    .initializers(context ->
                            ((GenericApplicationContext) context).registerBean(DataSource.class, () -> ROUTING))
                    .properties("spring.main.banner-mode=off")
                    .run();
        } finally {
            Routing.TENANT.remove();
        }
    }

    @AfterAll
    static void stopBeforeTheServer() {
        APPLICATION.close();
    }

    @AfterEach
    void reset() {
        Routing.TENANT.remove();
        SERVER.query("delete from ben.notes");
    }

    private static LockLease lease() {
        return APPLICATION.getBean(CurrentLease.class).lock();
    }

    /** Removes the ticket in the transaction itself, so that only the server can refuse the commit. */
    private static void lose(JdbcTemplate jdbc) {
        jdbc.queryForObject(
                "select quorate.delete_key(?)",
                Integer.class,
                lease().guard().key().toString());
    }

    private static void assertLost(Runnable call) {
        assertThatThrownBy(call::run).isInstanceOf(OwnershipLostException.class);
    }

    @Test
    void backendIgnoresTheTenantOfTheCallingThread() {
        Routing.TENANT.set("ana");
        assertThat(APPLICATION.getBean(Backend.class).sessions().join()).hasSize(1);
        assertThat(jdbc.queryForList("select 1 from pg_namespace where nspname = 'quorate'"))
                .isEmpty();
    }

    @Test
    void eachConnectionGetsTheCheckOfItsDatabase() {
        for (DataSource source : List.of(ROUTING, new LazyConnectionDataSourceProxy(ROUTING))) {
            JdbcTemplate sql = new JdbcTemplate(source);
            TransactionTemplate transaction = new TransactionTemplate((PlatformTransactionManager)
                    APPLICATION.getBeanFactory().initializeBean(new DataSourceTransactionManager(source), "second"));
            Consumer<Runnable> locked =
                    work -> accounts.locked(() -> transaction.executeWithoutResult(status -> work.run()));
            locked.accept(() -> sql.update("insert into ben.notes default values"));

            Routing.TENANT.set("ana");
            locked.accept(() -> sql.execute("create table kept ()"));
            assertLost(() -> locked.accept(() -> {
                sql.execute("drop table kept");
                lease().close();
            }));
            sql.execute("drop table kept");

            Routing.TENANT.remove();
            assertLost(() -> locked.accept(() -> lose(sql)));
        }
    }

    @Test
    void transactionWithItsOwnRoleAndSchemaIsFenced() {
        Runnable write =
                () -> jdbc.execute("set local role ben; set local search_path = ben; insert into notes default values");
        accounts.inOwnTransaction(write);
        assertLost(() -> accounts.inOwnTransaction(() -> {
            lose(jdbc);
            write.run();
        }));
        assertThat(SERVER.query("select string_agg(author, ',') from ben.notes"))
                .isEqualTo("ben");
    }

    @Test
    void fenceKeepsTheRoleOfTheTransaction() {
        accounts.inOwnTransaction(() -> {
            jdbc.execute("set local role ben");
            APPLICATION.getBean(TransactionFence.class).protect(lease());
            jdbc.execute("insert into ben.notes default values");
        });
        assertThat(SERVER.query("select author from ben.notes")).isEqualTo("ben");
    }

    @Test
    void loginWithoutRightsIsFencedAsInAnotherDatabase() {
        Routing.TENANT.set("ben");
        Consumer<Runnable> write = then -> accounts.inOwnTransaction(() -> {
            jdbc.execute("insert into ben.notes default values");
            then.run();
        });

        write.accept(() -> {});
        write.accept(() -> APPLICATION.getBean(TransactionFence.class).protect(lease()));
        assertLost(() -> write.accept(() ->
                SERVER.query("select quorate.delete_key('" + lease().guard().key() + "')")));

        assertThat(SERVER.query("select count(*) from ben.notes")).isEqualTo("2");
    }
}
