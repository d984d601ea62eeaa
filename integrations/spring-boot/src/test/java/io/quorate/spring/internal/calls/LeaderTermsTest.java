package io.quorate.spring.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.leader.LeaderLatch;
import io.quorate.leader.Leadership;
import io.quorate.spring.LeaderOnly;
import io.quorate.spring.internal.annotations.BareApplication;
import io.quorate.testing.junit.VirtualClient;
import io.quorate.testing.junit.VirtualEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The terms of {@link LeaderOnly} methods, in virtual time. */
final class LeaderTermsTest {

    static class Work {
        @LeaderOnly("/billing")
        void bill(Runnable action) {
            action.run();
        }

        @LeaderOnly("billing")
        void remind(Runnable action) {
            action.run();
        }
    }

    private final VirtualEnsemble ensemble = VirtualEnsemble.start(1);
    private final VirtualClient client = ensemble.client("shop");
    private final BareApplication application = new BareApplication(Work.class);

    @AfterEach
    void close() {
        application.close();
        ensemble.close();
    }

    private Work work() {
        return application.getBean(Work.class);
    }

    /** Lets an election settle, and returns the term of a call unless it is skipped. */
    private Optional<Leadership> term() {
        ensemble.clock().advance(Duration.ofSeconds(3));
        List<Leadership> terms = new ArrayList<>();
        work().bill(() -> terms.add(application.current().leadership()));
        assertThat(application.current().all()).isEmpty();
        assertThat(application.current().leads("billing")).isEqualTo(!terms.isEmpty());
        return terms.stream().findAny();
    }

    private static void fail(Consumer<Runnable> method, int times) {
        for (int i = 0; i < times; i++) {
            assertThatThrownBy(() -> method.accept(() -> Assertions.fail("planned")))
                    .hasMessage("planned");
        }
    }

    @Test
    void eachTermCountsItsOwnFailures() {
        application.startedOn(client);
        for (int round = 0; round < 2; round++) {
            Leadership term = term().orElseThrow();
            fail(work()::bill, 4);
            fail(work()::remind, 2);
            ensemble.clock().advance(Duration.ofSeconds(1));
            assertThat(term.shouldStop()).isFalse();
            fail(work()::remind, 1);
            assertThat(term()).get().isNotSameAs(term);
        }
    }

    @Test
    void failuresDoNotEndTheTermOfARunningCall() {
        application.startedOn(client);
        Leadership term = term().orElseThrow();
        work().bill(() -> {
            fail(work()::bill, 3);
            fail(work()::remind, 3);
        });
        assertThat(term()).containsSame(term);
    }

    @ParameterizedTest
    @ValueSource(strings = {"billing", "/billing"})
    void beanOfTheSameNameAloneEndsItsTerm(String name) {
        application.registerBean(
                "other", LeaderLatch.class, () -> application.quorate().leaderLatch("other"));
        application.registerBean(
                "same", LeaderLatch.class, () -> application.quorate().leaderLatch(name));
        application.startedOn(client);
        Leadership term = term().orElseThrow();
        fail(work()::bill, 3);
        fail(work()::remind, 3);
        assertThat(term()).containsSame(term);

        application.getBean("same", LeaderLatch.class).close();
        assertThat(term()).isEmpty();

        application.stop();
        assertThat(application.getBean("other", LeaderLatch.class).hasLeadership())
                .isFalse();
    }

    @Test
    void lostTermIsNotReportedWhileItsMethodRuns() {
        application.startedOn(client);
        Leadership term = term().orElseThrow();
        work().bill(() -> {
            client.expire();
            ensemble.clock().advance(Duration.ofSeconds(1));
            assertThat(Thread.interrupted()).isTrue();
            assertThat(application.current().leads("billing")).isFalse();
            ensemble.clock().advance(Duration.ofSeconds(10));
            assertThat(application.current().leads("billing")).isTrue();
            work().remind(Assertions::fail);
            CompletableFuture<Leadership> next = new CompletableFuture<>();
            CompletableFuture.runAsync(() -> work().remind(
                                    () -> next.complete(application.current().leadership())))
                    .join();
            assertThat(next.getNow(term)).as("the term of another thread").isNotSameAs(term);
        });
        Leadership second = term().orElseThrow();
        assertThat(second).isNotSameAs(term);
        second.stepDown();
        assertThat(term()).get().isNotSameAs(second);
    }

    @Test
    void stoppingTermEndsWithItsLastCall() {
        application.startedOn(client);
        Leadership term = term().orElseThrow();
        work().bill(() -> {
            term.stepDown();
            ensemble.clock().advance(Duration.ofMillis(100));
            assertThat(Thread.interrupted()).isTrue();
            assertThat(term.isHeld()).isTrue();
        });
        ensemble.clock().advance(Duration.ofMillis(100));
        assertThat(term.isHeld()).isFalse();
    }

    @Test
    void unknownLeadershipIsRefused() {
        application.startedOn(client);
        assertThatThrownBy(() -> application.current().leads("biling")).hasMessageContaining("[billing]");
        assertThatThrownBy(application.current()::leadership).hasMessageContaining("no @LeaderOnly");
    }
}
