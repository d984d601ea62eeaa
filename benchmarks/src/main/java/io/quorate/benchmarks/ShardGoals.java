package io.quorate.benchmarks;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.internal.session.ClientSession;
import io.quorate.embedded.internal.session.Interference;
import io.quorate.shard.ShardOwner;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Measures how fast shards move between processes on the embedded engine. */
final class ShardGoals {

    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(2);
    private static final long POLL_NANOS = 100_000;

    private ShardGoals() {}

    static Goal handOver() throws Exception {
        try (EmbeddedEnsemble ensemble = RecipeGoals.startEnsemble();
                Quorate first = open(ensemble, "first");
                Quorate second = open(ensemble, "second")) {
            ShardOwner staying = start(first, 2);
            return Goal.measure("a new member serves its first shard, ms", 20, () -> {
                await(() -> staying.shards().size() == 2);
                long start = System.nanoTime();
                try (ShardOwner joining = start(second, 2)) {
                    await(() -> !joining.shards().isEmpty());
                    return Goal.millisSince(start);
                }
            });
        }
    }

    static Goal killedProcess() throws Exception {
        int shards = 1_024;
        try (EmbeddedEnsemble ensemble = RecipeGoals.startEnsemble();
                Quorate first = open(ensemble, "first");
                Quorate second = open(ensemble, "second");
                Quorate third = open(ensemble, "third")) {
            ShardOwner killed = start(first, shards);
            ShardOwner one = start(second, shards);
            ShardOwner other = start(third, shards);
            double limit = SESSION_TIMEOUT.toMillis() + 500.0;
            return Goal.measure("1,024 shards are served after a kill, with a session of 2 s, ms", limit, () -> {
                await(() -> killed.shards().size() >= shards / 3
                        && killed.shards().size()
                                        + one.shards().size()
                                        + other.shards().size()
                                == shards);
                ClientSession session = first.context()
                        .session()
                        .join()
                        .unwrap(ClientSession.class)
                        .orElseThrow();
                long start = System.nanoTime();
                session.interfere(message -> Interference.Delivery.IS_LOST);
                await(() -> one.shards().size() + other.shards().size() == shards);
                double millis = Goal.millisSince(start);
                session.interfere(null);
                return millis;
            });
        }
    }

    private static Quorate open(EmbeddedEnsemble ensemble, String name) throws InterruptedException {
        return Quorate.builder().ownerName(name).sessionTimeout(SESSION_TIMEOUT).open(ensemble.backend());
    }

    private static ShardOwner start(Quorate client, int shards) {
        ShardOwner owner = ShardOwner.builder("carts", shards)
                .returnGrace(Duration.ZERO)
                .asyncTask(shard -> {
                    CompletableFuture<Void> end = new CompletableFuture<>();
                    shard.onStop(() -> end.complete(null));
                    return end;
                })
                .build(client);
        owner.start();
        return owner;
    }

    private static void await(BooleanSupplier condition) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (Goal.millisSince(start) > RecipeGoals.TIMEOUT.toMillis()) {
                throw new IllegalStateException("the shards did not move within " + RecipeGoals.TIMEOUT);
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }
}
