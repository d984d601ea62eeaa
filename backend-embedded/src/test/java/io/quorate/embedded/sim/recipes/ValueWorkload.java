package io.quorate.embedded.sim.recipes;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.QuorateException.Outcome;
import io.quorate.embedded.sim.SimulatedEngine;
import io.quorate.value.DistributedAtomicLong;
import io.quorate.value.IdGenerator;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Clients that add 1 to a number, once or several times at once, and generate ids. An operator may delete the entries
 * of both.
 *
 * <p>Checks that the number equals the confirmed additions, plus at most the uncertain ones. No two additions have the
 * same sum, unless the operator has deleted the number. No id is returned twice, the floor never falls, and the ids of
 * a client increase. After the faults, all calls end, and each client reads the number and gets an id.
 */
final class ValueWorkload implements Workload {

    private static final String NAME = "stock";
    private static final Key NUMBER = Key.of("/atomic-longs").child(NAME);
    private static final Key IDS = Key.of("/ids").child(NAME);

    private final SimulatedEngine engine;
    private final List<Instance> instances = new ArrayList<>();
    private final boolean hasOperator;

    /** Whether callers cancel additions, so that the outcome of many is uncertain. */
    private final boolean cancels;

    private final Set<Long> sums = new HashSet<>();
    private final Set<Long> ids = new HashSet<>();
    private long highestOffset;
    private long confirmed;

    /** The unconfirmed additions that may count. */
    private long uncertain;

    private boolean faultsOver;

    ValueWorkload(SimulatedEngine engine) {
        this.engine = engine;
        this.hasOperator = engine.random().chance(0.25);
        this.cancels = engine.random().chance(0.25);
    }

    /** A client that adds and generates ids. */
    private final class Instance {
        private final RecipeClient client;
        private final DistributedAtomicLong number;
        private final IdGenerator generator;
        private long lastId;
        private int pending;
        private boolean hasFinished;
        private boolean servedAfterFaults;

        Instance(RecipeClient client) {
            this.client = client;
            this.number = client.quorate().atomicLong(NAME);
            // Some clients have no floor, and a later release may have a higher one.
            long floor = (long) client.random().below(3) * (1 + client.release()) * 8 * IdGenerator.BLOCK_SIZE;
            this.generator = IdGenerator.of(client.quorate(), NAME, floor);
        }

        private void act() {
            if (client.isClosing()) {
                return;
            }
            hasFinished = faultsOver;
            for (int i = client.random().below(4); i >= 0; i--) {
                add(client.random().chance(0.2));
            }
            take(1 + client.random().below(1_500));
            if (!hasFinished) {
                client.later(300, this::act);
            } else {
                finish();
            }
        }

        /** Repeats a call until the backend serves it. */
        private void finish() {
            number.getVersionedAsync()
                    .thenCompose(read -> generator.nextAsync())
                    .whenComplete((id, failure) -> {
                        servedAfterFaults = failure == null;
                        if (failure != null) {
                            client.later(300, this::finish);
                        }
                    });
        }

        private void add(boolean byUpdate) {
            uncertain++;
            pending++;
            client.trace(() -> byUpdate ? "updates the number" : "adds to the number");
            CompletableFuture<Long> sum =
                    byUpdate ? number.updateAndGetAsync(this::increased) : number.addAndGetAsync(1);
            sum.whenComplete((value, failure) -> {
                pending--;
                client.trace(() -> "has " + (failure == null ? "the sum " + value : "no sum: " + failure));
                if (failure == null) {
                    uncertain--;
                    confirmed++;
                    if (!sums.add(value) && !hasOperator) {
                        engine.violated(
                                "EachSumOnce", client.name() + " has the sum " + value + " of another addition");
                    }
                } else if (failure instanceof UnsupportedOperationException
                        || (failure instanceof QuorateException known && known.outcome() == Outcome.DID_NOT_HAPPEN)) {
                    uncertain--;
                }
            });
            if (cancels && client.random().chance(0.1)) {
                sum.cancel(false);
            }
        }

        private long increased(long before) {
            if (client.userCode() == RecipeClient.UserCode.FAILS) {
                throw new UnsupportedOperationException("the user's function fails");
            }
            return before + 1;
        }

        /** Generates ids, including a few that need the backend. */
        private void take(int count) {
            long before = lastId;
            int waiting = 0;
            for (int i = 0; i < count && waiting < 3; i++) {
                CompletableFuture<Long> next = generator.nextAsync();
                waiting += next.isDone() ? 0 : 1;
                pending++;
                next.whenComplete((id, failure) -> {
                    pending--;
                    if (failure == null) {
                        checkId(id, before);
                    }
                });
            }
        }

        private void checkId(long id, long before) {
            if (!ids.add(id)) {
                engine.violated("NoIdTwice", client.name() + " gets " + id + ", which was returned before");
            }
            if (id <= before) {
                engine.violated("IdsIncrease", client.name() + " gets " + id + " after " + before);
            }
            lastId = Math.max(lastId, id);
        }

        boolean isDone() {
            return !client.isAlive() || (hasFinished && pending == 0 && servedAfterFaults);
        }
    }

    @Override
    public void join(RecipeClient client) {
        Instance instance = new Instance(client);
        instances.add(instance);
        if (!hasOperator) {
            client.soon(instance::act);
        } else {
            // A new client knows no floor but its own, so it should often be the first to find the entry deleted.
            client.soon(() -> delete(client).whenComplete((done, failure) -> client.soon(instance::act)));
            client.repeat(1_000, () -> !faultsOver && !client.isClosing(), () -> {
                delete(client);
            });
        }
    }

    private CompletableFuture<?> delete(RecipeClient operator) {
        Key doomed = operator.random().chance(0.5) ? NUMBER : IDS;
        Commit.Builder removal = Commit.builder();
        engine.committedBelow(doomed, engine.committedIndex())
                .descendingMap()
                .keySet()
                .forEach(removal::delete);
        if (engine.committed(doomed) == null) {
            return CompletableFuture.completedFuture(null);
        }
        operator.trace(() -> "as operator removes " + doomed);
        return operator.quorate().context().session().thenCompose(session -> session.commit(removal.build()));
    }

    @Override
    public void check() {
        instances.removeIf(instance -> !instance.client.isAlive());
        long number = committed(NUMBER);
        if (!hasOperator && (number < confirmed || number > confirmed + uncertain)) {
            engine.violated("AdditionsCountOnce", describe());
        }
        if (engine.committed(IDS) != null) {
            if (committed(IDS) < highestOffset) {
                engine.violated(
                        "FloorNeverFalls", "the offset of ids is " + committed(IDS) + " after " + highestOffset);
            }
            highestOffset = committed(IDS);
        }
    }

    private long committed(Key key) {
        Entry entry = engine.committed(key);
        Bytes value = entry == null ? null : entry.value();
        return value == null ? 0 : Long.parseLong(value.utf8());
    }

    @Override
    public void faultsEnded() {
        faultsOver = true;
    }

    @Override
    public boolean hasProgressed() {
        return instances.stream().allMatch(Instance::isDone);
    }

    @Override
    public String describe() {
        return "the number is " + committed(NUMBER) + ", with " + confirmed + " confirmed additions and " + uncertain
                + " uncertain ones; calls that have not ended: "
                + instances.stream()
                        .map(instance -> instance.client.name() + " " + instance.pending)
                        .toList();
    }
}
