package io.quorate.embedded.sim.recipes;

import io.quorate.Key;
import io.quorate.barrier.DistributedCountDownLatch;
import io.quorate.embedded.sim.SimulatedEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Clients that count down the parts of a latch, wait for it and reset it.
 *
 * <p>Checks that each answer was true at some time during the call. After a wait, all parts were counted down. After a
 * count-down, that part was. After a reset, none was. After the faults, all parts are counted down, and all clients see
 * the latch open.
 */
final class LatchWorkload implements Workload {

    private static final String NAME = "import";
    private static final Key ROOT = Key.of("/latches").child(NAME);
    private static final List<String> PARTS = List.of("a", "b");

    private final SimulatedEngine engine;
    private final List<Instance> instances = new ArrayList<>();

    LatchWorkload(SimulatedEngine engine) {
        this.engine = engine;
    }

    /** A client with one call at a time. */
    private final class Instance {
        private final RecipeClient client;
        private final DistributedCountDownLatch latch;
        private final int parts;
        private boolean hasSeenItOpen;

        Instance(RecipeClient client) {
            this.client = client;
            this.parts = PARTS.size() - client.release() % 2;
            this.latch = DistributedCountDownLatch.of(client.quorate(), NAME, parts);
        }

        void act() {
            if (client.isClosing()) {
                return;
            }
            int what = client.random().below(engine.areFaultsOver() ? 3 : 5);
            if (what < 2) {
                String part = PARTS.get(what);
                check(latch.countDownAsync(part), "counts down " + part, there -> there.contains(part));
            } else if (what < 4) {
                CompletableFuture<Void> open = latch.awaitAsync();
                // Another client may reset the latch, so it may stay closed.
                client.later(500, () -> open.cancel(false));
                check(
                        open.thenRun(() -> hasSeenItOpen = engine.areFaultsOver()),
                        "waits",
                        there -> there.size() >= parts);
            } else {
                check(latch.resetAsync(), "resets the latch", List::isEmpty);
            }
        }

        private void check(CompletableFuture<Void> call, String what, Predicate<List<String>> expected) {
            long began = engine.committedIndex();
            client.trace(() -> what);
            call.whenComplete((done, failure) -> {
                client.trace(() -> what + (failure == null ? ", which is done" : ", which failed: " + failure));
                if (failure == null && !wasTrueSince(began, expected)) {
                    engine.violated(
                            "ToldIsTrue",
                            client.name() + " " + what + ", and there is " + partsAt(engine.committedIndex()));
                }
                client.later(150, () -> client.whenNotHanging(this::act));
            });
        }
    }

    private boolean wasTrueSince(long index, Predicate<List<String>> expected) {
        for (long at = engine.committedIndex(); at >= index; at--) {
            if (expected.test(partsAt(at))) {
                return true;
            }
        }
        return false;
    }

    private List<String> partsAt(long index) {
        return PARTS.stream()
                .filter(part -> engine.committed(ROOT.child(part), index) != null)
                .toList();
    }

    @Override
    public void join(RecipeClient client) {
        Instance instance = new Instance(client);
        instances.add(instance);
        client.soon(instance::act);
    }

    @Override
    public void check() {
        instances.removeIf(instance -> !instance.client.isAlive());
    }

    @Override
    public boolean hasProgressed() {
        return instances.stream().allMatch(instance -> instance.hasSeenItOpen);
    }

    @Override
    public String describe() {
        return "latch: there is " + partsAt(engine.committedIndex()) + ", and these have seen it open: "
                + instances.stream()
                        .filter(instance -> instance.hasSeenItOpen)
                        .map(instance -> instance.client.name())
                        .toList();
    }
}
