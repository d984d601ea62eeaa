package io.quorate.spring.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.spring.Locked;
import io.quorate.spring.internal.annotations.BareApplication;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A fallback gets the advice of its proxy, as in Resilience4j. Each method returns whether it has a transaction. */
final class FallbackTest {

    interface Orders {
        boolean ship();

        CompletableFuture<Boolean> shipLater();

        boolean withPrivateFallback();

        boolean withFinalFallback();

        boolean busy();

        CompletableFuture<Boolean> busyLater();
    }

    static class LockedOrders implements Orders {
        /** Null in a proxy, so a fallback that runs on the proxy itself fails. */
        @SuppressWarnings("UnnecessaryLambda")
        private final BooleanSupplier hasTransaction = TransactionSynchronizationManager::isActualTransactionActive;

        @Override
        @Locked(value = "a", waitTime = "0s", fallback = "busy")
        public boolean ship() {
            throw new AssertionError();
        }

        @Override
        @Locked(value = "a", waitTime = "0s", fallback = "busyLater")
        public CompletableFuture<Boolean> shipLater() {
            throw new AssertionError();
        }

        @Override
        @Locked(value = "a", waitTime = "0s", fallback = "privateBusy")
        public boolean withPrivateFallback() {
            throw new AssertionError();
        }

        @Override
        @Locked(value = "a", waitTime = "0s", fallback = "finalBusy")
        public boolean withFinalFallback() {
            throw new AssertionError();
        }

        @Override
        @Transactional
        public boolean busy() {
            return privateBusy();
        }

        @Override
        @Transactional
        public CompletableFuture<Boolean> busyLater() {
            return CompletableFuture.completedFuture(privateBusy());
        }

        private boolean privateBusy() {
            return hasTransaction.getAsBoolean();
        }

        final boolean finalBusy() {
            return privateBusy();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void fallbackGetsItsTransaction(boolean proxiesClass) throws InterruptedException {
        TransactionManager manager = new AsyncMethodsTest.Commits();
        ProxyFactory proxy = new ProxyFactory(new LockedOrders());
        proxy.setProxyTargetClass(proxiesClass);
        proxy.addAdvice(new TransactionInterceptor(manager, new AnnotationTransactionAttributeSource()));
        try (BareApplication application = new BareApplication()) {
            application.registerBean(Orders.class, () -> (Orders) proxy.getProxy());
            Orders orders = application.started().getBean(Orders.class);
            assertThat(application.quorate().lock("a").tryAcquire()).isPresent();

            assertThat(orders.ship()).isTrue();
            assertThat(orders.shipLater().join()).isTrue();
            assertThat(orders.withPrivateFallback()).isFalse();
            assertThat(orders.withFinalFallback()).isFalse();
        }
    }
}
