package io.quorate.spring.internal.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.ulisesbocchio.jasyptspringbootstarter.JasyptSpringBootAutoConfiguration;
import com.zaxxer.hikari.HikariDataSource;
import io.quorate.OwnershipLostException;
import io.quorate.lease.Lease;
import io.quorate.lease.LockLease;
import io.quorate.spi.Backend;
import io.quorate.spring.CurrentLease;
import io.quorate.spring.Locked;
import io.quorate.spring.internal.calls.AsyncMethodsTest;
import io.quorate.support.Full;
import io.quorate.support.Gate;
import io.quorate.support.postgres.PostgresServer;
import io.quorate.testing.junit.TestEnsemble;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.sql.DataSource;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** The annotations around transactions in a real database. */
@Gate
final class AnnotatedTransactionsTest {

    @AutoClose
    private static final PostgresServer SERVER = PostgresServer.start();

    private static final ConfigurableApplicationContext APPLICATION = start(Jdbc.class, context -> {});

    private final Accounts accounts = APPLICATION.getBean(Accounts.class);
    private final TransactionTemplate transaction = APPLICATION.getBean(TransactionTemplate.class);

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration(
            exclude = JasyptSpringBootAutoConfiguration.class,
            excludeName = {
                "org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration",
                "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration"
            })
    static class Jdbc {}

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration(exclude = JasyptSpringBootAutoConfiguration.class)
    static class Jpa {}

    @Entity(name = "accounts")
    static class Account {
        @Id
        int id;

        int balance;
    }

    static class Accounts {
        private final JdbcClient jdbc;

        Accounts(JdbcClient jdbc) {
            this.jdbc = jdbc;
        }

        @Locked(value = "accounts/#{#id}", waitTime = "60s")
        @Transactional
        public void increment(int id) {
            int balance = jdbc.sql("select balance from accounts where id = ?")
                    .param(id)
                    .query(Integer.class)
                    .single();
            jdbc.sql("update accounts set balance = ? where id = ?")
                    .params(balance + 1, id)
                    .update();
        }

        @Locked("plain")
        public void locked(Runnable work) {
            work.run();
        }

        @Locked("own")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void inOwnTransaction(Runnable work) {
            work.run();
        }
    }

    private static ConfigurableApplicationContext start(
            Class<?> application,
            ApplicationContextInitializer<GenericApplicationContext> beans,
            String... properties) {
        return new SpringApplicationBuilder(application, Accounts.class)
                .web(WebApplicationType.NONE)
                .initializers(beans)
                .properties("spring.main.banner-mode=off", "spring.datasource.url=" + SERVER.jdbcUrl())
                .properties(properties)
                .run();
    }

    /** Removes the ticket in the transaction itself. The client cannot notice that, so only the server can refuse. */
    private static void writeAndLose(DataSource dataSource, Lease lease) {
        JdbcTemplate jdbc = new JdbcTemplate(dataSource);
        jdbc.update("update accounts set balance = 7");
        assertThat(jdbc.queryForObject(
                        "select quorate.delete_key(?)",
                        Integer.class,
                        lease.guard().key().toString()))
                .isOne();
    }

    private static void writeAndLose() {
        writeAndLose(APPLICATION.getBean(DataSource.class), lock(APPLICATION));
    }

    private static LockLease lock(ApplicationContext context) {
        return context.getBean(CurrentLease.class).lock();
    }

    private static void assertFenced(Runnable call) {
        assertThatThrownBy(call::run).isInstanceOf(OwnershipLostException.class);
        assertThat(balance()).isEqualTo("0");
    }

    private static String balance() {
        return SERVER.query("select balance from accounts");
    }

    @AfterAll
    static void stopBeforeTheServer() {
        APPLICATION.close();
    }

    @BeforeEach
    void createAccount() {
        SERVER.query("drop table if exists accounts; create table accounts as select 1 as id, 0 as balance");
    }

    @Test
    void noIncrementIsLostOnPostgres() throws Exception {
        incrementFromTwoInstances(context -> {});
    }

    @Test
    @Full
    void noIncrementIsLostOnZooKeeper() throws Exception {
        try (TestingServer zooKeeper = new TestingServer()) {
            incrementFromTwoInstances(
                    context -> {}, "quorate.uri=zookeeper://" + zooKeeper.getConnectString() + "/bank");
        }
    }

    @Test
    @Full
    void noIncrementIsLostOnAnEmbeddedQuorum() throws Exception {
        try (TestEnsemble quorum = TestEnsemble.start(3)) {
            incrementFromTwoInstances(context -> context.registerBean(Backend.class, quorum.ensemble()::backend));
        }
    }

    /** Half of the calls run in a transaction of the caller. */
    private static void incrementFromTwoInstances(
            ApplicationContextInitializer<GenericApplicationContext> beans, String... properties) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try (var first = start(Jdbc.class, beans, properties);
                var second = start(Jdbc.class, beans, properties)) {
            List<Future<?>> calls = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                for (ApplicationContext instance : List.of(first, second)) {
                    Accounts bean = instance.getBean(Accounts.class);
                    calls.add(threads.submit(() -> bean.increment(1)));
                    calls.add(threads.submit(() -> instance.getBean(TransactionTemplate.class)
                            .executeWithoutResult(status -> bean.increment(1))));
                }
            }
            for (Future<?> call : calls) {
                call.get();
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(balance()).isEqualTo("200");
    }

