package io.quorate.spring.internal.annotations;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.leader.LeaderLatch;
import io.quorate.spring.ClusterScheduled;
import io.quorate.spring.LeaderOnly;
import io.quorate.spring.Locked;
import io.quorate.spring.autoconfigure.QuorateAutoConfiguration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;

/** An application that runs as a one-off command. */
final class AutoStartupTest {

    static class Billing {
        @Bean
        static LeaderLatch latch(Quorate quorate) {
            return LeaderLatch.builder("latch").build(quorate);
        }

        @ClusterScheduled(name = "report", every = "${every}")
        public void report() {}

        @LeaderOnly("billing")
        public void remind(List<String> calls) {
            calls.add("remind");
        }

        @Locked("bill")
        public void bill(List<String> calls) {
            calls.add("bill");
        }
    }

    @Test
    void switchStopsJobsAndElectionsButNoLocks() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(QuorateAutoConfiguration.class))
                .withPropertyValues("quorate.uri=embedded:", "quorate.auto-startup=false", "every=1s")
                .withUserConfiguration(Billing.class)
                .run(context -> {
                    context.start();
                    context.getBean(RecipeLifecycle.class).followProperties();
                    List<String> calls = new ArrayList<>();
                    context.getBean(Billing.class).remind(calls);
                    context.getBean(Billing.class).bill(calls);

                    assertThat(calls).containsExactly("bill");
                    assertThat(context.getBean(Quorate.class)
                                    .context()
                                    .session()
                                    .join()
                                    .snapshot(Key.ROOT)
                                    .join()
                                    .entries())
                            .map(entry -> entry.key().toString())
                            .noneMatch(key -> key.matches(".*(latch|report|billing).*"));
                });
    }
}
