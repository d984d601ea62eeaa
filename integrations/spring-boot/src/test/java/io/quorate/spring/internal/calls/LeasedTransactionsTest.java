package io.quorate.spring.internal.calls;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.LockBusyException;
import io.quorate.OwnershipLostException;
import io.quorate.lease.Lease;
import io.quorate.lease.LockLease;
import io.quorate.spring.Locked;
import io.quorate.spring.internal.annotations.BareApplication;
import jakarta.persistence.EntityManager;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.aopalliance.intercept.MethodInterceptor;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** How long a lease outlasts its method for each way to nest transactions. Needs no database. */
final class LeasedTransactionsTest {

    @SuppressWarnings("serial")
    static class Manager extends AsyncMethodsTest.Commits {
        private int depth;

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {
            depth++;
        }

        @Override
        protected boolean isExistingTransaction(Object transaction) {
            return depth > 0;
        }

        @Override
        protected Object doSuspend(Object transaction) {
            return this;
        }

        @Override
        protected void doResume(@Nullable Object transaction, Object suspended) {}

        @Override
        protected void doCleanupAfterCompletion(Object transaction) {
            depth--;
        }
    }

    static class Accounts {
        @Locked(value = "#{#p0}", waitTime = "0s")
        @Transactional
        public LockLease joins(String id, @Nullable LockLease lease, Consumer<LockLease> work) {
            work.accept(requireNonNull(lease));
            return lease;
        }

        @Locked(value = "a", waitTime = "0s")
        public LockLease plain(@Nullable LockLease lease) {
            return requireNonNull(lease);
        }

        @Locked("b")
        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        public Lease suspends(@Nullable Lease lease) {
            return requireNonNull(lease);
        }

        @Locked("c")
        @Transactional(transactionManager = "second", propagation = Propagation.REQUIRES_NEW)
        public Lease elsewhere(@Nullable Lease lease) {
            return requireNonNull(lease);
        }

        @Locked("a")
        public CompletableFuture<String> later() {
            return CompletableFuture.completedFuture("done");
        }
    }

    private final List<Lease> leasesAtSecurityCheck = new ArrayList<>();
    private final Manager first = new Manager();
    private final Manager second = new Manager();

    @AutoClose
    private final BareApplication application = start();

    private final Accounts accounts = application.getBean(Accounts.class);

    private BareApplication start() {
        BareApplication bare = new BareApplication();
        bare.registerBean("first", Manager.class, () -> first);
        // No post-processor sees this manager.
        bare.getBeanFactory().registerSingleton("second", second);
        TransactionInterceptor transactions =
                new TransactionInterceptor((TransactionManager) first, new AnnotationTransactionAttributeSource());
        transactions.setBeanFactory(bare);
        ProxyFactory proxy = new ProxyFactory(new Accounts());
        proxy.addAdvice((MethodInterceptor) call -> {
            leasesAtSecurityCheck.addAll(bare.current().all());
            return call.proceed();
        });
        proxy.addAdvice(transactions);
        bare.registerBean(Accounts.class, () -> (Accounts) proxy.getProxy());
        return bare.started();
    }

    private static TransactionTemplate on(Manager manager, Propagation propagation) {
        TransactionTemplate template = new TransactionTemplate(manager);
        template.setPropagationBehavior(propagation.value());
        return template;
    }

    private static void inNew(Manager manager, Runnable work) {
        on(manager, Propagation.REQUIRES_NEW).executeWithoutResult(status -> work.run());
    }

    @Test
    void lockLastsOnlyIfTheCallersTransactionStaysOpen() {
        List<Lease> leases = new ArrayList<>();
        inNew(first, () -> {
            leases.addAll(
                    List.of(accounts.joins("a", null, lease -> {}), accounts.suspends(null), accounts.elsewhere(null)));
            inNew(first, () -> leases.add(accounts.joins("d", null, lease -> {})));
            assertThat(leases).extracting(Lease::isHeld).containsExactly(true, false, true, false);
            assertThatThrownBy(application.current()::lock).hasMessageContaining("no @Locked");
        });
        assertThat(leases).noneMatch(Lease::isHeld);
        assertThat(application.current().all()).isEmpty();
    }

    @Test
    void scopeWithoutATransactionKeepsNoLock() {
        on(first, Propagation.SUPPORTS).executeWithoutResult(status -> {
            assertThat(accounts.plain(null).isHeld()).isFalse();
            assertThat(accounts.later()).succeedsWithin(BareApplication.LIMIT);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void lockEndsWithTheOuterOfTwoManagers(boolean commits) {
        List<Lease> leases = new ArrayList<>();
        on(first, Propagation.REQUIRED).executeWithoutResult(status -> {
            inNew(second, () -> leases.add(accounts.plain(null)));
            assertThat(leases).allMatch(Lease::isHeld);
            if (!commits) {
                status.setRollbackOnly();
            }
        });
        inNew(second, () -> leases.add(accounts.plain(null)));
        assertThat(leases).noneMatch(Lease::isHeld);
    }

    @Test
    void eachLeaseOfTheThreadMustHoldAtTheCommit() {
        List<ThrowingCallable> calls = List.of(
                () -> inNew(second, () -> accounts.plain(null).close()),
                () -> accounts.joins("b", null, outer -> accounts.joins("c", null, LockLease::close)),
                () -> accounts.joins("d", null, outer -> accounts.joins("e", null, inner -> outer.close())));
        for (ThrowingCallable call : calls) {
            assertThatThrownBy(call).isInstanceOf(OwnershipLostException.class);
        }
        assertThat(first.count.get() + second.count.get()).isZero();
        assertThat(first.getTransactionExecutionListeners()).hasSize(1);
    }

    @Test
    void nestedCallSharesOnlyTheLockOfItsName() {
        accounts.joins("b", null, outer -> {
            accounts.joins("a", null, inner -> {
                assertThat(application.current().lock()).isSameAs(inner).isNotSameAs(outer);
                assertThat(accounts.suspends(null).token()).isEqualTo(outer.token());
            });
            assertThat(application.current().lock()).isSameAs(outer);
        });
        assertThat(first.count).hasValue(1);
    }

    @Test
    void lockComesBetweenSecurityCheckAndTransaction() throws InterruptedException {
        List<TransactionExecution> begun = new ArrayList<>();
        first.addListener(new TransactionExecutionListener() {
            @Override
            public void beforeBegin(TransactionExecution transaction) {
                begun.add(transaction);
            }
        });
        assertThat(application.quorate().lock("a").tryAcquire()).isPresent();

        assertThatThrownBy(() -> accounts.joins("a", null, lease -> {})).isInstanceOf(LockBusyException.class);

        assertThat(begun).isEmpty();
        accounts.joins("b", null, lease -> {});
        assertThat(leasesAtSecurityCheck).isEmpty();
    }

    @Test
    void innerLockEndsWhileTheOuterOneLasts() {
        accounts.joins(
                "a", null, outer -> assertThat(accounts.suspends(null).isHeld()).isFalse());
    }

    @Test
    void releaseKeepsTheInterruptOfTheMethod() {
        accounts.joins("a", null, lease -> Thread.currentThread().interrupt());
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void entityManagerOfAnotherProviderIsAccepted() {
        EntityManager other = ProxyFactory.getProxy(EntityManager.class, (MethodInterceptor) call -> "no Session");
        TransactionSynchronizationManager.bindResource(this, new EntityManagerHolder(other));
        try {
            assertThatNoException().isThrownBy(() -> accounts.plain(null));
        } finally {
            TransactionSynchronizationManager.unbindResource(this);
        }
    }
}