    @Test
    void lockLastsUntilTheCallersTransactionEnds() {
        for (boolean commits : List.of(true, false)) {
            List<Lease> leases = new ArrayList<>();
            transaction.executeWithoutResult(status -> {
                accounts.locked(() -> leases.add(lock(APPLICATION)));
                accounts.locked(() -> leases.add(lock(APPLICATION)));
                accounts.inOwnTransaction(() -> leases.add(lock(APPLICATION)));
                assertThat(leases).extracting(Lease::isHeld).containsExactly(true, true, false);
                if (!commits) {
                    status.setRollbackOnly();
                }
            });
            assertThat(leases).noneMatch(Lease::isHeld);
        }
    }

    @Test
    void everyTransactionUnderALockIsFenced() {
        Runnable work = AnnotatedTransactionsTest::writeAndLose;
        // After one commit, the fence knows the database of the pool.
        accounts.inOwnTransaction(() -> {});
        assertFenced(() -> accounts.locked(() -> accounts.inOwnTransaction(work)));
        assertFenced(() -> accounts.inOwnTransaction(work));
        assertFenced(() -> transaction.executeWithoutResult(status -> accounts.locked(work)));
        assertFenced(() -> transaction.executeWithoutResult(status -> accounts.inOwnTransaction(work)));
        assertFenced(() -> accounts.locked(() -> transaction.executeWithoutResult(status -> work.run())));
        assertFenced(() -> accounts.locked(() -> {
            Lease outer = lock(APPLICATION);
            accounts.inOwnTransaction(() -> writeAndLose(APPLICATION.getBean(DataSource.class), outer));
        }));
    }

    @Test
    void readOnlyTransactionNeedsNoFence() {
        TransactionTemplate reading = new TransactionTemplate(APPLICATION.getBean(PlatformTransactionManager.class));
        reading.setReadOnly(true);
        accounts.locked(() -> reading.executeWithoutResult(
                status -> APPLICATION.getBean(JdbcTemplate.class).execute("select 1")));
    }

    @Test
    void transactionThatTheServerHoldsReadOnlyNeedsNoFence() {
        JdbcTemplate jdbc = APPLICATION.getBean(JdbcTemplate.class);
        // After one commit, the fence knows the database of the pool.
        accounts.inOwnTransaction(() -> {});
        accounts.inOwnTransaction(() -> jdbc.execute("set transaction read only; select 1"));

        SERVER.administer("create role reader login; alter role reader set default_transaction_read_only = on");
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(SERVER.jdbcUrl());
            pool.setReadOnly(true);
            for (DataSource reading : List.of(pool, PostgresServer.dataSource(SERVER.port(), "shop", "reader"))) {
                accounts.locked(() -> templateOf(reading)
                        .executeWithoutResult(status -> new JdbcTemplate(reading).execute("select 1")));
            }
        }
    }

    @Test
    void transactionThatBecomesReadOnlyAfterAWriteDoesNotCommit() {
        assertThatThrownBy(() -> accounts.inOwnTransaction(() -> {
                    writeAndLose();
                    APPLICATION.getBean(JdbcTemplate.class).execute("set transaction read only");
                }))
                .isInstanceOf(RuntimeException.class);

        assertThat(balance()).isEqualTo("0");
    }

    @Test
    void secondDataSourceIsProtectedInEachDatabase() {
        DataSource same = SERVER.dataSource();
        assertFenced(() -> accounts.locked(
                () -> templateOf(same).executeWithoutResult(status -> writeAndLose(same, lock(APPLICATION)))));

        SERVER.administer("create database archive owner " + PostgresServer.USER);
        DataSource other = PostgresServer.dataSource(SERVER.port(), "archive", PostgresServer.USER);
        JdbcTemplate archive = new JdbcTemplate(other);
        accounts.locked(() ->
                templateOf(other).executeWithoutResult(status -> archive.execute("create table accounts as select 5")));
        assertThatThrownBy(() -> accounts.locked(() -> templateOf(other).executeWithoutResult(status -> {
                    archive.update("delete from accounts");
                    lock(APPLICATION).close();
                })))
                .isInstanceOf(OwnershipLostException.class);
        assertThat(archive.queryForObject("select * from accounts", Integer.class))
                .isEqualTo(5);
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void managerThatCannotBeFencedIsReportedOnce(CapturedOutput log) {
        Map<String, TransactionTemplate> reasons = Map.of(
                "the manager exposes no JDBC connection", templateOf(new AsyncMethodsTest.Commits()),
                "is not PostgreSQL, MySQL or MariaDB", templateOf(new DriverManagerDataSource("jdbc:h2:mem:")));
        reasons.forEach((reason, template) -> {
            for (int i = 0; i < 2; i++) {
                accounts.locked(() -> template.executeWithoutResult(status -> {}));
                assertThat(log).containsOnlyOnce(reason);
            }
        });
    }

    private static TransactionTemplate templateOf(DataSource dataSource) {
        return templateOf(new DataSourceTransactionManager(dataSource));
    }

    private static TransactionTemplate templateOf(PlatformTransactionManager manager) {
        return new TransactionTemplate(
                (PlatformTransactionManager) APPLICATION.getBeanFactory().initializeBean(manager, "second"));
    }

    @Test
    void otherDatabaseIsRefusedAboveReadCommitted() {
        TransactionTemplate h2 = templateOf(new DriverManagerDataSource("jdbc:h2:mem:"));
        h2.executeWithoutResult(status -> accounts.locked(() -> {}));
        h2.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);
        assertThatThrownBy(() -> h2.executeWithoutResult(status -> accounts.locked(() -> {})))
                .hasMessageContainingAll("Accounts.locked", "above READ COMMITTED");
    }
}
