package io.quorate.queue;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Entry;
import io.quorate.OutcomeUnknownException;
import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.Subscription;
import io.quorate.internal.EscapingLogger;
import io.quorate.lease.GrantRule;
import io.quorate.lease.Lease.LossCause;
import io.quorate.lease.WaitQueue;
import io.quorate.recipe.CallbackExecutor;
import io.quorate.recipe.Failures;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.SerialExecutor;
import io.quorate.recipe.Timer;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Takes tasks from one queue for all callers of one client.
 *
 * <p>The client has one place among the consumers, a ticket, which it keeps as long as it takes or holds tasks. It
 * watches the queue while a caller waits. If it is the only consumer and knows several tasks, it stops watching and
 * takes them one after another, so that each costs one request. That keeps the order: a consumer that joins takes the
 * first of these tasks, and this client then fails to take it and reads the queue again.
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

    /** The longest time that a closing client spends on leaving the queue in good order. */
    private static final Duration LONGEST_SHUTDOWN = Duration.ofSeconds(5);

    /** The most tasks whose remaining delay a closing client stores. */
    private static final int MAX_STORED_DELAYS = 100;

    private final RecipeContext context;
    private final TaskStore store;
    private final Consumer<TaskTaker> onRest;
    private final WaitQueue consumers;
    private final SerialExecutor serialExecutor;
    private final TaskBoard board;
    private final OpenTasks open;
    private final Timer patience;
    private final Timer rest;
    private final Deque<Request> requests = new ArrayDeque<>();

    /** The tasks to take next, the oldest first. */
    private final Deque<StoredTask> ready = new ArrayDeque<>();

    private @Nullable ConsumerPlace place;
    private boolean joining;

    /** The number of tasks that this client has begun to take, and whose outcome it does not know yet. */
    private int taking;

    /** Present from the first attempt to join until the client leaves the queue. */
    private @Nullable Subscription registration;

    /** Present once the client closes. Completes when it has given back all tasks. */
    private @Nullable CompletableFuture<Void> drained;

    /**
     * Creates it. It does nothing before the first call.
     *
     * @param onRest called when it has had nothing to do for some time
     */
    TaskTaker(RecipeContext context, TaskStore store, Consumer<TaskTaker> onRest) {
        this.context = context;
        this.store = store;
        this.onRest = onRest;
        this.consumers = WaitQueue.builder(store.name(), store.keys().open())
                .description("the ticket among the consumers of " + store)
                .label(LABEL)
                .rule(all -> GrantRule.Decision.granted())
                .build(context);
        this.serialExecutor = new SerialExecutor(store.toString(), Runnable::run);
        this.board = new TaskBoard(store.keys().open(), now());
        this.open = new OpenTasks(context, store, board, serialExecutor, this::changed);
        this.patience = new Timer(context, serialExecutor);
        this.rest = new Timer(context, serialExecutor);
    }

    /** A caller who waits for a task. */
    private final class Request {

        private final TaskQueueOptions options;
        private final Executor completion;
        private final CompletableFuture<TaskLease> result = new CompletableFuture<>();
        private @Nullable HeldTask offered;

        /** Whether the result is, or is about to be, the task. */
        private volatile boolean delivered;

        /** Whether a task was given back in favour of an older one. Once is enough to bring the board up to date. */
        private boolean hasSwapped;

        Request(TaskQueueOptions options, Executor completion) {
            this.options = options;
            this.completion = completion;
        }

        /**
         * Hands a task over, or gives it back: the executor may refuse it, or drop it, and the caller may have given
         * up.
         */
        void deliver(HeldTask task) {
            offered = task;
            if (result.isDone()) {
                task.withdraw();
                return;
            }
            task.start();
            // A request that fails withdraws its task.
            CallbackExecutor.deliver(completion, task, () -> complete(task), result::completeExceptionally);
        }

        private void complete(HeldTask task) {
            if (!task.isHeld()) {
                // Lost on its way to the caller, who asked for something to work on.
                serialExecutor.execute(() -> repeat(this));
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
    CompletableFuture<TaskLease> take(TaskQueueOptions options, Executor completion) {
        Request request = new Request(options, completion);
        request.result.whenComplete((task, failure) -> {
            if (!request.delivered) {
                serialExecutor.execute(() -> {
                    request.withdraw();
                    serve();
                });
            }
        });
        serialExecutor.execute(() -> {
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
        if (drained != null) {
            drain(drained);
            return;
        }
        if (requests.isEmpty()) {
            rest.set(LINGER, this::rest);
            return;
        }
        rest.cancel();
        ConsumerPlace current = place;
        if (current == null || !current.ownership().isHeld()) {
            join();
            return;
        }
        if (returning(current).findAny().isPresent()) {
            // That task may be the oldest one.
            return;
        }
        if (open.isCurrent()) {
            ready.clear();
            ready.addAll(board.due(current.ticket(), now()));
        }
        while (!requests.isEmpty() && !ready.isEmpty()) {
            take(current, ready.remove(), requests.remove());
        }
        if (requests.isEmpty()) {
            stopWatchingIfSeveralAreKnown(current);
        } else if (open.isCurrent()) {
            board.untilDue(now()).ifPresent(wait -> patience.set(wait, this::serve));
        } else {
            open.watch();
        }
    }

    private long now() {
        return context.ticker().nanos();
    }

    /** Returns the tasks that are on their way back to the queue and may be taken at once. */
    private static Stream<StoredTask> returning(ConsumerPlace by) {
        return by.tasks().stream().flatMap(held -> held.returnedWithoutDelay().stream());
    }

    private void stopWatchingIfSeveralAreKnown(ConsumerPlace current) {
        if (open.isCurrent() && board.isAlone(current.ticket()) && !board.hasDelays()) {
            List<StoredTask> due = board.due(current.ticket(), now());
            if (due.size() >= SEVERAL) {
                stopWatching();
                ready.addAll(due);
            }
        }
    }

    private void stopWatching() {
        patience.cancel();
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

    // ---- leaving

    /** Leaves the consumers, unless the client has tasks. The others leave some tasks to each consumer for a moment. */
    private void rest() {
        if (board.hasDelays() && !context.isClosed()) {
            // Without the board, all delays would start again. A caller that takes a task now and then would never get
            // these.
            open.watch();
            rest.set(LINGER, this::rest);
            return;
        }
        stopWatching();
        if (isBusy()) {
            return;
        }
        Subscription registered = registration;
        registration = null;
        if (registered != null) {
            leave().whenComplete((left, failure) -> registered.close());
        }
        onRest.accept(this);
    }

    private boolean isBusy() {
        return joining || taking > 0 || (place != null && place.hasTasks());
    }

    private CompletableFuture<Void> leave() {
        ConsumerPlace current = place;
        place = null;
        CompletableFuture<Void> gone = current == null
                ? CompletableFuture.completedFuture(null)
                : current.ownership().closeAsync();
        return gone.thenCompose(done -> store.removeIfEmpty());
    }

    /**
     * Gives back all tasks without a failure and leaves, because the client closes. The future completes early if the
     * backend does not answer. The tasks then return with the end of the session, as after a crash.
     */
    private CompletableFuture<Void> shutDown() {
        CompletableFuture<Void> over = new CompletableFuture<>();
        serialExecutor.execute(() -> {
            CompletableFuture<Void> idle = new CompletableFuture<>();
            drained = idle;
            rest.cancel();
            stopWatching();
            Session session = context.openSession();
            if (session == null || session.state() != SessionState.CONNECTED) {
                over.complete(null);
            } else {
                Subscription lost = session.onState(state -> over.complete(null));
                Subscription late = context.schedule(LONGEST_SHUTDOWN, () -> over.complete(null));
                over.whenComplete((done, failure) -> List.of(lost, late).forEach(Subscription::close));
                idle.thenCompose(done -> CompletableFuture.allOf(storeDelays(session), leave()))
                        .whenComplete((done, failure) -> over.complete(null));
            }
            serve();
        });
        return over;
    }

    private void drain(CompletableFuture<Void> idle) {
        failAll(new SessionClosedException("this client is closed; open another"));
        if (place != null) {
            place.tasks().forEach(HeldTask::shutDown);
        }
        if (!isBusy()) {
            idle.complete(null);
        }
    }

    /** Stores the rest of each delay, so that a delay also ends if no consumer lives as long as it lasts. */
    private CompletableFuture<Void> storeDelays(Session session) {
        List<CompletableFuture<?>> commits = new ArrayList<>();
        board.remainingDelays(MAX_STORED_DELAYS, now())
                .forEach((task, delay) -> commits.add(Failures.commit(
                        session,
                        TaskStore.replacing(task, store.delayed(task, delay)).build())));
        return CompletableFuture.allOf(commits.toArray(CompletableFuture<?>[]::new));
    }

    // ---- the place among the consumers

    /** The attempt to get a place, and what becomes of the place. */
    private final class Joining implements WaitQueue.Observer {

        private @Nullable ConsumerPlace joined;

        @Override
        public void ended(long token, LossCause cause) {
            serialExecutor.execute(() -> {
                if (joined != null) {
                    joined.lost(cause);
                }
                // The lost tasks come before the known ones.
                ready.clear();
                serve();
            });
        }
    }

    private void join() {
        if (joining) {
            return;
        }
        joining = true;
        if (registration == null) {
            registration = context.onCloseLast(this::shutDown);
        }
        Joining attempt = new Joining();
        consumers
                .attempt(attempt)
                .lease()
                .whenComplete((ownership, failure) -> serialExecutor.execute(() -> {
                    joining = false;
                    if (ownership != null) {
                        place = new ConsumerPlace(ownership);
                        attempt.joined = place;
                    } else {
                        failAll(Failures.of(failure));
                    }
                    serve();
                }));
    }

    private void failAll(QuorateException cause) {
        List<Request> all = List.copyOf(requests);
        requests.clear();
        all.forEach(request -> request.fail(cause));
    }

    // ---- taking one task

    private void take(ConsumerPlace by, StoredTask free, Request request) {
        board.remove(free);
        taking++;
        StoredTask taken = store.taken(free, by.ticket());
        // The creation comes first: on ZooKeeper, a watch then reads both changes with one request.
        Commit commit = Commit.builder()
                .guard(by.guard())
                .create(taken.key(), taken.value())
                .delete(free.key())
                .build();
        // Sent together with the commit. The payload never changes.
        CompletableFuture<Optional<Bytes>> payload = payload(by.session(), free);
        Failures.commit(by.session(), commit)
                .whenComplete((result, failure) -> serialExecutor.execute(() -> {
                    if (result == null) {
                        taking--;
                        refused(by, free, taken, request, Failures.of(failure));
                    } else {
                        payload.whenComplete((found, unread) -> serialExecutor.execute(() -> {
                            taking--;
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

    /**
     * Gives back a task whose payload the backend did not send. The task is not at fault, so this delivery does not
     * count.
     */
    private void unread(ConsumerPlace by, StoredTask task, Request request, QuorateException cause) {
        HeldTask held = held(by, task, 0, Bytes.EMPTY, request);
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
        HeldTask held = held(by, task, token, payload.orElse(Bytes.EMPTY), request);
        by.add(held);
        if (drained != null || (!request.hasSwapped && hasOvertaken(by, task))) {
            request.hasSwapped = true;
            held.withdraw();
            repeat(request);
        } else if (payload.isPresent()) {
            request.deliver(held);
        } else {
            log.warn("The payload of {} could not be read; the task returns to its queue", held);
            held.close();
            repeat(request);
        }
    }

    /**
     * The board may have been out of date when the task was chosen. A commit completes after all earlier batches, so it
     * is not now.
     */
    private boolean hasOvertaken(ConsumerPlace by, StoredTask task) {
        return board.hasFreeTaskBefore(task)
                || returning(by).anyMatch(other -> StoredTask.OLDEST_FIRST.compare(other, task) < 0);
    }

    private HeldTask held(ConsumerPlace by, StoredTask task, long token, Bytes payload, Request request) {
        return new HeldTask(
                context,
                store,
                by,
                task,
                token,
                payload,
                request.options,
                ended -> serialExecutor.execute(() -> ended(by, ended)));
    }

    private void ended(ConsumerPlace by, HeldTask task) {
        by.remove(task);
        if (task.isReturned() && drained == null) {
            // The task may come before the known ones, or have a delay that this client must measure.
            ready.clear();
            open.watch();
        }
        serve();
    }

    private void refused(ConsumerPlace by, StoredTask free, StoredTask taken, Request request, QuorateException cause) {
        boolean isPlaceGone = cause instanceof CommitFailedException refused
                && refused.key().equals(by.guard().key());
        if (cause instanceof CommitFailedException refused
                && List.of(free.key(), taken.key()).contains(refused.key())) {
            // Another consumer was faster, so the other tasks that this client knows may be taken as well.
            ready.clear();
            board.contended(now());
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
            held(by, taken, 0, Bytes.EMPTY, request).withdraw();
        } else if (by.ownership().isHeld()) {
            request.fail(cause);
            serve();
            return;
        }
        repeat(request);
    }
}
