package io.quorate.spi.testing;

import static java.util.Objects.requireNonNull;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.Guard;
import io.quorate.InvalidKeyException;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.OutcomeUnknownException;
import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.SessionExpiredException;
import io.quorate.SessionId;
import io.quorate.Subscription;
import io.quorate.spi.Capabilities;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.SessionState;
import io.quorate.spi.Snapshot;
import io.quorate.spi.Ticker;
import io.quorate.spi.Ticket;
import io.quorate.spi.TicketName;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import io.quorate.spi.testing.ModelService.Outcome;
import io.quorate.spi.testing.ModelService.SessionRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The client side of a session of the model.
 *
 * <p>Confined to the event loop, except that an operation is numbered in the call itself: the order of the calls is the
 * order of the operations. An operation stays in {@link #pending} until its reply has arrived or the session has ended,
 * and is sent again over each new connection until then.
 */
final class ModelSession implements Session, ModelLink.Owner {

    private final ModelBackend backend;
    private final ModelService service;
    private final VirtualTime time;
    private final VirtualEventLoop eventLoop;
    private final SessionOptions options;
    private final ModelNamespace namespace;
    private final Map<Long, Pending<?>> pending = new LinkedHashMap<>();
    private final Map<Long, ModelWatch> watches = new LinkedHashMap<>();
    private final List<StateListener> stateListeners = new ArrayList<>();
    private final CompletableFuture<@Nullable Void> end = new CompletableFuture<>();
    private final ModelLink link;
    private SessionState state = SessionState.CONNECTED;
    private long nextNumber;
    private boolean closing;
    private boolean losesNextRequest;

    ModelSession(ModelBackend backend, ModelService service, VirtualEventLoop eventLoop, SessionOptions options) {
        this.backend = backend;
        this.service = service;
        this.time = service.time();
        this.eventLoop = eventLoop;
        this.options = options;
        this.namespace = new ModelNamespace(options.namespace());
        this.link = new ModelLink(service, eventLoop, options.timeout(), this);
    }

    /** Opens the session; then runs one of the two on the event loop. */
    void open(Runnable onAccepted, Runnable onRefused) {
        link.open(onAccepted, onRefused);
    }

    ModelLink link() {
        return link;
    }

    void loseNextRequest() {
        losesNextRequest = true;
    }

    // ---------------------------------------------------------------- what is known without asking

    @Override
    public SessionId id() {
        return requireNonNull(link.id(), "the session is not open yet");
    }

    @Override
    public SessionOptions options() {
        return options;
    }

    @Override
    public Capabilities capabilities() {
        return backend.capabilities();
    }

    @Override
    public SessionState state() {
        return state;
    }

    @Override
    public long provenUntilNanos() {
        return link.provenUntilNanos();
    }

    @Override
    public Ticker ticker() {
        return time.ticker();
    }

    @Override
    public VirtualEventLoop eventLoop() {
        return eventLoop;
    }

    @Override
    public Subscription onState(Consumer<SessionState> listener) {
        checkThread();
        StateListener registered = new StateListener(listener);
        stateListeners.add(registered);
        return registered;
    }

    /** A registration: the same listener may be registered twice, and each registration is closed by itself. */
    private final class StateListener implements Subscription {

        final Consumer<SessionState> listener;

        StateListener(Consumer<SessionState> listener) {
            this.listener = listener;
        }

        @Override
        public void close() {
            checkThread();
            stateListeners.remove(this);
        }
    }

    // ---------------------------------------------------------------- operations

    @Override
    public CompletableFuture<Optional<Entry>> get(Key key, Read mode) {
        refuseRoot(key, "read");
        namespace.absolute(key);
        return read("get " + key + " " + mode, mode, requests -> requests.get(key, mode));
    }

    @Override
    public CompletableFuture<Listing> list(Key parent, Listing.Content content, Read mode) {
        namespace.absolute(parent);
        return read("list " + parent + " " + mode, mode, requests -> requests.list(parent, content, mode));
    }

    @Override
    public CompletableFuture<Snapshot> snapshot(Key prefix) {
        namespace.absolute(prefix);
        return read("snapshot " + prefix, Read.LATEST, requests -> requests.snapshot(prefix));
    }

    private <T> CompletableFuture<T> read(String what, Read mode, Function<ModelRequests, T> request) {
        Pending<T> read = new Pending<>(what, Kind.READ, request);
        read.isRenewal = mode == Read.LATEST;
        return submit(read);
    }

    @Override
    public CompletableFuture<CommitResult> commit(Commit commit) {
        capabilities().check(commit);
        for (Guard guard : commit.guards()) {
            namespace.absolute(guard.key());
        }
        for (Op op : commit.ops()) {
            namespace.absolute(op.key());
        }
        return submit(new Pending<>("commit " + commit, Kind.COMMIT, requests -> requests.commit(commit)));
    }

    @Override
    public CompletableFuture<List<Ticket>> enqueueAll(
            List<Key> queues, String label, @Nullable Bytes value, boolean listsAhead) {
        capabilities().check(queues);
        return submit(enqueuing(List.copyOf(queues), label, value));
    }

    private Pending<List<Ticket>> enqueuing(List<Key> queues, String label, @Nullable Bytes value) {
        checkThread();
        TicketName.checkLabel(label);
        List<String> ids = new ArrayList<>();
        for (Key queue : queues) {
            refuseRoot(queue, "queued on");
            TicketName.refuseReserved(queue);
            capabilities().check(queue, value);
            String id = String.format(
                    "%016x%016x", time.random().nextLong(), time.random().nextLong());
            // A key that is too long for a ticket below it is refused here and not by the service.
            namespace.absolute(queue).child(new TicketName(label, id, Integer.MIN_VALUE).toString());
            ids.add(id);
        }
        Pending<List<Ticket>> enqueue = new Pending<>(
                "enqueue " + queues + " " + label,
                Kind.ENQUEUE,
                requests -> requests.enqueue(queues, label, ids, value));
        enqueue.onUnwanted = tickets -> tickets.forEach(this::removeUnwanted);
        return enqueue;
    }

    private void removeUnwanted(Ticket ticket) {
        addPending(
                new Pending<>("dequeue unwanted " + ticket.key(), Kind.DEQUEUE, requests -> requests.dequeue(ticket)));
    }

    @Override
    public CompletableFuture<Void> dequeue(Ticket ticket) {
        if (!ticket.owner().equals(id())) {
            throw new IllegalArgumentException(
                    ticket.key() + " belongs to session " + ticket.owner() + ", not to " + id());
        }
        return submit(new Pending<@Nullable Void>(
                "dequeue " + ticket.key(), Kind.DEQUEUE, requests -> requests.dequeue(ticket)));
    }

    @Override
    public Key location() {
        return options().namespace();
    }

    @Override
    public Watch watchAbsolute(Key key, WatchListener listener) {
        return watch(new ModelNamespace(Key.ROOT), key, Watch.Scope.ENTRY, listener);
    }

    @Override
    public Watch watch(Key key, Watch.Scope scope, WatchListener listener) {
        return watch(namespace, key, scope, listener);
    }

    private Watch watch(ModelNamespace seenFrom, Key key, Watch.Scope scope, WatchListener listener) {
        checkThread();
        if (scope != Watch.Scope.SUBTREE) {
            refuseRoot(key, "watched in this scope");
        }
        seenFrom.absolute(key);
        if (isOver()) {
            throw over();
        }
        ModelWatch watch = new ModelWatch(this, service, seenFrom, nextNumber++, key, scope, listener);
        watches.put(watch.number(), watch);
        eventLoop.execute(() -> {
            ModelConnection over = link.attached();
            if (over != null) {
                register(watch, over);
            }
        });
        return watch;
    }

    private static void refuseRoot(Key key, String verb) {
        if (key.isRoot()) {
            throw new InvalidKeyException("/", "the root cannot be " + verb, 0);
        }
    }

    // ---------------------------------------------------------------- sending and receiving

    private enum Kind {
        READ,
        COMMIT,
        ENQUEUE,
        DEQUEUE,
        CLOSE
    }

    /** An operation whose reply has not arrived. */
    private final class Pending<T extends @Nullable Object> {

        final long number = nextNumber++;
        final String what;
        final Kind kind;
        final Function<ModelRequests, T> request;
        final CompletableFuture<T> future = new CompletableFuture<>();
        Consumer<T> onUnwanted = result -> {};
        boolean isRenewal = true;

        @Nullable
        ModelConnection sentOver;

        Pending(String what, Kind kind, Function<ModelRequests, T> request) {
            this.what = what;
            this.kind = kind;
            this.request = request;
        }

        boolean wasSent() {
            return sentOver != null;
        }

        boolean isWrite() {
            return kind != Kind.READ;
        }

        /** Returns whether the caller has cancelled the operation, and it is enough not to send it. */
        boolean canBeDropped() {
            return future.isDone() && !wasSent() && kind != Kind.DEQUEUE && kind != Kind.CLOSE;
        }

        void onReply(Outcome<T> outcome) {
            if (pending.remove(number) == null) {
                return;
            }
            link.seen(outcome.revision());
            QuorateException failure = outcome.failure();
            if (failure != null) {
                fail(failure);
                return;
            }
            @SuppressWarnings("NullAway") // Null only if T admits it.
            T result = outcome.result();
            if (!future.complete(result)) {
                onUnwanted.accept(result);
            }
        }

        boolean canFailUnsent() {
            return !wasSent() && (kind == Kind.COMMIT || kind == Kind.ENQUEUE);
        }

        void fail(QuorateException failure) {
            future.completeExceptionally(failure);
        }

        void transmit(ModelConnection over) {
            if (sentOver == over) {
                return;
            }

            sentOver = over;
            if (isWrite() && losesNextRequest) {
                losesNextRequest = false;
                note("loses the request #" + number);
                link.breakUp();
            } else {
                request(over, time.nowNanos());
            }
        }

        private void request(ModelConnection over, long sentNanos) {
            long settledBelow = requireNonNull(Collections.min(pending.keySet()));
            Consumer<Outcome<T>> reply = outcome -> link.fromService(over, () -> {
                if (isRenewal && outcome.failure() == null) {
                    link.renewed(sentNanos);
                }
                onReply(outcome);
            });
            link.send(
                    over,
                    record -> service.receive(record, number, settledBelow, what, isWrite(), this::execute, reply));
        }

        private T execute(ModelService at, SessionRecord record) {
            return request.apply(new ModelRequests(at, record, namespace));
        }
    }

    private <T extends @Nullable Object> CompletableFuture<T> submit(Pending<T> operation) {
        checkThread();
        if (isOver()) {
            return CompletableFuture.failedFuture(over());
        }
        addPending(operation);
        return operation.future;
    }

    private void addPending(Pending<?> operation) {
        pending.put(operation.number, operation);
        eventLoop.execute(() -> send(operation));
    }

    private void send(Pending<?> operation) {
        if (!pending.containsKey(operation.number)) {
            return;
        }
        if (operation.canBeDropped()) {
            pending.remove(operation.number);
            return;
        }
        ModelConnection over = link.attached();
        if (over != null) {
            operation.transmit(over);
        }
    }

    private void register(ModelWatch watch, ModelConnection over) {
        if (!watch.isClosed() && watch.sentOver(over)) {
            Key key = watch.absolute();
            link.send(over, record -> service.register(record, watch.number(), key, watch.scope(), sink(watch, over)));
        }
    }

    private ModelService.WatchSink sink(ModelWatch watch, ModelConnection over) {
        return new ModelService.WatchSink() {
            @Override
            public void whole(NavigableMap<Key, Entry> view, long revision) {
                link.fromService(over, () -> ifOpen(watch, () -> watch.onWhole(view, revision), revision));
            }

            @Override
            public void difference(List<WatchBatch.Change> changes, long revision) {
                Runnable arrival = () -> ifOpen(watch, () -> watch.onDifference(changes, revision), revision);
                link.fromService(over, arrival);
            }
        };
    }

    private void ifOpen(ModelWatch watch, Runnable delivery, long revision) {
        link.seen(revision);
        if (!watch.isClosed()) {
            delivery.run();
        }
    }

    void forget(ModelWatch watch) {
        watches.remove(watch.number());
        ModelConnection over = link.attached();
        if (over != null) {
            link.send(over, record -> service.unregister(record, watch.number()));
        }
    }

    // ---------------------------------------------------------------- connected, suspended

    @Override
    public void onAttached() {
        note("is connected again");
        state = SessionState.CONNECTED;
        ModelConnection over = requireNonNull(link.attached());
        // The watches first: no reply may overtake the batch that closes a watch's gap.
        List.copyOf(watches.values()).forEach(watch -> register(watch, over));
        List.copyOf(pending.values()).forEach(this::send);
        notifyStateListeners();
    }

    @Override
    public void onDetached() {
        note("is suspended");

        state = SessionState.SUSPENDED;
        notifyStateListeners();
    }

    /** A service that is older than the session's last state must serve nothing, so the waiting operations fail. */
    @Override
    public void onStale() {
        for (Pending<?> operation : List.copyOf(pending.values())) {
            if (operation.kind == Kind.COMMIT && operation.wasSent()) {
                pending.remove(operation.number);
                operation.fail(unknown(operation));
            } else if (operation.kind == Kind.READ || operation.canFailUnsent()) {
                pending.remove(operation.number);
                operation.fail(new BackendUnavailableException(
                        BackendUnavailableException.Reason.OLDER_STATE,
                        "the service is older than revision " + link.seenRevision()
                                + ", which this session has seen, as after restoring a backup; open a new session",
                        null));
            }
        }
    }

    private void notifyStateListeners() {
        SessionState now = state;
        for (StateListener registered : List.copyOf(stateListeners)) {
            if (stateListeners.contains(registered)) {
                try {
                    registered.listener.accept(now);
                } catch (Throwable e) {
                    note("a state listener threw " + e);
                }
            }
        }
    }

    // ---------------------------------------------------------------- the end

    @Override
    public CompletableFuture<Void> closeAsync() {
        checkThread();
        if (!isOver()) {
            note("closes");
            closing = true;
            Pending<@Nullable Void> close = new Pending<>("close", Kind.CLOSE, ModelRequests::close);
            close.future.whenComplete((result, failure) -> end(SessionState.CLOSED));
            addPending(close);
            eventLoop.schedule(() -> end(SessionState.CLOSED), ModelBackend.CONNECTION_TIMEOUT);
        }
        return end.copy();
    }

    @Override
    public void close() {
        CompletableFuture<Void> ended = closeAsync();
        if (!time.isStepping()) {
            time.await(ended);
        }
    }

    @Override
    public void onExpired() {
        end(closing ? SessionState.CLOSED : SessionState.EXPIRED);
    }

    private void end(SessionState terminal) {
        if (state.isTerminal()) {
            return;
        }
        note("ends as " + terminal);
        state = terminal;
        link.end();
        for (Pending<?> operation : List.copyOf(pending.values())) {
            pending.remove(operation.number);
            operation.fail(causeAtTheEnd(operation));
        }
        for (ModelWatch watch : List.copyOf(watches.values())) {
            watch.end(over());
        }
        watches.clear();
        notifyStateListeners();
        eventLoop.execute(() -> {
            eventLoop.shutdown();
            backend.ended(this);
            end.complete(null);
        });
    }

    private QuorateException causeAtTheEnd(Pending<?> operation) {
        boolean isUnknown = operation.kind == Kind.COMMIT && operation.wasSent();
        return isUnknown ? unknown(operation) : over();
    }

    private QuorateException unknown(Pending<?> operation) {
        return new OutcomeUnknownException(
                "it is unknown whether this happened, because the reply was lost with the session: " + operation.what
                        + "; read before retrying",
                null);
    }

    private boolean isOver() {
        return closing || state.isTerminal();
    }

    private QuorateException over() {
        return state == SessionState.EXPIRED ? new SessionExpiredException(id()) : new SessionClosedException(id());
    }

    void note(String what) {
        note(() -> what);
    }

    void note(Supplier<String> what) {
        time.note(() -> eventLoop + " " + what.get());
    }

    void checkThread() {
        time.checkThread();
    }
}
