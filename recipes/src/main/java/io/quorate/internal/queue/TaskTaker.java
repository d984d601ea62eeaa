package io.quorate.internal.queue;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Entry;
import io.quorate.OutcomeUnknownException;
import io.quorate.QuorateException;
import io.quorate.internal.Acquisition;
import io.quorate.internal.CallbackExecutor;
import io.quorate.internal.Claim;
import io.quorate.internal.Client;
import io.quorate.internal.Failures;
import io.quorate.internal.GrantRule;
import io.quorate.internal.LaneTimer;
import io.quorate.internal.SerialExecutor;
import io.quorate.lease.Lease.LossCause;
import io.quorate.lease.Lease.SuspensionPolicy;
import io.quorate.queue.TaskLease;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.internal.EscapingLogger;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Takes tasks from one queue for all callers of one client.
 *
 * <p>The client has one place among the consumers, a ticket, which it keeps as long as it takes or holds tasks. It watches the queue while a caller waits. If
 * it then knows several tasks, it stops watching and takes them one after another, so that each costs one request.
 *
 * <p>Confined to its flow, except for {@link #take}.
 */
final class TaskTaker {

    private static final Logger log = EscapingLogger.of(TaskTaker.class);

    /** The label of a consumer's ticket. */
    private static final String LABEL = "c";

    /** The number of known tasks from which on the client stops watching. To begin again takes a few requests. */
    private static final int SEVERAL = 4;

    /** How long the client stays ready for the next caller. */
    private static final Duration LINGER = Duration.ofSeconds(5);

    private final Client client;
    private final TaskStore store;
    private final Consumer<TaskTaker> onRest;
    private final Claim claim;
    private final SerialExecutor flow;
    private final OpenTasks open;
    private final LaneTimer patience;
    private final LaneTimer rest;
    private final Deque<Request> requests = new ArrayDeque<>();

    /** The tasks to take next, the oldest first. */
    private final Deque<StoredTask> ready = new ArrayDeque<>();

    private @Nullable ConsumerPlace place;
    private boolean joining;

    /**
     * Creates it. It does nothing before the first call.
     *
     * @param onRest called when it has had nothing to do for some time
     */
    TaskTaker(Client client, TaskStore store, Consumer<TaskTaker> onRest) {
        this.client = client;
        this.store = store;
        this.onRest = onRest;
        this.claim = new Claim(
                store.name(),
                "the place among the consumers of " + store,
                List.of(store.keys().open()),
                LABEL,
                client.ownerName(),
                consumers -> GrantRule.Verdict.turn(),
                null,
                SuspensionPolicy.UNTIL_DEADLINE);
        this.flow = new SerialExecutor(store.toString(), Runnable::run);
        this.open = new OpenTasks(client, store, flow, this::changed);
        this.patience = new LaneTimer(client.delays(), flow);
        this.rest = new LaneTimer(client.delays(), flow);
    }

    /** A caller who waits for a task. */
    private final class Request {

        private final Executor completion;
        private final CompletableFuture<TaskLease> result = new CompletableFuture<>();
        private @Nullable HeldTask offered;

        /** Whether the result is, or is about to be, the task. */
        private volatile boolean delivered;

        Request(Executor completion) {
            this.completion = completion;
        }

        /** Hands a task over, or gives it back: the executor may refuse it, or drop it, and the caller may have given up. */
        void deliver(HeldTask task) {
            offered = task;
            if (result.isDone()) {
                task.withdraw();
                return;
            }
            // A request that fails withdraws its task.
            CallbackExecutor.deliver(completion, task, () -> complete(task), result::completeExceptionally);
        }

        private void complete(HeldTask task) {
            if (!task.isHeld()) {
                // Lost on its way to the caller, who asked for something to work on.
                flow.execute(() -> repeat(this));
                return;
            }
            delivered = true;
            if (!result.complete(task)) {
                task.withdraw();
            }
        }

        /** The caller has given up. */
        void withdraw() {
            requests.remove(this);
            if (offered != null) {
                offered.withdraw();
            }
        }

        void fail(QuorateException cause) {
            CallbackExecutor.complete(completion, () -> result.completeExceptionally(cause));
        }
    }

    /**
     * Waits for a task and takes it. To complete the future by other means gives up.
     *
     * @param completion completes the future
     */
    CompletableFuture<TaskLease> take(Executor completion) {
        Request request = new Request(completion);
        request.result.whenComplete((task, failure) -> {
            if (!request.delivered) {
                flow.execute(() -> {
                    request.withdraw();
                    serve();
                });
            }
        });
        flow.execute(() -> {
            requests.add(request);
            serve();
        });
        return request.result;
    }

    /** Puts a caller in front again who did not get the task that was meant for it. */
    private void repeat(Request request) {
        if (!request.result.isDone()) {
            requests.addFirst(request);
        }
        serve();
    }

    // ---- deciding what to do

    /** Gives tasks to the callers, or makes sure that it is called again when that may be possible. */
    private void serve() {
        if (requests.isEmpty()) {
            rest.set(LINGER, this::rest);
            return;
        }
        rest.close();
        ConsumerPlace current = place;
        if (current == null || !current.ownership().isHeld()) {
            join();
            return;
        }
        if (open.isWatched()) {
            ready.clear();
            ready.addAll(open.due(current.ticket()));
        }
        while (!requests.isEmpty() && !ready.isEmpty()) {
            take(current, ready.remove(), requests.remove());
        }
        if (requests.isEmpty()) {
            stopWatchingIfSeveralAreKnown(current);
        } else if (!open.isWatched()) {
            open.watch();
        } else if (!open.isEmpty()) {
            // The tasks come first to other consumers, which may be busy.
            patience.set(TaskBoard.PATIENCE, this::serve);
        }
    }

    private void stopWatchingIfSeveralAreKnown(ConsumerPlace current) {
        if (open.isWatched()) {
            List<StoredTask> share = open.share(current.ticket());
            if (share.size() >= SEVERAL) {
                stopWatching();
                ready.addAll(share);
            }
        }
    }

    private void stopWatching() {
        patience.close();
        ready.clear();
        open.stop();
    }

    /** There may be other tasks than before. */
    private void changed() {
        if (!requests.isEmpty()) {
            serve();
        } else if (place != null) {
            stopWatchingIfSeveralAreKnown(place);
        }
    }

    /** Leaves the consumers, unless the client has tasks. The others leave some tasks to each consumer for a moment. */
    private void rest() {
        stopWatching();
        ConsumerPlace current = place;
        if (current != null && !current.hasTasks()) {
            place = null;
            current.ownership().closeAsync();
        }
        if (place == null) {
            onRest.accept(this);
        }
    }

    // ---- the place among the consumers

    /** The attempt to get a place, and what becomes of the place. */
    private final class Joining implements Acquisition.Observer {

        private @Nullable ConsumerPlace joined;

        @Override
        public void ended(long token, LossCause cause) {
            flow.execute(() -> {
                if (joined != null) {
                    joined.lost(cause);
                }
                serve();
            });
        }
    }

    private void join() {
        if (joining) {
            return;
        }
        joining = true;
        Joining attempt = new Joining();
        new Acquisition<>(
                        client.sessions(),
                        claim,
                        false,
                        client.callbackExecutor(),
                        Runnable::run,
                        attempt,
                        ownerships -> ownerships.orElseThrow().get(0))
                .begin()
                .whenComplete((ownership, failure) -> flow.execute(() -> {
                    joining = false;
                    if (ownership != null) {
                        place = new ConsumerPlace(ownership);
                        attempt.joined = place;
                        serve();
                    } else {
                        failAll(Failures.of(failure));
                    }
                }));
    }

    private void failAll(QuorateException cause) {
        List<Request> all = List.copyOf(requests);
        requests.clear();
        all.forEach(request -> request.fail(cause));
    }

    // ---- taking one task

    private void take(ConsumerPlace by, StoredTask free, Request request) {
        open.remove(free);
        StoredTask taken = store.taken(free, by.ticket());
        Commit commit = TaskStore.replacing(free, taken).guard(by.guard()).build();
        // Sent together with the commit. The payload never changes.
        CompletableFuture<Optional<Bytes>> payload = payload(by.session(), free);
        Failures.commit(by.session(), commit)
                .whenComplete((result, failure) -> flow.execute(() -> {
                    if (result == null) {
                        refused(by, taken, request, Failures.of(failure));
                    } else {
                        payload.whenComplete((found, unread) -> flow.execute(() -> {
                            if (found == null) {
                                unread(by, taken, request, Failures.of(unread));
                            } else {
                                taken(by, taken, result.revision(), found, request);
                            }
                        }));
                    }
                }));
    }

    /** Reads the payload of a task; empty if an operator has deleted it. */
    private CompletableFuture<Optional<Bytes>> payload(Session session, StoredTask task) {
        return task.payload().isPresent()
                ? CompletableFuture.completedFuture(task.payload())
                : session.get(store.keys().payload(task.id()), Read.SYNCED)
                        .thenApply(found -> found.flatMap(Entry::optionalValue));
    }

    /** Gives back a task whose payload the backend did not send. The task is not at fault, so this delivery does not count. */
    private void unread(ConsumerPlace by, StoredTask task, Request request, QuorateException cause) {
        HeldTask held = held(by, task, 0, Bytes.EMPTY);
        by.add(held);
        held.withdraw();
        if (by.ownership().isHeld()) {
            request.fail(cause);
            serve();
        } else {
            repeat(request);
        }
    }

    private void taken(ConsumerPlace by, StoredTask task, long token, Optional<Bytes> payload, Request request) {
        HeldTask held = held(by, task, token, payload.orElse(Bytes.EMPTY));
        by.add(held);
        if (payload.isPresent()) {
            request.deliver(held);
        } else {
            log.warn("The payload of {} could not be read; the task returns to its queue", held);
            held.close();
            repeat(request);
        }
    }

    private HeldTask held(ConsumerPlace by, StoredTask task, long token, Bytes payload) {
        return new HeldTask(client, store, by, task, token, payload, ended -> flow.execute(() -> ended(by, ended)));
    }

    private void ended(ConsumerPlace by, HeldTask task) {
        by.remove(task);
        if (!by.hasTasks() && requests.isEmpty()) {
            serve();
        }
    }

    private void refused(ConsumerPlace by, StoredTask taken, Request request, QuorateException cause) {
        boolean isPlaceGone = cause instanceof CommitFailedException refused
                && refused.key().equals(by.guard().key());
        if (cause instanceof CommitFailedException && !isPlaceGone) {
            // Another consumer was faster, so the other tasks that this client knows may be taken as well.
            ready.clear();
            repeat(request);
            return;
        }
        // The task may still be there, so the client reads the queue again before it takes another one.
        stopWatching();
        if (isPlaceGone) {
            // The news of that may still be on its way.
            by.ownership().lose(LossCause.ENTRY_DELETED);
        } else if (cause instanceof OutcomeUnknownException) {
            // If the client has taken the task, no caller would ever get it.
            held(by, taken, 0, Bytes.EMPTY).withdraw();
        } else if (by.ownership().isHeld()) {
            request.fail(cause);
            serve();
            return;
        }
        repeat(request);
    }
}
