package io.quorate.internal.shard;

import static io.quorate.spi.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.QuorateException;
import io.quorate.Subscription;
import io.quorate.internal.Await;
import io.quorate.internal.Client;
import io.quorate.internal.Feed;
import io.quorate.internal.LaneTimer;
import io.quorate.internal.RejoiningTicket;
import io.quorate.internal.SerialExecutor;
import io.quorate.internal.leader.AsyncRun;
import io.quorate.internal.leader.BlockingRun;
import io.quorate.internal.leader.BodyRun;
import io.quorate.internal.leader.QueueLeaderElection;
import io.quorate.leader.LeaderElectionOptions;
import io.quorate.shard.Shard;
import io.quorate.shard.ShardOptions;
import io.quorate.shard.ShardOwner;
import io.quorate.spi.Ticket;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.internal.EscapingLogger;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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
public final class PlannedShardOwner implements ShardOwner, Feed.Listener {

    private static final Logger log = EscapingLogger.of(PlannedShardOwner.class);

    private static final String MEMBER = "m";

    private final Client client;
    private final Client clientOfParts;
    private final String name;
    private final String what;
    private final int shards;
    private final ShardKeys keys;
    private final ShardOptions options;
    private final LeaderElectionOptions electionOptions;
    private final Bodies bodies;
    private final BooleanSupplier isNeeded;
    private final SerialExecutor flow;
    private final Feed feed;
    private final ShardView view;
    private final Planner planner;
    private final RejoiningTicket membership;
    private final LaneTimer closeTimer;
    private final ConcurrentSkipListMap<Integer, ServedShard> served = new ConcurrentSkipListMap<>();
    private final CompletableFuture<Void> bodiesEnded = new CompletableFuture<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private Subscription registration = () -> {};
    private boolean hasJoined;
    private boolean isLeavingAll;
    private volatile int forced;
    private volatile boolean started;
    private volatile boolean closing;
    private volatile @Nullable QuorateException lastFailure;
    private volatile @Nullable IllegalStateException misfit;

    private PlannedShardOwner(
            Client client,
            String name,
            int shards,
            ShardKeys keys,
            Bodies bodies,
            BooleanSupplier isNeeded,
            ShardOptions options) {
        if (shards < 1 || shards > MAX_SHARDS) {
            throw new IllegalArgumentException(printable(
                    "the number of shards of '" + name + "' must be 1 to " + MAX_SHARDS + ", but is " + shards));
        }
        this.client = client;
        this.clientOfParts = client.forParts();
        this.name = name;
        this.what = "owner of shards of '" + name + "'";
        this.shards = shards;
        this.keys = keys;
        this.options = options;
        this.electionOptions = electionOptions(options);
        this.bodies = bodies;
        this.isNeeded = isNeeded;
        this.flow = new SerialExecutor(what, Runnable::run);
        this.feed = new Feed(client, flow, keys.root(), Watch.Scope.SUBTREE, this);
        this.view = new ShardView(keys);
        this.membership = new RejoiningTicket(
                client,
                flow,
                what,
                keys.members(),
                MEMBER,
                note(options.weight(), options.returnGrace()),
                this::planChanged);
        this.planner = new Planner(client, name, shards, keys, view, this::self, flow);
        this.closeTimer = new LaneTimer(client.delays(), flow);
    }

    /** Returns an owner whose bodies block. */
    public static ShardOwner blocking(
            Client client, String name, int shards, ShardKeys keys, Body body, ShardOptions options) {
        requireNonNull(body, "body");
        Bodies bodies = (shard, callbacks) -> new BlockingRun(term -> body.serve(shard), shard, client.workers());
        return new PlannedShardOwner(client, name, shards, keys, bodies, () -> false, options);
    }

    /** Returns an owner whose bodies do not block. */
    public static ShardOwner async(
            Client client, String name, int shards, ShardKeys keys, AsyncBody body, ShardOptions options) {
        requireNonNull(body, "body");
        Bodies bodies = (shard, callbacks) -> new AsyncRun(term -> body.serve(shard), shard, callbacks);
        return new PlannedShardOwner(client, name, shards, keys, bodies, client.callbackExecutor()::isCurrent, options);
    }

