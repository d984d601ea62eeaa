package io.quorate.spring.internal.annotations;

import static io.quorate.spring.internal.annotations.BareApplication.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.job.JobRun;
import io.quorate.job.JobSnapshot;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.leader.LeaderLatch;
import io.quorate.leader.Leadership;
import io.quorate.lease.Lease;
import io.quorate.lease.LockLease;
import io.quorate.recipe.RecipeRoots;
import io.quorate.shard.Shard;
import io.quorate.shard.ShardOwner;
import io.quorate.spi.Session;
import io.quorate.spring.ClusterScheduled;
import io.quorate.spring.LeaderOnly;
import io.quorate.spring.Locked;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.ProxyFactory;

/** Annotated beans that have a proxy already, come late, or change while the application runs. */
final class AnnotatedBeansTest {

    interface Repository {
        @Locked("a")
        @Nullable
        Lease save(@Nullable Lease lease);
    }

    static class Reminder {
        @LeaderOnly("a")
        void run(Runnable work) {
            work.run();
        }
    }

    static class Report {
        @ClusterScheduled(name = "a", every = "${every:1000d}")
        void run() throws IOException {
            throw new IOException("planned");
        }
    }

    static class Store implements Repository {
        @Override
        public @Nullable Lease save(@Nullable Lease lease) {
            return lease;
        }
    }

    @AutoClose
    private final BareApplication application = new BareApplication();

    private Object initialize(Object bean) {
        return application.getBeanFactory().initializeBean(bean, "late");
    }

    @Test
    void eachKindOfProxyGetsOneGuard() {
        application.refresh();
        MethodInterceptor answer = call -> call.getArguments()[0];
        ProxyFactory frozen = new ProxyFactory(new Store());
        frozen.setFrozen(true);
        for (Object bean : List.of(new Store(), frozen.getProxy(), ProxyFactory.getProxy(Repository.class, answer))) {
            Advised proxy = (Advised) initialize(initialize(bean));
            assertThat(((Repository) proxy).save(null)).isInstanceOf(LockLease.class);
            assertThat(proxy.getAdvisors())
                    .filteredOn(
                            each -> each.getAdvice().getClass().getSimpleName().equals("LockedMethod"))
                    .hasSize(1);
        }
        assertThat(initialize(new Store())).isInstanceOf(Store.class);
    }

    @Test
    void targetNeedNotImplementTheAnnotatedInterface() {
        application.refresh();
        ProxyFactory repository = new ProxyFactory(new Object());
        repository.addInterface(Repository.class);
        repository.addAdvice((MethodInterceptor) call -> call.getArguments()[0]);

        assertThat(((Repository) initialize(repository.getProxy())).save(null)).isInstanceOf(LockLease.class);
    }

    @Test
    void buildGeneratesProxiesOnlyForGuardedClasses() {
        AnnotatedMethods methods = application.started().getBean(AnnotatedMethods.class);
        assertThat(methods.determineBeanType(Store.class, "a"))
                .hasSuperclass(Store.class)
                .isAssignableTo(Advised.class);
        assertThat(methods.determineBeanType(Report.class, "a")).isEqualTo(Report.class);
    }

    @Test
    void jobOrLeadershipAfterTheStartupIsRefused() {
        application.refresh();
        for (Object bean : List.of(new Reminder(), new Report())) {
            assertThatThrownBy(() -> initialize(bean)).hasMessageContaining("created after the start");
        }
    }

    @Test
    void beanThatIsRegisteredByHandIsRefused() {
        application.getBeanFactory().registerSingleton("store", new Store());
        assertThatThrownBy(application::refresh).hasMessageContaining("registered by hand");
    }

    @Test
    void mockMayReplaceAnAnnotatedBean() {
        Store mock = new Store();
        application.registerBean("store", Store.class);
        application.getBeanFactory().registerSingleton("store", mock);
        assertThat(application.started().getBean("store")).isSameAs(mock);
    }

    @Test
    void leaderAndJobResumeAfterAStop() throws InterruptedException {
        application.registerBean(Reminder.class);
        application.registerBean(Report.class);
        Reminder reminder = application.started().getBean(Reminder.class);
        AtomicInteger runs = new AtomicInteger();
        reminder.run(runs::incrementAndGet);
        application.stop();
        reminder.run(Assertions::fail);
        eventually(() -> application.quorate().leaderLatch("a").view().all().isEmpty());
        application.start();
        reminder.run(runs::incrementAndGet);

        assertThat(runs).hasValue(2);
        assertThat(application.run("a").reason()).contains("IOException: planned");
    }

    @Test
    void startEndsBehindALeaderOfTheSameClient() throws InterruptedException {
        // A start that missed the decision would wait for this timeout.
        application.with("quorate.operation-timeout", "1h").registerBean(Reminder.class);
        application.started().stop();
        try (LeaderLatch rival = application.quorate().leaderLatch("a")) {
            rival.start();
            rival.await(BareApplication.LIMIT);

            application.start();

            application.getBean(Reminder.class).run(Assertions::fail);
        }
    }

