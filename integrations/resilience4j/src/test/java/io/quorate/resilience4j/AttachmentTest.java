package io.quorate.resilience4j;

import static io.github.resilience4j.circuitbreaker.CircuitBreakerConfig.custom;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreaker.State;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests overrides, and how breakers join and leave. */
final class AttachmentTest {

    @AutoClose
    private final Cluster cluster = new Cluster();

    private final Quorate quorate = cluster.client().quorate();
    private final Quorate operator = cluster.client().quorate();
    private final CircuitBreakerRegistry registry = cluster.registry(custom());

    private void override(ManualOverride.Mode mode) throws InterruptedException {
        operator.circuitBreaker("bank").override(new ManualOverride(mode, "maintenance", Duration.ofMinutes(10)));
        cluster.pass(1000);
    }

    @ParameterizedTest
    @CsvSource({
        "CLOSED, FORCED_OPEN, CLOSED",
        "OPEN, DISABLED, CLOSED",
        "HALF_OPEN, METRICS_ONLY, CLOSED",
        "METRICS_ONLY, FORCED_OPEN, METRICS_ONLY",
        "FORCED_OPEN, DISABLED, FORCED_OPEN",
        "DISABLED, DISABLED, DISABLED"
    })
    void overrideHoldsUntilItEnds(State before, ManualOverride.Mode mode, State after) throws InterruptedException {
        CircuitBreaker breaker = cluster.shared(custom().initialState(before));
        override(ManualOverride.Mode.METRICS_ONLY);
        override(mode);
        assertThat(breaker.getState()).hasToString(mode.name());
        operator.circuitBreaker("bank").clearOverride();
        cluster.pass(1000);
        assertThat(breaker.getState()).isEqualTo(after);

        override(mode);
        cluster.clients.get(2).cut();
        cluster.pass(590_000);
        assertThat(breaker.getState()).hasToString(mode.name());
        cluster.pass(20_000);
        assertThat(breaker.getState()).isEqualTo(after);
    }

    /** A call that began before the override can cause such a transition, and Resilience4j lets it win. */
    @ParameterizedTest
    @CsvSource({"OPEN, FORCED_OPEN", "CLOSED, FORCED_OPEN", "DISABLED, DISABLED"})
    void onlyAManualStateReplacesAnOverride(State transition, State result) throws InterruptedException {
        CircuitBreaker breaker = cluster.shared(custom());
        override(ManualOverride.Mode.FORCED_OPEN);
        switch (transition) {
            case OPEN -> breaker.transitionToOpenState();
            case CLOSED -> breaker.transitionToClosedState();
            default -> breaker.transitionToDisabledState();
        }
        cluster.pass(1);

        assertThat(breaker.getState()).isEqualTo(result);
    }

    @Test
    void firstCallObeysTheOverrideUntilTheClientCloses() throws InterruptedException {
        override(ManualOverride.Mode.FORCED_OPEN);
        CircuitBreaker breaker = QuorateResilience4j.share(quorate, registry).circuitBreaker("bank");
        assertThat(breaker.tryAcquirePermission()).isFalse();

        quorate.close();
        cluster.pass(1000);

        assertThat(breaker.getState()).isEqualTo(State.CLOSED);
        assertThat(registry.circuitBreaker("late").tryAcquirePermission()).isTrue();
    }

    @Test
    void manualTransitionsStayLocal() throws InterruptedException {
        CircuitBreaker one = cluster.shared(custom());
        CircuitBreaker other = cluster.shared(custom());
        override(ManualOverride.Mode.FORCED_OPEN);

        one.transitionToDisabledState();
        cluster.pass(5000);
        assertThat(List.of(one.getState(), other.getState())).containsExactly(State.DISABLED, State.FORCED_OPEN);
        cluster.pass(600_000);
        assertThat(List.of(one.getState(), other.getState())).containsExactly(State.DISABLED, State.CLOSED);
    }

    @Test
    void sharingFollowsTheEntriesOfTheRegistry() throws InterruptedException {
        CircuitBreaker early = registry.circuitBreaker("bank");
        List<State> states = new ArrayList<>();
        early.getEventPublisher().onStateTransition(event -> states.add(early.getState()));
        QuorateResilience4j.share(quorate, QuorateResilience4j.share(quorate, registry));
        override(ManualOverride.Mode.FORCED_OPEN);
        CircuitBreaker next = cluster.unshared(custom());

        registry.replace("bank", next);
        assertThat(next.getState()).isEqualTo(State.FORCED_OPEN);
        cluster.pass(1000);

        assertThat(states).containsExactly(State.FORCED_OPEN, State.CLOSED);
        assertThat(QuorateResilience4j.isShared(quorate, early)).isFalse();
        assertThat(QuorateResilience4j.isShared(quorate, registry.circuitBreaker("GET /a?b")))
                .isTrue();
    }

    @Test
    void removedBreakerIsFreed() {
        Cluster.call(QuorateResilience4j.share(quorate, registry).circuitBreaker("bank"), false);
        WeakReference<Object> breaker =
                new WeakReference<>(registry.remove("bank").orElseThrow());

        await().pollInSameThread().atMost(Duration.ofSeconds(30)).until(() -> {
            cluster.pass(600_000);
            System.gc();
            return breaker.get() == null;
        });
    }
}
