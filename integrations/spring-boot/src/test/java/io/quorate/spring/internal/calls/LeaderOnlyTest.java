package io.quorate.spring.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.EnsembleOptions;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.Contender;
import io.quorate.spi.Backend;
import io.quorate.spring.LeaderOnly;
import io.quorate.spring.autoconfigure.QuorateAutoConfiguration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;

/** A term ends while a {@link LeaderOnly} method runs or fails. A latch of another client is the next candidate. */
final class LeaderOnlyTest {

    private final EmbeddedEnsemble ensemble =
            EmbeddedEnsemble.of(EnsembleOptions.builder(1).build());
    private final List<AutoCloseable> open = new ArrayList<>();
    private final SlowCall slow = new SlowCall();

    @SuppressWarnings("NullAway.Init")
    private ConfigurableApplicationContext application;

    @SuppressWarnings("NullAway.Init")
    private Quorate other;

    @SuppressWarnings("NullAway.Init")
    private LeaderLatch next;

    @SuppressWarnings("NullAway.Init")
    private Work work;

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(QuorateAutoConfiguration.class)
    static class Shop {
        @Bean
        Work work() {
            return new Work();
        }
    }

    static class Work {
        @LeaderOnly("billing")
        void bill(Runnable action) {
            action.run();
        }

        @LeaderOnly("billing")
        void remind(Runnable action) {
            action.run();
        }
    }

    /** A call that notes an interrupt, and ends only when the test lets it. */
    private static final class SlowCall implements Runnable {
        final CountDownLatch begun = new CountDownLatch(1);
        final CountDownLatch mayEnd = new CountDownLatch(1);
        volatile boolean interrupted;

        @Override
        public void run() {
            begun.countDown();
            while (mayEnd.getCount() > 0) {
                try {
                    mayEnd.await();
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        }
    }

    @BeforeEach
    void startEnsemble() {
        ensemble.start();
    }

    @AfterEach
    void stop() throws Exception {
        slow.mayEnd.countDown();
        for (AutoCloseable each : open) {
            each.close();
        }
        ensemble.close();
    }

    private void start(String grace) throws InterruptedException {
        application = new SpringApplicationBuilder(Shop.class)
                .web(WebApplicationType.NONE)
                .initializers(
                        (GenericApplicationContext context) -> context.registerBean(Backend.class, ensemble::backend))
                .run("--quorate.leader-only-grace=" + grace);
        open.add(application);
        work = application.getBean(Work.class);
        eventually().until(this::runsCalls);
        other = Quorate.builder().ownerName("other").open(ensemble.backend());
        open.add(other);
        next = other.leaderLatch("billing");
        next.start();
        eventually().until(() -> next.view().all().size() == 2);
    }

    @Test
    void lostTermInterruptsTheMethodAndSkipsFurtherCalls() throws InterruptedException {
        start("1h");
        inBackground(() -> work.bill(slow));
        slow.begun.await();

        other.admin().evictAsync(leader()).join();

        eventually().until(() -> slow.interrupted && next.hasLeadership());
        assertThat(runsCalls()).isFalse();
        next.close();
        assertThat(next.view().all())
                .as("it waits for the method before it competes again")
                .extracting(Contender::owner)
                .isSubsetOf("other");
        slow.mayEnd.countDown();
        eventually().until(this::runsCalls);
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void skippedCallIsLogged(CapturedOutput output) throws InterruptedException {
        start("1h");
        other.admin().evictAsync(leader()).join();
        eventually().until(() -> next.hasLeadership() && !runsCalls());

        work.remind(() -> {});

        assertThat(output).contains("Skipped Work.remind, because this instance does not lead 'billing'");
    }

    @Test
    void runningMethodMayFinishAtShutdown() throws InterruptedException {
        start("1h");
        AtomicBoolean nestedCallRan = new AtomicBoolean();
        inBackground(() -> work.bill(() -> {
            slow.run();
            nestedCallRan.set(runsCalls());
        }));
        slow.begun.await();

        CompletableFuture<?> shutdown = inBackground(application::close);

        eventually().until(() -> !runsCalls());
        assertThat(leader().owner()).isNotEqualTo("other");
        slow.mayEnd.countDown();
        eventually().until(() -> shutdown.isDone() && next.hasLeadership());
        assertThat(slow.interrupted).isFalse();
        assertThat(nestedCallRan).isTrue();
    }

    @Test
    void interruptedMethodKeepsTheLeadershipUntilItEnds() throws InterruptedException {
        start("0s");
        inBackground(() -> work.bill(slow));
        slow.begun.await();

        CompletableFuture<?> shutdown = inBackground(application::close);

        eventually().until(() -> slow.interrupted);
        assertThat(leader().owner()).isNotEqualTo("other");
        assertThat(shutdown).isNotDone();
        slow.mayEnd.countDown();
        eventually().until(() -> shutdown.isDone() && next.hasLeadership());
    }

    @Test
    void instanceWhoseMethodsAllFailHandsOver() throws InterruptedException {
        start("1h");
        Runnable failure = () -> {
            throw new IllegalStateException("the disk of this instance is full");
        };
        for (int i = 0; i < 10; i++) {
            assertThatThrownBy(() -> work.bill(failure)).hasMessageContaining("disk");
            if (i % 3 == 2) {
                assertThat(runsCalls()).as("the other method works").isTrue();
            } else {
                assertThatThrownBy(() -> work.remind(failure)).hasMessageContaining("disk");
            }
        }

        assertThatThrownBy(() -> work.remind(failure)).hasMessageContaining("disk");
        assertThatThrownBy(() -> work.remind(failure)).hasMessageContaining("disk");

        eventually().until(next::hasLeadership);
        next.close();
        eventually().until(this::runsCalls);
    }

    private boolean runsCalls() {
        AtomicBoolean ran = new AtomicBoolean();
        work.remind(() -> ran.set(true));
        return ran.get();
    }

    private Contender leader() throws InterruptedException {
        return next.view().holders().get(0);
    }

    private static CompletableFuture<@Nullable Void> inBackground(Runnable action) {
        return CompletableFuture.runAsync(action, task -> new Thread(task).start());
    }

    private static ConditionFactory eventually() {
        return await().pollInterval(Duration.ofMillis(10)).atMost(Duration.ofSeconds(30));
    }
}