    @Test
    void jobIsReplacedOnlyIfItsPropertiesChange() {
        application.registerBean("late", Report.class);
        AnnotatedMethods methods = application.started().getBean(AnnotatedMethods.class);
        RecipeLifecycle lifecycle = application.getBean(RecipeLifecycle.class);
        List<JobMethod> before = List.copyOf(methods.jobs());
        initialize(application.getBean(Report.class));
        lifecycle.followProperties();
        assertThat(methods.jobs()).hasSize(1).containsExactlyElementsOf(before);
        awaitInstancesOfJobs(1);

        application.with("every", "-");
        lifecycle.followProperties();
        assertThat(methods.jobs()).isEmpty();
        awaitInstancesOfJobs(0);

        application.with("every", "999d");
        lifecycle.followProperties();
        assertThat(methods.jobs())
                .extracting("builder.schedule", Schedule.class)
                .map(schedule -> schedule.next(Instant.EPOCH))
                .containsExactly(Schedule.every(Duration.ofDays(999)).next(Instant.EPOCH));
        awaitInstancesOfJobs(1);
        application.stop();
        awaitInstancesOfJobs(0);
    }

    @Test
    void securityCheckRunsBeforeTheLock() {
        application.refresh();
        ProxyFactory secured = new ProxyFactory(new Store());
        secured.addAdvice((MethodInterceptor) call -> {
            assertThatThrownBy(application.current()::lock).hasMessageContaining("no @Locked");
            return call.proceed();
        });

        assertThat(((Repository) initialize(secured.getProxy())).save(null)).isInstanceOf(LockLease.class);
    }

    private void awaitInstancesOfJobs(int count) {
        Session session = application.quorate().context().session().join();
        eventually(() -> session.snapshot(RecipeRoots.JOB_QUEUES).join().entries().stream()
                        .filter(entry -> entry.key().toString().startsWith(RecipeRoots.JOB_QUEUES + "/a/"))
                        .count()
                == count);
    }

    @Test
    void jobBeanRunsBesideAnAnnotatedJob() throws InterruptedException {
        application.registerBean(Report.class);
        application.registerBean(
                ScheduledJob.class,
                () -> ScheduledJob.builder("b", after -> Optional.empty())
                        .task(run -> {})
                        .build(application.quorate()));
        assertThat(application.started().run("b").outcome()).isEqualTo(JobSnapshot.Outcome.SUCCEEDED);
    }

    @Test
    void shardBeanStartsAndStopsWithTheApplication() {
        CompletableFuture<Shard> served = new CompletableFuture<>();
        application.registerBean(
                ShardOwner.class,
                () -> ShardOwner.builder("a", 1)
                        .task(shard -> {
                            served.complete(shard);
                            new CountDownLatch(1).await();
                        })
                        .build(application.quorate()));
        application.refresh();
        assertThat(served).succeedsWithin(BareApplication.LIMIT);

        application.stop();

        eventually(() -> !served.join().isHeld());
    }

    static class Cleaner {
        @LeaderOnly("idle")
        void run() {}
    }

    @Test
    void runningMethodDelaysOnlyItsOwnHandOver() {
        application.registerBean(Reminder.class);
        application.registerBean(Cleaner.class);
        application.registerBean(LeaderLatch.class, () -> application.quorate().leaderLatch("bean"));
        application.with("quorate.leader-only-grace", "1h").refresh();
        LeaderLatch latch = application.getBean(LeaderLatch.class);
        eventually(latch::hasLeadership);
        FutureTask<?> stop = new FutureTask<>(application::stop, "stopped");

        application.getBean(Reminder.class).run(() -> {
            new Thread(stop).start();
            eventually(() -> !latch.hasLeadership() && !application.current().leads("idle"));
            Leadership term = application.current().leadership();
            AtomicInteger callbacks = new AtomicInteger();
            term.onStop(callbacks::incrementAndGet);
            eventually(() -> term.shouldStop() && callbacks.get() == 1);
            assertThat(term.isHeld()).isTrue();
            assertThat(Thread.interrupted()).isFalse();
            assertThat(stop.isDone()).isFalse();
        });

        assertThat(stop).succeedsWithin(BareApplication.LIMIT);
    }

    static class SlowReport {
        final CompletableFuture<JobRun> begun = new CompletableFuture<>();
        final CompletableFuture<String> mayEnd = new CompletableFuture<>();

        @ClusterScheduled(name = "a", every = "${every:999d}", closeTimeout = "1h")
        void run(JobRun run) {
            begun.complete(run);
            mayEnd.join();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"999d", "-"})
    void stopWaitsForTheRunOfACurrentOrRemovedJob(String every) throws InterruptedException {
        SlowReport report = new SlowReport();
        application.registerBean(SlowReport.class, () -> report);
        RecipeLifecycle lifecycle = application.started().getBean(RecipeLifecycle.class);
        application.quorate().job("a").runNow();
        Thread stop = new Thread(application::stop);
        try {
            assertThat(report.begun).succeedsWithin(BareApplication.LIMIT);
            application.with("every", every);
            lifecycle.followProperties();

            stop.start();

            eventually(() -> stop.getState() != Thread.State.RUNNABLE);
            assertThat(stop.isAlive()).isTrue();
        } finally {
            report.mayEnd.complete("");
        }
        eventually(() -> !stop.isAlive());
    }
}