    private Bytes note(int weight, Duration returnGrace) {
        return Member.note(client.ownerName().utf8(), weight, returnGrace);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public void start() {
        if (closing) {
            throw client.openRecipes().closedException(what);
        }
        flow.execute(() -> {
            if (!started && !closing) {
                started = true;
                registration = client.openRecipes().add(this::endWithClient);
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
        return membership.ticket() != null
                ? new State.Serving(forced)
                : new State.Joining(membership.lastFailure().or(() -> Optional.ofNullable(lastFailure)));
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
        if (misfit != null || isLeavingAll) {
            return;
        }
        int planned = view.plan().map(Plan::shards).orElse(shards);
        if (planned != shards) {
            fail(planned);
            return;
        }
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
            followPlan();
            planner.changed();
        }
    }

    private void fail(int planned) {
        IllegalStateException cause = new IllegalStateException(printable("'" + name + "' has " + planned
                + " shards, but this instance is configured with " + shards + "; configure all instances with "
                + planned
                + ", or stop them all and delete " + keys.plan()));
        log.error("This instance serves no shards: {}", cause.getMessage());
        misfit = cause;
        leaveAll();
    }

    /** Stands for the shards of this instance, and hands over all others. */
    private void followPlan() {
        mine().ifPresent(slot -> {
            for (int index : slot.owned()) {
                served.computeIfAbsent(index, missing -> {
                    ServedShard shard = new ServedShard(index, bodies, this::newElection);
                    shard.start();
                    return shard;
                });
            }
            handOver();
        });
    }

    /** Returns what the plan gives to this instance; empty if it does not know the instance yet. */
    private Optional<Plan.Slot> mine() {
        return view.plan().flatMap(plan -> plan.slotOf(self()));
    }

    /**
     * Hands over the shards that the plan gives to others. An owner waits until the next one stands behind it, so that the shard
     * is not left alone.
     */
    private void handOver() {
        mine().ifPresent(slot -> {
            Set<Integer> planned = new HashSet<>(slot.owned());
            served.forEach((index, shard) -> {
                if (!planned.contains(index)
                        && !shard.isLeaving()
                        && (shard.owned().isEmpty() || view.isAwaited(index))) {
                    leave(index, shard);
                }
            });
            if (closing && planned.isEmpty() && served.isEmpty()) {
                leaveAll();
            }
        });
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only tasks of the flow write it.
    private void leave(int index, ServedShard shard) {
        shard.leave()
                .whenComplete((done, failure) -> flow.execute(() -> {
                    served.remove(index, shard);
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

    private QueueLeaderElection newElection(int index, BodyRun.Factory factory) {
        String shard = "shard " + index + " of '" + name + "'";
        return new QueueLeaderElection(
                clientOfParts, shard, shard, name, keys.owners(index), factory, isNeeded, electionOptions);
    }

    private static LeaderElectionOptions electionOptions(ShardOptions options) {
        LeaderElectionOptions.Builder election = LeaderElectionOptions.builder().closeGrace(options.closeGrace());
        options.address().ifPresent(election::address);
        return election.build();
    }

    // ---- the end

    @Override
    public CompletableFuture<Void> closeAsync() {
        if (!closing) {
            closing = true;
            flow.execute(this::beginToLeave);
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
                && view.members().stream().anyMatch(member -> member.joined() != self() && member.weight() > 0);
        if (othersTakeOver && !served.isEmpty()) {
            membership.update(note(0, Duration.ZERO));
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
        closeTimer.close();
        served.forEach((index, shard) -> {
            if (!shard.isLeaving()) {
                leave(index, shard);
            }
        });
        CompletableFuture.allOf(served.values().stream().map(ServedShard::ended).toArray(CompletableFuture<?>[]::new))
                .whenComplete((done, failure) -> bodiesEnded.complete(null));
        finishIfAllLeft();
    }

    private void finishIfAllLeft() {
        if (served.isEmpty()) {
            feed.end();
            membership.end().whenComplete((done, failure) -> {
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
        if (client.sessions().isOnLane()
                || isNeeded.getAsBoolean()
                || served.values().stream().anyMatch(ServedShard::isOnBody)) {
            return;
        }
        try {
            Await.forever(client.sessions(), bodiesEnded.copy());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public String toString() {
        return printable(what);
    }

    // ---- the connection

    @Override
    public void onUnavailable(QuorateException cause) {
        lastFailure = cause;
    }

    @Override
    public void onClosed(QuorateException cause) {
        closeAsync();
    }
}
