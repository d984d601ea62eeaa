package io.quorate.spring.internal.calls;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.TimeoutExceededException;
import io.quorate.leader.Leadership;
import io.quorate.lease.AsyncRun;
import io.quorate.lease.Lease;
import io.quorate.lease.LockLease;
import io.quorate.lease.StoppableFuture;
import io.quorate.lock.DistributedLock;
import io.quorate.spring.LeaderOnly;
import io.quorate.spring.Locked;
import io.quorate.spring.internal.annotations.BareApplication;
import io.quorate.testing.junit.VirtualClient;
import io.quorate.testing.junit.VirtualEnsemble;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.task.TaskDecorator;
import org.springframework.transaction.reactive.TransactionContextManager;
import org.springframework.util.Assert;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/** How long asynchronous calls keep their leases, in virtual time. */
final class AsyncLeasesTest {

    static class Orders {
        @Locked(value = "#{#p0}", waitTime = "3s", fallback = "busy")
        CompletableFuture<String> waiting(String id, Supplier<CompletableFuture<String>> work) {
            return work.get();
        }

        @Locked(value = "#{#p0}", waitTime = "0s", fallback = "busy")
        CompletableFuture<String> atOnce(String id, Supplier<CompletableFuture<String>> work) {
            return work.get();
        }

        CompletableFuture<String> busy(String id, Supplier<CompletableFuture<String>> work) {
            return completedFuture("busy " + id);
        }

        @Locked(value = "a", waitTime = "0s")
        Mono<String> mono(Mono<String> work) {
            return work;
        }

        @LeaderOnly("second")
        Mono<Void> leadMono(Mono<Void> work) {
            return work;
        }

        @LeaderOnly("leader")
        CompletableFuture<Void> lead(@Nullable Leadership term, Function<Leadership, CompletableFuture<Void>> work) {
            return work.apply(requireNonNull(term));
        }

        @LeaderOnly("second")
        @Locked(value = "a", waitTime = "5s", fallback = "instead")
        CompletableFuture<Void> leadAndLock(List<String> begun) {
            begun.add("method");
            return completedFuture(null);
        }

        CompletableFuture<Void> instead(List<String> begun) {
            begun.add("fallback");
            return completedFuture(null);
        }
    }

    static class Decorator implements TaskDecorator {
        boolean fails;

        @Override
        public Runnable decorate(Runnable task) {
            return () -> {
                Assert.state(!fails, "no tenant");
                task.run();
            };
        }
    }

    private final VirtualEnsemble ensemble = VirtualEnsemble.start(1);
    private final VirtualClient client = ensemble.client("shop");
    private final BareApplication application = new BareApplication(Orders.class, Decorator.class).startedOn(client);
    private final Orders orders = application.getBean(Orders.class);
    private final ThreadLeases current = application.current();
    private final DistributedLock lock = ensemble.client("other").quorate().lock("a");
    private final CompletableFuture<String> work = new CompletableFuture<>();

    @BeforeEach
    void awaitTerm() {
        pass(1);
    }

    @AfterEach
    void close() {
        application.close();
        ensemble.close();
    }

    private void pass(int seconds) {
        ensemble.clock().advance(Duration.ofSeconds(seconds));
    }

    private boolean isLocked() throws InterruptedException {
        pass(1);
        return !lock.view().all().isEmpty();
    }

