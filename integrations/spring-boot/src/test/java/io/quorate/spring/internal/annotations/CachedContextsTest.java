package io.quorate.spring.internal.annotations;

import static io.quorate.spring.internal.annotations.BareApplication.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.leader.LeaderLatch;
import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import io.quorate.spring.ClusterScheduled;
import io.quorate.spring.LeaderOnly;
import io.quorate.spring.autoconfigure.QuorateAutoConfiguration;
import io.quorate.support.Full;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;
import org.springframework.util.ClassUtils;

/**
 * Two cached test contexts share a backend. Spring 7 pauses the one that is not in use. On Spring 6, the test makes the
 * same calls itself.
 */
@Full
final class CachedContextsTest {

    @AutoClose
    private static final Backend SHARED = Backends.create("embedded:");

    @EnableScheduling
    @ImportAutoConfiguration(QuorateAutoConfiguration.class)
    static class Application {
        @Bean(destroyMethod = "")
        Backend backend() {
            return SHARED;
        }

        @Bean
        LeaderLatch latch(Quorate quorate) {
            return quorate.leaderLatch("bean");
        }
    }

    static class Timed {
        final AtomicInteger jobs = new AtomicInteger();
        final AtomicInteger controls = new AtomicInteger();

        @ClusterScheduled(name = "job", every = "1s")
        void job() {
            jobs.incrementAndGet();
        }

        @Scheduled(fixedDelay = 100)
        void control() {
            controls.incrementAndGet();
        }
    }

    static class Leading {
        @LeaderOnly("annotation")
        void ofAnnotation(List<String> calls) {
            calls.add("annotation");
        }

        @LeaderOnly("bean")
        void ofBean(List<String> calls) {
            calls.add("bean");
        }
    }

    @ContextConfiguration(classes = {Application.class, Timed.class, Leading.class, ThreadPoolTaskScheduler.class})
    static class First {}

    @TestPropertySource(properties = "context=second")
    static class Second extends First {}

    @Test
    void onlyTheContextInUseLeadsAndRunsJobs() throws Exception {
        boolean springPauses = ClassUtils.hasMethod(ConfigurableApplicationContext.class, "pause");
        List<Class<?>> tests = List.of(First.class, Second.class, First.class, Second.class, First.class);
        Timed paused = new Timed();
        try {
            for (Class<?> test : tests) {
                TestContextManager manager = new TestContextManager(test);
                var context = (ConfigurableApplicationContext)
                        manager.getTestContext().getApplicationContext();
                if (!springPauses) {
                    context.start();
                }
                paused = use(context, paused);
                manager.afterTestClass();
                if (!springPauses && context.getBean(RecipeLifecycle.class).isPauseable()) {
                    context.stop();
                }
            }
        } finally {
            tests.forEach(test -> new TestContextManager(test).getTestContext().markApplicationContextDirty(null));
        }
    }

    private static Timed use(ApplicationContext context, Timed paused) {
        List<String> calls = new ArrayList<>();
        context.getBean(Leading.class).ofAnnotation(calls);
        context.getBean(Leading.class).ofBean(calls);
        assertThat(calls).containsExactly("annotation", "bean");

        Timed active = context.getBean(Timed.class);
        List.of(active.jobs, active.controls, paused.jobs, paused.controls).forEach(count -> count.set(0));
        eventually(() -> active.jobs.get() >= 2 && active.controls.get() >= 2);
        assertThat(paused.controls).hasValue(0);
        assertThat(paused.jobs).hasValue(0);
        return active;
    }
}
