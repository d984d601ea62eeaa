package io.quorate.breaker.internal.sharing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreaker.State;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An override lasts for its time to live, whatever happens meanwhile. Then a client deletes it. */
final class OverridesTest extends BreakerModel {

    @ParameterizedTest
    @ValueSource(strings = {"restart", "new session", "outage of the backend", "closed client"})
    void overrideEndsOnTimeAfterA(String event) {
        Quorate client = open("a");
        CircuitBreaker breaker = client.circuitBreaker(NAME);
        await(breaker.overrideAsync(REPAIR));
        pass(30);

        switch (event) {
            case "restart" -> breaker = breaker();
            case "new session" -> fixture().expire(session(client));
            case "outage of the backend" -> fixture().stopService();
            default -> await(client.closeAsync());
        }

        pass(29);
        assertThat(call(breaker, 1, true)).isZero();
        pass(2);
        assertThat(call(breaker, 1, true)).isOne();
        if (event.startsWith("outage")) {
            fixture().startService();
        }
    }

    @Test
    void runningInstanceIgnoresTheClockOfTheOperator() {
        CircuitBreaker breaker = breaker();
        pass(100);

        write(OVERRIDE, new StoredOverride(REPAIR, 0).encode());

        assertThat(breaker.view().retryAfter().orElseThrow()).isBetween(MINUTE.minusSeconds(1), MINUTE);
    }

    @Test
    void sameOverrideAgainRestartsItsTime() {
        CircuitBreaker breaker = breaker();
        await(breaker.overrideAsync(REPAIR));
        pass(50);

        await(breaker.overrideAsync(REPAIR));

        pass(59);
        assertThat(breaker.state()).isEqualTo(State.OPEN);
        pass(2);
        assertThat(breaker.state()).isEqualTo(State.CLOSED);
    }

    @Test
    void anyClientDeletesAnOverrideAfterItsTime() {
        await(CircuitBreaker.connectAsync(open("uses other names")));
        write(OVERRIDE, new StoredOverride(REPAIR, 0).encode());

        pass(59);
        assertThat(keys()).contains(OVERRIDE);
        pass(32);
        assertThat(keys()).doesNotContain(OVERRIDE);
        pass(91);
        assertThat(keys()).isEmpty();
    }

    @Test
    void lateDeletionLeavesANewOverride() {
        CircuitBreaker breaker = openAltered().circuitBreaker(NAME);
        write(OVERRIDE, new StoredOverride(REPAIR, 0).encode());
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        altered.put("commit", call -> () -> release.thenCompose(released -> (CompletableFuture<?>) call.get()));
        pass(91);
        assertThat(operations).as("the deletion is held back").contains("commit");
        write(OVERRIDE, new StoredOverride(REPAIR, 1).encode());

        release.complete(true);
        settle();

        assertThat(breaker.state()).isEqualTo(State.OPEN);
    }

    @Test
    void overrideOfAnIdleBreakerCausesNoReport() {
        CircuitBreaker breaker = breaker();

        await(breaker.overrideAsync(REPAIR));
        pass(3);

        assertThat(reports()).isEmpty();
    }
}
