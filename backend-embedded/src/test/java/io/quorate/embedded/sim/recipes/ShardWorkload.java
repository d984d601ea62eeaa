package io.quorate.embedded.sim.recipes;

import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.embedded.sim.SimulatedEngine;
import io.quorate.lease.FencingGate;
import io.quorate.shard.Shard;
import io.quorate.shard.ShardOwner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Instances of a service with a few shards that start and stop. An outdated planner restores old plans, and an operator
 * may remove entries.
 *
 * <p>Checks that, at any real time, at most one instance serves a shard under a proof. Each owner has its entry, unless
 * the operator has removed it, and got the shard in its turn. Tokens increase, and the writes under a shard's guard
 * have their order.
 *
 * <p>After the faults, a working task serves each shard, unless the plan reserves it for a name that no instance has.
 * The instances have shares by their weights. Releases differ in their weights, graces and numbers of shards, and in
 * some schedules the tasks of one instance never work.
 */
final class ShardWorkload implements Workload {

    private static final String NAME = "carts";
    private static final int SHARDS = 5;
    private static final Key ROOT = Key.of("/shards").child(NAME);
    private static final Key PLAN = ROOT.child("plan");

    private static final Duration SHORT_GRACE = Duration.ofMillis(300);

    /** Longer than any schedule. */
    private static final Duration LONG_GRACE = Duration.ofHours(1);

    private final SimulatedEngine engine;
    private final boolean hasOperator;
    private final boolean hasOldPlanner;
    private final boolean hasBrokenInstance;
    private final boolean changesShards;
    private final Duration returnGrace;
    private final List<Part> parts = new ArrayList<>();
    private final List<Instance> instances = new ArrayList<>();

    ShardWorkload(SimulatedEngine engine) {
        this.engine = engine;
        this.hasOperator = engine.random().chance(0.25);
        this.hasOldPlanner = engine.random().chance(0.4);
        this.hasBrokenInstance = engine.random().chance(0.15);
        this.changesShards = engine.random().chance(0.3);
        // An old plan or another number of shards may rightly wait for the whole grace.
        boolean hasLongGrace =
                !hasOldPlanner && !changesShards && engine.random().chance(0.6);
        this.returnGrace = hasLongGrace ? LONG_GRACE : (engine.random().chance(0.5) ? Duration.ZERO : SHORT_GRACE);
        for (int index = 0; index < SHARDS; index++) {
            parts.add(new Part(index));
        }
    }

    /** A shard with its owners so far. */
    private final class Part {
        private final int index;
        private final QueueTruth truth;
        private final FencingGate gate = FencingGate.resumeAt(0);
        private final TreeMap<Long, Long> guardedWrites = new TreeMap<>();
        private final Set<Service> services = new LinkedHashSet<>();
        private @Nullable Service last;
        private long highestToken;

        Part(int index) {
            this.index = index;
            this.truth = new QueueTruth(
                    engine, ROOT.child("owners").child(Integer.toString(index)), (ticket, ahead) -> ahead.isEmpty());
        }

        /**
         * Checks the tasks that may work. Asking an instance for its ownership ends it if its time has passed. So ask
         * only if necessary.
         */
        void check() {
            services.removeIf(service -> !service.client.isAlive());
            if (services.isEmpty() || (services.size() == 1 && services.contains(last))) {
                return;
            }
            List<Service> held = new ArrayList<>();
            for (Service service : services) {
                if (service.shard.isHeld() && !truth.isTakenAway(service.shard.token())) {
                    held.add(service);
                }
            }
            if (held.size() > 1) {
                engine.violated("OneOwner", "at one instant shard " + index + " is served by " + held);
            }
            for (Service service : held) {
                if (service != last) {
                    begins(service);
                }
            }
        }

        boolean isServed() {
            return services.stream()
                    .anyMatch(service -> service.client.isAlive()
                            && !service.shard.shouldStop()
                            && !truth.isTakenAway(service.shard.token()));
        }

        private void begins(Service service) {
            long token = service.shard.token();
            last = service;
            if (!truth.isThere(token)) {
                engine.violated("OwnerHasEntry", service + " without its entry");
            }
            truth.checkGranted(token, service);
            if (token < highestToken) {
                engine.violated("TokensRise", service + " after token " + highestToken);
            }
            highestToken = token;
        }
    }

