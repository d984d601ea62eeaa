package io.quorate.queue;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.Subscription;
import io.quorate.TimeoutExceededException;
import io.quorate.lease.GrantRule;
import io.quorate.lease.Lease.LossCause;
import io.quorate.lease.WaitQueue;
import io.quorate.queue.TakeRequest.Mode;
import io.quorate.queue.internal.StoredTask;
import io.quorate.recipe.Failures;
import io.quorate.recipe.Recipe;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.Timer;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.kit.BackendText;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Takes tasks from one queue for all callers of one client. It closes itself when it has been idle for some seconds.
 *
 * <p>The client registers as a consumer with one ticket (an entry that ends with its session), which it keeps as long
 * as it takes or holds tasks. It watches the queue while a caller waits. If it is the only consumer and knows several
 * tasks, it stops watching and takes them one after another, so that each costs one request. That keeps the order: a
 * consumer that joins takes the first of these tasks, and this client then fails to take it and reads the queue again.
 *
 * <p>The {@code board} is the local copy of the queue, and {@code open} is the watch that keeps it current. Taking a
 * task is one commit, which replaces the task's entry by a version that names the ticket. Only one consumer's commit
 * succeeds. To <i>withdraw</i> a task is to return it without counting the delivery.
 *
 * <p>The board decides which tasks are <i>due</i> for this client. To avoid races, it ranks the consumers for each
 * task, and lets all but the first one wait some milliseconds. A task that has failed also carries a retry
 * <i>delay</i>. The clocks of the clients may differ, so each client measures that delay from the moment when it first
 * saw the task.
 *
 * <p>The watch delivers its changes in <i>batches</i>. The session delivers the batches of all earlier changes before a
 * reply, so the board is up to date when a reply arrives.
 *
 * <p>Confined to its serial executor, except for {@link #start} and {@link #submit}.
 */
final class TaskTaker extends Recipe {

    private static final Logger log = BackendText.logger(TaskTaker.class);

    /** The label of a consumer's ticket. */
    private static final String LABEL = "c";

    /** A lone consumer stops watching once it knows this many tasks. A new watch costs a few requests. */
    private static final int SEVERAL = 4;

    /** How long the client stays ready for the next caller. */
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(5);

    /** The longest time that a closing client spends on leaving the queue in good order. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    /** The most tasks whose remaining delay a closing client stores. */
    private static final int MAX_STORED_DELAYS = 100;

    private final RecipeContext client;
    private final TaskQueues queues;
    private final TaskStore store;
    private final WaitQueue consumers;
    private final TaskBoard board;
    private final OpenTasks open;
    private final Timer dueTimer = newTimer();
    private final Timer idleTimer = newTimer();

    private final Deque<TakeRequest> requests = new ArrayDeque<>();

    /** The tasks to take next, the oldest first. */
    private final Deque<StoredTask> ready = new ArrayDeque<>();

    /** Completes when the closed taker has returned all its tasks. */
    private final CompletableFuture<Void> drained = new CompletableFuture<>();

    private Subscription registration = () -> {};
    private @Nullable ConsumerTicket ticket;
    private boolean isJoining;

    /** Whether this taker has closed for lack of work. Its successor then serves the late requests. */
    private boolean wasIdle;

    /** The number of tasks that this client has begun to take, and whose outcome it does not know yet. */
    private int taking;

    TaskTaker(RecipeContext client, TaskQueues queues, TaskStore store) {
        // The tasks of other recipes may use the queue until they have stopped, so the taker closes after them.
        super(client.forParts(), "consumer of task queue", store.name());
        this.client = client;
        this.queues = queues;
        this.store = store;
        this.consumers = WaitQueue.builder(store.name(), store.keys().open())
                .description("the ticket among the consumers of " + store)
                .label(LABEL)
                // Consumers do not exclude each other, so every ticket is granted at once.
                .rule(all -> GrantRule.Decision.granted())
                .build(client);
        this.board = new TaskBoard(store.keys().open(), now());
        this.open = new OpenTasks(client, store, board, serialExecutor(), this::changed);
    }

    void start() {
        begin();
    }

    @Override
    protected void onStart() {
        registration = client.onCloseLast(this::closeAsync);
    }

    /** Serves a request after the earlier ones. */
    void submit(TakeRequest request) {
        request.onGivenUp(() -> serialExecutor().execute(() -> {
            requests.remove(request);
            // Withdraws the task that may be on its way to this caller.
            request.withdraw();
            serve();
        }));
        serialExecutor().execute(() -> {
            if (!request.result().isDone()) {
                requests.add(request);
            }
            serve();
        });
        request.onWaitEnded(() -> serialExecutor().execute(() -> {
            request.setMode(Mode.UNCHECKED);
            serve();
        }));
    }

    /** Puts a caller in front again who did not get the task that was meant for it. */
    private void repeat(TakeRequest request) {
        if (!request.result().isDone()) {
            requests.addFirst(request);
        }
        serve();
    }

    // ---- deciding what to do

    /** Gives tasks to the callers, or makes sure that it is called again when that may be possible. */
    private void serve() {
        if (isClosed()) {
            drain();
            return;
        }
        if (requests.isEmpty()) {
            idleTimer.set(IDLE_TIMEOUT, this::closeIfIdle);
            return;
        }
        idleTimer.cancel();
        ConsumerTicket current = ticket;
        if (current == null || !current.lease().isHeld()) {
            join();
            return;
        }
        if (returning(current).findAny().isPresent()) {
            // That task may be the oldest one.
            return;
        }
        if (open.isCurrent()) {
            ready.clear();
            ready.addAll(board.due(current.name(), now()));
        }
        while (!requests.isEmpty() && !ready.isEmpty()) {
            take(current, ready.remove(), requests.remove());
        }
        if (requests.isEmpty()) {
            stopWatchingIfSeveralAreKnown(current);
        } else if (open.isCurrent()) {
            board.untilDue(now()).ifPresent(wait -> dueTimer.set(wait, this::serve));
            // A task that is being taken returns if its caller has given up.
            if (open.isConnected() && taking == 0 && !board.hasAvailableTask(now())) {
                List.copyOf(requests).forEach(request -> endUnlessWaiting(current, request));
            }
        } else {
            open.watch();
        }
    }

    /**
     * Ends a request that does not wait, once the board shows all tasks that were put before the request began. Its
     * mode changes from {@code UNCHECKED} through {@code CHECKING}, while a read brings the board up to date, to
     * {@code CHECKED}. A request that waits has none of these modes.
     */
    private void endUnlessWaiting(ConsumerTicket by, TakeRequest request) {
        if (request.mode() == Mode.CHECKED) {
            requests.remove(request);
            request.fail(new TimeoutExceededException("taking a task", Duration.ZERO, "there was none"));
        } else if (request.mode() == Mode.UNCHECKED) {
            request.setMode(Mode.CHECKING);
            // The listing is not needed. Its reply only proves that the board has all earlier tasks. On ZooKeeper,
            // KEYS would transfer the delayed tasks, but it takes one round trip less if there are only tickets.
            Listing.Content content = board.hasDelays() ? Listing.Content.NAMES : Listing.Content.KEYS;
            then(
                    by.session().list(store.keys().open(), content, Read.SYNCED),
                    listing -> {
                        request.setMode(Mode.CHECKED);
                        serve();
                    },
                    cause -> {
                        request.setMode(Mode.UNCHECKED);
                        if (!by.session().state().isTerminal() && requests.remove(request)) {
                            request.fail(cause);
                        }
                        serve();
                    });
        }
    }

    private long now() {
        return client.ticker().nanos();
    }

    /** Returns the tasks that are on their way back to the queue and may be taken at once. */
    private static Stream<StoredTask> returning(ConsumerTicket by) {
        return by.tasks().stream().flatMap(held -> held.returnedWithoutDelay().stream());
    }

    private void stopWatchingIfSeveralAreKnown(ConsumerTicket current) {
        if (open.isCurrent() && board.isAlone(current.name()) && !board.hasDelays()) {
            List<StoredTask> due = board.due(current.name(), now());
            if (due.size() >= SEVERAL) {
                stopWatching();
                ready.addAll(due);
            }
        }
    }

    private void stopWatching() {
        dueTimer.cancel();
        ready.clear();
        open.stop();
    }

    /** Called when there may be other tasks than before. */
    private void changed() {
        if (!requests.isEmpty()) {
            serve();
        } else if (ticket != null) {
            stopWatchingIfSeveralAreKnown(ticket);
        }
    }

    // ---- leaving

    /**
     * Closes this taker, unless it has tasks. An idle taker's ticket would delay the tasks for which it ranks first.
     */
    private void closeIfIdle() {
        if (board.hasDelays() && !client.isClosed()) {
            // Without the board, all delays would start again. A caller that takes a task now and then would never get
            // these.
            open.watch();
            idleTimer.set(IDLE_TIMEOUT, this::closeIfIdle);
            return;
        }
        closeUnlessBusy();
    }

    /** Closes this taker at once, unless it has callers or tasks. */
    void skipIdleTimeout() {
        serialExecutor().execute(() -> {
            if (requests.isEmpty()) {
                closeUnlessBusy();
            }
        });
    }

    private void closeUnlessBusy() {
        stopWatching();
        if (!isBusy() && !isClosed()) {
            wasIdle = true;
            queues.forgetTaker(store);
            closeAsync();
        }
    }

    private boolean isBusy() {
        return isJoining || taking > 0 || (ticket != null && ticket.hasTasks());
    }

    private CompletableFuture<Void> leave() {
        ConsumerTicket current = ticket;
        ticket = null;
        CompletableFuture<Void> gone = current == null
                ? CompletableFuture.completedFuture(null)
                : current.lease().closeAsync();
        return gone.thenCompose(done -> store.removeIfEmpty());
    }

    /**
     * Releases all tasks without a failure and leaves the consumers. The future completes early if the backend does not
     * answer. The tasks then return with the end of the session, as after a crash.
     */
    @Override
    protected CompletableFuture<?> onClose() {
        idleTimer.cancel();
        stopWatching();
        CompletableFuture<Void> over = new CompletableFuture<>();
        Session session = client.openSession();
        Subscription disconnection = session == null ? () -> {} : session.onState(state -> over.complete(null));
        if (session == null || session.state() != SessionState.CONNECTED) {
            over.complete(null);
        }
        newTimer().set(CLOSE_TIMEOUT, () -> over.complete(null));
        drained.thenCompose(done -> CompletableFuture.allOf(storeDelays(), leave()))
                .whenComplete((done, failure) -> over.complete(null));
        drain();
        return over.thenRun(() -> List.of(disconnection, registration).forEach(Subscription::close));
    }

    private void drain() {
        removeRequests().forEach(request -> {
            if (wasIdle) {
                queues.submit(store, request);
            } else {
                request.fail(new SessionClosedException("this client is closed; open another"));
            }
        });
        if (ticket != null) {
            ticket.tasks().forEach(HeldTask::shutDown);
        }
        if (!isBusy()) {
            drained.complete(null);
        }
    }

    /** Stores the rest of each delay, so that a delay also ends if no consumer lives as long as it lasts. */
    private CompletableFuture<Void> storeDelays() {
        Session session = client.openSession();
        if (session == null) {
            return CompletableFuture.completedFuture(null);
        }
        List<CompletableFuture<?>> commits = new ArrayList<>();
        board.remainingDelays(MAX_STORED_DELAYS, now())
                .forEach((task, delay) -> commits.add(Failures.commit(
                        session,
                        TaskStore.replacing(task, store.delayed(task, delay)).build())));
        return CompletableFuture.allOf(commits.toArray(CompletableFuture<?>[]::new));
    }

    // ---- the ticket among the consumers

    /** Observes one attempt to get a ticket, and the end of that ticket. */
    private final class Joining implements WaitQueue.Observer {

        private @Nullable ConsumerTicket joined;

        @Override
        public void ended(long token, LossCause cause) {
            serialExecutor().execute(() -> {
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
        if (isJoining) {
            return;
        }
        isJoining = true;
        Joining attempt = new Joining();
        then(
                consumers.attempt(attempt).lease(),
                lease -> {
                    isJoining = false;
                    ticket = new ConsumerTicket(lease);
                    attempt.joined = ticket;
                    if (!lease.isHeld()) {
                        lease.closeAsync();
                    }
                    serve();
                },
                cause -> {
                    isJoining = false;
                    removeRequests().forEach(request -> request.fail(cause));
                    serve();
                });
    }

    /** Removes and returns all requests. */
    private List<TakeRequest> removeRequests() {
        List<TakeRequest> all = List.copyOf(requests);
        requests.clear();
        return all;
    }

    // ---- taking one task

    /** The attempt to take a task for a request, with the version that names the ticket and the one after a failure. */
    private record Delivery(ConsumerTicket by, TakeRequest request, StoredTask task, StoredTask afterFailure) {}

    private void take(ConsumerTicket by, StoredTask free, TakeRequest request) {
        board.remove(free);
        taking++;
        StoredTask taken = store.taken(free, by.name());
        // The lease may fail on any thread, and cannot ask the board then. If this client is probably at fault, because
        // the task has failed here before and other consumers succeed, a failure does not count against the task.
        StoredTask afterFailure = board.isSuspect(free, now())
                ? store.failedOnSuspect(taken, request.settings())
                : store.failed(taken, request.settings());
        Delivery delivery = new Delivery(by, request, taken, afterFailure);
        // The creation comes first: on ZooKeeper, a watch then reads both changes with one request.
        Commit commit = Commit.builder()
                .guard(by.guard())
                .create(taken.key(), taken.value())
                .delete(free.key())
                .build();
        // Sent together with the commit. The payload never changes.
        CompletableFuture<Optional<Bytes>> payload = payload(by.session(), free);
        then(
                Failures.commit(by.session(), commit),
                result -> then(
                        payload, found -> taken(delivery, result.revision(), found), cause -> unread(delivery, cause)),
                cause -> refused(delivery, free, cause));
    }

    /** Reads the payload of a task; empty if an operator has deleted it. */
    private CompletableFuture<Optional<Bytes>> payload(Session session, StoredTask task) {
        return task.payload().isPresent()
                ? CompletableFuture.completedFuture(task.payload())
                : session.get(store.keys().payload(task.id()), Read.SYNCED)
                        .thenApply(found -> found.flatMap(Entry::optionalValue));
    }

    /**
     * Returns a task whose payload the backend did not send. The task is not at fault, so this delivery does not count.
     */
    private void unread(Delivery delivery, QuorateException cause) {
        taking--;
        // No caller sees this lease, so it needs neither token nor payload.
        HeldTask held = held(delivery, 0, Bytes.EMPTY);
        delivery.by().add(held);
        held.withdraw();
        failOrRepeat(delivery, cause);
    }

    /** Fails the request, unless the ticket is lost. In that case the request continues with the next ticket. */
    private void failOrRepeat(Delivery delivery, QuorateException cause) {
        if (delivery.by().lease().isHeld()) {
            delivery.request().fail(cause);
            serve();
        } else {
            repeat(delivery.request());
        }
    }

    private void taken(Delivery delivery, long token, Optional<Bytes> payload) {
        taking--;
        TakeRequest request = delivery.request();
        HeldTask held = held(delivery, token, payload.orElse(Bytes.EMPTY));
        delivery.by().add(held);
        // To keep the order, give the task back if an older one is free. trySwap allows that once per request.
        if (isClosed() || (hasOvertaken(delivery.by(), delivery.task()) && request.trySwap())) {
            held.withdraw();
            repeat(request);
        } else if (payload.isPresent()) {
            // The callback runs if the task is lost before it reaches the caller.
            request.deliver(held, () -> serialExecutor().execute(() -> repeat(request)));
            // A request that does not wait may have waited for this outcome.
            serve();
        } else {
            log.warn("The payload of {} could not be read; the task returns to its queue", held);
            // This counts as a failed delivery, so the task is set aside in the end.
            held.closeAsync();
            repeat(request);
        }
    }

    /**
     * Returns whether an older task is free. The board may have lagged when the task was chosen. It is current now,
     * because a commit completes only after the batches of all earlier changes.
     */
    private boolean hasOvertaken(ConsumerTicket by, StoredTask task) {
        return board.hasFreeTaskBefore(task, now())
                || returning(by).anyMatch(other -> StoredTask.OLDEST_FIRST.compare(other, task) < 0);
    }

    private HeldTask held(Delivery delivery, long token, Bytes payload) {
        return new HeldTask(
                client,
                store,
                delivery.by(),
                delivery.task(),
                token,
                payload,
                delivery.request().settings(),
                delivery.afterFailure(),
                ended -> serialExecutor().execute(() -> ended(delivery.by(), ended)));
    }

    private void ended(ConsumerTicket by, HeldTask held) {
        by.remove(held);
        if (held.hasFailed()) {
            board.failed(held.task(), now());
        }
        if (!held.isReturned()) {
            board.finished(held.task());
        } else if (!isClosed()) {
            // The task may come before the known ones, or have a delay that this client must measure.
            ready.clear();
            open.watch();
        }
        serve();
    }

    private void refused(Delivery delivery, StoredTask free, QuorateException cause) {
        taking--;
        // The key that made the commit fail. The root stands for none.
        Key culprit = cause instanceof CommitFailedException refusal ? refusal.key() : Key.ROOT;
        if (culprit.equals(free.key()) || culprit.equals(delivery.task().key())) {
            // Another consumer was faster, so the other tasks that this client knows may be taken as well.
            ready.clear();
            board.contended(now());
            repeat(delivery.request());
            return;
        }
        // The task may still be there, so the client reads the queue again before it takes another one.
        stopWatching();
        if (culprit.equals(delivery.by().guard().key())) {
            // The notification of the deletion may still be on its way.
            delivery.by().lease().lose(LossCause.ENTRY_DELETED);
        } else if (cause instanceof OutcomeUnknownException) {
            // If the client has taken the task, no caller would ever get it. It may not have, so the task is not added
            // to the ticket, and neither the next request nor a close waits for this return.
            held(delivery, 0, Bytes.EMPTY).withdraw();
            repeat(delivery.request());
            return;
        }
        failOrRepeat(delivery, cause);
    }
}
