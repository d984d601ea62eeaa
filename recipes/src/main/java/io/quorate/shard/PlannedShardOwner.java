package io.quorate.shard;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.QuorateException;
import io.quorate.Subscription;
import io.quorate.internal.EscapingLogger;
import io.quorate.leader.LeaderElection;
import io.quorate.recipe.PersistentTicket;
import io.quorate.recipe.PersistentWatch;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.SerialExecutor;
import io.quorate.recipe.Timer;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.Ticket;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Stands for the shards that the plan gives this instance, and hands over those that the plan gives to others.
 *
 * <p>The flow writes all fields.
 */
public final class PlannedShardOwner implements ShardOwner, PersistentWatch.Listener {

    private static final Logger log = EscapingLogger.of(PlannedShardOwner.class);

    private static final String MEMBER = "m";

    private final RecipeContext context;
    private final String name;
    private final String what;
    private final int shards;
    private final ShardKeys keys;
    private final ShardOptions options;
    private final BooleanSupplier isNeeded;
    private final SerialExecutor serialExecutor;
    private final PersistentWatch feed;
    private final ShardView view;
    private final Planner planner;
    private final PersistentTicket membership;
    private final ShardFailures failures;
    private final ServedShard.Context service;
    private final Timer closeTimer;
    private final ConcurrentSkipListMap<Integer, ServedShard> served = new ConcurrentSkipListMap<>();
    private final CompletableFuture<Void> bodiesEnded = new CompletableFuture<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private Subscription registration = () -> {};
    private Subscription sessionWatch = () -> {};
    private @Nullable Session session;
    private long acknowledged;
    private boolean hasJoined;
    private boolean isHandingOver;
    private boolean isLeavingAll;
    private volatile int forced;
    private volatile boolean started;
    private volatile boolean closing;

    /** Whether the backend is there, but refuses to show the plan. */
    private volatile boolean isWatchRefused;

    private volatile @Nullable QuorateException lastFailure;
    private volatile @Nullable IllegalStateException misfit;

    private PlannedShardOwner(
            RecipeContext context,
            String name,
            int shards,
            ShardKeys keys,
            ShardLoads loads,
            Bodies bodies,
            BooleanSupplier isNeeded,
            ShardOptions options) {
        if (shards < 1 || shards > MAX_SHARDS) {
            throw new IllegalArgumentException(printable(
                    "the number of shards of '" + name + "' must be 1 to " + MAX_SHARDS + ", but is " + shards));
        }
        this.context = context;
        this.name = name;
        this.what = "owner of shards of '" + name + "'";
        this.shards = shards;
        this.keys = keys;
        this.options = options;
        this.isNeeded = isNeeded;
        this.serialExecutor = new SerialExecutor(what, Runnable::run);
        this.feed = new PersistentWatch(context, serialExecutor, keys.root(), Watch.Scope.SUBTREE, this);
        this.view = new ShardView(keys);
        this.failures = new ShardFailures(
                context, serialExecutor, name, options.failurePause(), view::unserved, this::announce);
        this.service = new ServedShard.Context(
                context, serialExecutor, bodies, this::newElection, failures, this::isConnected, this::leave);
        this.membership =
                new PersistentTicket(context, serialExecutor, what, keys.members(), MEMBER, note(), this::planChanged);
        this.planner = new Planner(context, name, shards, keys, view, loads, this::self, serialExecutor);
        this.closeTimer = new Timer(context, serialExecutor);
    }

    /** Returns an owner whose bodies block. */
    public static ShardOwner blocking(
            RecipeContext context,
            String name,
            int shards,
            ShardKeys keys,
            ShardLoads loads,
            Body body,
            ShardOptions options) {
        requireNonNull(body, "body");
        Bodies bodies = Bodies.blocking(body);
        return new PlannedShardOwner(context, name, shards, keys, loads, bodies, () -> false, options);
    }

    /** Returns an owner whose bodies do not block. */
    public static ShardOwner async(
            RecipeContext context,
            String name,
            int shards,
            ShardKeys keys,
            ShardLoads loads,
            AsyncBody body,
            ShardOptions options) {
        requireNonNull(body, "body");
        Bodies bodies = Bodies.async(body);
        return new PlannedShardOwner(
                context, name, shards, keys, loads, bodies, context.callbackExecutor()::isCurrent, options);
    }

