package io.quorate.spring.internal.calls;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.OwnershipLostException;
import io.quorate.lease.Lease;
import io.quorate.lease.LockLease;
import io.quorate.spring.LeaderOnly;
import io.quorate.spring.Locked;
import io.quorate.spring.internal.annotations.BareApplication;
import io.quorate.testing.junit.VirtualEnsemble;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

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

    public static class Orders {
        @Locked("#{#p0}")
        public Mono<Void> locked(String name, @Nullable LockLease lease, Function<LockLease, Mono<Void>> work) {
            return work.apply(requireNonNull(lease));
        }

        @Locked("a")
        @Transactional
        public Mono<Void> lockedWrite(@Nullable Lease lease, Function<Lease, Mono<Void>> work) {
            return work.apply(requireNonNull(lease));
        }

        @LeaderOnly("a")
        @Transactional
        public Mono<Void> leaderWrite(@Nullable Lease lease, Function<Lease, Mono<Void>> work) {
            return work.apply(requireNonNull(lease));
        }

        @LeaderOnly("a")
        @Locked("a")
        @Transactional
        public Mono<Void> lockedLeaderWrite(@Nullable Lease lease, Function<Lease, Mono<Void>> work) {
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

    static Stream<Method> guardedWrites() {
        return Stream.of(Orders.class.getMethods())
                .filter(method -> method.getName().endsWith("Write"));
    }

    /** No state may survive a subscription, because operators such as {@code retry} subscribe to one Mono again. */
    @ParameterizedTest
    @MethodSource("guardedWrites")
    void eachSubscriptionRunsAsANewCall(Method method) {
        ensemble.clock().advance(Duration.ofSeconds(1));
        for (int concurrency : List.of(1, 3)) {
            List<String> ofNewCalls = subscribeThrice(method, concurrency, Mono::defer);

            assertThat(subscribeThrice(method, concurrency, Supplier::get)).isEqualTo(ofNewCalls);
            assertThat(ofNewCalls).contains("subscriber 2: held=true, transaction=true", "2 commits");
        }
    }

    /** Returns all that the subscriptions to a call see. The first one fails. */
    private List<String> subscribeThrice(Method method, int concurrency, Function<Supplier<Mono<?>>, Mono<?>> toMono) {
        List<String> seen = new ArrayList<>();
        Function<Lease, Mono<Void>> work = lease -> {
            seen.add("method invoked");
            return Mono.deferContextual(context -> {
                int subscriber = context.get("subscriber");
                seen.add("subscriber %d: held=%b, transaction=%b"
                        .formatted(subscriber, lease.isHeld(), ReactiveTransactions.isActive(context)));
                CompletableFuture<Void> pause = new CompletableFuture<>();
                ensemble.clock().after(Duration.ofSeconds(1), () -> pause.complete(null));
                return Mono.fromFuture(pause)
                        .then(subscriber == 0 ? Mono.error(new IllegalStateException()) : Mono.empty());
            });
        };
        Mono<?> call =
                toMono.apply(() -> (Mono<?>) requireNonNull(ReflectionUtils.invokeMethod(method, orders, null, work)));
        manager.commits = 0;

        Flux.range(0, 3)
                .flatMap(
                        subscriber -> call.contextWrite(Context.of("subscriber", subscriber))
                                .materialize(),
                        concurrency)
                .subscribe(end -> seen.add(end.toString()));
        ensemble.clock().advance(Duration.ofSeconds(10));

        seen.add(manager.commits + " commits");
        return seen;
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
