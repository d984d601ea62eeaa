package io.quorate.testing.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.spring.Locked;
import io.quorate.testing.junit.EveryFault;
import io.quorate.testing.junit.Sweep;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.NONE)
@AutoConfigureQuorate
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SweepTest {

    /** The application under test. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration(
            excludeName = {
                "org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration",
                "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration"
            })
    @Import(Invoices.class)
    static class Shop {}

    /** Writes without a fence. */
    static class Invoices {
        private final Quorate quorate;

        Invoices(Quorate quorate) {
            this.quorate = quorate;
        }

        @Locked("invoices")
        public void create(List<Integer> numbers) {
            int next = numbers.size() + 1;
            Sweep.mark(quorate, "insert");
            numbers.add(next);
        }
    }

    private final List<String> runsWithDuplicates = new ArrayList<>();

    @Autowired
    private ApplicationContext ana;

    private ConfigurableApplicationContext ben;

    @BeforeAll
    void startSecondInstance() {
        ben = new SpringApplicationBuilder(Shop.class)
                .web(WebApplicationType.NONE)
                .initializers(new SameEnsemble(ana))
                .run();
    }

    @EveryFault
    void sweepRunsTwoContexts(Sweep sweep, TestInfo run) {
        List<Integer> numbers = new CopyOnWriteArrayList<>();
        sweep.add(
                "ana",
                ana.getBean(Quorate.class),
                () -> ana.getBean(Invoices.class).create(numbers));
        sweep.add(
                "ben",
                ben.getBean(Quorate.class),
                () -> ben.getBean(Invoices.class).create(numbers));
        sweep.run();

        if (numbers.equals(List.of(1, 1))) {
            runsWithDuplicates.add(run.getDisplayName());
        }
    }

    @AfterAll
    void sweepHasFoundTheUnfencedWrite() {
        ben.close();
        assertThat(runsWithDuplicates).containsExactly("ana stalls at 'insert'", "ben stalls at 'insert'");
    }
}
