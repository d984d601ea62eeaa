package io.quorate.embedded.sim.recipes;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.embedded.sim.SimulatedEngine;
import io.quorate.queue.TaskLease;
import io.quorate.queue.TaskQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Clients that add numbered tasks to a small queue and process them. They complete tasks, return them, or are too slow.
 * An operator may remove the places of consumers. In some schedules one client only consumes, and the others take one
 * task and exit, so that the consumer may never see them.
 *
 * <p>Checks that, at any real time, at most one consumer has a task under a proof, and the tokens of a task increase.
 * From its confirmation until its completion, a task is in the queue once. Each result is stored once, and no task with
 * a result is in the queue. The queue never exceeds its limit. After the faults, all tasks are completed.
 */
final class TaskQueueWorkload implements Workload {

    private static final String NAME = "orders";
    private static final Key ROOT = Key.of("/tasks").child(NAME);
    private static final Key RESULTS = Key.of("/data/results");
    private static final int CAPACITY = 6;

    /** Text that producers append to the number of a task, so that its payload needs a separate entry. */
    private static final String PADDING = " ".repeat(1_100);

    private final SimulatedEngine engine;
    private final int maxDeliveries;
    private final boolean hasVisitors;
    private @Nullable Instance worker;
    private final List<Instance> instances = new ArrayList<>();
    private final QueueTruth places;
    private final boolean hasOperator;
    private final List<Work> works = new ArrayList<>();
    private final Map<Integer, Long> tokens = new HashMap<>();

    /** The tasks that are in the queue according to their producers, and those that are not. */
    private final Set<Integer> confirmed = new HashSet<>();

    private final Set<Integer> refused = new HashSet<>();

    /** The tasks that a consumer has completed without a result, or has tried to. */
    private final Set<Integer> withoutResult = new HashSet<>();

    private boolean isLastVisitAhead;
    private int puts;
    private long checkedIndex;

    TaskQueueWorkload(SimulatedEngine engine) {
        this.engine = engine;
        this.maxDeliveries = engine.random().chance(0.5) ? 2 : 5;
        this.hasVisitors = engine.random().chance(0.3);
        this.places = new QueueTruth(engine, ROOT.child("tasks").child("open"), (ticket, ahead) -> true);
        this.hasOperator = engine.random().chance(0.2);
    }

    private TaskQueue.Builder builder(int release) {
        TaskQueue.Builder builder = TaskQueue.builder(NAME)
                .capacity(CAPACITY - release % 3)
                .maxDeliveries(maxDeliveries + release)
                .retryDelay(Duration.ofMillis(100L * (1 + release % 2)), Duration.ofMillis(400));
        return release % 2 == 0 ? builder : builder.processingTimeout(Duration.ofMillis(500));
    }

    /** A task and its consumer. */
    private final class Work {
        private final Instance instance;
        private final TaskLease lease;
        private final int number;

        /** The revision of the consumer's ticket. */
        private final long place;

        Work(Instance instance, TaskLease lease) {
            this.instance = instance;
            this.lease = lease;
            this.number = number(lease.payload());
            Guard first = lease.guard().flattened().findFirst().orElseThrow();
            this.place = first instanceof Guard.HeldBy ticket ? ticket.revision() : 0;
        }

        void begin() {
            instance.client.trace(() -> "has " + this);
            works.add(this);
            long last = tokens.getOrDefault(number, 0L);
            // A consumer may get the late answer for a task although an operator has removed its ticket.
            if (lease.token() <= last && !places.isTakenAway(place)) {
                engine.violated("TokensRise", this + " after token " + last);
            }
            tokens.put(number, Math.max(last, lease.token()));
            if (lease.isHeld()
                    && !places.isTakenAway(place)
                    && lease.guard().flattened().anyMatch(guard -> engine.committed(guard.key()) == null)) {
                engine.violated("HeldTaskHasEntries", this + " without its entries");
            }
            boolean isSlow = !engine.areFaultsOver() && instance.client.random().chance(0.2);
            RecipeClient client = instance.client;
            if (instance.isVisitor()) {
                if (client.random().chance(0.5)) {
                    client.close();
                }
                engine.after(client.random().between(1, 50_000), client::kill);
            } else {
                client.later(isSlow ? 2_000 : 100, () -> client.whenNotHanging(this::end));
            }
        }

