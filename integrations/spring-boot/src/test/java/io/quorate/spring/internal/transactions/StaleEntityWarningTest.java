package io.quorate.spring.internal.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.lock.DistributedSemaphore;
import io.quorate.spring.internal.client.StartException;
import io.quorate.spring.internal.transactions.JpaDifferentialTest.Control;
import io.quorate.spring.internal.transactions.JpaDifferentialTest.Locks;
import io.quorate.support.Gate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.orm.jpa.support.OpenEntityManagerInViewInterceptor;
import org.springframework.transaction.annotation.Transactional;

/** When stale entities fail the startup. The clinic sample tests the second-level cache. */
@ExtendWith(OutputCaptureExtension.class)
@Gate
final class StaleEntityWarningTest {

    private static final String PROBLEM = "With open-in-view, a @Locked method can get an entity from before its lock";

    // The entity "ledger" has a version.
    private static final String ENTITIES = "no @Version: accounts, bonus, line, wallet.";

    /** Stands for a message listener or the web server, which call the user's code once they have started. */
    static class Listener implements SmartLifecycle {
        @Override
        public void start() {
            throw new AssertionError("started before the refusal");
        }

        @Override
        public void stop() {}

        @Override
        public boolean isRunning() {
            return false;
        }

        @Override
        public int getPhase() {
            return 0;
        }
    }

    /** Looks the client up late, so the startup does not see its lock. */
    static class Hidden {
        private final ObjectProvider<Quorate> client;
        private int runs;

        Hidden(ObjectProvider<Quorate> client) {
            this.client = client;
        }

        @Transactional
        public void inTransaction() throws Exception {
            withoutJpa();
        }

        public void withoutJpa() throws Exception {
            client.getObject().lock("a").run(lease -> runs++);
        }

        public int runs() {
            return runs;
        }
    }

    static class Running {
        private final Quorate quorate;

        Running(Quorate quorate) {
            this.quorate = quorate;
        }

        @Transactional
        public void book() throws Exception {
            quorate.lock("a").run(lease -> {});
        }
    }

    static class WithoutLock {
        private final Quorate quorate;

        WithoutLock(Quorate quorate) {
            this.quorate = quorate;
        }

        @Bean
        DistributedSemaphore permits(Quorate client) {
            return client.semaphore("a", 2);
        }

        public Object counter() {
            return quorate.atomicLong("a");
        }
    }

    private static SpringApplicationBuilder application(Class<?>... beans) {
        return new SpringApplicationBuilder(AnnotatedTransactionsTest.Jpa.class)
                .sources(beans)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.main.banner-mode=off",
                        "spring.jpa.hibernate.ddl-auto=none",
                        "spring.datasource.url=jdbc:h2:mem:warning");
    }

    @Test
    void refusalNeedsALockAndOpenInView(CapturedOutput log) {
        application(Locks.class).run().close();
        application(Control.class, OpenEntityManagerInViewInterceptor.class)
                .run()
                .close();
        assertThat(log).doesNotContain(PROBLEM);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void startupFailsBeforeAnyWorkBegins(boolean isLazy) {
        SpringApplicationBuilder application = application(
                        Locks.class, OpenEntityManagerInViewInterceptor.class, Listener.class)
                .lazyInitialization(isLazy);

        assertThatThrownBy(() -> application.run().close())
                .rootCause()
                .isInstanceOf(StartException.class)
                .hasMessageContainingAll(
                        PROBLEM,
                        ENTITIES,
                        "Give them a @Version",
                        "spring.jpa.open-in-view=false",
                        "quorate.warn-of-stale-entities");
    }

    @Test
    void explicitPropertyLetsTheApplicationStart(CapturedOutput log) {
        application(Locks.class, OpenEntityManagerInViewInterceptor.class)
                .run("--quorate.warn-of-stale-entities=false")
                .close();
        assertThat(log).doesNotContain(PROBLEM);

        application(Locks.class, OpenEntityManagerInViewInterceptor.class)
                .run("--quorate.warn-of-stale-entities=true")
                .close();
        assertThat(log).containsOnlyOnce(PROBLEM).contains(ENTITIES, "spring.jpa.open-in-view=false");
    }

    @Test
    void lockInCodeFailsTheStartup() {
        SpringApplicationBuilder application =
                application(Running.class, OpenEntityManagerInViewInterceptor.class, Listener.class);

        assertThatThrownBy(() -> application.run().close())
                .rootCause()
                .isInstanceOf(StartException.class)
                .hasMessageContainingAll(PROBLEM, "lock.run", ENTITIES);
    }

    @Test
    void unseenLockIsRefusedOnlyOnAThreadWithJpa() throws Exception {
        try (var context = application(Hidden.class, WithoutLock.class, OpenEntityManagerInViewInterceptor.class)
                .run()) {
            Hidden bean = context.getBean(Hidden.class);
            for (int round = 0; round < 2; round++) {
                assertThatThrownBy(bean::inTransaction).hasMessageContainingAll(PROBLEM, ENTITIES);
                assertThat(bean.runs()).isEqualTo(round);
                bean.withoutJpa();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unseenLockWarnsAtMostOnceWithTheProperty(boolean warns, CapturedOutput log) throws Exception {
        try (var context = application(Hidden.class, OpenEntityManagerInViewInterceptor.class)
                .run("--quorate.warn-of-stale-entities=" + warns)) {
            Hidden bean = context.getBean(Hidden.class);
            bean.withoutJpa();
            assertThat(log).doesNotContain(PROBLEM);

            bean.inTransaction();
            bean.inTransaction();

            assertThat(log.getAll().lines().filter(line -> line.contains(PROBLEM)))
                    .hasSize(warns ? 1 : 0);
        }
    }

    @Test
    void unseenLockRunsWithoutOpenInView() throws Exception {
        try (var context = application(Hidden.class).run()) {
            Hidden bean = context.getBean(Hidden.class);
            bean.inTransaction();
            bean.inTransaction();

            assertThat(bean.runs()).isEqualTo(2);
        }
    }
}
