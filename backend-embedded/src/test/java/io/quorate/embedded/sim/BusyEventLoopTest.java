package io.quorate.embedded.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.embedded.internal.member.RuntimeFlaw;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A session on healthy members whose event loop often takes longer than the connection timeout to run a task. */
class BusyEventLoopTest implements ClientProcess.Resident {

    private static final Key KEY = Key.of("/owned");
    private static final long LONGEST_DELAY_MICROS = 2_000_000;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void closeReleasesTheEntriesOfTheSession(long seed) {
        Swarm swarm = new Swarm(seed);
        EngineWorld world = new EngineWorld(
                3, ObservedEnsemble.Times.USUAL, 100_000, Pace.STEADY, swarm.random, 0, RuntimeFlaw.NONE);
        for (EngineNode node : world.nodes()) {
            node.start();
            tickForever(world, node);
        }
        ClientProcess process = world.newProcess(1, world.newClock(0), LONGEST_DELAY_MICROS, this);
        while (world.timeline().now() < 10_000_000) {
            world.timeline().advance(Long.MAX_VALUE);
        }
        SessionOptions options =
                SessionOptions.builder("busy").timeout(Duration.ofSeconds(30)).build();
        Session session = await(world, process.newBackend().open(options));
        await(world, session.commit(Commit.builder().createOwned(KEY, null).build()));

        await(world, session.closeAsync());

        assertThat(world.oracle().state().get(KEY)).isEmpty();
    }

    private static void tickForever(EngineWorld world, EngineNode node) {
        world.timeline().after(EngineWorld.TICK, () -> {
            node.tick();
            tickForever(world, node);
        });
    }

    private static <T extends @Nullable Object> T await(EngineWorld world, CompletableFuture<T> future) {
        while (!future.isDone()) {
            world.timeline().advance(Long.MAX_VALUE);
        }
        return future.join();
    }

    @Override
    public @Nullable Session session() {
        return null;
    }

    @Override
    public String describe() {
        return "busy client";
    }
}
