package io.quorate.breaker.internal.sharing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.breaker.BreakerEvent;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreaker.Permission;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.breaker.CircuitBreakerOptions.SlidingWindowType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A breaker remembers rare failures, even if the application keeps only its name. */
final class RareCallsTest extends BreakerModel {

    private static final CircuitBreakerOptions FIVE_CALLS = CircuitBreakerOptions.builder()
            .minimumNumberOfCalls(5)
            .waitDurationInOpenState(Duration.ofDays(1))
            .build();

    @Test
    void rareFailuresOpenItByNameAsByReference() {
        Quorate client = open("a", MINUTE);
        CircuitBreaker held = CircuitBreaker.of(client, "held", FIVE_CALLS);
        int byReference = 0;
        int byName = 0;

        for (int i = 0; i < 8; i++) {
            byReference += call(held, 1, false);
            byName += call(CircuitBreaker.of(client, NAME, FIVE_CALLS), 1, false);
            idle(16);
        }

        assertThat(byName).isEqualTo(byReference).isEqualTo(5);
    }

    @Test
    void slowCallIsRemembered() {
        Quorate client = open("a", MINUTE);
        CircuitBreakerOptions timed = FIVE_CALLS.toBuilder()
                .slowCallDurationThreshold(Duration.ofSeconds(1))
                .build();
        callSlowly(CircuitBreaker.of(client, NAME, timed));

        idle(16);

        assertThat(client.circuitBreaker(NAME).view().window().slow()).isEqualTo(1);
    }

    @Test
    void breakerIsFreedOnceItsFailuresHaveLeftTheWindow() {
        Quorate client = open("a", MINUTE);
        CircuitBreakerOptions halfAnHour = FIVE_CALLS.toBuilder()
                .slidingWindowType(SlidingWindowType.TIME_BASED)
                .slidingWindowSize(30 * 60)
                .build();
        call(CircuitBreaker.of(client, NAME, halfAnHour), 1, false);

        idle(16);
        assertThat(CircuitBreaker.allOf(client)).hasSize(1);

        idle(16);
        assertThat(CircuitBreaker.allOf(client)).isEmpty();
    }

    @Test
    void limitOfMemoryDropsBreakersWithFailures() {
        Quorate client = open("a", MINUTE);
        for (int host = 0; host < 10_100; host++) {
            call(client.circuitBreaker("hosts/" + host), 1, false);
        }

        idle(16);

        assertThat(CircuitBreaker.allOf(client)).hasSize(10_000);
    }

    @Test
    void eachFreedBreakerIsReportedOnce() {
        List<BreakerEvent> events = new ArrayList<>();
        Quorate client = open(
                "a",
                options -> options.listener(event -> {
                    if (event instanceof BreakerEvent ofBreaker) {
                        events.add(ofBreaker);
                    }
                }));
        BreakerEvent created = new BreakerEvent.Created("hosts");
        BreakerEvent discarded = new BreakerEvent.Discarded("hosts", CircuitBreaker.State.CLOSED);
        client.circuitBreaker("hosts/1");
        client.circuitBreaker("hosts/2");
        idle(16);

        client.circuitBreaker("hosts/1");
        idle(1);

        assertThat(events).containsExactly(created, created, created, discarded, discarded);
    }

    private void callSlowly(CircuitBreaker breaker) {
        Permission permission = breaker.acquirePermission();
        pass(1.5);
        permission.onSuccess();
    }

    private void idle(int minutes) {
        pass(minutes * 60.0);
        System.gc();
    }
}
