package io.quorate.spring.internal.calls;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.LockBusyException;
import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.job.JobRun;
import io.quorate.leader.LeaderLatch;
import io.quorate.leader.Leadership;
import io.quorate.lease.LockLease;
import io.quorate.lease.StoppableFuture;
import io.quorate.lock.DistributedLock;
import io.quorate.spring.ClusterScheduled;
import io.quorate.spring.CurrentLease;
import io.quorate.spring.LeaderOnly;
import io.quorate.spring.Locked;
import io.quorate.spring.autoconfigure.QuorateAutoConfiguration;
import io.quorate.support.Full;
import io.quorate.support.Gate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.task.TaskDecorator;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.test.util.AopTestUtils;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.Context;

/**
 * Annotated methods that return a future or a {@code Mono}. The module {@code testing/kotlin} tests R2DBC and WebFlux.
 */
public final class AsyncMethodsTest {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final ThreadLocal<String> TENANT = new ThreadLocal<>();

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(QuorateAutoConfiguration.class)
    @EnableScheduling
    @EnableTransactionManagement
    static class Shop {
        @Bean
        TaskDecorator tenants() {
            return task -> {
                String tenant = TENANT.get();
                return () -> {
                    TENANT.set(tenant);
                    task.run();
                    TENANT.remove();
                };
            };
        }
    }

    @SuppressWarnings("serial")
    public static class Commits extends AbstractPlatformTransactionManager {
        final AtomicInteger count = new AtomicInteger();

        @Override
        protected Object doGetTransaction() {
            return this;
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {
            count.incrementAndGet();
        }

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}
    }

    static class Orders {
        @Locked(value = "a", waitTime = "30s")
        <T> Mono<T> mono(@Nullable LockLease lease, Function<LockLease, Mono<T>> work) {
            return work.apply(requireNonNull(lease));
        }

        @Locked("a")
        <T> CompletableFuture<T> future(Supplier<CompletableFuture<T>> work) {
            return work.get();
        }

        @Locked("a")
        <T> T blocking(Supplier<T> work) {
            return work.get();
        }

        @Locked("a")
        @Transactional
        CompletableFuture<String> transactional(Runnable work) {
            work.run();
            return CompletableFuture.completedFuture("done");
        }

        @Locked(value = "#{#id}", waitTime = "0s", fallback = "busy")
        Mono<String> tryNow(String id) {
            return Mono.just("got " + id);
        }

        Mono<String> busy(String id) {
            return Mono.just("busy " + id);
        }

        @Locked(value = "outer", waitTime = "0s", fallback = "insteadOfOuter")
        CompletableFuture<Void> tryOuter(Supplier<CompletableFuture<Void>> work) {
            throw new AssertionError("the lock is taken");
        }

        CompletableFuture<Void> insteadOfOuter(Supplier<CompletableFuture<Void>> work) {
            return work.get();
        }

        @Locked(value = "a", waitTime = "10ms")
        CompletionStage<String> waitBriefly() {
            return CompletableFuture.completedStage("got");
        }

        @LeaderOnly("leader")
        @Locked("a")
        Mono<Void> lead(Supplier<Mono<Void>> work) {
            return work.get();
        }

        @LeaderOnly("leader")
        @Locked("a")
        CompletableFuture<Void> leadAndLock(Supplier<CompletableFuture<Void>> work) {
            return work.get();
        }

        @LeaderOnly("leader")
        CompletableFuture<Void> leadWithFuture(Supplier<CompletableFuture<Void>> work) {
            return work.get();
        }
    }

    static class Schedules {
        final AtomicInteger reminders = new AtomicInteger();
        final List<JobRun> runs = new CopyOnWriteArrayList<>();
        final CompletableFuture<Boolean> observed = new CompletableFuture<>();
        final CompletableFuture<Void> monoWork = new CompletableFuture<>();
        final CompletableFuture<Void> futureWork = new CompletableFuture<>();

        @Scheduled(fixedDelay = 10)
        @LeaderOnly("leader")
        Mono<Void> remind() {
            return Mono.fromRunnable(reminders::incrementAndGet);
        }

