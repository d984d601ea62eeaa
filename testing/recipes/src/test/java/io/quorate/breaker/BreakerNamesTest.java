package io.quorate.breaker;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.testing.RecipeContract;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A name that is no longer used costs nothing, and still works when it is used again. */
final class BreakerNamesTest extends RecipeContract {

    private static final CircuitBreakerOptions SENSITIVE =
            CircuitBreakerOptions.builder().minimumNumberOfCalls(1).build();

    private final ModelFixture model = new ModelFixture(1, Duration.ZERO);

    @Override
    public BackendFixture newFixture() {
        return model;
    }

    @Test
    void unusedNamesFreeTheirEntriesAndMemory() {
        Quorate client = open("crawler");
        await(CircuitBreaker.connect(client));
        long watches = model.audit().watches();
        for (int host = 0; host < 10_500; host++) {
            call(CircuitBreaker.of(client, "hosts/" + host, SENSITIVE), host % 500 != 0);
        }
        pass(Duration.ofSeconds(3));
        assertThat(model.audit().watches()).isEqualTo(watches);
        assertThat(keys()).filteredOn(key -> key.name().equals("state")).hasSize(21);
        assertThat(keys()).hasSizeLessThan(1_000);

        pass(Duration.ofMinutes(11));

        assertThat(keys()).isEmpty();
        System.gc();
        assertThat(CircuitBreaker.allOf(client)).isEmpty();
        assertThat(client.circuitBreaker("hosts/7").options()).isEqualTo(SENSITIVE);
    }

    @Test
    void lockOvertakesTheCommitsOfManyFailingNames() {
        Quorate client = open("crawler");
        await(CircuitBreaker.connect(client));
        for (int host = 0; host < 500; host++) {
            call(CircuitBreaker.of(client, "hosts/" + host, SENSITIVE), false);
        }

        await(client.lock("orders").acquireAsync()).close();

        assertThat(keys()).filteredOn(key -> key.name().equals("windows")).hasSizeLessThan(50);
        pass(Duration.ofSeconds(4));
        assertThat(keys()).filteredOn(key -> key.name().equals("state")).hasSize(EntryQuota.LIMIT);
        assertThat(CircuitBreaker.allOf(client)).hasSize(500).allMatch(breaker -> breaker.state() == State.OPEN);
    }

    @Test
    void idleBreakerStillObeysAndReportsAnOverride() {
        Quorate client = open("a");
        List<State> states = new ArrayList<>();
        client.circuitBreaker("heard").onChange(change -> states.add(change.to()));
        CircuitBreaker held = client.circuitBreaker("held");
        call(client.circuitBreaker("forgotten"), true);
        client.circuitBreaker("forgotten").onChange(change -> {}).close();
        client.circuitBreaker("forgotten").reconfigure(SENSITIVE);
        CircuitBreaker.of(client, "reset", SENSITIVE).reconfigure(held.options());
        pass(Duration.ofMinutes(11));
        System.gc();

        assertThat(CircuitBreaker.allOf(client)).map(CircuitBreaker::name).containsOnly("heard", "held");
        Quorate operator = open("operator");
        for (String name : List.of("heard", "held", "forgotten")) {
            await(operator.circuitBreaker(name)
                    .overrideAsync(ManualOverride.forcedOpen("repair", Duration.ofHours(1))));
        }
        await(operator.closeAsync());
        pass(Duration.ofMinutes(30));

        assertThat(states).endsWith(State.OPEN);
        assertThat(client.circuitBreaker("held")).isSameAs(held);
        assertThat(held.tryAcquirePermission()).isEmpty();
        assertThat(client.circuitBreaker("forgotten").tryAcquirePermission()).isEmpty();
        assertThat(client.circuitBreaker("forgotten").options()).isEqualTo(SENSITIVE);
        assertThat(client.circuitBreaker("reset").options()).isEqualTo(held.options());
    }

    @Test
    void anotherClientDeletesTheEntriesOfOneThatIsGone() {
        Quorate gone = open("gone");
        call(CircuitBreaker.of(gone, "retired", SENSITIVE), false);
        pass(Duration.ofSeconds(7));
        await(gone.closeAsync());
        assertThat(keys()).contains(Key.of("/breakers/retired/state"));

        open("next").circuitBreaker("other");

        pass(Duration.ofMinutes(6));
        assertThat(keys()).isEmpty();
    }

    @Test
    void longWaitOutlastsAnIdleTime() {
        CircuitBreaker breaker = CircuitBreaker.of(
                open("a"),
                "payments",
                SENSITIVE.toBuilder()
                        .waitDurationInOpenState(Duration.ofHours(1))
                        .build());
        call(breaker, false);

        pass(Duration.ofMinutes(59));

        assertThat(breaker.tryAcquirePermission()).isEmpty();
    }

    @Test
    void breakerThatOpenedAloneClosesBeforeItIsForgotten() {
        CircuitBreaker breaker = CircuitBreaker.of(
                open("a"),
                "payments",
                SENSITIVE.toBuilder().minimumVotingInstances(2).build());
        call(breaker, false);
        pass(Duration.ofMinutes(9));
        assertThat(breaker.state()).isEqualTo(State.HALF_OPEN);

        pass(Duration.ofMinutes(2));

        assertThat(breaker.state()).isEqualTo(State.CLOSED);
    }

    @Test
    void toolOverridesWithoutStartingABreaker() throws InterruptedException {
        Quorate client = open("a");
        await(CircuitBreaker.connect(client));

        CircuitBreaker.overrideByName(client, "payments", ManualOverride.forcedOpen("repair", Duration.ofHours(1)));

        assertThat(CircuitBreaker.allOf(client)).isEmpty();
        assertThat(CircuitBreaker.of(client, "payments", SENSITIVE).state()).isEqualTo(State.OPEN);
    }

    @Test
    void anyStringHasAValidName() {
        Quorate client = open("a");
        List<String> texts = List.of("", "a/b", "https://a", "https://b", "x".repeat(5_000), "a/".repeat(30) + "a");

        assertThat(texts.stream().map(CircuitBreaker::nameFor).map(client::circuitBreaker))
                .doesNotHaveDuplicates()
                .contains(client.circuitBreaker("a/b"));
    }

    private static void call(CircuitBreaker breaker, boolean succeeds) {
        if (succeeds) {
            breaker.acquirePermission().onSuccess();
        } else {
            breaker.acquirePermission().onError(new IOException("the host is down"));
        }
    }

    private List<Key> keys() {
        return model.service().keys().stream()
                .filter(key -> key.startsWith(CircuitBreaker.ROOT) && !key.equals(CircuitBreaker.ROOT))
                .toList();
    }

    private void pass(Duration time) {
        model.time().advance(time);
    }
}
