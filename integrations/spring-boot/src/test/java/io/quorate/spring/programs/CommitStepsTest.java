package io.quorate.spring.programs;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.spi.Backends;
import io.quorate.spring.TransactionFence;
import io.quorate.support.Gate;
import io.quorate.support.postgres.PostgresServer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.hibernate.FlushMode;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.stat.Statistics;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The flush and the statements that the starter adds to a commit. */
@Gate
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class CommitStepsTest {

    private final PostgresServer server = PostgresServer.start("track_functions = all");
    private final Database database = new Database(server.jdbcUrl());
    private final Instance instance =
            new Instance(database, database).started(Backends.create(server.uri()), application -> {});

    /** On another backend, the starter flushes before its check. */
    private final Instance embedded =
            new Instance(database, database).started(Backends.create("embedded:"), application -> {});

    private final TransactionTemplate jpa = new TransactionTemplate(embedded.jpa);
    private final AtomicInteger rows = new AtomicInteger();

    @AfterAll
    void stop() {
        instance.close();
        embedded.close();
        database.close();
        server.close();
    }

    private int newRow() {
        database.insert(rows.incrementAndGet());
        return rows.get();
    }

    private void locked(Runnable code) {
        LeaseForm.RUN.around(embedded.application, "a", (ticket, lease) -> code.run());
    }

    @Test
    void sessionWithAManualFlushIsNotFlushed() {
        int row = newRow();
        locked(() -> jpa.executeWithoutResult(status -> {
            database.entities.unwrap(Session.class).setHibernateFlushMode(FlushMode.MANUAL);
            database.incrementWithJpa(row, () -> {});
        }));

        assertThat(database.amount(row)).isZero();
    }

    @Test
    void transactionIsFlushedOnce() {
        int row = newRow();
        Statistics statistics = database.factory.unwrap(SessionFactory.class).getStatistics();
        statistics.setStatisticsEnabled(true);
        statistics.clear();

        locked(() -> jpa.executeWithoutResult(status -> database.incrementWithJpa(row, () -> {})));

        assertThat(statistics.getFlushCount()).isOne();
        assertThat(database.amount(row)).isOne();
    }

    /** Spring commits these writes when it resets the connection, so the kept lock must last until then. */
    @Test
    void writeOfACallbackIsVisibleBeforeTheRelease() {
        int row = newRow();
        List<Integer> seenAfterRelease = new ArrayList<>();
        new TransactionTemplate(instance.jdbc).executeWithoutResult(status -> {
            LeaseForm.LOCKED.around(instance.application, "a", (ticket, lease) -> {});
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    database.increment(row);
                }

                @Override
                public void afterCompletion(int outcome) {
                    seenAfterRelease.add(Conditions.elsewhere(
                            () -> instance.quorate().lock("a").call(lease -> database.amount(row))));
                }
            });
        });

        assertThat(seenAfterRelease).containsExactly(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void listenerAfterTheCommitKeepsItsSettingsAndOutcome(boolean isAutoCommit) {
        int row = newRow();
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(server.jdbcUrl());
            pool.setAutoCommit(isAutoCommit);
            JdbcTemplate jdbc = new JdbcTemplate(pool);
            JdbcTransactionManager manager = new JdbcTransactionManager(pool);
            instance.application.getBeanFactory().initializeBean(manager, "third");
            List<Object> tenants = new ArrayList<>();

            new TransactionTemplate(manager)
                    .executeWithoutResult(status -> Script.afterCompletion(() -> {
                        jdbc.execute("set local app.tenant = 'ana'; update counters set amount = 1 where id = " + row);
                        LeaseForm.RUN.around(instance.application, "a", (ticket, lease) -> {});
                        tenants.addAll(jdbc.queryForList("show app.tenant", String.class));
                    }));

            assertThat(tenants).containsExactly("ana");
            assertThat(database.amount(row)).isEqualTo(isAutoCommit ? 1 : 0);
        }
    }

    @Test
    void failedFlushThrowsWhatTheCommitWould() {
        int row = newRow();
        Runnable invalid = () -> jpa.executeWithoutResult(status -> database.incrementWithJpa(row, () -> {
            throw new UnsupportedOperationException("invalid");
        }));
        Runnable duplicate = () -> jpa.executeWithoutResult(status -> {
            Database.Counter again = new Database.Counter();
            again.id = row;
            database.entities.persist(again);
        });

        for (Runnable program : List.of(invalid, duplicate)) {
            assertThat(classesOf(catchThrowable(() -> locked(program))))
                    .isEqualTo(classesOf(catchThrowable(program::run)));
        }
        assertThatThrownBy(() -> locked(invalid)).isInstanceOf(TransactionSystemException.class);
        assertThat(database.pool.getHikariPoolMXBean().getActiveConnections()).isZero();
    }

    private static List<String> classesOf(Throwable failure) {
        return Stream.iterate(failure, each -> each != null, Throwable::getCause)
                .map(each -> each.getClass().getName())
                .toList();
    }

    @Test
    void oneCallFencesAllLeasesThatProtectHasNotCovered() {
        TransactionFence fence = instance.application.getBean(TransactionFence.class);
        Runnable threeLocks = () -> List.of("b", "c", "d")
                .forEach(name -> LeaseForm.RUN.around(instance.application, name, (ticket, lease) -> {}));

        LeaseForm.RUN.around(
                instance.application,
                "a",
                (ticket, lease) -> assertThat(callsOfProtect(threeLocks)).isOne());
        // The explicit fence makes one call at once, and another one before the commit.
        LeaseForm.RUN.around(
                instance.application,
                "a",
                (ticket, lease) -> assertThat(callsOfProtect(() -> fence.protect(requireNonNull(lease))))
                        .isEqualTo(2));
    }

    /** The server's counter includes earlier transactions of the connection. */
    private int callsOfProtect(Runnable work) {
        String count = "select coalesce(sum(calls), 0) from pg_stat_xact_user_functions where funcname = 'protect'";
        AtomicInteger calls = new AtomicInteger();
        instance.observer = new TransactionExecutionListener() {
            @Override
            public void beforeCommit(TransactionExecution transaction) {
                calls.addAndGet(database.jdbc.queryForList(count, Integer.class).get(0));
            }
        };
        new TransactionTemplate(instance.jdbc).executeWithoutResult(status -> {
            calls.set(-database.jdbc.queryForList(count, Integer.class).get(0));
            work.run();
        });
        instance.observer = new TransactionExecutionListener() {};
        return calls.get();
    }
}
