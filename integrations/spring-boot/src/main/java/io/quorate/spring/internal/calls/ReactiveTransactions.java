package io.quorate.spring.internal.calls;

import io.quorate.OwnershipLostException;
import io.quorate.spring.internal.transactions.Transactions;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * Ties the transactions of reactive {@code @Transactional} methods to the leases of their subscriber. Loaded only if
 * the application has Reactor and {@code spring-tx}.
 *
 * <p>It is an advice inside the transaction, because the listeners of a manager do not see Reactor's context.
 *
 * <p>Reactor's context has an {@link AsyncWork} for each annotated call around the subscriber. Such a call keeps its
 * lease until all <i>parts</i> of its work have ended, and a commit counts as one more part.
 */
final class ReactiveTransactions implements MethodInterceptor {

    private ReactiveTransactions() {}

    /** Adds the advice to a transactional proxy, once, if the application has a reactive transaction manager. */
    static void addTo(Advised proxy, ListableBeanFactory beans) {
        List<Advisor> advisors = List.of(proxy.getAdvisors());
        for (Advisor each : advisors) {
            if (each instanceof PointcutAdvisor transactional
                    && Transactions.isBegunBy(each)
                    && beans.getBeanNamesForType(ReactiveTransactionManager.class, true, false).length > 0
                    && advisors.stream().noneMatch(other -> other.getAdvice() instanceof ReactiveTransactions)) {
                proxy.addAdvisor(
                        proxy.indexOf(each) + 1,
                        new DefaultPointcutAdvisor(transactional.getPointcut(), new ReactiveTransactions()));
            }
        }
    }

    static boolean isActive(ContextView context) {
        return context.<TransactionContext>getOrEmpty(TransactionContext.class)
                .filter(TransactionContext::isActualTransactionActive)
                .isPresent();
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Object result = call.proceed();
        if (result instanceof Mono<?> mono) {
            return mono.contextWrite(ReactiveTransactions::register);
        }
        return result instanceof Flux<?> flux ? flux.contextWrite(ReactiveTransactions::register) : result;
    }

    private static Context register(Context context) {
        if (isActive(context)) {
            TransactionSynchronizationManager transaction =
                    new TransactionSynchronizationManager(context.get(TransactionContext.class));
            for (AsyncWork work : Monos.workIn(context)) {
                if (!work.isDone() && transaction.isSynchronizationActive()) {
                    transaction.registerSynchronization(new LeasedCommit(work));
                }
            }
        }
        return context;
    }

    /** Checks a lease before the commit, and keeps it during the commit, which a cancellation does not stop. */
    private static final class LeasedCommit implements TransactionSynchronization {
        private final AsyncWork work;
        private final AtomicBoolean isCommitting = new AtomicBoolean();

        LeasedCommit(AsyncWork work) {
            this.work = work;
        }

        @Override
        public Mono<Void> beforeCommit(boolean readOnly) {
            return readOnly ? Mono.empty() : Mono.fromRunnable(this::begin);
        }

        private void begin() {
            work.lease().ensureHeld();
            if (!work.beginPart()) {
                throw new OwnershipLostException(
                        "the lease of the transaction", work.lease().token(), "its call has ended");
            }
            isCommitting.set(true);
        }

        @Override
        public Mono<Void> afterCompletion(int status) {
            return Mono.fromRunnable(() -> {
                if (isCommitting.getAndSet(false)) {
                    work.endPart();
                }
            });
        }
    }
}