    private Bytes note() {
        int weight = isHandingOver || isWatchRefused ? 0 : options.weight();
        return ShardMember.note(
                context.ownerName(), shards, weight, options.returnGrace(), acknowledged, failures.declined());
    }

    /** Writes the note of this member if it has changed. */
    private void announce() {
        membership.update(note());
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public void start() {
        if (closing) {
            context.ensureOpen();
            throw new IllegalStateException(printable(what + " is closed; create another"));
        }
        serialExecutor.execute(() -> {
            if (!started && !closing) {
                started = true;
                registration = context.onClose(this::endWithClient);
                feed.connect();
            }
        });
    }

    @Override
    public State state() {
        IllegalStateException cause = misfit;
        if (closed.isDone()) {
            return new State.Closed(forced == 0);
        }
        if (cause != null) {
            return new State.Failed(cause);
        }
        if (!started) {
            return new State.Idle();
        }
        if (membership.ticket() == null || isWatchRefused) {
            return new State.Joining(membership.lastFailure().or(() -> Optional.ofNullable(lastFailure)));
        }
        SortedMap<Integer, Throwable> causes = failures.causes();
        return causes.isEmpty() ? new State.Serving(forced) : new State.Degraded(forced, causes);
    }

    @Override
    public List<Shard> shards() {
        return served.values().stream().flatMap(shard -> shard.owned().stream()).toList();
    }

    @Override
    public Optional<Shard> shard(int index) {
        ServedShard shard = served.get(index);
        return shard == null ? Optional.empty() : shard.owned();
    }

    /** Returns the revision at which this instance joined the others; 0 while it is no member. */
    private long self() {
        Ticket ticket = membership.ticket();
        return ticket == null ? 0 : ticket.revision();
    }

    // ---- following the plan

    @Override
    public void onBatch(WatchBatch batch) {
        lastFailure = null;
        boolean changed = view.apply(batch);
        if (isLeavingAll) {
            return;
        }
        if (isWatchRefused) {
            isWatchRefused = false;
            announce();
        }
        view.plan().ifPresent(plan -> checkFit(plan.shards()));
        if (!hasJoined) {
            hasJoined = true;
            membership.join();
        }
        if (changed) {
            planChanged();
        } else {
            handOver();
            planner.ownerChanged();
        }
    }

    private void planChanged() {
        // An owner that leaves may join the others again with a new session, and then takes no shard.
        if (!isLeavingAll) {
            acknowledgeNamesakes();
            failures.acceptUnserved();
            followPlan();
            planner.changed();
        }
    }

    /** Shows later members with the same name that this one is alive, see {@link Succession}. */
    private void acknowledgeNamesakes() {
        String own = context.ownerName();
        for (ShardMember member : view.members()) {
            if (self() != 0
                    && member.joined() > Math.max(self(), acknowledged)
                    && member.name().equals(own)) {
                acknowledged = member.joined();
                announce();
            }
        }
    }

    /** An instance with another number of shards serves none. It stays a member, so that it can succeed the others. */
    private void checkFit(int planned) {
        if (planned == shards) {
            misfit = null;
        } else if (misfit == null) {
            IllegalStateException cause = new IllegalStateException(printable("'" + name + "' has " + planned
                    + " shards, but this instance is configured with " + shards + "; configure it with " + planned
                    + ", or stop all instances with " + planned + " to change the number"));
            log.error("This instance serves no shards: {}", cause.getMessage());
            misfit = cause;
            served.values().forEach(this::leave);
        }
    }

    /** Stands for the shards of this instance, and hands over all others. */
    private void followPlan() {
        mine().ifPresent(slot -> {
            for (int index : slot.owned()) {
                served.computeIfAbsent(index, missing -> {
                    ServedShard shard = new ServedShard(index, service);
                    shard.start();
                    return shard;
                });
            }
            handOver();
        });
    }

    /** Returns what the plan gives to this instance; empty if it does not know the instance yet. */
    private Optional<Plan.Slot> mine() {
        Session current = session;
        return current == null || current.state().isTerminal() || misfit != null
                ? Optional.empty()
                : view.plan().flatMap(plan -> plan.slotOf(self()));
    }

    /**
     * Hands over the shards that the plan gives to others. An owner waits until the next one stands behind it, so that
     * the shard is not left alone.
     */
    private void handOver() {
        mine().ifPresent(slot -> {
            Set<Integer> planned = new HashSet<>(slot.owned());
            served.forEach((index, shard) -> {
                if (!planned.contains(index) && (shard.owned().isEmpty() || view.isAwaited(index))) {
                    leave(shard);
                }
            });
            if (closing && planned.isEmpty() && served.isEmpty()) {
                leaveAll();
            }
        });
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only tasks of the flow write it.
    private void leave(ServedShard shard) {
        if (shard.isLeaving()) {
            return;
        }
        shard.leave()
                .whenComplete((done, failure) -> serialExecutor.execute(() -> {
                    served.remove(shard.index(), shard);
                    shard.left();
                    if (shard.wasForced()) {
                        forced++;
                    }
                    if (isLeavingAll) {
                        finishIfAllLeft();
                    } else {
                        // It may have come back meanwhile.
                        followPlan();
                    }
                }));
    }

    private LeaderElection.Builder newElection(int index) {
        LeaderElection.Builder election = LeaderElection.builder(name)
                .partOf("shard " + index + " of", keys.owners(index))
                .closeTimeout(options.closeGrace());
        options.address().ifPresent(election::address);
        return election;
    }

    // ---- the end

    @Override
    public CompletableFuture<Void> closeAsync() {
        if (!closing) {
            closing = true;
            serialExecutor.execute(this::beginToLeave);
        }
        return closed.copy();
    }

    private void beginToLeave() {
        if (isLeavingAll) {
            finishIfAllLeft();
            return;
        }
        boolean othersTakeOver = feed.isConnected()
                && options.returnGrace().isZero()
                && view.members().stream()
                        .anyMatch(member -> member.joined() != self() && member.weight() > 0 && member.fits(shards));
        if (othersTakeOver && !served.isEmpty()) {
            isHandingOver = true;
            announce();
            closeTimer.set(options.closeGrace(), this::leaveAll);
        } else {
            leaveAll();
        }
    }

    private void leaveAll() {
        if (isLeavingAll) {
            return;
        }
        isLeavingAll = true;
        planner.close();
        closeTimer.cancel();
        failures.close();
        sessionWatch.close();
        served.values().forEach(this::leave);
        CompletableFuture.allOf(served.values().stream().map(ServedShard::ended).toArray(CompletableFuture<?>[]::new))
                .whenComplete((done, failure) -> bodiesEnded.complete(null));
        finishIfAllLeft();
    }

    private void finishIfAllLeft() {
        if (served.isEmpty()) {
            feed.close();
            membership.close().whenComplete((done, failure) -> {
                if (closing) {
                    registration.close();
                    closed.complete(null);
                }
            });
        }
    }

    private CompletableFuture<Void> endWithClient() {
        closeAsync();
        return bodiesEnded.copy();
    }

    @Override
    public void close() {
        closeAsync();
        if (!context.mayBlock()
                || isNeeded.getAsBoolean()
                || served.values().stream().anyMatch(ServedShard::isOnBody)) {
            return;
        }
        try {
            context.awaitForever(() -> bodiesEnded.copy());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public String toString() {
        return printable(what);
    }

    // ---- the connection

    private boolean isConnected() {
        Session current = session;
        return current != null && current.state() == SessionState.CONNECTED;
    }

    /** Leaves all shards when the session ends. The plan, and even the number of shards, may change before the next. */
    @Override
    public void onSession(Session next) {
        if (next == session || isLeavingAll) {
            return;
        }
        session = next;
        sessionWatch.close();
        sessionWatch = next.onState(state -> {
            if (state.isTerminal()) {
                serialExecutor.execute(() -> served.values().forEach(this::leave));
            }
        });
    }

    @Override
    public void onUnavailable(QuorateException cause) {
        lastFailure = cause;
        if (hasJoined && isConnected()) {
            // This member would not notice the shards that the plan gives it.
            isWatchRefused = true;
            announce();
        }
    }

    @Override
    public void onClosed(QuorateException cause) {
        closeAsync();
    }
}