    /** The task of one shard on one instance. */
    private final class Service {
        private final RecipeClient client;
        private final Shard shard;
        private final Part part;
        private final CompletableFuture<@Nullable Void> end = new CompletableFuture<>();

        Service(RecipeClient client, Shard shard) {
            this.client = client;
            this.shard = shard;
            this.part = parts.get(shard.index());
        }

        CompletableFuture<?> begin() {
            client.trace(() -> "serves " + this);
            if (isBroken(client) || client.userCode() == RecipeClient.UserCode.FAILS) {
                throw new IllegalStateException("a task fails at once");
            }
            part.services.add(this);
            shard.onStop(() -> client.later(client.random().chance(0.1) ? 1_500 : 20, this::end));
            if (client.random().chance(0.1)) {
                client.later(500, this::end);
            }
            workLater();
            return end;
        }

        private void end() {
            client.whenNotHanging(this::endNow);
        }

        private void endNow() {
            part.services.remove(this);
            if (client.random().chance(0.1)) {
                end.completeExceptionally(new IllegalStateException("a task fails"));
            } else {
                end.complete(null);
            }
        }

        /** Checks the ownership, and writes some time later. */
        private void workLater() {
            client.later(300, () -> {
                if (end.isDone() || client.isClosing()) {
                    return;
                }
                if (shard.isHeld()) {
                    client.later(client.random().chance(0.2) ? 300 : 10, this::write);
                }
                workLater();
            });
        }

        private void write() {
            try {
                part.gate.run(shard.token(), () -> {});
            } catch (RuntimeException e) {
                // The gate works as intended.
            }
            Key data = Key.of("/data").child("cart-" + part.index);
            Bytes token = Bytes.utf8(Long.toString(shard.token()));
            boolean exists = engine.committed(data) != null;
            Commit.Builder commit = Commit.builder().guard(shard.guard());
            Commit write = (exists ? commit.update(data, token) : commit.create(data, token)).build();
            client.quorate()
                    .context()
                    .session()
                    .thenCompose(session -> session.commit(write))
                    .thenAccept(result -> part.guardedWrites.put(result.revision(), shard.token()));
        }

        @Override
        public String toString() {
            return client.name() + " shard " + part.index + " (token " + shard.token() + ")";
        }
    }

    /** A client with its shard owner, which sometimes closes and is replaced. */
    private final class Instance {
        private final RecipeClient client;
        private @Nullable ShardOwner owner;

        Instance(RecipeClient client) {
            this.client = client;
        }

        int shards() {
            return changesShards ? SHARDS - client.release() % 2 : SHARDS;
        }

        int weight() {
            return 1 + client.release() % 3;
        }

        void start() {
            if (client.isClosing()) {
                return;
            }
            ShardOwner made = ShardOwner.builder(NAME, shards())
                    .weight(weight())
                    .returnGrace(client.release() % 3 == 2 ? Duration.ZERO : returnGrace)
                    .closeTimeout(Duration.ofMillis(300))
                    .failurePause(Duration.ofMillis(200))
                    .asyncTask(shard -> new Service(client, shard).begin())
                    .build(client.quorate());
            owner = made;
            made.start();
            client.later(2_500, this::restart);
        }

        private void restart() {
            ShardOwner old = owner;
            if (engine.areFaultsOver()
                    || old == null
                    || client.isClosing()
                    || !client.random().chance(0.5)) {
                return;
            }
            client.trace(() -> "leaves");
            owner = null;
            old.closeAsync().thenRun(this::start);
        }
    }

    private boolean isBroken(RecipeClient client) {
        return hasBrokenInstance && client.instanceName().equals("c1");
    }

    @Override
    public void join(RecipeClient client) {
        Instance instance = new Instance(client);
        instances.add(instance);
        client.soon(instance::start);
        if (hasOldPlanner) {
            client.repeat(1_000, () -> !engine.areFaultsOver() && !client.isClosing(), () -> restoreOldPlan(client));
        }
        if (hasOperator) {
            client.repeat(2_000, () -> !engine.areFaultsOver() && !client.isClosing(), () -> operate(client));
        }
    }