        private void end() {
            int how = engine.areFaultsOver() ? 0 : instance.client.random().below(10);
            CompletableFuture<?> end;
            if (instance.client.userCode() == RecipeClient.UserCode.FAILS) {
                end = lease.closeAsync();
            } else if (how < 7) {
                Key result = RESULTS.child(number + "-" + lease.token());
                end = lease.doneAsync(Commit.builder().create(result, null).build());
            } else if (how < 8) {
                withoutResult.add(number);
                end = lease.doneAsync();
            } else {
                end = instance.client.random().chance(0.3) ? lease.releaseAsync() : lease.closeAsync();
            }
            instance.client.trace(() -> "ends " + this + " in way " + how);
            end.whenComplete((done, failure) -> {
                works.remove(this);
                // The consumer still has the task if the backend has refused its completion.
                lease.close();
                instance.takeLater();
            });
        }

        boolean isProven() {
            return instance.client.isAlive() && lease.isHeld() && !places.isTakenAway(place);
        }

        @Override
        public String toString() {
            return instance.client.name() + " task " + number + " (token " + lease.token() + ", delivery "
                    + lease.deliveries() + ")";
        }
    }

    /** A client that produces and consumes tasks. */
    private final class Instance {
        private final RecipeClient client;
        private final TaskQueue queue;

        Instance(RecipeClient client) {
            this.client = client;
            this.queue = builder(client.release()).build(client.quorate());
        }

        boolean isVisitor() {
            return hasVisitors && !equals(worker);
        }

        void takeLater() {
            if (!client.isClosing() && !isVisitor()) {
                client.later(100, this::take);
            }
        }

        private void take() {
            CompletableFuture<TaskLease> next = queue.takeAsync();
            if (isVisitor() || (!engine.areFaultsOver() && client.random().chance(0.2))) {
                client.later(300, () -> next.cancel(false));
            }
            next.whenComplete((lease, failure) -> {
                if (lease == null) {
                    takeLater();
                } else {
                    new Work(this, lease).begin();
                }
            });
        }

        /** Takes a task that the worker may not have seen yet. */
        void visit() {
            if (!client.isClosing()) {
                put();
                take();
            }
        }

        void put() {
            int number = ++puts;
            client.trace(() -> "puts task " + number);
            String payload = number + (client.random().chance(0.3) ? PADDING : "");
            queue.putAsync(Bytes.utf8(payload)).whenComplete((done, failure) -> {
                client.trace(() -> "has put task " + number + ": " + failure);
                if (failure == null) {
                    confirmed.add(number);
                } else if (isCertain(failure)) {
                    refused.add(number);
                }
            });
        }

        /** Returns the tasks that were set aside to the queue. */
        void putBack() {
            queue.viewAsync()
                    .thenAccept(view -> view.setAside().forEach(task -> {
                        client.trace(() -> "puts back " + task);
                        queue.putBackAsync(task);
                    }));
        }
    }

    private static boolean isCertain(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof QuorateException known && known.outcome() == QuorateException.Outcome.DID_NOT_HAPPEN;
    }

    private static int number(Bytes payload) {
        return Integer.parseInt(payload.utf8().trim());
    }

    @Override
    public void join(RecipeClient client) {
        Instance instance = new Instance(client);
        instances.add(instance);
        if (!hasVisitors) {
            client.soon(instance::take);
        } else if (!hasWorker()) {
            worker = instance;
            client.soon(instance::take);
            // It sends no other requests, because each would bring its watch up to date.
            return;
        } else if (!engine.areFaultsOver()) {
            client.later(1_000, instance::visit);
        }
        client.repeat(300, () -> !engine.areFaultsOver(), instance::put);
        client.repeat(1_000, () -> !client.isClosing(), instance::putBack);
        if (hasOperator) {
            client.repeat(2_000, () -> !engine.areFaultsOver(), () -> places.removeSome(client));
        }
    }

    private boolean hasWorker() {
        return worker != null && worker.client.isAlive() && !worker.client.isClosing();
    }

