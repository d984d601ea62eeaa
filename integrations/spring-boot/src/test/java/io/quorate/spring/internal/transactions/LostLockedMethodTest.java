package io.quorate.spring.internal.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.lease.Lease;
import io.quorate.lease.TicketLease;
import io.quorate.spring.CurrentLease;
import io.quorate.spring.Locked;
import io.quorate.spring.internal.annotations.BareApplication;
import io.quorate.spring.internal.calls.AsyncMethodsTest;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A blocking {@link Locked} method loses its lock, or its client closes. Needs no database. */
final class LostLockedMethodTest {

    static class Orders {
        @Locked("orders")
        public Object plain(Callable<?> work) throws Exception {
            return work.call();
        }

        @Locked("orders")
        @Transactional
        public Object writing(Callable<?> work) throws Exception {
            return work.call();
        }

        @Locked("orders")
        @Transactional(readOnly = true)
        public Object reading(Callable<?> work) throws Exception {
            return work.call();
        }

        @Locked("orders")
        public CompletableFuture<Object> later(Callable<?> work) throws Exception {
            return CompletableFuture.completedFuture(work.call());
        }
    }

    private final AtomicInteger commits = new AtomicInteger();

    @SuppressWarnings("serial")
    private final AsyncMethodsTest.Commits manager = new AsyncMethodsTest.Commits() {
        @Override
        protected void doCommit(DefaultTransactionStatus status) {
            commits.incrementAndGet();
        }
    };

    @AutoClose
    private final BareApplication application = start();

    private final Orders orders = application.getBean(Orders.class);
    private final Quorate quorate = application.quorate();
    private final CurrentLease current = application.current();

    private BareApplication start() {
        BareApplication bare = new BareApplication();
        bare.registerBean(AsyncMethodsTest.Commits.class, () -> manager);
        ProxyFactory proxy = new ProxyFactory(new Orders());
        proxy.addAdvice(
                new TransactionInterceptor((TransactionManager) manager, new AnnotationTransactionAttributeSource()));
        bare.registerBean(Orders.class, () -> (Orders) proxy.getProxy());
        return bare.started();
    }

    /** Returns when the callbacks that were registered before this call have run. */
    private String lose() {
        TicketLease lease = (TicketLease) current.lock();
        CompletableFuture<Lease.LossCause> reported = new CompletableFuture<>();
        lease.onLost(reported::complete);
        lease.lose(Lease.LossCause.DEADLINE_PASSED);
        reported.join();
        return "done";
    }

    private void assertReportsTheLoss(Callable<?> call) throws InterruptedException {
        assertThatThrownBy(call::call).isInstanceOf(OwnershipLostException.class);
        assertThat(Thread.interrupted()).isFalse();
        assertThat(quorate.lock("orders").tryRun(BareApplication.LIMIT, lease -> {}))
                .isTrue();
    }

    @Test
    void lossInterruptsTheMethodAndFailsTheCall() throws InterruptedException {
        Callable<String> work = () -> {
            lose();
            assertThat(Thread.currentThread().isInterrupted()).isTrue();
            assertThat(quorate.lock("orders").viewAsync().join().all()).hasSize(1);
            return "done";
        };

        assertReportsTheLoss(() -> orders.plain(work));
        assertReportsTheLoss(() -> orders.reading(work));
        assertReportsTheLoss(() -> orders.writing(work));
        assertReportsTheLoss(() -> orders.plain(() -> orders.plain(work)));
    }

    @Test
    void lossFailsABlockingCallInsideAnAsynchronousOne() throws Exception {
        CompletableFuture<Object> inner = new CompletableFuture<>();

        orders.later(() -> {
            try {
                return inner.complete(orders.plain(this::lose));
            } catch (OwnershipLostException e) {
                return inner.complete(e);
            }
        });

        assertThat(inner.get()).isInstanceOf(OwnershipLostException.class);
    }

    private void afterCommit(Runnable action) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                action.run();
            }
        });
    }

    @Test
    void methodWhoseTransactionHasCommittedReturnsNormally() throws Exception {
        Runnable loseAndContinue = () -> {
            lose();
            assertThat(Thread.currentThread().isInterrupted()).isFalse();
        };

        assertThat(orders.writing(() -> {
                    afterCommit(loseAndContinue);
                    return "done";
                }))
                .isEqualTo("done");
        assertThatThrownBy(() -> orders.writing(() -> {
                    afterCommit(loseAndContinue);
                    throw new IOException("commits, too");
                }))
                .isInstanceOf(IOException.class);

        assertThat(commits).hasValue(2);
    }

    @Test
    void commitOfOneStepDoesNotHideALaterLoss() throws InterruptedException {
        assertReportsTheLoss(() -> orders.plain(() -> {
            new TransactionTemplate(manager).executeWithoutResult(status -> {});
            orders.writing(() -> "first step");
            return lose();
        }));
    }

    @Test
    void rollbackAfterALossIsNoSuccess() throws InterruptedException {
        assertReportsTheLoss(() -> orders.writing(() -> {
            TransactionInterceptor.currentTransactionStatus().setRollbackOnly();
            return lose();
        }));
    }

    /** A batch program may end with {@code System.exit(SpringApplication.exit(context))} inside the method. */
    @Test
    void methodThatClosesTheClientWaitsUntilItIsClosed() {
        CompletableFuture<Boolean> wasClosed = new CompletableFuture<>();

        assertThatThrownBy(() -> orders.plain(() -> {
                    quorate.close();
                    return wasClosed.complete(quorate.closeAsync().isDone());
                }))
                .isInstanceOf(OwnershipLostException.class);

        assertThat(Thread.interrupted()).isFalse();
        assertThat(wasClosed).isCompletedWithValue(true);
    }

    @Test
    void closingClientInterruptsTheMethodAndCommitsNothing() {
        CompletableFuture<Void> closed = new CompletableFuture<>();

        assertThatThrownBy(() -> orders.writing(() -> {
                    closed.completeAsync(
                            () -> {
                                quorate.close();
                                return null;
                            },
                            task -> new Thread(task, "closer").start());
                    new CountDownLatch(1).await();
                    return "done";
                }))
                .isInstanceOf(InterruptedException.class);

        Thread.interrupted();
        closed.join();
        assertThat(commits).hasValue(0);
    }
}
