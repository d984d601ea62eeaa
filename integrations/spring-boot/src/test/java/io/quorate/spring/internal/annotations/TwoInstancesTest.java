package io.quorate.spring.internal.annotations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.EnsembleOptions;
import io.quorate.job.JobControl;
import io.quorate.job.JobRun;
import io.quorate.job.JobSnapshot;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.LockLease;
import io.quorate.spi.Backend;
import io.quorate.spring.ClusterScheduled;
import io.quorate.spring.LeaderOnly;
import io.quorate.spring.autoconfigure.QuorateAutoConfiguration;
import io.quorate.support.Gate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.test.util.AopTestUtils;

/** Two instances of an application share one quorum. */
@Gate
final class TwoInstancesTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final EmbeddedEnsemble ensemble = EmbeddedEnsemble.of(
            EnsembleOptions.builder(1).connectionTimeout(Duration.ofSeconds(1)).build());
    private ConfigurableApplicationContext first = new GenericApplicationContext();
    private ConfigurableApplicationContext second = new GenericApplicationContext();

    /** The application. */
    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({QuorateAutoConfiguration.class, TaskSchedulingAutoConfiguration.class})
    @EnableScheduling
    static class Shop {

        @Bean
        LeaderLatch billing(Quorate quorate) {
            return quorate.leaderLatch("billing");
        }

        @Bean
        Work work() {
            return new Work();
        }
    }

    static class Work {

        final CountDownLatch polled = new CountDownLatch(1);
        final CountDownLatch billed = new CountDownLatch(1);
        final CountDownLatch interrupted = new CountDownLatch(1);
        volatile CountDownLatch reportEnd = new CountDownLatch(0);
        final List<JobRun> reports = new CopyOnWriteArrayList<>();

        /** Works until it is interrupted. */
        @Scheduled(fixedDelay = 1)
        @LeaderOnly("poll")
        void poll() {
            polled.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                interrupted.countDown();
            }
        }

        /** Runs under the leadership of the latch. */
        @Scheduled(fixedDelay = 1)
        @LeaderOnly("billing")
        void bill() {
            billed.countDown();
        }

        /** Due on New Year's Day, and when the test asks for it. */
        @ClusterScheduled(name = "report", cron = "${report.cron:0 0 3 1 1 *}", zone = "UTC")
        void report(JobRun run) throws InterruptedException {
            reports.add(run);
            reportEnd.await();
        }
    }

    /** Stops after the hand-over, as a web server does that waits for its last request. */
    static final class LastRequest implements SmartLifecycle {

        private final Runnable request;
        private volatile boolean running;

        LastRequest(Runnable request) {
            this.request = request;
        }

        @Override
        public void start() {
            running = true;
        }

        @Override
        public void stop() {
            request.run();
            running = false;
        }

        @Override
        public boolean isRunning() {
            return running;
        }

        @Override
        public int getPhase() {
            return DEFAULT_PHASE - 1024;
        }
    }

    @BeforeEach
    void start() {
        ensemble.start();
    }

    @AfterEach
    void stop() {
        second.close();
        first.close();
        ensemble.close();
    }

    private ConfigurableApplicationContext open(Runnable lastRequest) {
        return new SpringApplicationBuilder(Shop.class)
                .web(WebApplicationType.NONE)
                .initializers((GenericApplicationContext context) -> {
                    context.registerBean(Backend.class, ensemble::backend);
                    context.registerBean(LastRequest.class, () -> new LastRequest(lastRequest));
                })
                .run(
                        "--spring.main.lazy-initialization=true",
                        "--spring.task.scheduling.pool.size=2",
                        "--quorate.leader-only-grace=50ms");
    }

    @Test
    void leadershipIsHandedOverBeforeTheLastRequestEnds() throws InterruptedException {
        LockLease[] lock = new LockLease[1];
        List<String> seen = new CopyOnWriteArrayList<>();
        first = open(() -> {
            await().atMost(LIMIT).until(second.getBean(LeaderLatch.class)::hasLeadership);
            seen.add("the other instance leads");
            seen.add(lock[0].isHeld() ? "the request holds its lock" : "the lock is lost");
        });
        LeaderLatch latch = first.getBean(LeaderLatch.class);
        latch.await(LIMIT);
        lock[0] = first.getBean(Quorate.class).lock("orders/42").acquire();
        second = open(() -> {});
        workOf(first).billed.await();
        assertThat(second.getBean(LeaderLatch.class).hasLeadership()).isFalse();
        assertThat(workOf(second).billed.getCount()).isEqualTo(1);

        first.close();

        workOf(second).billed.await();

        assertThat(seen).containsExactly("the other instance leads", "the request holds its lock");
        assertThat(second.getBean(Quorate.class).lock("orders/42").tryAcquire()).isPresent();
    }

    @Test
    void leaderOnlyMethodMovesToTheNextLeader() throws InterruptedException {
        first = open(() -> {});
        Work old = workOf(first);
        old.polled.await();
        second = open(() -> {});
        Work next = workOf(second);
        assertThat(next.polled.getCount()).isEqualTo(1);

        first.close();

        old.interrupted.await();
        next.polled.await();
    }

    @Test
    void clusterScheduledMethodRunsOnceForEachDueTime() throws InterruptedException {
        first = open(() -> {});
        second = open(() -> {});
        var job = first.getBean(Quorate.class).job("report");

        job.runNow();

        await().atMost(LIMIT)
                .until(() ->
                        job.view().runs().stream().anyMatch(run -> run.outcome() == JobSnapshot.Outcome.SUCCEEDED));
        assertThat(workOf(first).reports.size() + workOf(second).reports.size()).isEqualTo(1);
    }

    @Test
    void clusterScheduledMethodFinishesWhileTheContextCloses() throws InterruptedException {
        first = open(() -> {});
        Work work = workOf(first);
        work.polled.await();
        work.reportEnd = new CountDownLatch(1);
        reportOf(first).runNow();
        await().atMost(LIMIT).until(() -> work.reports.size() == 1);
        second = open(() -> {});
        JobControl report = reportOf(second);

        CompletableFuture<Void> closed = CompletableFuture.runAsync(first::close);
        // The leadership of this method is handed over after the jobs are closed.
        work.interrupted.await();

        assertThat(work.reports.get(0).shouldStop()).isFalse();
        work.reportEnd.countDown();
        closed.join();
        assertThat(report.view().runs().get(0).outcome()).isEqualTo(JobSnapshot.Outcome.SUCCEEDED);
    }

    @Test
    void shutdownDoesNotWaitForALostQuorum() {
        first = open(() -> {});
        JobControl report = reportOf(first);
        // A job that is about to write its first due time would wait for the answer.
        await().atMost(LIMIT).until(() -> report.view().nextDueAt().isPresent());
        ensemble.kill(1);

        assertTimeout(Duration.ofSeconds(14), first::close, "until the session has timed out");
    }

    /** Returns the job of the annotated method, to look at it and to ask for a run. */
    private static JobControl reportOf(ConfigurableApplicationContext instance) {
        return instance.getBean(Quorate.class).job("report");
    }

    /** Returns the bean behind the proxy, whose fields the test reads. */
    private static Work workOf(ConfigurableApplicationContext instance) {
        return AopTestUtils.getTargetObject(instance.getBean(Work.class));
    }
}
