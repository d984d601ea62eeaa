package io.quorate.resilience4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreaker.State;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig.SlidingWindowType;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.core.ConfigurationNotFoundException;
import io.github.resilience4j.core.IntervalFunction;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SharedRegistryTest extends TwoInstances {

    @ParameterizedTest
    @ValueSource(strings = {"bank", "Bank#pay(String,int)", "https://bank/pay/"})
    void firstLookupObeysTheSharedState(String name) {
        fail(registry.circuitBreaker(name), WINDOW);
        pass(5);

        CircuitBreakerRegistry late =
                QuorateResilience4j.share(ensemble.client("late").quorate(), CircuitBreakerRegistry.of(CONFIG));

        assertThat(late.circuitBreaker(name).tryAcquirePermission()).isFalse();
        assertThat(late.circuitBreaker(name + "2").tryAcquirePermission()).isTrue();
        pass(30);
        assertSettles(State.OPEN, late.circuitBreaker(name), registry.circuitBreaker(name));
    }

    @Test
    void consumersReceiveEachEventOnce() {
        CircuitBreakerRegistry original = CircuitBreakerRegistry.of(Map.of("small", CONFIG), Map.of("zone", "a"));
        List<CircuitBreaker> failed = new ArrayList<>();
        original.getEventPublisher()
                .onEntryAdded(added ->
                        added.getAddedEntry().getEventPublisher().onError(error -> failed.add(added.getAddedEntry())));
        original.circuitBreaker("early", "small");

        CircuitBreakerRegistry shared = QuorateResilience4j.share(client.quorate(), original);
        fail(shared.circuitBreaker("early"), 1);
        fail(shared.circuitBreaker("late", "small"), 1);

        assertThat(failed)
                .hasSize(2)
                .hasSameElementsAs(shared.getAllCircuitBreakers())
                .allSatisfy(breaker -> {
                    assertThat(QuorateResilience4j.isShared(breaker)).isTrue();
                    assertThat(breaker.getTags()).containsEntry("zone", "a");
                    assertThat(breaker.getCircuitBreakerConfig()).isSameAs(CONFIG);
                });
        assertThatThrownBy(() -> shared.circuitBreaker("typo", "smal"))
                .isInstanceOf(ConfigurationNotFoundException.class);
        assertThat(QuorateResilience4j.share(client.quorate(), shared)).isSameAs(shared);
    }

    @Test
    void initialStateHoldsOnlyForItsInstance() {
        CircuitBreakerRegistry original = CircuitBreakerRegistry.of(CONFIG);
        original.circuitBreaker("bank").transitionToDisabledState();
        List<String> events = eventsOf(original.circuitBreaker("bank"));
        CircuitBreaker one =
                QuorateResilience4j.share(client.quorate(), original).circuitBreaker("bank");
        CircuitBreaker other = otherRegistry.circuitBreaker("bank");

        fail(one, 2 * WINDOW);
        assertSettles(State.CLOSED, other);
        other.transitionToForcedOpenState();
        pass(1);
        one.transitionToClosedState();

        assertThat(events).containsExactly("DISABLED_TO_FORCED_OPEN", "FORCED_OPEN_TO_CLOSED");
    }

    @ParameterizedTest
    @CsvSource({"0, CLOSED", "1, OPEN"})
    void votersDecideWhetherOneInstanceOpensForAll(int voters, State expected) {
        CircuitBreakerRegistry shared = QuorateResilience4j.share(
                client.quorate(),
                CircuitBreakerRegistry.of(CONFIG),
                (name, options) -> options.minimumVotingInstances(voters));
        otherRegistry.circuitBreaker("bank").executeRunnable(() -> {});
        pass(1);

        fail(shared.circuitBreaker("bank"), WINDOW);

        assertSettles(expected, otherRegistry.circuitBreaker("bank"));
    }

    @Test
    void replacementIsSharedWithItsOwnConfiguration() {
        CircuitBreaker replacement =
                CircuitBreaker.of("bank", config().slidingWindowSize(2).build());
        assertThat(registry.replace("bank", replacement)).isEmpty();
        CircuitBreaker old = registry.circuitBreaker("bank");

        assertThat(registry.replace("bank", replacement)).containsSame(old);
        fail(registry.circuitBreaker("bank"), 2);

        assertSettles(State.OPEN, otherRegistry.circuitBreaker("bank"));
    }

    @Test
    void removedBreakerIsFreed() {
        fail(registry.circuitBreaker("bank"), 1);
        registry.replace("bank", CircuitBreaker.of("bank", CONFIG));
        WeakReference<Object> circuit = new WeakReference<>(client.quorate().circuitBreaker("bank"));

        registry.remove("bank");

        await().pollInSameThread().atMost(Duration.ofSeconds(30)).until(() -> {
            pass(600);
            System.gc();
            return circuit.get() == null;
        });
    }

    @Test
    void extremeConfigurationsAreAccepted() {
        Duration ages = Duration.ofDays(10_000);
        Stream.of(
                        config().slidingWindowSize(1)
                                .failureRateThreshold(1)
                                .slowCallDurationThreshold(Duration.ofNanos(1))
                                .maxWaitDurationInHalfOpenState(Duration.ofMillis(1)),
                        config().slowCallDurationThreshold(ages)
                                .waitDurationInOpenState(ages)
                                .maxWaitDurationInHalfOpenState(ages),
                        config().slidingWindowSize(Integer.MAX_VALUE)
                                .permittedNumberOfCallsInHalfOpenState(Integer.MAX_VALUE),
                        config().slidingWindowType(SlidingWindowType.TIME_BASED)
                                .minimumNumberOfCalls(Integer.MAX_VALUE),
                        config().waitIntervalFunctionInOpenState(IntervalFunction.ofExponentialRandomBackoff(WAIT, 10)))
                .forEach(config -> assertThat(OptionMapping.optionsOf("bank", config.build())
                                .build()
                                .enabled())
                        .isTrue());
    }

    @Test
    void breakersProtectCallsAfterTheClientIsClosed() {
        registry.circuitBreaker("old");
        client.quorate().close();

        for (CircuitBreaker breaker : List.of(registry.circuitBreaker("old"), registry.circuitBreaker("new"))) {
            fail(breaker, WINDOW);
            assertThat(breaker.tryAcquirePermission()).isFalse();
            breaker.transitionToForcedOpenState();
            breaker.reset();
            assertThat(breaker.tryAcquirePermission()).isTrue();
        }
    }
}
