package io.quorate.spring.internal.transactions;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.LockBusyException;
import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.lease.Contended;
import io.quorate.lease.Lease;
import io.quorate.lease.LockLease;
import io.quorate.lease.TicketLease;
import io.quorate.lock.DistributedLock;
import io.quorate.lock.DistributedReadWriteLock;
import io.quorate.spring.TransactionFence;
import io.quorate.spring.internal.transactions.AnnotatedTransactionsTest.Accounts;
import io.quorate.support.Full;
import io.quorate.support.Gate;
import io.quorate.support.postgres.PostgresServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.Lock;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ReflectionUtils;

/** Locks that the application's own code takes inside a transaction on PostgreSQL. */
@Gate
final class LocksInTransactionsTest {

    @AutoClose
    private static final PostgresServer SERVER = PostgresServer.start();

    private static final ConfigurableApplicationContext APPLICATION = start(AnnotatedTransactionsTest.Jdbc.class);

    private final Quorate quorate = APPLICATION.getBean(Quorate.class);
    private final JdbcTemplate jdbc = APPLICATION.getBean(JdbcTemplate.class);
    private final DistributedLock lock = quorate.lock("x");

    @AutoClose("shutdownNow")
    private final ExecutorService threads = Executors.newFixedThreadPool(4);

    private static ConfigurableApplicationContext start(Class<?> application, String... properties) {
        return new SpringApplicationBuilder(application, Accounts.class)
                .web(WebApplicationType.NONE)
                .properties("spring.main.banner-mode=off", "spring.datasource.url=" + SERVER.jdbcUrl())
                .properties("quorate.warn-of-stale-entities=false")
                .properties(properties)
                .run();
    }

    @AfterAll
    static void stopBeforeTheServer() {
        APPLICATION.close();
    }

    @BeforeEach
    void createAccount() {
        jdbc.execute("drop table if exists accounts; create table accounts as select 1 as id, 0 as balance");
    }

