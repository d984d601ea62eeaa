package io.quorate.spring.internal.calls;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.OwnershipLostException;
import io.quorate.embedded.testing.VirtualEnsemble;
import io.quorate.lease.LockLease;
import io.quorate.spring.Locked;
import io.quorate.spring.internal.annotations.BareApplication;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The commits of reactive transactions under locks, in virtual time. The Kotlin tests use a real database. */
final class ReactiveCommitsTest {

    @SuppressWarnings("serial")
    static class Manager extends AbstractReactiveTransactionManager {
        int commits;

        @Override
        protected Object doGetTransaction(TransactionSynchronizationManager resources) {
            return this;
        }

        @Override
        protected Mono<Void> doBegin(
                TransactionSynchronizationManager resources, Object transaction, TransactionDefinition definition) {
            return Mono.empty();
        }

        @Override
        protected Mono<Void> doCommit(TransactionSynchronizationManager resources, GenericReactiveTransaction status) {
            return Mono.fromRunnable(() -> commits++);
        }

        @Override
        protected Mono<Void> doRollback(
                TransactionSynchronizationManager resources, GenericReactiveTransaction status) {
            return Mono.empty();
        }
    }

    static class Orders {
        @Locked("#{#p0}")
        public Mono<Void> locked(String name, @Nullable LockLease lease, Function<LockLease, Mono<Void>> work) {
            return work.apply(requireNonNull(lease));
        }

        @Transactional
        public Mono<Void> write(Mono<Void> work) {
            return work;
        }

        @Transactional
        public Flux<Void> writeAll(Mono<Void> work) {
            return work.flux();
        }

        @Transactional(readOnly = true)
        public Mono<Void> read(Mono<Void> work) {
            return work;
        }
    }

    private final VirtualEnsemble ensemble = VirtualEnsemble.start(1);
    private final Manager manager = new Manager();
    private final BareApplication application = start();
    private final Orders orders = application.getBean(Orders.class);

    private BareApplication start() {
        ProxyFactory proxy = new ProxyFactory(new Orders());
        proxy.addAdvice(new TransactionInterceptor(manager, new AnnotationTransactionAttributeSource()));
        BareApplication bare = new BareApplication();
        bare.registerBean(Manager.class, () -> manager);
        bare.registerBean(Orders.class, () -> (Orders) proxy.getProxy());
        return bare.startedOn(ensemble.client("shop"));
    }

    @AfterEach
    void close() {
        application.close();
        ensemble.close();
    }

    private CompletableFuture<?> locked(Function<LockLease, Mono<Void>> work) {
        CompletableFuture<?> call = orders.locked("a", null, work).toFuture();
        ensemble.clock().advance(Duration.ofSeconds(1));
        return call;
    }

    private static Mono<Void> lose(LockLease lease) {
        return Mono.fromRunnable(lease::closeAsync);
    }

    @Test
    void lockEndsAfterSeveralCommits() {
        assertThat(locked(lease -> orders.writeAll(Mono.empty()).then(orders.write(Mono.empty()))))
                .isCompleted();
        assertThat(manager.commits).isEqualTo(2);
        assertThat(locked(lease -> Mono.empty())).isCompleted();
    }

    @Test
    void eachLeaseOfTheSubscriberMustHoldAtTheCommit() {
        List<Function<LockLease, Mono<Void>>> calls = List.of(
                lease -> orders.write(lose(lease)),
                lease -> orders.writeAll(lose(lease)).then(),
                outer -> orders.locked("b", null, inner -> orders.write(lose(inner))),
                outer -> orders.locked("b", null, inner -> orders.write(lose(outer))));
        for (var call : calls) {
            assertThat(locked(call))
                    .failsWithin(Duration.ZERO)
                    .withThrowableThat()
                    .withCauseInstanceOf(OwnershipLostException.class);
        }
        assertThat(manager.commits).isZero();
    }

    @Test
    void readOnlyTransactionCommitsWithoutItsLease() {
        assertThat(locked(lease -> orders.read(lose(lease)))).isDone();
        assertThat(manager.commits).isOne();
    }

    @Test
    void rollbackDoesNotEndTheLockEarly() throws InterruptedException {
        assertThat(locked(lease -> orders.write(Mono.error(new IllegalStateException()))
                        .onErrorResume(failure -> orders.write(Mono.empty()))
                        .then(Mono.never())))
                .isNotDone();
        assertThat(manager.commits).isOne();
        assertThat(application.quorate().lock("a").tryAcquire()).isEmpty();
    }
}
