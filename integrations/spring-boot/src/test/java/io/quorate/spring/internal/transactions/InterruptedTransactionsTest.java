package io.quorate.spring.internal.transactions;

import static io.quorate.spring.internal.annotations.BareApplication.LIMIT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.SessionId;
import io.quorate.job.JobRun;
import io.quorate.lease.Lease;
import io.quorate.spi.Session;
import io.quorate.spring.ClusterScheduled;
import io.quorate.spring.CurrentLease;
import io.quorate.spring.LeaderOnly;
import io.quorate.spring.Locked;
import io.quorate.spring.TransactionFence;
import io.quorate.support.Full;
import io.quorate.support.NeedsPostgres;
import io.quorate.support.postgres.PostgresServer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The session ends while a task waits inside a transaction on PostgreSQL. Spring must not commit after the
 * {@code InterruptedException}, and the task must still stop. This also runs on virtual threads, where an interrupt
 * before the rollback would close the connection.
 */
@Full
@NeedsPostgres
final class InterruptedTransactionsTest {

    @AutoClose
    private static final PostgresServer SERVER = PostgresServer.start();

    @AutoClose
    private static final ConfigurableApplicationContext APPLICATION = start();

    enum Task {
        LEADER_ONLY,
        CLUSTER_SCHEDULED,
        LOCK_RUN
    }

    enum Call {
        TRANSACTIONAL,
        LOCKED_TRANSACTIONAL,
        FENCED_TRANSACTIONAL
    }

    interface Work {
        void run() throws InterruptedException;
    }

    static class Methods {
        private final BlockingQueue<Consumer<Lease>> jobs = new LinkedBlockingQueue<>();

        public void addJob(Consumer<Lease> job) {
            jobs.add(job);
        }

        @ClusterScheduled(name = "job", cron = "0 0 0 29 2 *", zone = "UTC")
        public void job(JobRun run) {
            jobs.remove().accept(run);
        }

        @LeaderOnly("batch")
        public void leaderOnly(Runnable work) {
            work.run();
        }

        @Transactional
        public void transactional(Work work) throws InterruptedException {
            work.run();
        }

        @Locked("order")
        @Transactional
        public void lockedTransactional(Work work) throws InterruptedException {
            work.run();
        }
    }

    private record Outcome(@Nullable Throwable failure, boolean isInterrupted) {}

    private final Quorate quorate = APPLICATION.getBean(Quorate.class);
    private final Methods methods = APPLICATION.getBean(Methods.class);
    private final CurrentLease current = APPLICATION.getBean(CurrentLease.class);
    private final CompletableFuture<Integer> connection = new CompletableFuture<>();
    private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();

    private static ConfigurableApplicationContext start() {
        SERVER.query("create table orders (id int)");
        return new SpringApplicationBuilder(PostgresTest.Application.class, Methods.class)
                .web(WebApplicationType.NONE)
                .properties("spring.main.banner-mode=off", "spring.datasource.url=" + SERVER.jdbcUrl())
                .run();
    }

    static List<Arguments> cells() {
        List<Arguments> cells = new ArrayList<>();
        for (Task task : Task.values()) {
            for (Call call : Call.values()) {
                cells.add(Arguments.of(task, call, false));
                // The client chooses the thread of a job.
                if (task != Task.CLUSTER_SCHEDULED) {
                    cells.add(Arguments.of(task, call, true));
                }
            }
        }
        return cells;
    }

    @ParameterizedTest(name = "{0} > {1}, virtual thread: {2}")
    @MethodSource("cells")
    void transactionRollsBackAndKeepsTheInterrupt(Task task, Call call, boolean isVirtual) throws Exception {
        start(task, isVirtual, lease -> report(() -> write(call, lease)));
        assertThat(connection).succeedsWithin(LIMIT);

        endSessionAndAwaitOutcome();

        boolean reportsLoss = call == Call.LOCKED_TRANSACTIONAL;
        assertThat(outcome.join().failure())
                .isInstanceOf(reportsLoss ? OwnershipLostException.class : InterruptedException.class);
        assertThat(outcome.join().isInterrupted()).as("the task is interrupted").isTrue();
        assertThat(SERVER.query("select count(*) from orders")).isEqualTo("0");
        await("the connection is open, and has no transaction")
                .atMost(LIMIT)
                .until(() -> SERVER.query("select state from pg_stat_activity where pid = " + connection.join())
                        .equals("idle"));
    }

