package io.quorate;

import static java.util.Objects.requireNonNull;

import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.internal.sharing.BreakerRegistry;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.internal.watching.LiveConfig;
import io.quorate.group.GroupSnapshot;
import io.quorate.group.Membership;
import io.quorate.internal.Durations;
import io.quorate.internal.client.ClientLifecycle;
import io.quorate.job.JobControl;
import io.quorate.job.JobRun;
import io.quorate.job.JobSnapshot;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.leader.Candidate;
import io.quorate.leader.LeaderElection;
import io.quorate.leader.LeaderLatch;
import io.quorate.leader.Leadership;
import io.quorate.lease.Acquirable;
import io.quorate.lease.Contender;
import io.quorate.lease.LeaseTask;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedLock;
import io.quorate.lock.DistributedReadWriteLock;
import io.quorate.lock.DistributedSemaphore;
import io.quorate.recipe.AuditLog;
import io.quorate.recipe.CachingWatcher;
import io.quorate.recipe.Projection;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeHost;
import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.SessionState;
import io.quorate.value.AtomicValue;
import io.quorate.value.DistributedAtomicLong;
import io.quorate.value.IdGenerator;
import io.quorate.value.ValueCodec;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

/**
 * A client of a backend: the entry point to the recipes.
 *
 * <p>A client has one session at a time, and its leases end with that session. After the session has expired, the next
 * operation opens a new one. The old leases do not come back. Safe for use by many threads; an application needs one.
 * The threads that run your tasks and callbacks have the context class loader of the thread that opened the client.
 *
 * <p>All clients that use the same name on the same backend and namespace share a recipe. The name of a lock, a
 * semaphore, a leadership, a configuration or a circuit breaker is any string that is not empty. The name of another
 * recipe is one or more key segments, such as {@code orders/42}. Any other name causes an {@link InvalidKeyException}.
 *
 * <p>Each stable recipe has one method here, with default settings. For other settings, use the builder of its
 * interface, as in {@code DistributedLock.builder("orders").suspensionPolicy(policy).build(quorate)}. Shards, task
 * queues, service discovery, latches and barriers are in {@code quorate-recipes-incubating}.
 *
 * <p>{@link #close()} releases all that is held, once the tasks of elections, jobs, shards and locks have ended. From
 * then on, each method of the client or of a recipe that begins work throws {@link SessionClosedException}, or fails
 * its future with it.
 */
public final class Quorate implements RecipeHost, AutoCloseable {

    private final ClientLifecycle lifecycle;
    private final RecipeContext context;
    private final Admin admin;

    private Quorate(ClientLifecycle lifecycle) {
        this.lifecycle = lifecycle;
        this.context = lifecycle.context();
        this.admin = new Admin(lifecycle.adminRequests());
    }

