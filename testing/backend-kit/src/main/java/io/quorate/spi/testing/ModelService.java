package io.quorate.spi.testing;

import static java.util.Objects.requireNonNull;

import io.quorate.Entry;
import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.SessionId;
import io.quorate.spi.OpenSession;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The service side of the model backend: one store, its sessions and its watches, in one thread under virtual time.
 *
 * <p>Every message that arrives is handled at once and in full. The state is an immutable value that a commit replaces,
 * so most of the contract holds by construction: what is left is to remember the outcomes of operations until their
 * replies have arrived, to send the difference that a commit makes to its watches before the reply to the commit, and
 * to forget sessions that have been silent for their timeout.
 *
 * <p>The service uses all the freedom of the contract: revisions have gaps, reads with {@link io.quorate.spi.Read#ANY}
 * are stale, the sequence numbers of a new queue may begin just below their overflow.
 */
@ForAuthors
public final class ModelService {

    /** How many of the last states may still be shown to a read that asks for any. */
    private static final int STALENESS = 8;

    private static final Duration MAX_LATENCY = Duration.ofMillis(5);
    private static final Duration MAX_REAPING_DELAY = Duration.ofSeconds(3);
    private static final Duration ELECTION = Duration.ofMillis(200);
    private static final Instant BIRTH = Instant.parse("2026-01-01T00:00:00Z");

    /** A request as the service carries it out; its exception fails the client's future. */
    interface Request<T extends @Nullable Object> {
        T execute(ModelService service, SessionRecord session);
    }

    /**
     * The result of a request.
     *
     * @param revision the revision of the newest state that the client has seen with this reply
     */
    record Outcome<T extends @Nullable Object>(
            @Nullable T result, @Nullable QuorateException failure, long revision) {}

    /** Receives the updates of a watch: first the whole view, then the changes of each commit. */
    interface WatchSink {
        void whole(NavigableMap<Key, Entry> view, long revision);

        void difference(List<WatchBatch.Change> changes, long revision);
    }

    private record Registration(Key key, Watch.Scope scope, WatchSink sink) {}

    private record Place(Key key, Watch.Scope scope) {}

    /** How the service answers a client that wants to come back. */
    enum Welcome {
        ATTACHED,
        EXPIRED,
        STALE
    }

    /** The service's record of one session. */
    static final class SessionRecord {

        final SessionId id;
        final Duration timeout;
        final Map<Long, Outcome<?>> outcomes = new HashMap<>();
        final Map<Long, Registration> watches = new LinkedHashMap<>();

        @Nullable
        ModelConnection connection;

        Consumer<ModelConnection> onExpired = connection -> {};
        long seenRevision;
        long lastHeardNanos;
        boolean losesNextReply;

        SessionRecord(SessionId id, Duration timeout) {
            this.id = id;
            this.timeout = timeout;
        }
    }

    private final VirtualTime time;

    private final Deque<ModelState> history = new ArrayDeque<>(List.of(ModelState.EMPTY));
    private final Map<Place, Long> lastChanges = new HashMap<>();
    private final Map<SessionId, SessionRecord> sessions = new LinkedHashMap<>();
    private final List<ModelBackend> clients = new ArrayList<>();
    private boolean running = true;
    private int incarnation;

    /** Creates a service without data that runs from the start. */
    public ModelService(VirtualTime time) {
        this.time = time;
    }

    /** Creates a client with connections of its own. */
    public ModelBackend newBackend() {
        ModelBackend client = new ModelBackend(this, time, "client-" + (clients.size() + 1));
        clients.add(client);
        return client;
    }

    /** Returns the clients that were made so far. */
    List<ModelBackend> clients() {
        return List.copyOf(clients);
    }

    /** Stops serving and breaks all connections; what was acknowledged is kept. */
    public void stop() {
        time.note("service stops");
        running = false;
        incarnation++;

        sessions.values().forEach(ModelService::disconnect);
    }

    /** Serves again. Every session gets its whole timeout to come back. */
    public void start() {
        if (running) {
            return;
        }
        time.note("service starts");
        running = true;
        for (SessionRecord session : sessions.values()) {
            session.lastHeardNanos = time.nowNanos();
            watchForSilence(session);
        }
    }

    /** Kills the leader; another one takes over after an election. */
    public void killLeader() {
        stop();
        time.after(ELECTION, this::start);
    }

    /**
     * Copies everything that is kept; the returned action stops the service, puts the copy back, and starts it again.
     */
    public Runnable backUp() {
        ModelState saved = state();
        Map<SessionId, SessionRecord> savedSessions = new LinkedHashMap<>();
        sessions.forEach((id, session) -> savedSessions.put(id, copy(session)));
        Map<Place, Long> savedChanges = Map.copyOf(lastChanges);
        return () -> {
            stop();
            time.note("service is restored to revision " + saved.revision());
            history.clear();
            history.add(saved);
            lastChanges.clear();
            lastChanges.putAll(savedChanges);
            sessions.clear();
            sessions.putAll(savedSessions);
            start();
        };
    }

    private static SessionRecord copy(SessionRecord session) {
        SessionRecord copy = new SessionRecord(session.id, session.timeout);
        copy.outcomes.putAll(session.outcomes);
        copy.seenRevision = session.seenRevision;
        return copy;
    }

    /** Expires a session as if it had been silent for its timeout. */
    public void expire(SessionId id) {
        SessionRecord session = sessions.get(id);
        if (session == null) {
            return;
        }
        time.note("service expires " + id);
        removeSession(session);
        ModelConnection connection = session.connection;
        if (connection != null) {
            session.onExpired.accept(connection);
        }
    }

    /** Deletes an entry and everything below it in one commit, regardless of its owner. */
    public void deleteRaw(Key key) {
        time.note("operator deletes " + key);
        ModelState.Draft draft = state().draft();
        List.copyOf(draft.entries.keySet()).stream()
                .filter(existing -> existing.startsWith(key))
                .forEach(draft::remove);
        publish(draft.finish(nextRevision()));
    }

    /** Returns the keys that exist at this moment. */
    public Set<Key> keys() {
        return Set.copyOf(state().entries().keySet());
    }

    /** Returns whether a key exists at this moment. */
    public boolean exists(Key key) {
        return state().entry(key) != null;
    }

    /** Returns whether the service knows a session at this moment. */
    public boolean isOpen(SessionId session) {
        return sessions.containsKey(session);
    }

    /** Counts what is kept on behalf of clients. */
    public ServiceState audit() {
        int owned = (int) state().entries().values().stream()
                .filter(Entry::isSessionOwned)
                .count();
        int watches = sessions.values().stream()
                .mapToInt(session -> session.watches.size())
                .sum();
        return new ServiceState(sessions.size(), owned, watches);
    }

    boolean isRunning() {
        return running;
    }

    /** Returns the sessions, whose owner names it does not know. */
    List<OpenSession> openSessions() {
        return sessions.values().stream()
                .map(session -> new OpenSession(session.id, Optional.empty(), Optional.of(session.timeout), List.of()))
                .toList();
    }

    int sessionCount() {
        return sessions.size();
    }

    Duration maxLatency() {
        return MAX_LATENCY;
    }

    ModelState state() {
        return requireNonNull(history.peekLast());
    }

    VirtualTime time() {
        return time;
    }

    Instant now() {
        return BIRTH.plusNanos(time.nowNanos());
    }

    /** The next revision; there may be gaps, as in a log that other clients write to. */
    long nextRevision() {
        return state().revision() + 1 + time.random().nextInt(3);
    }

    /** One of the last states, but none older than what the session has seen. */
    ModelState staleState(SessionRecord session) {
        List<ModelState> eligible = history.stream()
                .filter(state -> state.revision() >= session.seenRevision)
                .toList();
        return eligible.get(time.random().nextInt(eligible.size()));
    }

    SessionRecord openSession(ModelConnection connection, Duration timeout, Consumer<ModelConnection> onExpired) {
        SessionId id = new SessionId(time.random().nextLong(1, Long.MAX_VALUE));
        SessionRecord session = new SessionRecord(id, timeout);
        session.connection = connection;
        session.onExpired = onExpired;
        session.lastHeardNanos = time.nowNanos();
        sessions.put(id, session);
        watchForSilence(session);
        time.note("service opens " + id);
        return session;
    }

    /** Attaches a client again that has lost its connection. */
    Welcome attach(ModelConnection connection, SessionId id, long seenRevision, Consumer<ModelConnection> onExpired) {
        if (seenRevision > state().revision()) {
            return Welcome.STALE;
        }
        SessionRecord session = sessions.get(id);
        if (session == null) {
            return Welcome.EXPIRED;
        }
        disconnect(session);
        session.connection = connection;
        session.onExpired = onExpired;
        session.seenRevision = Math.max(session.seenRevision, seenRevision);
        session.lastHeardNanos = time.nowNanos();
        return Welcome.ATTACHED;
    }

    /** Returns the session if it lives and this is its current connection; whatever else arrives is out of date. */
    @Nullable
    SessionRecord heard(ModelConnection connection, SessionId id) {
        SessionRecord session = sessions.get(id);

        if (!running || session == null || session.connection != connection) {
            return null;
        }
        session.lastHeardNanos = time.nowNanos();
        return session;
    }

    /**
     * Carries out a request, or finds that it has been carried out before.
     *
     * @param number the client's own number of the operation, the same for each retry
     * @param settledBelow all operations below have been answered, so that their outcomes can be forgotten
     */
    <T extends @Nullable Object> void receive(
            SessionRecord session,
            long number,
            long settledBelow,
            String what,
            boolean isWrite,
            Request<T> request,
            Consumer<Outcome<T>> reply) {
        session.outcomes.keySet().removeIf(old -> old < settledBelow);
        Outcome<T> outcome = remembered(session, number);
        if (outcome == null) {
            outcome = execute(session, request);
            session.outcomes.put(number, outcome);
            String result = describe(outcome);
            time.note(() -> "service " + session.id + "#" + number + " " + what + " -> " + result);
        }
        ModelConnection connection = session.connection;
        if (isWrite && session.losesNextReply && connection != null) {
            session.losesNextReply = false;
            time.note("service loses the reply to " + session.id + "#" + number);
            disconnect(session);
            connection.breakUp();
            return;
        }
        reply.accept(outcome);
    }

    @SuppressWarnings("unchecked") // The number identifies the request, and with it the type of its result.
    private <T extends @Nullable Object> @Nullable Outcome<T> remembered(SessionRecord session, long number) {
        return (Outcome<T>) session.outcomes.get(number);
    }

    private <T extends @Nullable Object> Outcome<T> execute(SessionRecord session, Request<T> request) {
        try {
            T result = request.execute(this, session);
            return new Outcome<>(result, null, session.seenRevision);
        } catch (QuorateException e) {
            return new Outcome<>(null, e, session.seenRevision);
        }
    }

    private static String describe(Outcome<?> outcome) {
        QuorateException failure = outcome.failure();
        return failure == null ? "done" : failure.getClass().getSimpleName();
    }

    /**
     * Makes a state the current one, notifies the watches of its changes, and schedules the removal of empty queues.
     */
    void publish(ModelState next) {
        ModelState previous = state();
        history.add(next);
        while (history.size() > STALENESS) {
            history.remove();
        }
        Set<Key> changed = ModelState.differences(previous, next);
        changed.forEach(key -> rememberChange(key, next.revision()));
        sessions.values().forEach(session -> notifyWatches(session, previous, next, changed));
        for (Key key : changed) {
            key.parent().ifPresent(this::reapLaterIfEmpty);
        }
    }

    private void rememberChange(Key key, long revision) {
        lastChanges.put(new Place(key, Watch.Scope.ENTRY), revision);
        lastChanges.put(new Place(key, Watch.Scope.SUBTREE), revision);
        for (Key above = key; !above.isRoot(); ) {
            above = above.parent().orElseThrow();
            lastChanges.put(new Place(above, Watch.Scope.SUBTREE), revision);
        }
        if (ModelState.place(key).isPresent()) {
            lastChanges.put(new Place(key.parent().orElseThrow(), Watch.Scope.QUEUE), revision);
        }
    }

    private void notifyWatches(SessionRecord session, ModelState previous, ModelState next, Set<Key> changed) {
        for (Registration watch : List.copyOf(session.watches.values())) {
            List<WatchBatch.Change> changes = changed.stream()
                    .filter(key -> ModelState.isInScope(key, watch.key(), watch.scope()))
                    .flatMap(
                            key -> ModelState.change(key, previous.entry(key), next.entry(key), watch.scope()).stream())
                    .toList();
            if (changes.isEmpty()) {
                continue;
            }
            session.seenRevision = Math.max(session.seenRevision, next.revision());
            watch.sink().difference(changes, next.revision());
        }
    }

    void register(SessionRecord session, long watch, Key key, Watch.Scope scope, WatchSink sink) {
        session.watches.put(watch, new Registration(key, scope, sink));
        session.seenRevision = Math.max(session.seenRevision, state().revision());
        sink.whole(state().view(key, scope), lastChanges.getOrDefault(new Place(key, scope), 0L));
    }

    void unregister(SessionRecord session, long watch) {
        session.watches.remove(watch);
    }

    /** Ends a session and removes all it owns, in one commit. */
    void removeSession(SessionRecord session) {
        sessions.remove(session.id);
        session.watches.clear();
        List<Key> owned = state().ownedBy(session.id);
        if (owned.isEmpty()) {
            return;
        }
        ModelState.Draft draft = state().draft();
        owned.forEach(draft::remove);
        publish(draft.finish(nextRevision()));
    }

    /** Does nothing to a session that has ended; its client may not know that yet. */
    void loseNextReply(SessionId id) {
        SessionRecord session = sessions.get(id);
        if (session != null) {
            session.losesNextReply = true;
        }
    }

    private static void disconnect(SessionRecord session) {
        ModelConnection connection = session.connection;
        session.connection = null;
        session.watches.clear();
        if (connection != null) {
            connection.breakUp();
        }
    }

    /** Notifies the service that a connection is broken, so that it forgets the watches that were served through it. */
    void onBroken(ModelConnection connection) {
        for (SessionRecord session : sessions.values()) {
            if (session.connection == connection) {

                disconnect(session);
            }
        }
    }

    private void watchForSilence(SessionRecord session) {
        int begun = incarnation;
        long due = session.lastHeardNanos + session.timeout.toNanos();
        time.at(due, () -> {
            if (begun != incarnation || sessions.get(session.id) != session) {
                return;
            }
            if (time.nowNanos() - session.lastHeardNanos >= session.timeout.toNanos()) {
                expire(session.id);
            } else {
                watchForSilence(session);
            }
        });
    }

    private void reapLaterIfEmpty(Key queue) {
        if (isEmptyContainer(queue)) {
            long delay = time.random().nextLong(MAX_REAPING_DELAY.toNanos());
            time.after(Duration.ofNanos(delay), () -> reap(queue));
        }
    }

    private void reap(Key queue) {
        if (!running) {
            time.after(MAX_REAPING_DELAY, () -> reap(queue));
        } else if (isEmptyContainer(queue)) {
            time.note("service removes the empty queue " + queue);
            ModelState.Draft draft = state().draft();
            draft.remove(queue);
            publish(draft.finish(nextRevision()));
        }
    }

    private boolean isEmptyContainer(Key key) {
        return state().containers().contains(key) && state().children(key).isEmpty();
    }
}