    @Override
    public void faultsEnded() {
        if (hasVisitors && !hasWorker()) {
            Instance next = instances.stream()
                    .filter(instance -> instance.client.isAlive())
                    .findFirst()
                    .orElseThrow();
            worker = next;
            next.takeLater();
        }
        if (hasVisitors) {
            isLastVisitAhead = true;
            engine.after(engine.random().between(1, 2_000_000), this::visitUnseen);
        }
    }

    /**
     * A later visitor would make the worker notice what it has missed. So the last one comes while the watch of the
     * worker skips states.
     */
    private void visitUnseen() {
        RecipeClient late = Objects.requireNonNull(worker).client;
        late.skipStates(true);
        instances.stream()
                .filter(instance -> instance.isVisitor() && instance.client.isAlive())
                .limit(1)
                .forEach(visitor -> visitor.client.later(1, visitor::visit));
        engine.after(1_500_000, () -> {
            late.skipStates(false);
            isLastVisitAhead = false;
        });
    }

    // ---- checks

    @Override
    public void check() {
        works.removeIf(work -> !work.instance.client.isAlive());
        checkOwners();
        checkEntries();
    }

    /** Checks a consumer only if another one may have the same task, because the check could end its ownership. */
    private void checkOwners() {
        for (Work work : works) {
            for (Work other : works) {
                if (work != other && work.number == other.number && work.isProven() && other.isProven()) {
                    engine.violated("OneConsumer", work + " and " + other + " at one instant");
                }
            }
        }
    }

    private void checkEntries() {
        long index = engine.committedIndex();
        if (index == checkedIndex) {
            return;
        }
        checkedIndex = index;
        Set<Integer> finished = new HashSet<>(withoutResult);
        Set<Integer> results = new HashSet<>();
        for (Key result : engine.committedBelow(RESULTS, index).keySet()) {
            if (!result.equals(RESULTS)) {
                int number = Integer.parseInt(
                        result.name().substring(0, result.name().indexOf('-')));
                if (!results.add(number)) {
                    engine.violated(
                            "ResultOnce",
                            "task " + number + " has two results: "
                                    + engine.committedBelow(RESULTS, index).keySet());
                }
            }
        }
        finished.addAll(results);
        Set<Integer> queued = new HashSet<>();
        for (int number : numbersAt(index)) {
            if (!queued.add(number) || results.contains(number) || refused.contains(number)) {
                engine.violated(
                        "QueuedOnce", "task " + number + " is in the queue twice, or has a result, or was refused");
            }
        }
        if (queued.size() > CAPACITY) {
            engine.violated("Bounded", "the queue has " + queued);
        }
        for (int number : confirmed) {
            if (!queued.contains(number) && !finished.contains(number)) {
                engine.violated("NoTaskIsLost", "task " + number + " is neither queued nor finished");
            }
        }
    }

    /** Returns the numbers of the tasks in the queue. */
    private List<Integer> numbersAt(long index) {
        NavigableMap<Key, Entry> all = engine.committedBelow(ROOT, index);
        List<Integer> numbers = new ArrayList<>();
        for (Entry entry : all.values()) {
            String name = entry.key().name();
            if (name.startsWith("~")) {
                String value = entry.optionalValue().map(Bytes::utf8).orElse("");
                String payload = value.substring(value.indexOf('\n') + 1);
                @Nullable Entry apart = all.get(ROOT.child("payloads").child(name.substring(1, name.indexOf('.'))));
                numbers.add(number(
                        apart == null
                                ? Bytes.utf8(payload)
                                : apart.optionalValue().orElseThrow()));
            }
        }
        return numbers;
    }

    // ---- the end

    @Override
    public boolean hasProgressed() {
        return !isLastVisitAhead && numbersAt(engine.committedIndex()).isEmpty();
    }

    @Override
    public String describe() {
        return "task queue: still has " + numbersAt(engine.committedIndex()) + ", consumers have " + works
                + ", entries "
                + engine.committedBelow(ROOT, engine.committedIndex()).keySet();
    }

    @Override
    public void checkEnd() {
        checkEntries();
    }
}
