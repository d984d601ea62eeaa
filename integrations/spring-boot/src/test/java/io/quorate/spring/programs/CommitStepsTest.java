package io.quorate.spring.programs;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.spring.TransactionFence;
import io.quorate.support.Gate;
import io.quorate.support.postgres.PostgresServer;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.hibernate.FlushMode;
import org.hibernate.Session;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.TransactionTemplate;

/** The flush and the statements that the starter adds to a commit. */
@Gate
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class CommitStepsTest {

    private final PostgresServer server = PostgresServer.start("track_functions = all");
    private final Database database = new Database(server.jdbcUrl());
    private final Instance instance = new Instance(database, database).started(server.uri(), application -> {});

    /** On another backend, the starter flushes before its check. */
    private final Instance embedded = new Instance(database, database).started("embedded:", application -> {});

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