    private static void assertFailed(CompletableFuture<?> call, String message) {
        assertThat(call.handle((value, failure) -> failure).getNow(null))
                .asString()
                .contains(message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void lockLastsUntilANestedCallHasEnded(String inner) throws InterruptedException {
        List<Lease> leases = new ArrayList<>();
        CompletableFuture<String> call = orders.waiting("a", () -> {
            leases.add(current.lock());
            orders.atOnce(inner, () -> {
                leases.add(current.lock());
                return work;
            });
            CompletableFuture<String> later = new CompletableFuture<>();
            application.quorate().context().schedule(Duration.ofMillis(500), () -> later.complete("outer"));
            return later;
        });

        assertThat(isLocked()).isTrue();
        assertThat(call).isNotDone();
        assertThat(leases.get(0).equals(leases.get(1))).isEqualTo(inner.equals("a"));
        assertThat(current.all())
                .as("the leases of the thread that ran the methods")
                .isEmpty();
        work.complete("inner");

        assertThat(isLocked()).isFalse();
        assertThat(call).isCompletedWithValue("outer");
    }

    @Test
    void contextOfAnEndedCallSharesNoLease() throws InterruptedException {
        List<ContextView> contexts = new ArrayList<>();
        Mono<String> inner = orders.mono(Mono.just("ran"));
        CompletableFuture<String> first = orders.mono(Mono.fromFuture(work).then(Mono.deferContextual(context -> {
                    contexts.add(context);
                    return inner;
                })))
                .toFuture();
        pass(1);
        work.complete("");
        assertThat(isLocked()).isFalse();
        assertThat(first).isCompletedWithValue("ran");
        assertThat(lock.tryAcquire()).isPresent();

        CompletableFuture<String> late = inner.contextWrite(contexts.get(0)).toFuture();
        pass(1);

        assertFailed(late, "LockBusyException");
    }

    @Test
    void timeoutInsideTheMethodDoesNotRunItAgain() {
        AtomicInteger runs = new AtomicInteger();
        CompletableFuture<String> call = orders.waiting("a", () -> {
            runs.incrementAndGet();
            throw new TimeoutExceededException("paying", Duration.ofSeconds(1), "the bank is slow");
        });
        pass(1);

        assertFailed(call, "the bank is slow");
        assertThat(runs).hasValue(1);
    }

    @Test
    void fallbackRunsOnlyAfterTheWaitTime() throws InterruptedException {
        assertThat(lock.tryAcquire()).isPresent();
        CompletableFuture<String> call = orders.waiting("a", () -> work);
        pass(2);
        assertThat(call).isNotDone();
        pass(2);
        assertThat(call).isCompletedWithValue("busy a");
    }

    @Test
    void silentBackendRunsNoFallback() {
        client.cut();
        CompletableFuture<String> waiting = orders.waiting("a", () -> work);
        CompletableFuture<String> atOnce = orders.atOnce("a", () -> work);
        pass(9);
        assertThat(List.of(waiting, atOnce)).noneMatch(CompletableFuture::isDone);
        pass(2);
        assertFailed(waiting, "TimeoutExceededException");
        assertFailed(atOnce, "TimeoutExceededException");
    }

    @Test
    void cancelledCallLeavesTheQueue() throws InterruptedException {
        assertThat(lock.tryAcquire()).isPresent();
        CompletableFuture<String> call = orders.waiting("a", () -> work);
        pass(1);
        call.cancel(false);
        pass(1);
        assertThat(lock.view().waiters()).isEmpty();
    }

    @Test
    void failingDecoratorFailsTheMethodAndTheFallback() throws InterruptedException {
        application.getBean(Decorator.class).fails = true;
        CompletableFuture<String> granted = orders.atOnce("a", () -> work);
        pass(1);
        assertThat(lock.tryAcquire()).isPresent();
        CompletableFuture<String> busy = orders.atOnce("a", () -> work);
        pass(1);

        assertFailed(granted, "no tenant");
        assertFailed(busy, "no tenant");
    }

    @Test
    @SuppressWarnings("NullAway") // This is the fault.
    void nullInsteadOfAFutureFreesTheLock() throws InterruptedException {
        CompletableFuture<String> call = orders.waiting("a", () -> null);
        assertThat(isLocked()).isFalse();
        assertFailed(call, "Supplier) returned null");
    }

    @Test
    void threeFailedFuturesInARowEndTheTerm() {
        List<Leadership> terms = new ArrayList<>();
        for (char outcome : "ffsfcff".toCharArray()) {
            assertThat(terms).allMatch(Lease::isHeld);
            orders.lead(null, term -> {
                terms.add(term);
                return outcome == 's'
                        ? completedFuture(null)
                        : CompletableFuture.failedFuture(
                                outcome == 'c' ? new CancellationException() : new IOException());
            });
            pass(1);
        }
        assertThat(terms).hasSize(7).noneMatch(Lease::isHeld);
    }

    @Test
    void futureKeepsItsTermAfterAStepDown() {
        CompletableFuture<Void> endless = new CompletableFuture<>();
        List<Leadership> terms = new ArrayList<>();
        CompletableFuture<Void> call = orders.lead(null, term -> {
            terms.add(term);
            return endless;
        });
        pass(1);

        terms.get(0).stepDown();
        pass(1);
        assertThat(endless).isNotDone();
        assertThat(orders.lead(null, term -> endless)).as("a further call").isCompleted();
        pass(60);
        assertThat(endless).isNotDone();
        assertThat(call).isNotDone();
        assertThat(terms.get(0).isHeld()).isTrue();
        endless.complete(null);
        pass(1);
        assertThat(call).isCompleted();
        assertThat(terms.get(0).isHeld()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void stackedMethodDoesNotBeginAfterItsTerm(boolean isGranted) throws InterruptedException {
        LockLease ahead = lock.tryAcquire().orElseThrow();
        List<String> begun = new ArrayList<>();
        CompletableFuture<Void> call = orders.leadAndLock(begun);
        evictLeader("second");

        if (isGranted) {
            ahead.close();
        }
        pass(5);

        assertThat(begun).isEmpty();
        assertFailed(call, "OwnershipLostException");
        assertThat(isLocked()).isEqualTo(!isGranted);
    }

    @Test
    void stackedMethodMayBeginWhileItsTermWaitsForIt() throws InterruptedException {
        LockLease ahead = lock.tryAcquire().orElseThrow();
        List<String> begun = new ArrayList<>();
        CompletableFuture<Void> call = orders.leadAndLock(begun);
        orders.leadMono(Mono.fromRunnable(() -> current.leadership().stepDown()))
                .toFuture();
        pass(1);

        ahead.close();
        pass(1);

        assertThat(begun).containsExactly("method");
        assertThat(call).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void lostTermRefusesOnlyTheCallThatItAskedToStop(boolean isReturned) throws InterruptedException {
        LockLease ahead = lock.tryAcquire().orElseThrow();
        AtomicInteger runs = new AtomicInteger();
        orders.lead(null, term -> {
            CompletableFuture<String> inner =
                    orders.waiting("a", () -> completedFuture("run " + runs.incrementAndGet()));
            CompletableFuture<Void> own = work.thenRun(() -> {});
            return isReturned ? StoppableFuture.of(own, AsyncRun.stopperOf(inner)) : own;
        });
        evictLeader("leader");

        ahead.close();
        pass(1);

        assertThat(runs).hasValue(isReturned ? 0 : 1);
        work.complete("done");
    }

    private void evictLeader(String name) throws InterruptedException {
        pass(1);
        Quorate quorate = application.quorate();
        quorate.admin().evict(quorate.leaderLatch(name).view().holders().get(0));
        pass(1);
    }

    @Test
    void reactiveTransactionOfTheCallerIsRefused() {
        for (Mono<?> call : List.of(orders.mono(Mono.empty()), orders.leadMono(Mono.empty()))) {
            CompletableFuture<?> result = TransactionContextManager.currentContext()
                    .doOnNext(transaction -> transaction.setActualTransactionActive(true))
                    .then(call)
                    .contextWrite(TransactionContextManager.createTransactionContext())
                    .toFuture();
            assertFailed(result, "caller's transaction");
        }
    }

    @Test
    void cancelledMonoFreesItsLock() throws InterruptedException {
        CompletableFuture<String> call = orders.mono(Mono.never()).toFuture();
        assertThat(isLocked()).isTrue();
        call.cancel(true);
        assertThat(isLocked()).isFalse();
    }
}
