package io.quorate.testing.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.config.ConfigUpdate;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.LockLease;
import io.quorate.postgres.PostgresFence;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spring.Locked;
import io.quorate.spring.autoconfigure.QuorateAutoConfiguration;
import io.quorate.support.Full;
import io.quorate.support.postgres.PostgresServer;
import io.quorate.testing.junit.EveryFault;
import io.quorate.testing.junit.Fault;
import io.quorate.testing.junit.Faults;
import io.quorate.testing.junit.Sweep;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

@SpringBootTest(
        classes = PostgresTest.Shop.class,
        webEnvironment = SpringBootTest.WebEnvironment.NONE,
        properties = "quorate.postgres.schema=locks")
@AutoConfigureQuorate
@DirtiesContext
@Full
final class PostgresTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final PostgresServer SERVER = PostgresServer.start();

    @EnableTransactionManagement
    @ImportAutoConfiguration(QuorateAutoConfiguration.class)
    @Import(Invoices.class)
    static class Shop {

        @Bean
        DataSource dataSource(@Value("${spring.datasource.url:jdbc:postgresql://127.0.0.1:1/production}") String url) {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(url);
            pool.setUsername(PostgresServer.USER);
            pool.setPassword(SERVER.dataSource().getPassword());
            return pool;
        }

        @Bean
        JdbcTransactionManager transactionManager(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }

        @Bean
        LeaderLatch billing(Quorate quorate) {
            return quorate.leaderLatch("billing");
        }
    }

    static class Invoices {

        private final JdbcTemplate jdbc;

        Invoices(DataSource dataSource) {
            this.jdbc = new JdbcTemplate(dataSource);
        }

        @Locked("invoices")
        @Transactional
        public void create() {
            jdbc.update("insert into invoices select coalesce(max(number), 0) + 1 from invoices");
        }
    }

    @Autowired
    private ApplicationContext context;

    @Autowired
    private Quorate quorate;

    @DynamicPropertySource
    static void database(DynamicPropertyRegistry properties) {
        properties.add("spring.datasource.url", SERVER::jdbcUrl);
    }

    @BeforeAll
    static void createTable() {
        new JdbcTemplate(SERVER.dataSource()).execute("create table invoices (number int)");
    }

    @AfterAll
    static void stopServer() {
        SERVER.close();
    }

    private ConfigurableApplicationContext startOther(String... arguments) {
        return new SpringApplicationBuilder(Shop.class)
                .web(WebApplicationType.NONE)
                .initializers(new SameEnsemble(context))
                .run(arguments);
    }

    @RepeatedTest(2)
    void staleCommitIsRefused(Faults faults, @Autowired JdbcTransactionManager manager) {
        new JdbcTemplate(SERVER.dataSource()).update("delete from invoices");
        List<TransactionExecutionListener> usual = List.copyOf(manager.getTransactionExecutionListeners());
        try (ConfigurableApplicationContext other = startOther()) {
            // Runs after the client's last check, so that only the database can refuse the commit.
            manager.addListener(new TransactionExecutionListener() {
                @Override
                public void beforeCommit(TransactionExecution transaction) {
                    // The loss interrupts this thread, so the other instance needs its own.
                    Runnable takeOver = () -> {
                        faults.expire(quorate);
                        other.getBean(Invoices.class).create();
                    };
                    CompletableFuture.runAsync(takeOver, task -> new Thread(task).start())
                            .join();
                }
            });

            Throwable failure = catchThrowable(context.getBean(Invoices.class)::create);

            assertThat(SERVER.query("select string_agg(number::text, ',') from invoices"))
                    .isEqualTo("1");
            assertThat(failure).isInstanceOf(OwnershipLostException.class);
            assertThat(failure.getSuppressed()).anyMatch(PostgresFence::isRefusal);
        } finally {
            manager.setTransactionExecutionListeners(new CopyOnWriteArrayList<>(usual));
        }
    }

    @EveryFault
    void fenceHoldsAtEveryStep(Sweep sweep) {
        JdbcTemplate jdbc = new JdbcTemplate(SERVER.dataSource());
        jdbc.update("delete from invoices");
        try (ConfigurableApplicationContext other = startOther()) {
            sweep.add("ana", quorate, () -> createWithAMark(context));
            sweep.add("ben", other.getBean(Quorate.class), () -> createWithAMark(other));
            sweep.run();
        }

        assertThat(jdbc.queryForList("select number from invoices", Integer.class))
                .isNotEmpty()
                .doesNotHaveDuplicates();
    }

    private static void createWithAMark(ApplicationContext instance) {
        var listeners = instance.getBean(JdbcTransactionManager.class).getTransactionExecutionListeners();
        TransactionExecutionListener mark = new TransactionExecutionListener() {
            @Override
            public void beforeCommit(TransactionExecution transaction) {
                Sweep.mark(instance.getBean(Quorate.class), "commit");
            }
        };
        listeners.add(mark);
        try {
            instance.getBean(Invoices.class).create();
        } finally {
            listeners.remove(mark);
        }
    }

    @RepeatedTest(2)
    void expireReturnsAfterTheClientHasNoticed(Faults faults, @Autowired LeaderLatch latch) throws Exception {
        var term = latch.await(LIMIT);
        LockLease lease = quorate.lock("report").acquire();

        faults.expire(quorate);

        assertThat(lease.isHeld()).isFalse();
        assertThat(term.isHeld()).isFalse();
    }

    @Test
    void expireReturnsAfterTheRivalLeads(Faults faults) throws Exception {
        try (ConfigurableApplicationContext other = startOther()) {
            for (int round = 0; round < 20; round++) {
                try (LeaderLatch first = quorate.leaderLatch("billing-" + round);
                        LeaderLatch rival = other.getBean(Quorate.class).leaderLatch("billing-" + round)) {
                    first.start();
                    first.await(LIMIT);
                    rival.start();

                    faults.expire(quorate);

                    assertThat(rival.hasLeadership()).as("round %d", round).isTrue();
                }
            }
        }
    }

    @Test
    void cutClientSendsNothingUntilItIsHealed(Faults faults) throws Exception {
        Session session = quorate.context().session().get();
        Fault cut = faults.cut(quorate);
        assertThat(session.state()).isEqualTo(SessionState.SUSPENDED);
        faults.expire(quorate);
        assertThat(session.state()).isEqualTo(SessionState.SUSPENDED);

        cut.heal();

        await().atMost(LIMIT).until(() -> session.state() == SessionState.EXPIRED);
    }

    @Test
    void pausedClientLosesItsLock(Faults faults) throws Exception {
        try (ConfigurableApplicationContext other = startOther("--quorate.session-timeout=1s")) {
            Quorate holder = other.getBean(Quorate.class);
            LockLease lease = holder.lock("report").acquire();
            Fault pause = faults.pause(holder);
            try (pause) {
                assertThat(quorate.lock("report").tryAcquire(LIMIT)).isPresent();
                assertThat(lease.isHeld()).isFalse();
            }
        }
    }

    @Test
    void writeWhoseReplyIsLostHappensOnce(Faults faults) throws Exception {
        List<SessionState> states = new CopyOnWriteArrayList<>();
        quorate.context().session().get().onState(states::add);
        faults.loseReplyAfterCommit(quorate);

        assertThat(quorate.atomicLong("visits").addAndGet(1)).isOne();

        assertThat(states).containsExactly(SessionState.SUSPENDED, SessionState.CONNECTED);
    }

    @Test
    void importReadsTheNamespaceOfTheTest() throws InterruptedException {
        // An import of the first instance would find this URI, and not connect.
        assertThat(context.getEnvironment().getProperty("quorate.uri")).isEqualTo("embedded:");
        quorate.configPublisher("shop").publish(ConfigUpdate.create().set("discount", "5"));

        try (ConfigurableApplicationContext other = startOther("--spring.config.import=quorate:shop?prefix=shop")) {
            assertThat(other.getEnvironment().getProperty("shop.discount")).isEqualTo("5");
        }
    }

    @Test
    void faultOfAMemberIsRefused(Faults faults) {
        assertThatThrownBy(faults::killLeader)
                .isInstanceOf(UnsupportedOperationException.class)
                .hasMessageContaining("quorate.uri=embedded:");
    }

    @RepeatedTest(3)
    void resetClearsOnlyTheStateOfTheTest(RepetitionInfo repetition) throws Exception {
        assertThat(quorate.atomicLong("visits").addAndGet(1)).isOne();
        assertThat(quorate.lock("left").tryAcquire()).isPresent();
        assertThat(quorate.circuitBreaker("bank").state()).isEqualTo(CircuitBreaker.State.CLOSED);
        quorate.circuitBreaker("bank").transitionTo(CircuitBreaker.State.OPEN);
        try (Quorate foreign = Quorate.open(SERVER.uri() + "?schema=locks")) {
            assertThat(foreign.atomicLong("visits").addAndGet(1)).isEqualTo(repetition.getCurrentRepetition());
        }
    }
}
