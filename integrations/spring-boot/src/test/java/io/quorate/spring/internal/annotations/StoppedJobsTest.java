package io.quorate.spring.internal.annotations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.job.JobRun;
import io.quorate.job.JobSnapshot.Outcome;
import io.quorate.job.JobSnapshot.Run;
import io.quorate.lease.StoppableFuture;
import io.quorate.spi.Backend;
import io.quorate.spring.ClusterScheduled;
import io.quorate.spring.autoconfigure.QuorateAutoConfiguration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;

/** The outcomes of job methods that return normally after the application has begun to shut down. */
final class StoppedJobsTest {

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(QuorateAutoConfiguration.class)
    static class Application {}

    static class Jobs {
        private final CountDownLatch begun = new CountDownLatch(3);

        void awaitBegin() throws InterruptedException {
            begun.await();
        }

        @ClusterScheduled(name = "asks", every = "1000d", closeTimeout = "1s")
        void asks(JobRun run) {
            begun.countDown();
            while (!run.shouldStop()) {
                LockSupport.park();
            }
        }

        @ClusterScheduled(name = "stoppable", every = "1000d", closeTimeout = "1s")
        CompletableFuture<Void> stoppable() {
            CompletableFuture<Void> work = new CompletableFuture<>();
            begun.countDown();
            return StoppableFuture.of(work, () -> work.complete(null));
        }

        /** Stands for work that ignores the interrupt, and is complete just after it. */
        @ClusterScheduled(name = "finishes", every = "1000d", closeTimeout = "1s")
        void finishes() {
            begun.countDown();
            while (!Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
        }
    }

    @Test
    void onlyAMethodThatHasLearnedOfTheStopIsStopped() throws InterruptedException {
        Map<String, Outcome> expected =
                Map.of("asks", Outcome.STOPPED, "stoppable", Outcome.STOPPED, "finishes", Outcome.SUCCEEDED);
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1)) {
            ensemble.start();
            try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
                context.registerBean(Backend.class, ensemble::backend, bean -> bean.setDestroyMethodName(""));
                context.register(Application.class, Jobs.class);
                context.refresh();
                for (String name : expected.keySet()) {
                    Quorate own = context.getBean(Quorate.class);
                    await().ignoreExceptions().until(() -> {
                        own.job(name).runNow();
                        return true;
                    });
                }
                context.getBean(Jobs.class).awaitBegin();
            }
            try (Quorate reader = Quorate.open(ensemble.backend())) {
                for (String name : expected.keySet()) {
                    List<Run> runs = reader.job(name).view().runs();
                    assertThat(runs).as(name).extracting(Run::outcome).containsExactly(expected.get(name));
                }
            }
        }
    }
}
