package io.quorate.spring.internal.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.spring.Locked;
import io.quorate.support.Full;
import io.quorate.support.Seeds;
import io.quorate.support.postgres.PostgresServer;
import jakarta.persistence.EntityManagerFactory;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/**
 * Runs generated requests twice, with Quorate's locks and with a lock inside the JVM. Both runs must read the same
 * values, use as many statements and connections, end alike, and leave the same rows.
 *
 * <p>No difference is intended.
 *
 * <p>{@code -Drequests=10000} sets the number of requests, and {@code QUORATE_SEED} the first seed.
 */
@Full
final class JpaDifferentialTest {

    static class Control {
        @Transactional
        public void transaction(Runnable body) {
            body.run();
        }

        public synchronized void locked(int name, Runnable body) {
            body.run();
        }

        @Transactional
        public synchronized void lockedTransaction(int name, Runnable body) {
            body.run();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public synchronized void lockedNewTransaction(int name, Runnable body) {
            body.run();
        }
    }

    static class Locks {
        @Locked("rows/#{#name}")
        public void locked(int name, Runnable body) {
            body.run();
        }

        @Locked("rows/#{#name}")
        @Transactional
        public void lockedTransaction(int name, Runnable body) {
            body.run();
        }

        @Locked("rows/#{#name}")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void lockedNewTransaction(int name, Runnable body) {
            body.run();
        }
    }

    static ConfigurableApplicationContext start(PostgresServer server) {
        return new SpringApplicationBuilder(AnnotatedTransactionsTest.Jpa.class, Control.class, Locks.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.main.banner-mode=off",
                        "spring.jpa.hibernate.ddl-auto=create",
                        "spring.jpa.properties.hibernate.generate_statistics=true",
                        "spring.jpa.properties.hibernate.session.events.log=false",
                        "spring.datasource.url=" + server.jdbcUrl())
                .run();
    }

    @Test
    @Timeout(3_600)
    void requestEndsAsWithALockInsideTheJvm() throws Exception {
        // One thread plays all roles, so a statement that waits for a row would wait forever.
        try (PostgresServer server = PostgresServer.start("lock_timeout=10ms");
                ConfigurableApplicationContext application = start(server);
                Connection connection = server.dataSource().getConnection()) {
            EntityManagerFactory factory = application.getBean(EntityManagerFactory.class);
            JdbcTemplate rival = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
            Map<String, Integer> outcomes = new TreeMap<>();
            int requests = Integer.getInteger("requests", Seeds.count(1_600));
            for (long seed = Seeds.first(); seed < Seeds.first() + requests; seed++) {
                JpaRequest request = JpaRequest.generate(seed);
                JpaRun run = new JpaRun(factory, rival, withQuorate(application)).execute(request);
                JpaRun control = new JpaRun(factory, rival, withJvmLock(application)).execute(request);
                assertThat(List.of(run.outcome, run.trace, run.rows))
                        .as("seed %d, %s", seed, request)
                        .isEqualTo(List.of(control.outcome, control.trace, control.rows));
                outcomes.merge(run.outcome, 1, Integer::sum);
            }
            System.out.println(outcomes);
            assertThat(outcomes).containsKeys("success", "ObjectOptimisticLockingFailureException");
        }
    }

    private static JpaRun.Blocks withJvmLock(ConfigurableApplicationContext application) {
        Control control = application.getBean(Control.class);
        return (action, name, body) -> {
            switch (action) {
                case TRANSACTION -> control.transaction(body);
                case LOCKED_TRANSACTION -> control.lockedTransaction(name, body);
                case LOCKED_NEW_TRANSACTION -> control.lockedNewTransaction(name, body);
                default -> control.locked(name, body);
            }
        };
    }

    private static JpaRun.Blocks withQuorate(ConfigurableApplicationContext application) {
        Locks locks = application.getBean(Locks.class);
        return (action, name, body) -> {
            switch (action) {
                case TRANSACTION -> application.getBean(Control.class).transaction(body);
                case LOCKED_TRANSACTION -> locks.lockedTransaction(name, body);
                case LOCKED_NEW_TRANSACTION -> locks.lockedNewTransaction(name, body);
                case LOCKED -> locks.locked(name, body);
                default -> byHand(application.getBean(Quorate.class), name, body);
            }
        };
    }

    private static void byHand(Quorate quorate, int name, Runnable body) {
        try {
            quorate.lock("rows/" + name).run(lease -> body.run());
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }
}