    /** Writes an outdated plan, as a planner does that was paused between its decision and its write. */
    private void restoreOldPlan(RecipeClient client) {
        List<Entry> plans = engine.versionsSince(PLAN, 0);
        if (!plans.isEmpty()) {
            Bytes old = plans.get(client.random().below(plans.size())).value();
            client.trace(() -> "restores an old plan");
            client.quorate()
                    .context()
                    .session()
                    .thenCompose(session ->
                            session.commit(Commit.builder().update(PLAN, old).build()));
        }
    }

    private void operate(RecipeClient operator) {
        if (operator.random().chance(0.3)) {
            operator.trace(() -> "as operator removes the plan");
            operator.quorate()
                    .context()
                    .session()
                    .thenCompose(session ->
                            session.commit(Commit.builder().delete(PLAN).build()));
        } else {
            parts.get(operator.random().below(SHARDS)).truth.removeSome(operator);
        }
    }

    @Override
    public void check() {
        instances.removeIf(instance -> !instance.client.isAlive());
        parts.forEach(Part::check);
    }

    // ---- the end

    @Override
    public boolean hasProgressed() {
        List<String> plan = planText().lines().toList();
        if (plan.size() < 2 || instances.stream().anyMatch(instance -> instance.owner == null)) {
            return false;
        }
        int shards = Integer.parseInt(plan.get(1).substring("shards=".length()));
        List<Instance> fitting = instances.stream()
                .filter(instance -> instance.shards() == shards)
                .toList();
        if (fitting.size() == 1 && isBroken(fitting.get(0).client)) {
            // Only the broken instance has this number of shards, until the deployment continues.
            return true;
        }
        // An owner keeps a shard until its successor competes for it. So a reserved shard may be served, too.
        Set<Integer> reserved = reservedForAbsentNames(plan);
        if (fitting.isEmpty()
                || parts.stream()
                        .anyMatch(part -> !reserved.contains(part.index) && part.isServed() != (part.index < shards))) {
            return false;
        }
        int served = shards - reserved.size();
        int weights = fitting.stream().mapToInt(Instance::weight).sum();
        return fitting.stream().anyMatch(instance -> isBroken(instance.client))
                || fitting.stream().allMatch(instance -> {
                    long size = requireNonNull(instance.owner).shards().stream()
                            .filter(shard -> !reserved.contains(shard.index()))
                            .count();
                    return Math.abs(size * weights - (long) served * instance.weight()) < weights;
                });
    }

    /** Returns the shards that rightly wait for the rest of the long grace. */
    private Set<Integer> reservedForAbsentNames(List<String> plan) {
        Set<Integer> reserved = new HashSet<>();
        for (String line : plan) {
            String[] slot = line.substring(line.indexOf('=') + 1).split("\t", -1);
            if (slot.length == 4
                    && !slot[3].isEmpty()
                    && Long.parseLong(slot[2]) > SHORT_GRACE.toMillis()
                    && instances.stream()
                            .noneMatch(each -> each.client.instanceName().equals(slot[0]))) {
                for (String range : slot[3].split(",", -1)) {
                    String[] ends = range.split("-", -1);
                    IntStream.rangeClosed(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]))
                            .forEach(reserved::add);
                }
            }
        }
        return reserved;
    }

    private String planText() {
        Entry plan = engine.committed(PLAN);
        return plan == null ? "" : plan.optionalValue().map(Bytes::utf8).orElse("");
    }

    @Override
    public String describe() {
        return "shards: "
                + instances.stream()
                        .map(instance -> instance.client.name() + " "
                                + (instance.owner == null
                                        ? "is leaving"
                                        : instance.owner.state() + " " + instance.owner.shards()))
                        .toList()
                + " with the plan "
                + planText();
    }

    /** Checks that writes under the guard of a shard were committed in the order of its owners. */
    @Override
    public void checkEnd() {
        for (Part part : parts) {
            long last = 0;
            for (long token : part.guardedWrites.values()) {
                if (token < last) {
                    engine.violated(
                            "GuardedWrites", "token " + token + " of shard " + part.index + " wrote after " + last);
                }
                last = token;
            }
        }
    }
}
