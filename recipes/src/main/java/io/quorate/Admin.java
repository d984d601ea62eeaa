package io.quorate;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.breaker.BreakerSnapshot;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.internal.sharing.BreakerProjection;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.internal.storage.ConfigCatalog;
import io.quorate.group.GroupSnapshot;
import io.quorate.group.Membership;
import io.quorate.internal.client.AdminRequests;
import io.quorate.internal.client.PlaceSurvey;
import io.quorate.job.JobProjection;
import io.quorate.job.JobSnapshot;
import io.quorate.lease.Contender;
import io.quorate.lease.GrantRule;
import io.quorate.lease.QueueView;
import io.quorate.lease.WaitQueue;
import io.quorate.lock.LockWatchers;
import io.quorate.recipe.CachingWatcher;
import io.quorate.recipe.Projection;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeHost;
import io.quorate.recipe.RecipeKeys;
import io.quorate.recipe.RecipeRoots;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.OpenSession;
import io.quorate.spi.Place;
import io.quorate.value.IdGenerator;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * The operations for operators and their tools: they list and watch recipes, and take locks and sessions away from
 * their owners. {@link Quorate#admin()} returns the instance of a client. Safe for use by many threads.
 *
 * <p>A blocking method returns at the latest after the operation timeout. If the time is over, a read throws
 * {@link TimeoutExceededException}, and a change {@link OutcomeUnknownException} because it may have happened. A change
 * that ends with an {@link InterruptedException} may have happened too. Once the client is closed, each method throws
 * {@link SessionClosedException}. The future of an {@code Async} method fails in the same ways, and completes on the
 * callback executor.
 */
@Incubating
public final class Admin implements RecipeHost {

    /** The kinds of recipes. */
    public enum Kind {
        /** See {@link Quorate#lock}. */
        LOCK,
        /** See {@link Quorate#readWriteLock}. */
        READ_WRITE_LOCK,
        /** See {@link Quorate#semaphore}. */
        SEMAPHORE,
        /** See {@link Quorate#leaderLatch} and {@link Quorate#startElection}. */
        LEADERSHIP,
        /** See {@link Quorate#joinGroup}. */
        GROUP,
        /** See {@link Quorate#startJob}. */
        JOB,
        /** See {@code ShardOwner} in {@code quorate-recipes-incubating}. */
        SHARDS,
        /** See {@code ServiceRegistration} in {@code quorate-recipes-incubating}. */
        SERVICE,
        /** See {@code TaskQueue} in {@code quorate-recipes-incubating}. */
        TASK_QUEUE,
        /** See {@code DistributedCountDownLatch} in {@code quorate-recipes-incubating}. */
        LATCH,
        /** See {@code DistributedBarrier} in {@code quorate-recipes-incubating}. */
        BARRIER,
        /** See {@link Quorate#atomicLong}. */
        ATOMIC_LONG,
        /** See {@link Quorate#atomicValue}. */
        ATOMIC_VALUE,
        /** See {@link Quorate#idGenerator}. */
        ID_GENERATOR,
        /** See {@link Quorate#configPublisher}. */
        CONFIG,
        /** See {@link Quorate#circuitBreaker}. */
        CIRCUIT_BREAKER
    }

    /**
     * The names of all locks and other recipes, as {@link #catalog()} found them. The names of one kind may be from a
     * slightly later moment than those of another.
     *
     * <p>Locks and other recipes without lasting data are listed while a client uses them. Their names may remain for
     * some minutes after that, depending on the backend.
     *
     * @param names the names of each kind; every kind has an entry
     * @param isComplete false if there are more than 10,000 names of a kind, of which some are missing
     */
    public record Catalog(Map<Kind, SortedSet<String>> names, boolean isComplete) {

        /** Copies the names. */
        public Catalog {
            Map<Kind, SortedSet<String>> copy = new EnumMap<>(Kind.class);
            for (Kind kind : Kind.values()) {
                copy.put(
                        kind,
                        Collections.unmodifiableSortedSet(new TreeSet<>(names.getOrDefault(kind, new TreeSet<>()))));
            }
            names = Collections.unmodifiableMap(copy);
        }

        /** Returns the names of a kind in alphabetical order, as they were given to {@link Quorate}. */
        public SortedSet<String> names(Kind kind) {
            return names.getOrDefault(kind, Collections.emptySortedSet());
        }

        @Override
        public String toString() {
            return printable("Catalog" + names + (isComplete ? "" : ", incomplete"));
        }
    }

    private final RecipeContext context;
    private final AdminRequests requests;

    Admin(AdminRequests requests) {
        this.context = requests.context();
        this.requests = requests;
    }

    /**
     * Returns the same operations for a named operator, whose name and reason the {@linkplain #auditLog() audit log}
     * records. The result is also a host for recipes, as in {@code ConfigPublisher.of(admin, "shop")}. A client shares
     * its circuit breakers, so use {@link CircuitBreaker#overrideByName} for them.
     *
     * @param name not blank; Quorate does not check it
     * @param reason may be empty; must contain no secret
     */
    public Admin asOperator(String name, String reason) {
        return new Admin(requests.forOperator(name, reason));
    }

    @Override
    @ForAuthors
    public RecipeContext context() {
        return context;
    }

    /** Returns the client's backend, for a tool that needs sessions of its own. Do not close it. */
    @ForAuthors
    public Backend backend() {
        return requests.backend();
    }

    /**
     * Reads the recorded actions in the client's namespace, the newest first.
     *
     * <p>The log keeps the last 500 actions of {@linkplain #asOperator named operators}. Separately, it keeps the last
     * 500 interventions of other code, such as an eviction or a pause. It omits the normal work of such code, such as a
     * publish.
     */
    public List<AuditRecord> auditLog() throws InterruptedException {
        // Here and below, AdminRequests applies the operation timeout.
        return context.awaitForever(requests::auditLog);
    }

    /** Reads the audit log as {@link #auditLog} does, without blocking. */
    public CompletableFuture<List<AuditRecord>> auditLogAsync() {
        return context.onCallbackExecutor(requests.auditLog());
    }

    /** Describes the members or servers of the backend. An unavailable backend is an answer, not a failure. */
    public BackendView describe() throws InterruptedException {
        return context.awaitForever(requests::describe);
    }

    /** Describes the backend as {@link #describe} does, without blocking. */
    public CompletableFuture<BackendView> describeAsync() {
        return context.onCallbackExecutor(requests.describe());
    }

    /** Returns the address of the backend and the namespace, for people. It needs no connection and has no secret. */
    public String placeName() {
        return Place.nameOf(requests.backend(), requests.sessionOptions().namespace());
    }

    /**
     * Finds out whether applications use the client's namespace, and which other ones they use. It lists the children
     * of at most 256 keys, and may open a second session for a moment.
     */
    public Place place() throws InterruptedException {
        return context.awaitForever(() -> requests.survey(PlaceSurvey::of));
    }

    /** Examines the namespaces as {@link #place} does, without blocking. */
    public CompletableFuture<Place> placeAsync() {
        return context.onCallbackExecutor(requests.survey(PlaceSurvey::of));
    }

    /**
     * Lists the names of all recipes on the backend and namespace of the client. It takes several requests, and more if
     * many names have a slash.
     */
    public Catalog catalog() throws InterruptedException {
        return context.awaitForever(this::scan);
    }

    /** Lists the names as {@link #catalog} does, without blocking. */
    public CompletableFuture<Catalog> catalogAsync() {
        return context.onCallbackExecutor(scan());
    }

    private CompletableFuture<Catalog> scan() {
        Map<Kind, List<Key>> roots = new EnumMap<>(Kind.class);
        for (Kind kind : Kind.values()) {
            roots.put(kind, rootsOf(kind));
        }
        return requests.scan(roots, Catalog::new);
    }

    private static List<Key> rootsOf(Kind kind) {
        return switch (kind) {
            case LOCK -> List.of(RecipeRoots.LOCKS);
            case READ_WRITE_LOCK -> List.of(RecipeRoots.READ_WRITE_LOCKS);
            case SEMAPHORE -> List.of(RecipeRoots.SEMAPHORES, RecipeRoots.SEMAPHORE_PERMITS);
            case LEADERSHIP -> List.of(RecipeRoots.LEADERS);
            case GROUP -> List.of(RecipeRoots.GROUPS);
            case JOB -> List.of(RecipeRoots.JOB_QUEUES, RecipeRoots.JOBS);
            // This module cannot see the incubating recipes. CatalogContract checks that these are their roots.
            case SHARDS -> List.of(Key.of("/shards"));
            case SERVICE -> List.of(Key.of("/services"));
            case TASK_QUEUE -> List.of(Key.of("/tasks"));
            case LATCH -> List.of(Key.of("/latches"));
            case BARRIER -> List.of(Key.of("/barriers"));
            case ATOMIC_LONG -> List.of(RecipeRoots.ATOMIC_LONGS);
            case ATOMIC_VALUE -> List.of(RecipeRoots.ATOMIC_VALUES);
            case ID_GENERATOR -> List.of(RecipeRoots.IDS);
            case CONFIG -> List.of(RecipeRoots.CONFIGS);
            case CIRCUIT_BREAKER -> List.of(RecipeRoots.BREAKERS, RecipeRoots.BREAKER_REPORTS);
        };
    }

    /**
     * Lists the open sessions of all clients with the entries that they own. It reads the entries of the namespace,
     * except for lasting data such as atomic values and the revisions of configurations. On ZooKeeper, a session
     * without entries is missing, and timeouts are not known.
     */
    public List<OpenSession> sessions() throws InterruptedException {
        return context.awaitForever(requests::sessions);
    }

    /** Lists the sessions as {@link #sessions} does, without blocking. */
    public CompletableFuture<List<OpenSession>> sessionsAsync() {
        return context.onCallbackExecutor(requests.sessions());
    }

    /**
     * Removes a holder, a waiter or a leader from its queue.
     *
     * <p>The next client in the queue gets the lock at once. The evicted one learns of its loss within milliseconds. On
     * PostgreSQL, that takes up to 500 ms if it has only just got the lock, and up to 2 seconds if it has only just
     * begun to wait. Until then it may continue to work: only guards and fencing tokens stop its writes. If it still
     * answers, {@linkplain io.quorate.lease.Contended#requestRevocation ask it to release} first.
     *
     * @param contender from a view of the queue, such as {@code lock("orders").view()}
     * @return false if the contender had left before
     */
    public boolean evict(Contender contender) throws InterruptedException {
        return context.awaitForever(
                () -> requests.evict(contender.owner(), contender.token(), contender.ticket(), List.of()));
    }

    /**
     * Evicts a contender as {@link #evict(Contender)} does, if a guard holds.
     *
     * @throws CommitFailedException if the guard does not hold
     */
    @ForAuthors
    public boolean evict(Contender contender, Guard guard) throws InterruptedException {
        List<Guard> guards = guard.flattened().toList();
        return context.awaitForever(
                () -> requests.evict(contender.owner(), contender.token(), contender.ticket(), guards));
    }

    /** Evicts a contender as {@link #evict(Contender)} does, without blocking. */
    public CompletableFuture<Boolean> evictAsync(Contender contender) {
        return context.onCallbackExecutor(
                requests.evict(contender.owner(), contender.token(), contender.ticket(), List.of()));
    }

    /**
     * Deletes the data of a name that you no longer use: the override of a semaphore, the history and the pause of a
     * job, the plan of shards, a counter, a value, or the entries of a service or an id generator. A client that uses
     * the name afterwards, or begins to at the same moment, starts with its defaults. Tokens and ids still never
     * repeat. An id generator leaves one small entry if a new one would otherwise begin below its ids, for example
     * after an election of a ZooKeeper leader.
     *
     * <p>A name is in use while it has a holder, a waiter or an instance with a session. Counters, values and
     * generators have none, so only a write during this call shows their use. The call waits 500 ms for an instance of
     * a job that is between two runs. If you have just used the name, wait for {@code closeAsync()} first.
     *
     * @return false if the name had no data
     * @throws IllegalStateException if the name is in use, or is an id generator that needs its
     *     {@linkplain IdGenerator#of floor}
     * @throws IllegalArgumentException for a configuration, a task queue, a latch or a breaker, which have their own
     *     calls
     */
    public boolean delete(Kind kind, String name) throws InterruptedException {
        return context.awaitForever(() -> deleteName(kind, name));
    }

    /** Deletes the data of a name as {@link #delete} does, without blocking. */
    public CompletableFuture<Boolean> deleteAsync(Kind kind, String name) {
        return context.onCallbackExecutor(deleteName(kind, name));
    }

    private CompletableFuture<Boolean> deleteName(Kind kind, String name) {
        requireNonNull(kind, "kind");
        requireNonNull(name, "name");
        List<Key> roots = kind == Kind.ID_GENERATOR ? List.of(RecipeRoots.IDS, RecipeRoots.ID_FLOORS) : rootsOf(kind);
        Key first = roots.get(0);
        Key key = switch (kind) {
            case LOCK, READ_WRITE_LOCK, SEMAPHORE, LEADERSHIP -> RecipeKeys.ofAnyName(context, first, name);
            case GROUP, BARRIER, JOB, SHARDS, SERVICE, ATOMIC_LONG, ATOMIC_VALUE, ID_GENERATOR ->
                RecipeKeys.of(first, name);
            case CONFIG -> throw hasOwnCall(kind, "ConfigPublisher.delete");
            case TASK_QUEUE -> throw hasOwnCall(kind, "TaskQueue.delete for each task");
            case LATCH -> throw hasOwnCall(kind, "DistributedCountDownLatch.reset");
            case CIRCUIT_BREAKER -> throw hasOwnCall(kind, "CircuitBreaker.clearOverride");
        };
        // How long a user of the name may be outside the queue at the first root. Null if no data depends on a queue.
        Duration rejoinTime = switch (kind) {
            // An instance leaves the queue for about 100 ms after each run.
            case JOB -> Duration.ofMillis(500);
            case SEMAPHORE -> Duration.ZERO;
            default -> null;
        };
        return requests.delete(
                inWords(kind) + " '" + name + "'",
                roots.stream().map(root -> RecipeKeys.moved(key, first, root)).toList(),
                kind == Kind.ID_GENERATOR,
                rejoinTime);
    }

    private static String inWords(Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private static IllegalArgumentException hasOwnCall(Kind kind, String call) {
        return new IllegalArgumentException("this call cannot delete a " + inWords(kind) + "; use " + call);
    }

    /**
     * Ends the session of any client, which loses all that it owns. Does nothing if the session has ended.
     *
     * <p>The client learns of it within milliseconds and continues with a new session. Until then it may go on working,
     * as after {@link #evict(Contender)}.
     *
     * @throws UnsupportedOperationException if the backend cannot do this, as ZooKeeper
     */
    public void endSession(SessionId session) throws InterruptedException {
        context.awaitForever(() -> requests.endSession(requireNonNull(session, "session")));
    }

    /** Ends a session as {@link #endSession} does, without blocking. */
    public CompletableFuture<Void> endSessionAsync(SessionId session) {
        return context.onCallbackExecutor(requests.endSession(requireNonNull(session, "session")));
    }

    /**
     * Watches the holders and waiters of all locks, all read-write locks, all semaphores or all leaderships. The state
     * maps the names of those that a client holds or waits for. The backend reports each acquisition and each release
     * while the watcher is open. With hundreds of names or waiters, a change appears after a delay of about 0.1 ms for
     * each of them.
     *
     * <p>Scheduled jobs have a queue as well: the holder is the instance that starts the next run, and the waiters are
     * the others.
     *
     * @throws IllegalArgumentException if the kind has no queue of holders and waiters
     * @throws SessionClosedException if the client is closed
     */
    public Watcher<SortedMap<String, QueueView>> watchQueues(Kind kind) {
        context.ensureNotClosing();
        return switch (kind) {
            case LOCK -> LockWatchers.locks(context);
            case READ_WRITE_LOCK -> LockWatchers.readWriteLocks(context);
            case SEMAPHORE -> LockWatchers.semaphores(context);
            case LEADERSHIP -> WaitQueue.watchAll(context, RecipeRoots.LEADERS, GrantRule.FIRST_ONLY);
            case JOB -> WaitQueue.watchAll(context, RecipeRoots.JOB_QUEUES, GrantRule.FIRST_ONLY);
            default ->
                throw new IllegalArgumentException("no " + inWords(kind) + " has a queue of holders and waiters");
        };
    }

    /**
     * Watches each circuit breaker: its override, and the instances on which it is open. The state maps the names of
     * the breakers that have an open instance or an override.
     *
     * @throws SessionClosedException if the client is closed
     */
    public Watcher<SortedMap<String, BreakerSnapshot>> watchCircuitBreakers() {
        return BreakerProjection.watchAll(context);
    }

    /**
     * Watches all scheduled jobs by their names, without taking part in them.
     *
     * @throws SessionClosedException if the client is closed
     */
    public Watcher<SortedMap<String, JobSnapshot>> watchJobs() {
        Key root = RecipeRoots.JOBS;
        return CachingWatcher.start(
                context,
                "all scheduled jobs",
                root.toString(),
                root,
                Projection.byName(root, entry -> new JobProjection()));
    }

    /**
     * Watches all groups that have members, by their names.
     *
     * @throws SessionClosedException if the client is closed
     */
    public Watcher<SortedMap<String, GroupSnapshot>> watchGroups() {
        Key root = RecipeRoots.GROUPS;
        return CachingWatcher.start(
                context, "all groups", root.toString(), root, Projection.byName(root, Membership::projection));
    }

    /**
     * Watches which configurations exist, by their names.
     *
     * @throws SessionClosedException if the client is closed
     */
    public Watcher<SortedMap<String, ConfigPublisher.Overview>> watchConfigs() {
        return ConfigCatalog.watchAll(context);
    }

    /**
     * Watches which instance runs which revision of all configurations, by the names of the configurations.
     *
     * @throws SessionClosedException if the client is closed
     */
    public Watcher<SortedMap<String, List<ConfigPublisher.Status.Instance>>> watchConfigInstances() {
        return ConfigCatalog.watchAllInstances(context);
    }
}