    /**
     * Opens a client with default settings on the backend that a URI names. See {@link Builder#open(String)}.
     *
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    public static Quorate open(String uri) throws InterruptedException {
        return builder().open(uri);
    }

    /**
     * Opens a client with default settings on a backend. See {@link Builder#open(Backend)}.
     *
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    public static Quorate open(Backend backend) throws InterruptedException {
        return builder().open(backend);
    }

    /** Returns a builder for a client with other settings than the defaults, or one that does not wait to open. */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Returns whether this client has a connection to its backend now, for a health check. Never waits. It is false
     * once the backend has not confirmed the session for so long that it may have expired, even if the connection looks
     * open. Use {@link io.quorate.lease.Lease#isHeld()} to check a lock.
     *
     * <p>If the client has no session, as after a lazy start or an expiry, this call begins to open one. So a later
     * call sees the backend's return, even if the application is idle. A closed client is not connected.
     */
    public boolean isConnected() {
        Session session = context.openSession();
        if (session == null) {
            context.session();
        }
        return session != null
                && session.state() == SessionState.CONNECTED
                && session.provenUntilNanos() - session.ticker().nanos() > 0
                && !context.isClosed();
    }

    /** Returns the operations for operators and their tools. */
    @Incubating
    public Admin admin() {
        return admin;
    }

    /** Returns the services of this client for recipes. You need them only to write a recipe of your own. */
    @Override
    @ForAuthors
    public RecipeContext context() {
        return context;
    }

    /**
     * Returns the lock of the given name, without acquiring it. All clients that use the same name on the same backend
     * and namespace compete for the same lock. {@link DistributedLock#builder} has the options.
     */
    public DistributedLock lock(String name) {
        return DistributedLock.builder(name).build(this);
    }

    /**
     * Returns this client's circuit breaker of the given name. It shares its trial calls with those of the same name,
     * backend and namespace. If this client has none, starts one with the default options, or with those of Spring's
     * properties. {@link CircuitBreaker#of} takes others, and says when this method waits.
     *
     * @throws SessionClosedException if this client is closed
     */
    public CircuitBreaker circuitBreaker(String name) {
        return BreakerRegistry.of(this).get(name, null);
    }

    /**
     * Returns the read-write lock of the given name, with default options. {@link DistributedReadWriteLock#builder} has
     * the others.
     */
    public DistributedReadWriteLock readWriteLock(String name) {
        return DistributedReadWriteLock.builder(name).build(this);
    }

    /**
     * Returns the semaphore of the given name, with default options. {@link DistributedSemaphore#builder} has more.
     *
     * @param permits how many permits there are, unless they are {@linkplain DistributedSemaphore#setPermits
     *     overridden}
     * @throws IllegalArgumentException if there are fewer than 1
     */
    public DistributedSemaphore semaphore(String name, int permits) {
        return DistributedSemaphore.builder(name, permits).build(this);
    }

    /**
     * Returns the locks of the given names as one, with default options. {@link DistributedLock#multiBuilder} has the
     * others.
     *
     * @param names the names of locks as for {@link #lock(String)}, at least one, in any order
     * @throws IllegalArgumentException if there is no name, or the same twice
     */
    public Acquirable<LockLease> multiLock(Collection<String> names) {
        return DistributedLock.multiBuilder(names).build(this);
    }

    /**
     * Returns a latch that is not started: call {@link LeaderLatch#start()}, or it never leads. It has the default
     * options, and competes with all clients that use the same name on the same backend and namespace.
     */
    public LeaderLatch leaderLatch(String name) {
        return LeaderLatch.builder(name).build(this);
    }

    /**
     * Starts an election in the background, which runs the task again in each term of this client. A task that returns
     * hands over. The election competes with all clients that use the same name on the same backend and namespace,
     * latches included, until it or the client is closed. {@link LeaderElection#builder} has the options, and builds an
     * election that you start later.
     *
     * @throws SessionClosedException if this client is closed
     */
    public LeaderElection startElection(String name, LeaseTask<? super Leadership> task) {
        LeaderElection election = LeaderElection.builder(name).task(task).build(this);
        election.start();
        return election;
    }

    /**
     * Starts a watcher of the leader that has no state yet, so call {@link Watcher#await(Duration)} first. The first
     * candidate in the queue leads, or is about to. Use the answer for display and for requests to the leader; it
     * proves nothing. The watcher begins at once, see {@link Watcher}.
     *
     * @param name the name of a leadership, as for {@link #leaderLatch(String)}
     * @throws SessionClosedException if this client is closed
     */
    public Watcher<Optional<Contender>> watchLeader(String name) {
        return Candidate.watchLeader(this, name);
    }

    /**
     * Joins a group. Returns at once, see {@link Membership#state()}; the membership lasts until it or the client is
     * closed.
     *
     * @param data what this member says about itself, such as its address; at most {@value Membership#MAX_DATA_BYTES}
     *     bytes
     * @throws TooLargeException if there is more data
     * @throws SessionClosedException if this client is closed
     */
    public Membership joinGroup(String name, Bytes data) {
        return Membership.builder(name).data(data).start(this);
    }

    /**
     * Watches the members of a group, without being one. The watcher begins at once, see {@link Watcher}.
     *
     * @throws SessionClosedException if this client is closed
     */
    public Watcher<GroupSnapshot> watchGroup(String name) {
        return Membership.watch(this, name);
    }

    /**
     * Starts a job that runs once for each due time in the whole cluster, with default options. Returns at once. Call
     * it on every instance: all jobs of the same name on the same backend and namespace share the runs, until they or
     * their clients are closed. {@link ScheduledJob#builder} has the options, and builds a job that you start later.
     *
     * @throws SessionClosedException if this client is closed
     */
    public ScheduledJob startJob(String name, Schedule schedule, LeaseTask<? super JobRun> task) {
        ScheduledJob job = ScheduledJob.builder(name, schedule).task(task).build(this);
        job.start();
        return job;
    }

    /**
     * Returns the means to pause, resume or trigger a job that any client has started. This client does not take part.
     * Each change fails with {@link IllegalArgumentException} if no client has ever started a job of this name.
     *
     * @throws SessionClosedException if this client is closed
     */
    public JobControl job(String name) {
        return JobControl.of(this, name);
    }

    /**
     * Watches a scheduled job, without taking part in it. The watcher begins at once, see {@link Watcher}.
     *
     * @throws SessionClosedException if this client is closed
     */
    @Incubating
    public Watcher<JobSnapshot> watchJob(String name) {
        return ScheduledJob.watch(this, name);
    }

    /**
     * Returns the number of the given name, which all clients on the same backend and namespace share. It is 0 at
     * first.
     */
    public DistributedAtomicLong atomicLong(String name) {
        return DistributedAtomicLong.of(this, name);
    }

    /**
     * Returns the value of the given name, which all clients on the same backend and namespace share.
     *
     * @param initial the value until a client changes it, and again after its entry was deleted
     */
    public <T> AtomicValue<T> atomicValue(String name, ValueCodec<T> codec, T initial) {
        return AtomicValue.of(this, name, codec, initial);
    }

    /**
     * Returns a generator of ids that are unique among all clients that use the same name on the same backend and
     * namespace. To continue ids from another source, use {@link IdGenerator#of}.
     */
    public IdGenerator idGenerator(String name) {
        return IdGenerator.of(this, name, 0);
    }

    /**
     * Waits for the values of a configuration, and then watches them until the watcher or the client is closed. Keep
     * the watcher, and read from it each time you need a value, as in {@code config.current().value().getInt("size",
     * 8)}. A configuration that is not published has no keys.
     *
     * <p>This watcher accepts each update. For rules, or to start without the backend, use
     * {@link ConfigWatcher#builder(String, ConfigCodec)} with {@link ConfigCodec#raw()}.
     *
     * @throws TimeoutExceededException if the backend did not answer within the operation timeout; nothing is watched
     * @throws SessionClosedException if this client is closed
     * @throws InterruptedException if the thread is interrupted while it waits; nothing is watched
     */
    public ConfigWatcher<ConfigEntries> watchConfig(String name) throws InterruptedException {
        ConfigWatcher<ConfigEntries> watcher =
                ConfigWatcher.builder(name, ConfigCodec.raw()).start(this);
        try {
            watcher.await(context.operationTimeout());
            return watcher;
        } catch (Throwable e) {
            watcher.close();
            throw e;
        }
    }

    /**
     * Waits for the backend's first answer about a configuration, and then watches it until the watcher or the client
     * is closed. If there is a valid value, {@link ConfigWatcher#current()} returns it at once. A missing or invalid
     * configuration neither delays nor fails this call, so you can watch first and publish afterwards.
     *
     * <p>If the backend does not answer within the operation timeout, this method returns a watcher that keeps trying.
     * If the record has defaults for all its components, the wait also ends as soon as an attempt to connect has
     * failed. Use {@link ConfigWatcher#await(Duration)} to insist on a value. {@link ConfigWatcher#builder} never
     * waits, and has further settings.
     *
     * @param type the record that the keys are {@linkplain io.quorate.config.ConfigCodec#ofRecord decoded} to
     * @throws IllegalArgumentException if the type is no such record; a Kotlin data class needs a codec for Jackson
     * @throws SessionClosedException if this client is closed
     * @throws IllegalStateException if it is called on an event loop
     * @throws InterruptedException if the thread is interrupted while it waits; nothing is watched
     */
    public <T> ConfigWatcher<T> watchConfig(String name, Class<T> type) throws InterruptedException {
        ConfigWatcher<T> watcher = ConfigWatcher.builder(name, type).start(this);
        try {
            ((LiveConfig<T>) watcher).awaitFirstAnswer();
            return watcher;
        } catch (Throwable e) {
            watcher.close();
            throw e;
        }
    }

    /** Returns a publisher of the configuration of the given name. */
    public ConfigPublisher configPublisher(String name) {
        return ConfigPublisher.of(this, name);
    }

    /**
     * Commits, and waits at most for the operation timeout. With the guard of a lease this is a guarded write.
     *
     * @throws CommitFailedException if it certainly did not happen, naming the guard or operation in the way
     * @throws OutcomeUnknownException if the time was over or the session ended, and the commit may have happened
     * @throws InterruptedException if the thread is interrupted while it waits; the commit may have happened
     */
    public CommitResult commit(Commit commit) throws InterruptedException {
        requireNonNull(commit, "commit");
        return context.awaitChange(
                describe(commit), "read before retrying", () -> context.call(session -> session.commit(commit)));
    }

    /**
     * Commits without blocking. The future completes on the callback executor, and fails as {@link #commit} does.
     * Cancelling it prevents the commit only if that was not sent yet.
     */
    public CompletableFuture<CommitResult> commitAsync(Commit commit) {
        requireNonNull(commit, "commit");
        return context.changeAsync(describe(commit), () -> context.call(session -> session.commit(commit)));
    }

    private static String describe(Commit commit) {
        return "writing " + commit.ops().get(0).key();
    }

    /**
     * Reads the latest value of a key, and waits at most for the operation timeout.
     *
     * @throws TimeoutExceededException if the time was over
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    public Optional<Entry> get(Key key) throws InterruptedException {
        requireNonNull(key, "key");
        return context.await("reading " + key, () -> context.call(session -> session.get(key, Read.LATEST)));
    }

    /** Reads the latest value of a key without blocking. The future completes on the callback executor. */
    public CompletableFuture<Optional<Entry>> getAsync(Key key) {
        requireNonNull(key, "key");
        return context.readAsync("reading " + key, () -> context.call(session -> session.get(key, Read.LATEST)));
    }

    /**
     * Watches an entry and everything below it. The state is the map of these entries, which the watcher copies for
     * each change: use it for hundreds of entries, not for many thousands. The watcher begins at once and survives the
     * expiry of a session, see {@link Watcher}.
     *
     * @param key any key, which need not exist
     * @throws SessionClosedException if this client is closed
     */
    public Watcher<SortedMap<Key, Entry>> watch(Key key) {
        return CachingWatcher.start(context, "entries below", key.toString(), key, Projection.entries());
    }

    /**
     * Closes the client without blocking: everything it holds is released, and all its waiters stop waiting.
     * Idempotent. The future completes when the session is closed.
     */
    public CompletableFuture<Void> closeAsync() {
        return lifecycle.closeAsync();
    }

    /**
     * Closes the client as {@link #closeAsync()} does and waits for its threads to end: for the tasks of elections as
     * long as their {@linkplain LeaderElection.Builder#closeTimeout close timeout}, for registrations as long as their
     * drain time, and for anything else that still runs until the operation timeout is over. It interrupts the tasks of
     * {@link Acquirable#run}, and releases their locks after them. It also waits up to half of the operation timeout
     * for the locks that other running threads have acquired; a lease from {@code acquire} is lost first, which tells
     * its holder to stop.
     *
     * <p>Callable from any thread; from a callback, a task or an event loop it does not wait. With the backend down it
     * returns after the connection timeout at most; the backend then frees what was held when the session expires
     * there.
     */
    @Override
    public void close() {
        lifecycle.close();
    }

    /**
     * Collects the settings of a client and opens it. A builder may open several clients. Not thread-safe.
     *
     * <p>A setter throws {@link IllegalArgumentException} if its value is out of range.
     */
    public static final class Builder {

        private SessionOptions session =
                SessionOptions.builder("pid-" + ProcessHandle.current().pid()).build();
        private Duration operationTimeout = Duration.ofSeconds(10);
        private Optional<Executor> callbackExecutor = Optional.empty();
        private final Set<QuorateListener> listeners = new LinkedHashSet<>();

        private UnaryOperator<AuditLog> operator = UnaryOperator.identity();

        private Builder() {}

        /**
         * Makes all actions of the client those of a named operator, as {@link Admin#asOperator} does. Use it for a
         * tool, not for an application, whose normal work would displace the operators' records in the audit log.
         *
         * @param name not blank; Quorate does not check it
         * @param reason may be empty; must contain no secret
         */
        @Incubating
        public Builder operator(String name, String reason) {
            requireNonNull(reason, "reason");
            if (requireNonNull(name, "name").isBlank()) {
                throw new IllegalArgumentException("the operator's name must not be blank: the audit log shows it");
            }
            operator = log -> log.forOperator(name, reason);
            return this;
        }

        /**
         * Sets the name of the client, as people see it in the queue of a lock: 1 to 128 characters without control
         * characters. The default contains the process id only, which is the same in many containers; set the name of
         * the instance to tell them apart.
         */
        public Builder ownerName(String name) {
            session =
                    session.toBuilder().ownerName(requireNonNull(name, "name")).build();
            return this;
        }

        /**
         * Sets how long the backend keeps what the client owns without a sign of life; positive. The default is 15
         * seconds, and 30 on ZooKeeper. If ZooKeeper grants less, the client takes that and logs a warning.
         */
        public Builder sessionTimeout(Duration timeout) {
            session = session.toBuilder()
                    .timeout(requireNonNull(timeout, "timeout"))
                    .build();
            return this;
        }

        /**
         * Sets how long a blocking operation without a timeout of its own waits for the backend; positive. The default
         * is 10 seconds.
         */
        public Builder operationTimeout(Duration timeout) {
            if (timeout.isNegative() || timeout.isZero()) {
                throw new IllegalArgumentException(
                        "the operation timeout must be positive, but is " + Durations.format(timeout));
            }
            operationTimeout = timeout;
            return this;
        }

        /** Sets the key below which all keys of the client live. By default there is none. */
        public Builder namespace(Key namespace) {
            session = session.toBuilder()
                    .namespace(requireNonNull(namespace, "namespace"))
                    .build();
            return this;
        }

        /**
         * Sets whether a client with a namespace creates the entry {@code /~used} after its first ticket; true by
         * default. The entry lets commands tell the namespace from a mistyped one while all locks are free. Turn it off
         * in a tool whose user types the namespace.
         */
        @ForAuthors
        public Builder marksNamespace(boolean marks) {
            session = session.toBuilder().marksNamespace(marks).build();
            return this;
        }

        /**
         * Sets the executor that runs callbacks and completes the futures of recipes. The client never shuts it down.
         * By default the client uses daemon threads of its own. A callback that blocks then delays only the callbacks
         * of its own recipe. Once 4,096 events wait for a listener, it misses the oldest ones, and the client logs a
         * warning.
         */
        public Builder callbackExecutor(Executor executor) {
            callbackExecutor = Optional.of(executor);
            return this;
        }

        /** Adds a listener for the events of the client, for metrics and logs. Each listener receives an event once. */
        @Incubating
        public Builder listener(QuorateListener listener) {
            listeners.add(requireNonNull(listener, "listener"));
            return this;
        }

        /**
         * Opens a client on the backend that a URI names. The backend is closed with the client.
         *
         * <p>{@code member:quorate.properties} starts this process's member of your own quorum. The rest of the URI is
         * the path of the member's properties file, without escapes: absolute, or relative to the working directory.
         * The call waits until a majority of the members runs, or all members of a new cluster. It waits for
         * {@code start.timeout} if the file sets that, and otherwise for 5 minutes. If the call fails, it stops the
         * member. Closing the client releases what it holds, and then stops the member. So keep the client open for as
         * long as the process runs: the other members need this one for their majority.
         *
         * <p>Each call with {@code embedded:} makes a quorum in this process for this client alone: two such clients do
         * not exclude each other. To share a quorum, {@linkplain #open(Backend) open} them on backends of one ensemble.
         *
         * @param uri for example {@code zookeeper://host1:2181,host2:2181/namespace}, or {@code embedded:}
         * @throws IllegalArgumentException if the URI is malformed, its backend is not on the class path, or a member's
         *     file is missing or not valid
         * @throws BackendUnavailableException if no session opens within the connection timeout of the backend, or a
         *     member cannot open its port or finds no quorum
         * @throws QuorateException if a data directory cannot be used
         * @throws InterruptedException if the thread is interrupted while it waits
         */
        public Quorate open(String uri) throws InterruptedException {
            Quorate quorate;
            try {
                quorate = openLazily(uri);
            } catch (QuorateException e) {
                // A member that is interrupted at startup throws an unchecked exception.
                if (Thread.interrupted()) {
                    throw (InterruptedException) new InterruptedException(e.getMessage()).initCause(e);
                }
                throw e;
            }
            return quorate.lifecycle.open(quorate);
        }

        /**
         * Opens a client on a backend, which stays the caller's to close.
         *
         * @throws IllegalArgumentException if the session timeout is outside the range of the backend's options
         * @throws BackendUnavailableException if no session opens within the connection timeout of the backend
         * @throws InterruptedException if the thread is interrupted while it waits
         */
        public Quorate open(Backend backend) throws InterruptedException {
            Quorate quorate = openLazily(backend);
            return quorate.lifecycle.open(quorate);
        }

        /**
         * Opens a client as {@link #open(Backend)} does, without blocking. The future completes on the event loop of
         * the first session. It waits only for the connection timeout, also for the quorum of a {@code member:} URI.
         */
        public CompletableFuture<Quorate> openAsync(Backend backend) {
            Quorate quorate = openLazily(backend);
            return quorate.lifecycle.openAsync(quorate);
        }

        /**
         * Creates a client without waiting for the backend, which need not be up: the first operation opens the
         * session. A watcher of a configuration keeps trying and meanwhile runs on its last good file; everything else
         * fails with {@link BackendUnavailableException} until the backend can be reached. The backend is closed with
         * the client.
         *
         * <p>With a {@code member:} URI, this call starts the member and waits until it has read its directory. It does
         * not wait for the other members.
         *
         * @throws IllegalArgumentException if the URI is malformed, its backend is not on the class path, or a member's
         *     file is missing or not valid
         * @throws QuorateException if a member cannot use its port or its directory, or the thread is interrupted while
         *     the member starts; it still is then
         */
        public Quorate openLazily(String uri) {
            Backend backend = Backends.create(uri);
            try {
                return new Quorate(new ClientLifecycle(backend, true, settings()).start());
            } catch (Throwable e) {
                backend.close();
                throw e;
            }
        }

        /**
         * Creates a client without waiting for the backend, which stays the caller's to close. See
         * {@link #openLazily(String)}.
         *
         * @throws IllegalArgumentException if the session timeout is outside the range of the backend's options
         */
        public Quorate openLazily(Backend backend) {
            return new Quorate(new ClientLifecycle(backend, false, settings()).start());
        }

        private ClientLifecycle.Settings settings() {
            return new ClientLifecycle.Settings(
                    session,
                    operationTimeout,
                    callbackExecutor,
                    List.copyOf(listeners),
                    operator.apply(new AuditLog(session.ownerName())));
        }
    }
}
