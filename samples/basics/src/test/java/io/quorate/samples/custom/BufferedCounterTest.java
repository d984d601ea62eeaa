package io.quorate.samples.custom;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.SessionClosedException;
import io.quorate.recipe.RecipeState;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BufferedCounterTest extends RecipeContract {

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final List<Long> totals = new ArrayList<>();

    private final ModelFixture model = new ModelFixture(1, Duration.ofMillis(3));

    @Override
    public BackendFixture newFixture() {
        return model;
    }

    @Test
    void countsOfAllClientsAddUp() {
        BufferedCounter ana = start(open("ana"));
        BufferedCounter ben = start(open("ben"));
        ana.onTotal(totals::add);

        for (int round = 0; round < 3; round++) {
            ana.increment();
            ben.increment();
            model.time().advance(INTERVAL.multipliedBy(2));
        }

        assertThat(totals).startsWith(0L).endsWith(6L).isSorted();
    }

    @Test
    void counterContinuesAfterItsSessionExpired() {
        Quorate client = open("ana");
        BufferedCounter ana = start(client);
        ana.onTotal(totals::add);
        model.time().runUntil(() -> totals.contains(0L));

        model.expire(session(client));
        model.time().advance(Duration.ofMinutes(1));
        ana.increment();

        model.time().runUntil(() -> totals.contains(1L));
        assertThat(ana.state()).isEqualTo(RecipeState.ACTIVE);
    }

    @Test
    void countOfAnOutageArrivesAfterIt() {
        model.stopService();
        BufferedCounter ana = start(openLazily("ana"));
        ana.onTotal(totals::add);
        ana.increment();

        model.time().runUntil(() -> ana.state() == RecipeState.DEGRADED);
        assertThat(ana.lastFailure()).isPresent();
        model.startService();

        model.time().runUntil(() -> ana.state() == RecipeState.ACTIVE && totals.contains(1L));
    }

    @Test
    void closingFlushesTheCount() {
        start(open("ben")).onTotal(totals::add);
        BufferedCounter ana = start(open("ana"));
        ana.increment();

        await(ana.closeAsync());

        model.time().runUntil(() -> totals.contains(1L));
        assertThatThrownBy(ana::increment).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void counterClosesWithItsClient() {
        Quorate client = open("ana");
        BufferedCounter ana = start(client);

        await(client.closeAsync());

        assertThat(ana.state()).isEqualTo(RecipeState.CLOSED);
        assertThatThrownBy(ana::increment).isInstanceOf(SessionClosedException.class);
    }

    private BufferedCounter start(Quorate client) {
        return BufferedCounter.start(client, "views", INTERVAL);
    }
}