    @AfterEach
    void everyLockIsFreed() {
        await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(10)).until(() -> tickets() == 0);
    }

    private int tickets() {
        return number("select count(*) from quorate.entries where owner is not null and key like '%locks/%'");
    }

    private int number(String query) {
        return requireNonNull(jdbc.queryForObject(query, Integer.class));
    }

    private int balance() {
        return number("select balance from accounts");
    }

    private void increment() {
        jdbc.update("update accounts set balance = ?", balance() + 1);
    }

    /** Removes the ticket in the transaction itself. The client cannot notice that, so only the server can refuse. */
    private void loseInTheServer() {
        assertThat(number("select quorate.delete_key(key) from quorate.entries"
                        + " where owner is not null and key like '%locks/x/%'"))
                .isOne();
    }

    private static boolean isTaken(Contended queue) throws InterruptedException {
        return !queue.view().all().isEmpty();
    }

    private static TransactionTemplate template(Propagation propagation) {
        TransactionTemplate template = new TransactionTemplate(APPLICATION.getBean(PlatformTransactionManager.class));
        template.setPropagationBehavior(propagation.value());
        return template;
    }

    private static void in(TransactionTemplate template, Executable work) {
        template.executeWithoutResult(status -> {
            try {
                work.execute();
            } catch (Throwable e) {
                ReflectionUtils.rethrowRuntimeException(e);
            }
        });
    }

    private static void inTransaction(Executable work) {
        in(template(Propagation.REQUIRED), work);
    }

    @ParameterizedTest
    @EnumSource
    void lockLastsUntilTheCommitOrTheRollback(LockForm form) throws InterruptedException {
        Contended queue = form.queue(quorate, "x");
        Executable twice = () -> {
            form.around(quorate, "x", this::increment);
            form.around(quorate, "x", this::increment);
            assertThat(queue.view().all()).hasSize(1);
        };

        inTransaction(twice);
        assertThat(isTaken(queue)).isFalse();
        assertThatThrownBy(() -> inTransaction(() -> {
                    twice.execute();
                    throw new IllegalStateException("declined");
                }))
                .hasMessage("declined");

        assertThat(isTaken(queue)).isFalse();
        assertThat(balance()).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource
    void olderSnapshotIsRefusedBeforeTheTask(LockForm form) {
        TransactionTemplate strict = template(Propagation.REQUIRED);
        strict.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ);

        in(strict, () -> {
            form.around(quorate, "x", this::increment);
            form.around(quorate, "x", this::increment);
        });
        form.around(quorate, "x", () -> in(strict, () -> increment()));
        assertThatThrownBy(() -> in(strict, () -> {
                    balance();
                    form.around(quorate, "x", Assertions::fail);
                }))
                .isInstanceOf(ConcurrencyFailureException.class)
                .hasMessageContainingAll("x", "READ_COMMITTED", "NOT_SUPPORTED");

        assertThat(balance()).isEqualTo(3);
    }

    @Test
    void formsFollowEachOtherOnOneLock() {
        inTransaction(() -> {
            for (LockForm form : LockForm.values()) {
                form.around(quorate, "plain", this::increment);
            }
            quorate.lock("plain").tryAcquire().orElseThrow().close();
            APPLICATION.getBean(Accounts.class).locked(this::increment);
            LockForm.RUN.around(quorate, "plain", this::increment);
        });

        assertThat(balance()).isEqualTo(LockForm.values().length + 2);
    }

    @ParameterizedTest
    @EnumSource(names = {"RUN", "ACQUIRE", "JAVA_LOCK"})
    void scopeThatCannotWriteKeepsNoLock(LockForm form) {
        Executable releasesAtOnce = () -> {
            form.around(quorate, "x", () -> {});
            assertThat(isTaken(lock)).isFalse();
        };
        TransactionTemplate reading = template(Propagation.REQUIRES_NEW);
        reading.setReadOnly(true);

        in(reading, releasesAtOnce);
        in(template(Propagation.SUPPORTS), releasesAtOnce);
        inTransaction(() -> {
            form.around(quorate, "other", () -> {});
            in(reading, releasesAtOnce);
            in(template(Propagation.NOT_SUPPORTED), releasesAtOnce);
            in(template(Propagation.NOT_SUPPORTED), () -> form.around(quorate, "other", () -> {}));
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    Assertions.assertDoesNotThrow(releasesAtOnce);
                }
            });
        });
    }

    @Test
    void readLocksAndSemaphoresAreNotKept() {
        inTransaction(() -> {
            quorate.readWriteLock("x").readLock().run(lease -> {});
            quorate.readWriteLock("x").readLock().acquire().close();
            quorate.semaphore("x", 1).run(lease -> {});

            assertThat(isTaken(quorate.readWriteLock("x"))).isFalse();
            assertThat(isTaken(quorate.semaphore("x", 1))).isFalse();
        });
    }

    @Test
    void openLeaseStillExcludesItsOwnThread() {
        inTransaction(() -> {
            for (int i = 0; i < 2; i++) {
                try (LockLease lease = lock.acquire()) {
                    assertThat(lock.tryAcquire()).isEmpty();
                    assertThat(lock.tryRun(inner -> {})).isFalse();
                    assertThat(lease.isHeld()).isTrue();
                }
            }
            lock.run(lease -> assertThat(lock.tryAcquire()).isEmpty());
            assertThat(threads.submit(() -> lock.tryRun(lease -> {})).get()).isFalse();
        });
    }

    @Test
    void leaseMayOutliveItsTransaction() throws InterruptedException {
        List<LockLease> leases = new ArrayList<>();
        inTransaction(() -> leases.add(lock.acquire()));
        assertThat(leases.get(0).isHeld()).isTrue();
        assertThat(lock.tryRun(lease -> {})).isFalse();
        leases.get(0).close();

        inTransaction(() -> {
            LockLease lease = lock.acquire();
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    lease.close();
                }
            });
            increment();
        });

        assertThat(isTaken(lock)).isFalse();
        assertThat(balance()).isOne();
    }

    /** Spring runs a {@code @TransactionalEventListener} in this way. It may hand its work to another thread. */
    @Test
    void listenerOfAnEarlierEventFindsTheLockFree() {
        List<Boolean> hasRun = new ArrayList<>();
        inTransaction(() -> {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    Future<Boolean> other = threads.submit(() -> lock.tryRun(lease -> {}));
                    hasRun.add(Assertions.assertDoesNotThrow(() -> other.get()));
                }
            });
            lock.run(lease -> increment());
        });

        assertThat(hasRun).containsExactly(true);
    }

    @Test
    void lockFromOutsideLastsIfItIsReleasedInside() throws Exception {
        LockLease lease = lock.acquire();
        threads.submit(() -> inTransaction(() -> {
                    lease.close();
                    assertThat(isTaken(lock)).isTrue();
                }))
                .get();

        Lock javaLock = lock.asJavaLock();
        assertThat(javaLock.tryLock()).isTrue();
        inTransaction(() -> {
            javaLock.unlock();
            assertThat(isTaken(lock)).isTrue();
        });
    }

    @Test
    void twoTransactionsThatKeepALockCannotBothEnterIt() {
        inTransaction(() -> {
            LockLease lease = lock.acquire();
            threads.submit(() -> inTransaction(() -> {
                        lease.close();
                        assertThat(lock.tryRun(inner -> {})).isFalse();
                    }))
                    .get();
            assertThat(lock.tryRun(inner -> {})).isTrue();
        });
    }

    @Test
    void lockFromOutsideOutlastsTheTransaction() throws InterruptedException {
        TransactionTemplate strict = template(Propagation.REQUIRED);
        strict.setIsolationLevel(TransactionDefinition.ISOLATION_SERIALIZABLE);

        lock.run(outer -> {
            in(strict, () -> {
                increment();
                lock.run(inner -> increment());
            });
            assertThat(outer.isHeld()).isTrue();
        });

        assertThat(balance()).isEqualTo(2);
    }

    @Test
    void closingAnEarlierLostLeaseFailsNoCommit() throws InterruptedException {
        LockLease lease = lock.acquire();
        ((TicketLease) lease).lose(Lease.LossCause.DEADLINE_PASSED);

        inTransaction(() -> {
            lease.close();
            increment();
        });

        assertThat(balance()).isOne();
    }

    @Test
    void downgradeAdmitsReadersAfterTheCommit() throws Exception {
        DistributedReadWriteLock catalog = quorate.readWriteLock("x");
        Callable<Boolean> otherReader = () -> catalog.readLock().tryRun(lease -> {});
        List<LockLease> reading = new ArrayList<>();

        inTransaction(() -> {
            reading.add(catalog.writeLock().acquire().downgrade());
            catalog.readLock().acquire().close();
            catalog.readLock().run(lease -> increment());
            assertThat(threads.submit(otherReader).get()).isFalse();
        });

        assertThat(threads.submit(otherReader).get()).isTrue();
        assertThat(catalog.writeLock().tryAcquire()).isEmpty();
        reading.get(0).close();
    }

    @ParameterizedTest
    @EnumSource(names = {"RUN", "ACQUIRE"})
    void newTransactionInsideTheTaskCommitsUnderTheLock(LockForm form) {
        TransactionTemplate inner = template(Propagation.REQUIRES_NEW);
        inTransaction(() -> {
            form.around(quorate, "x", () -> in(inner, this::increment));
            in(inner, () -> form.around(quorate, "x", this::increment));
            in(inner, () -> form.around(quorate, "y", this::increment));
            assertThat(isTaken(lock)).isTrue();
            assertThat(isTaken(quorate.lock("y"))).isFalse();

            form.around(
                    quorate,
                    "x",
                    () -> assertThatThrownBy(() -> in(inner, () -> {
                                increment();
                                loseInTheServer();
                            }))
                            .isInstanceOf(OwnershipLostException.class));
        });

        assertThat(balance()).isEqualTo(3);
    }

    @Test
    void rollbackToASavepointKeepsTheLockAndTheFence() {
        assertThatThrownBy(() -> inTransaction(() -> {
                    template(Propagation.NESTED).executeWithoutResult(status -> {
                        LockForm.RUN.around(quorate, "x", this::increment);
                        status.setRollbackOnly();
                    });
                    assertThat(isTaken(lock)).isTrue();
                    lock.run(lease -> increment());
                    loseInTheServer();
                }))
                .isInstanceOf(OwnershipLostException.class);

        assertThat(balance()).isZero();
    }

    @Test
    void explicitFenceAcceptsAKeptLock() {
        TransactionFence fence = APPLICATION.getBean(TransactionFence.class);
        inTransaction(() -> {
            lock.run(fence::protect);
            quorate.multiLock(List.of("x", "y")).run(fence::protect);
            try (LockLease lease = quorate.readWriteLock("x").writeLock().acquire()) {
                fence.protect(lease);
            }
            increment();
        });

        assertThat(balance()).isOne();
    }

    @Test
    void lockLastsUntilTheOuterOfTwoManagersCommits() {
        PlatformTransactionManager h2 = new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
        TransactionTemplate other = new TransactionTemplate(
                (PlatformTransactionManager) APPLICATION.getBeanFactory().initializeBean(h2, "second"));
        other.setReadOnly(true);

        assertThatThrownBy(() -> inTransaction(() -> {
                    in(other, () -> lock.run(lease -> increment()));
                    loseInTheServer();
                }))
                .isInstanceOf(OwnershipLostException.class);

        assertThat(balance()).isZero();
    }

    @Test
    void managerThatIsNoBeanKeepsAndChecksTheLock() {
        TransactionTemplate own =
                new TransactionTemplate(new DataSourceTransactionManager(APPLICATION.getBean(DataSource.class)));

        assertThatThrownBy(() -> in(own, () -> {
                    TicketLease lease = (TicketLease) lock.call(held -> held);
                    increment();
                    assertThat(isTaken(lock)).isTrue();
                    lease.lose(Lease.LossCause.DEADLINE_PASSED);
                }))
                .isInstanceOf(OwnershipLostException.class);

        assertThat(balance()).isZero();
    }

    @Test
    @Full
    void batchTakesTenThousandLocks() {
        TransactionTemplate inner = template(Propagation.REQUIRES_NEW);
        inTransaction(() -> {
            for (int i = 0; i < 10_000; i++) {
                LockForm form = i % 2 == 0 ? LockForm.RUN : LockForm.ACQUIRE;
                form.around(quorate, "item/" + i, i % 20 == 0 ? () -> in(inner, this::increment) : () -> {});
            }
            assertThat(tickets()).isEqualTo(10_000);
            increment();
        });

        assertThat(balance()).isEqualTo(501);
    }

    /** One transaction holds a row and waits for a lock. The holder of that lock waits for the row. */
    @Test
    @Full
    void deadlockWithARowEndsInAnException() throws Exception {
        try (var context = start(AnnotatedTransactionsTest.Jdbc.class, "quorate.session-timeout=4s")) {
            Quorate client = context.getBean(Quorate.class);
            CyclicBarrier both = new CyclicBarrier(2);
            Future<?> holder = threads.submit(() -> inTransaction(() -> lock.run(lease -> {
                both.await();
                both.await();
                increment();
            })));

            both.await();
            assertThatThrownBy(() -> in(context.getBean(TransactionTemplate.class), () -> {
                        context.getBean(JdbcTemplate.class).update("update accounts set balance = 7");
                        both.await();
                        LockForm.JAVA_LOCK.around(client, "x", Assertions::fail);
                    }))
                    .isInstanceOf(LockBusyException.class)
                    .hasMessageContainingAll("9 s", "NOT_SUPPORTED");

            holder.get();
            assertThat(balance()).isOne();
        }
    }

    @Test
    @Full
    void asynchronousWaitHasALimitOnlyWhileItsOwnTransactionKeepsTheLock() throws Exception {
        try (var context = start(AnnotatedTransactionsTest.Jdbc.class, "quorate.session-timeout=4s")) {
            DistributedLock own = context.getBean(Quorate.class).lock("x");
            TransactionTemplate transaction = context.getBean(TransactionTemplate.class);
            CompletableFuture<String> gate = new CompletableFuture<>();
            List<CompletableFuture<String>> later = new ArrayList<>();
            in(transaction, () -> {
                own.run(lease -> {});
                later.add(own.callAsync(lease -> gate));
                later.add(own.callAsync(lease -> gate));
            });

            DistributedLock other = context.getBean(Quorate.class).lock("y");
            in(transaction, () -> {
                other.run(lease -> {});
                assertThat(other.callAsync(lease -> gate))
                        .failsWithin(Duration.ofSeconds(30))
                        .withThrowableThat()
                        .havingCause()
                        .isInstanceOf(LockBusyException.class)
                        .withMessageContainingAll("9 s", "NOT_SUPPORTED");
            });

            gate.complete("done");
            assertThat(later).map(CompletableFuture::join).containsExactly("done", "done");
        }
    }

    @Test
    @Full
    void eachWaitWithoutALimitGetsTheDefault() throws Exception {
        try (var context = start(
                        AnnotatedTransactionsTest.Jdbc.class,
                        "quorate.session-timeout=4s",
                        "spring.datasource.hikari.maximum-pool-size=16");
                LockLease plain = lock.acquire();
                LockLease writing = quorate.readWriteLock("x").writeLock().acquire()) {
            Quorate client = context.getBean(Quorate.class);
            List<Executable> waits = new ArrayList<>();
            waits.add(() -> client.readWriteLock("x").readLock().acquire());
            waits.add(() -> client.lock("x").asJavaLock().lockInterruptibly());
            for (LockForm form : LockForm.values()) {
                if (!form.name().startsWith("TRY")) {
                    waits.add(() -> form.around(client, "x", Assertions::fail));
                }
            }
            List<CompletableFuture<Void>> calls = waits.stream()
                    .map(wait -> CompletableFuture.runAsync(
                            () -> in(context.getBean(TransactionTemplate.class), wait),
                            task -> new Thread(task, "waiter").start()))
                    .toList();

            for (CompletableFuture<Void> call : calls) {
                assertThatThrownBy(call::get).hasCauseInstanceOf(LockBusyException.class);
            }
            assertThat(List.of(plain, writing)).allMatch(Lease::isHeld);
        }
    }
}