    /** Each lease interrupts the thread by itself. An interrupt during the rollback can close the connection. */
    @ParameterizedTest(name = "{0}")
    @EnumSource(names = {"LEADER_ONLY", "LOCK_RUN"})
    void secondInterruptDuringTheRollbackOfAVirtualThreadLeavesNoTransaction(Task task) throws Exception {
        CompletableFuture<Boolean> rollback = new CompletableFuture<>();
        start(task, true, lease -> {
            Work work = () -> {
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void beforeCompletion() {
                        rollback.complete(true);
                        lossOf(lease).join();
                    }
                });
                insert();
                new CountDownLatch(1).await();
            };
            report(() -> methods.lockedTransactional(work));
        });
        assertThat(connection).succeedsWithin(LIMIT);
        quorate.admin().evict(quorate.lock("order").view().holder().orElseThrow());
        assertThat(rollback).succeedsWithin(LIMIT);

        endSessionAndAwaitOutcome();

        assertThat(outcome.join().failure()).isInstanceOf(OwnershipLostException.class);
        assertThat(outcome.join().isInterrupted()).as("the task is interrupted").isTrue();
        await("the transaction has ended")
                .atMost(LIMIT)
                .until(() -> SERVER.query(
                                "select count(xact_start) from pg_stat_activity where pid = " + connection.join())
                        .equals("0"));
        assertThat(SERVER.query("select count(*) from orders")).isEqualTo("0");
    }

    @Test
    void refusedCleanupDoesNotRepeatAnInterruptThatTheTaskHasReceived() throws InterruptedException {
        CountDownLatch hasBegun = new CountDownLatch(1);
        start(Task.LEADER_ONLY, false, lease -> {
            hasBegun.countDown();
            assertThat(catchThrowable(new CountDownLatch(1)::await)).isInstanceOf(InterruptedException.class);
            Throwable failure = catchThrowable(() -> methods.transactional(() -> {}));
            outcome.complete(new Outcome(failure, Thread.interrupted()));
        });
        hasBegun.await();

        endSessionAndAwaitOutcome();

        assertThat(outcome.join().failure()).isInstanceOf(OwnershipLostException.class);
        assertThat(outcome.join().isInterrupted()).as("the task is interrupted").isFalse();
    }

    private void report(Work work) {
        Throwable failure = catchThrowable(work::run);
        Throwable interrupt = catchThrowable(new CountDownLatch(1)::await);
        outcome.complete(new Outcome(failure, interrupt instanceof InterruptedException));
    }

    private void endSessionAndAwaitOutcome() {
        SessionId ended = requireNonNull(quorate.context().openSession()).id();
        quorate.admin().endSessionAsync(ended);

        assertThat(outcome).succeedsWithin(LIMIT);
        await("the next cell can begin").atMost(LIMIT).until(() -> {
            Session session = quorate.context().openSession();
            return session != null && !session.id().equals(ended) && current.leads("batch");
        });
    }

    private void start(Task task, boolean isVirtual, Consumer<Lease> body) throws InterruptedException {
        SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor();
        threads.setVirtualThreads(isVirtual);
        switch (task) {
            case LEADER_ONLY -> threads.execute(() -> methods.leaderOnly(() -> body.accept(current.leadership())));
            case LOCK_RUN ->
                threads.submitCompletable(() -> quorate.lock("batch").tryRun(body::accept));
            case CLUSTER_SCHEDULED -> {
                methods.addJob(body);
                quorate.job("job").runNow();
            }
        }
    }

    private void write(Call call, Lease lease) throws InterruptedException {
        Work work = () -> {
            if (call == Call.FENCED_TRANSACTIONAL) {
                APPLICATION.getBean(TransactionFence.class).protect(lease);
            }
            List<Lease> held = call == Call.LOCKED_TRANSACTIONAL ? List.of(lease, current.lock()) : List.of(lease);
            insert();
            // Each lease sends its interrupt before the rollback, so only a repeated one could close the connection.
            held.forEach(each -> lossOf(each).join());
            new CountDownLatch(1).await();
        };
        if (call == Call.LOCKED_TRANSACTIONAL) {
            methods.lockedTransactional(work);
        } else {
            methods.transactional(work);
        }
    }

    private void insert() {
        connection.complete(APPLICATION
                .getBean(JdbcClient.class)
                .sql("insert into orders values (1) returning pg_backend_pid()")
                .query(Integer.class)
                .single());
    }

    /** Completes after the loss has interrupted the lease's thread, because callbacks run in their order. */
    private static CompletableFuture<Lease.LossCause> lossOf(Lease lease) {
        CompletableFuture<Lease.LossCause> loss = new CompletableFuture<>();
        lease.onLost(loss::complete);
        return loss;
    }
}