        @ClusterScheduled(name = "mono", every = "1s", retries = "1", retryDelay = "1ms", closeTimeout = "10ms")
        Mono<Void> report(JobRun run) {
            runs.add(run);
            return Mono.deferContextual(context -> {
                observed.complete(context.hasKey("micrometer.observation"));
                return run.isRepeated() ? Mono.fromFuture(monoWork) : Mono.error(new IllegalStateException());
            });
        }

        @ClusterScheduled(name = "future", every = "1s", closeTimeout = "10ms")
        CompletableFuture<Void> export() {
            return StoppableFuture.of(futureWork);
        }
    }

    @AutoClose
    private final AnnotationConfigApplicationContext application = start(Orders.class);

    private final Orders orders = application.getBean(Orders.class);
    private final Quorate quorate = application.getBean(Quorate.class);
    private final CurrentLease current = application.getBean(CurrentLease.class);
    private final DistributedLock lock = quorate.lock("a");

    private static AnnotationConfigApplicationContext start(Class<?> bean) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of("quorate.uri=embedded:", "quorate.leader-only-grace=0s")
                .applyTo(context);
        context.register(Shop.class, Commits.class, bean);
        context.refresh();
        return context;
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(LIMIT).pollInterval(Duration.ofMillis(2)).until(condition);
    }

    private static void awaitSubscriber(CompletableFuture<?> work) {
        eventually(() -> work.getNumberOfDependents() > 0);
    }

    private static void assertFails(CompletableFuture<?> call, Class<? extends Throwable> failure) {
        assertThat(call).failsWithin(LIMIT).withThrowableThat().withCauseInstanceOf(failure);
    }

    @Test
    void monoAcquiresForEachSubscription() throws InterruptedException {
        Mono<Long> token = orders.mono(null, lease -> Mono.just(lease.token()));
        LockLease ahead = lock.tryAcquire().orElseThrow();

        CompletableFuture<Long> first = token.toFuture();
        eventually(() -> lock.view().waiters().size() == 1);
        ahead.close();

        assertThat(first.join()).isGreaterThan(ahead.token()).isLessThan(token.block(LIMIT));
    }

    @Test
    @Gate
    void timeoutsAimedAtTheGrantLeaveNothingHeld() throws InterruptedException {
        aimAtGrant(work -> Mono.fromFuture(() -> lock.callAsync(lease -> StoppableFuture.of(work.toFuture()))));
        aimAtGrant(work -> orders.mono(null, lease -> work));
    }

    /** Shortens the timeout after each call that got the lock, and lengthens it after each other one. */
    private void aimAtGrant(Function<Mono<String>, Mono<String>> locked) throws InterruptedException {
        long nanos = 200_000;
        for (int i = 0; i < 500; i++) {
            AtomicBoolean begun = new AtomicBoolean();
            locked.apply(Mono.<String>never().doOnSubscribe(subscription -> begun.set(true)))
                    .timeout(Duration.ofNanos(nanos), Mono.empty())
                    .block(LIMIT);
            nanos = begun.get() ? nanos * 9 / 10 : nanos * 11 / 10 + 1_000;
            lock.acquire(LIMIT).close();
        }
    }

    @Test
    void surroundingLockStopsTheWorkOfAnAnnotatedMethod() throws InterruptedException {
        eventually(() -> {
            AtomicBoolean leads = new AtomicBoolean();
            orders.lead(() -> Mono.fromRunnable(() -> leads.set(true))).block(LIMIT);
            return leads.get();
        });
        cancelSurroundingLock(orders::future);
        cancelSurroundingLock(orders::tryOuter);
        cancelSurroundingLock(orders::leadWithFuture);
        cancelSurroundingLock(work -> orders.future(
                () -> StoppableFuture.of(quorate.circuitBreaker("bank").callAsync(work))));
    }

    private void cancelSurroundingLock(Function<Supplier<CompletableFuture<Void>>, CompletableFuture<Void>> method)
            throws InterruptedException {
        CompletableFuture<Void> work = Mono.<Void>never().toFuture();
        CompletableFuture<Void> call =
                quorate.lock("outer").callAsync(lease -> method.apply(() -> StoppableFuture.of(work)));
        awaitSubscriber(work);

        call.cancel(true);

        quorate.lock("outer").acquire(LIMIT).close();
        assertThat(work).isCancelled();
    }

    @Test
    void termStopsAFutureUnderTwoAnnotations() {
        CompletableFuture<Leadership> term = new CompletableFuture<>();
        CompletableFuture<Void> work = new CompletableFuture<>();
        AtomicBoolean isStopped = new AtomicBoolean();
        CompletableFuture<Void> call = orders.leadAndLock(() -> {
            term.complete(current.leadership());
            return StoppableFuture.of(work, () -> isStopped.set(true));
        });

        term.join().stepDown();

        eventually(isStopped::get);
        assertThat(term.join().isHeld()).isTrue();
        work.cancel(true);
        assertFails(call, OwnershipLostException.class);
    }

    /** A busy callback of the application delays the request to stop, so the call must look at the lease itself. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void stackedMethodDoesNotBeginBeforeALateStop(boolean isMono) throws InterruptedException {
        CompletableFuture<Void> callbackEnd = new CompletableFuture<>();
        CompletableFuture<Leadership> term = new CompletableFuture<>();
        orders.leadWithFuture(() -> {
                    term.complete(current.leadership());
                    term.join().onStop(callbackEnd::join);
                    return CompletableFuture.completedFuture(null);
                })
                .join();
        LockLease ahead = lock.tryAcquire().orElseThrow();
        AtomicBoolean hasBegun = new AtomicBoolean();
        Mono<Void> work = Mono.fromRunnable(() -> hasBegun.set(true));
        CompletableFuture<Void> call = isMono ? orders.lead(() -> work).toFuture() : orders.leadAndLock(work::toFuture);
        try {
            eventually(() -> lock.view().waiters().size() == 1);
            quorate.admin().evict(quorate.leaderLatch("leader").view().holders().get(0));
            eventually(() -> !term.join().isHeld());

            ahead.close();

            assertFails(call, OwnershipLostException.class);
            lock.acquire(LIMIT).close();
            assertThat(hasBegun).isFalse();
        } finally {
            callbackEnd.complete(null);
        }
    }

    @Test
    void monoWhoseCancellationThrowsReleasesItsLock() throws InterruptedException {
        AtomicBoolean hasBegun = new AtomicBoolean();
        Mono<String> work = Mono.<String>never()
                .doOnRequest(count -> hasBegun.set(true))
                .doOnCancel(() -> {
                    // Reactor would catch an ordinary exception itself.
                    throw new NoClassDefFoundError("com/example/Cleanup");
                });
        CompletableFuture<String> call = orders.mono(null, lease -> work).toFuture();
        eventually(hasBegun::get);

        call.cancel(true);

        lock.acquire(LIMIT).close();
    }

    @Test
    void cancelledFutureKeepsTheLockUntilItsWorkEnds() throws InterruptedException {
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<String> call = orders.future(() -> work);
        awaitSubscriber(work);

        call.cancel(true);

        assertThat(lock.tryAcquire()).isEmpty();
        assertThat(work.complete("done")).isTrue();
        lock.acquire(LIMIT).close();
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void lossCancelsTheWorkAndFailsTheCall(boolean isMono, boolean isShutdown) throws InterruptedException {
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<String> call = isMono
                ? orders.mono(null, lease -> Mono.fromFuture(work)).toFuture()
                : orders.future(() -> StoppableFuture.of(work));
        awaitSubscriber(work);

        if (isShutdown) {
            application.close();
        } else {
            quorate.admin().evictAsync(lock.view().holder().orElseThrow()).join();
        }

        assertFails(call, OwnershipLostException.class);
        eventually(work::isCancelled);
    }

    @Test
    void futureKeepsItsLockWhileTheApplicationCloses() throws InterruptedException {
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<String> call = orders.future(() -> work);
        awaitSubscriber(work);

        CompletableFuture<Void> closed = quorate.closeAsync();

        assertThat(lock.view().holders()).hasSize(1);
        work.complete("done");
        assertThat(call).succeedsWithin(LIMIT).isEqualTo("done");
        assertThat(closed).succeedsWithin(LIMIT);
    }

    @Test
    void busyLockFailsOrRunsTheFallback() throws InterruptedException {
        assertThat(lock.tryAcquire()).isPresent();

        assertThat(orders.tryNow("a").block(LIMIT)).isEqualTo("busy a");
        assertThat(orders.tryNow("b").block(LIMIT)).isEqualTo("got b");
        assertFails(orders.waitBriefly().toCompletableFuture(), LockBusyException.class);
        quorate.lock("b").acquire(LIMIT).close();
    }

    @Test
    void nestedCallSharesTheLeaseOrIsRefused() {
        assertThat(orders.mono(null, lease -> orders.tryNow("a").subscribeOn(Schedulers.parallel()))
                        .block(LIMIT))
                .isEqualTo("got a");
        assertThat(orders.future(() -> orders.waitBriefly().toCompletableFuture())
                        .join())
                .isEqualTo("got");
        assertThat(orders.mono(
                                null,
                                lease ->
                                        Mono.just(orders.blocking(current::lock).equals(lease) && lease.isHeld()))
                        .block(LIMIT))
                .isTrue();
        assertThatThrownBy(() -> orders.blocking(orders::waitBriefly)).hasMessageContaining("make both methods");
    }

    @Test
    void contextOfTheCallerReachesTheMethod() {
        Mono<String> tenant =
                orders.mono(null, lease -> Mono.deferContextual(context -> Mono.just(context.get("tenant"))));
        assertThat(tenant.contextWrite(Context.of("tenant", "acme")).block(LIMIT))
                .isEqualTo("acme");

        TENANT.set("acme");
        CompletableFuture<String> call = orders.future(() -> CompletableFuture.completedFuture(TENANT.get()));
        TENANT.remove();
        assertThat(call.join()).isEqualTo("acme");
    }

    @Test
    void ownTransactionIsCheckedAndTheCallersIsRefused() {
        Commits commits = application.getBean(Commits.class);

        assertThat(orders.transactional(() -> {}).join()).isEqualTo("done");
        assertFails(orders.transactional(() -> current.lock().close()), OwnershipLostException.class);
        assertThatThrownBy(() -> new TransactionTemplate(commits).execute(status -> orders.waitBriefly()))
                .hasMessageContaining("caller's transaction");
        assertThat(commits.count).hasValue(1);
    }

    @Test
    void termCancelsAMonoAndWaitsForAFuture() throws InterruptedException {
        LeaderLatch next = quorate.leaderLatch("leader");
        next.start();
        eventually(next::isWaiting);
        CompletableFuture<Void> monoWork = new CompletableFuture<>();
        CompletableFuture<Void> futureWork = new CompletableFuture<>();
        CompletableFuture<Leadership> term = new CompletableFuture<>();
        CompletableFuture<Void> mono =
                orders.lead(() -> Mono.fromFuture(monoWork)).toFuture();
        CompletableFuture<Void> future = orders.leadWithFuture(() -> {
            term.complete(current.leadership());
            return futureWork;
        });
        awaitSubscriber(monoWork);
        awaitSubscriber(futureWork);

        term.join().stepDown();

        assertFails(mono, OwnershipLostException.class);
        eventually(monoWork::isCancelled);
        assertThat(term.join().isHeld()).isTrue();
        assertThat(future).isNotDone();
        assertThat(futureWork.complete(null)).isTrue();
        assertThat(future).succeedsWithin(LIMIT);
        eventually(() -> !term.join().isHeld());
        orders.lead(Assertions::fail).block(LIMIT);
        orders.leadWithFuture(Assertions::fail).join();
        lock.acquire(LIMIT).close();
    }

    @Test
    @Full
    void shutdownFailsTheCallOfAnAbandonedTerm() {
        CompletableFuture<Void> work = new CompletableFuture<>();
        CompletableFuture<Void> call = orders.leadWithFuture(() -> work);
        awaitSubscriber(work);

        application.close();

        assertFails(call, OwnershipLostException.class);
        assertThat(work).isNotDone();
    }

    @Test
    @Full
    void scheduledWorkLastsUntilTheShutdownCancelsIt() {
        Schedules schedules;
        try (AnnotationConfigApplicationContext scheduled = start(Schedules.class)) {
            schedules = AopTestUtils.getTargetObject(scheduled.getBean(Schedules.class));
            eventually(() -> schedules.reminders.get() > 1);
            awaitSubscriber(schedules.monoWork);
            awaitSubscriber(schedules.futureWork);
            assertThat(schedules.runs).extracting(JobRun::isRepeated).containsExactly(false, true);
            assertThat(schedules.observed).isCompletedWithValue(true);
        }
        eventually(() -> schedules.monoWork.isCancelled() && schedules.futureWork.isCancelled());
    }
}
