package io.quorate.testing.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.DefaultValue;
import io.quorate.job.JobSnapshot;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.leader.LeaderLatch;
import io.quorate.leader.Leadership;
import io.quorate.spring.ConfigWatchers;
import io.quorate.support.Gate;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.TestInstance;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;

/** Each test leaves state behind, and its repetition expects none. */
@SpringBootTest(classes = ResetBetweenTestsTest.Shop.class, webEnvironment = SpringBootTest.WebEnvironment.NONE)
@AutoConfigureQuorate
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Gate
final class ResetBetweenTestsTest {

    record Prices(@DefaultValue("0") int discount) {}

    static class Shop {

        @Bean
        LeaderLatch billing(Quorate quorate) {
            return quorate.leaderLatch("billing");
        }

        @Bean
        ScheduledJob report(Quorate quorate) {
            return ScheduledJob.builder("report", Schedule.every(Duration.ofDays(10_000)))
                    .task(run -> {})
                    .build(quorate);
        }

        @Bean
        ConfigWatcher<Prices> prices(ConfigWatchers watchers, Quorate quorate) throws InterruptedException {
            quorate.atomicLong("stock").addAndGet(10);
            return watchers.watch("prices", Prices.class);
        }
    }

    private final Set<Leadership> terms = new HashSet<>();

    @Autowired
    private Quorate quorate;

    @RepeatedTest(3)
    void dataIsResetWhileTheBeansKeepRunning(@Autowired LeaderLatch latch, @Autowired ScheduledJob job)
            throws InterruptedException {
        terms.add(latch.await(Duration.ofSeconds(60)));
        assertThat(terms).hasSize(1);
        assertThat(quorate.lock("orders/42").tryAcquire()).isPresent();
        assertThat(quorate.lock("orders/43").tryAcquire(Duration.ofSeconds(60))).isPresent();

        assertThat(quorate.semaphore("printers", 1)
                        .acquire(Duration.ofSeconds(60))
                        .isHeld())
                .isTrue();
        assertThat(quorate.atomicLong("visits").addAndGet(1)).isOne();
        assertThat(quorate.atomicLong("stock").addAndGet(-1)).isEqualTo(9);

        for (String name : List.of("open", "counting", "overridden")) {
            CircuitBreaker breaker = quorate.circuitBreaker(name);
            assertThat(breaker.view().window().calls()).isZero();
            assertThat(breaker.state()).isEqualTo(CircuitBreaker.State.CLOSED);
            breaker.acquirePermission().onError(new IOException());
        }
        quorate.circuitBreaker("open").transitionTo(CircuitBreaker.State.OPEN);
        quorate.circuitBreaker("overridden")
                .override(CircuitBreaker.ManualOverride.forcedOpen("left behind", Duration.ofHours(1)));

        assertThat(job.view().pause()).isEmpty();
        assertThat(job.view().runs()).isEmpty();
        job.runNow();
        await().until(() -> job.view().runs().stream().anyMatch(run -> run.outcome() == JobSnapshot.Outcome.SUCCEEDED));
        job.pause("left behind");
    }

    @RepeatedTest(2)
    void configurationDoesNotCarryOver(@Autowired ConfigWatcher<Prices> prices) throws InterruptedException {
        assertThat(prices.current().value().discount()).isZero();
        quorate.configPublisher("prices").publish(ConfigUpdate.create().set("discount", "5"));
        await().until(() -> prices.current().value().discount() == 5);
    }

    @RepeatedTest(2)
    void leakedLatchDoesNotCarryOver() {
        LeaderLatch leaked = quorate.leaderLatch("leaked");
        leaked.start();
        await().until(leaked::hasLeadership);
    }
}
