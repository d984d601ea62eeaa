package io.quorate.shard;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.recipe.Failures;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.Timer;
import io.quorate.spi.Ticker;
import io.quorate.spi.kit.BackendText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Writes a new {@link Plan}, the assignment of shards to instances, when the stored one no longer fits the members of
 * the service. Every member runs a planner: the one that joined first at once, and the others after a pause, in case it
 * does not. If two of them commit a plan at the same time, one fails and plans again.
 *
 * <p>The plan only says which member should compete for a shard. An election decides the shard's <i>owner</i>, so the
 * owners lag behind the plan. A member is identified by the revision at which it joined. It <i>fits</i> a number of
 * shards if it is configured with that number. Weight 0 means that it takes no shards, for example because it is
 * leaving. The shards of an absent member stay reserved for a time, which the plan stores.
 *
 * <p>Confined to the serial executor of its {@link PlannedShardOwner}, except for {@link #refusal()}.
 */
final class Planner {

    /** How long each member waits for the one that joined before it. */
    private static final Duration FALLBACK_DELAY = Duration.ofMillis(200);

    /** The most members that wait one after the other. The others wait as long as the last of these. */
    private static final int MAX_FALLBACK_STEPS = 5;

    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    /**
     * After a join, the planner may move so many shards to members that have fewer shards of other services. The limit
     * keeps planners with different views of those services from moving a shard back and forth.
     */
    private static final int SPREADS_PER_JOIN = 3;

    /** The time after a join in which the plans of the other services change as well. */
    private static final Duration SETTLING = Duration.ofMillis(500);

    private static final Logger log = BackendText.logger(Planner.class);

    private final RecipeContext context;
    private final String name;
    private final int shards;
    private final Key planKey;
    private final ShardView view;
    private final ShardLoads loads;
    private final LongSupplier self;
    private final Executor serialExecutor;
    private final Timer timer;
    private final Timer vacancyTimer;
    private final Timer settlingTimer;
    private final Reservations reservations;
    private final Ticker ticker;

    /** Set while the plan has another number of shards and no member with that number is present. */
    private @Nullable Vacancy vacancy;

    /**
     * Since when this member has seen that the plan's members are absent. The wait restarts if the plan names other
     * members, or if this member has joined again, for example after an outage.
     *
     * @param observer the revision at which this member joined
     */
    private record Vacancy(List<Long> absent, long observer, long sinceNanos) {}

    /** The remaining moves that {@link #SPREADS_PER_JOIN} allows. */
    private int spreads;

    private boolean isClosed;
    private boolean isCommitting;

    /** Whether the last planning found shards whose owner is not yet the planned member. */
    private boolean isMoving;

    private volatile @Nullable Throwable refusal;

    /**
     * Creates a planner that is idle until {@link #changed}.
     *
     * @param self returns the revision at which this member joined, 0 while it is no member
     */
    Planner(
            RecipeContext context,
            Executor serialExecutor,
            String name,
            int shards,
            Key planKey,
            ShardView view,
            LongSupplier self) {
        this.context = context;
        this.name = name;
        this.shards = shards;
        this.planKey = planKey;
        this.view = view;
        this.loads = context.shared(ShardLoads.class, client -> new ShardLoads());
        this.self = self;
        this.serialExecutor = serialExecutor;
        this.timer = new Timer(context, serialExecutor);
        this.vacancyTimer = new Timer(context, serialExecutor);
        this.settlingTimer = new Timer(context, serialExecutor);
        this.reservations = new Reservations(context, serialExecutor, this::changed);
        this.ticker = context.ticker();
    }

    /** Called when the plan or the members have changed. */
    void changed() {
        if (isClosed) {
            return;
        }
        if (!isCommitting) {
            view.plan().ifPresent(plan -> loads.put(name, plan, view.members()));
        }
        // Counts the members that joined earlier and plan before this one.
        int before = 0;
        for (ShardMember member : members()) {
            if (member.joined() == self.getAsLong()) {
                if (before == 0 && member.weight() > 0) {
                    replan();
                } else {
                    timer.set(
                            FALLBACK_DELAY.multipliedBy(Math.min(Math.max(1, before), MAX_FALLBACK_STEPS)),
                            this::replan);
                }
                return;
            }
            // Weight 0 never plans first: a leaving member may have closed its other services and lost their loads.
            before += member.weight() > 0 ? 1 : 0;
        }
    }

    /** Called when a shard has another owner, on which the next moves may have waited. */
    void ownerChanged() {
        if (isMoving) {
            changed();
        }
    }

    /** Returns why this member cannot write the next plan. Any thread may call it. */
    Optional<Throwable> refusal() {
        return Optional.ofNullable(refusal);
    }

    void close() {
        refusal = null;
        timer.cancel();
        vacancyTimer.cancel();
        settlingTimer.cancel();
        reservations.close();
        loads.remove(name);
        isClosed = true;
    }

    /** Returns the members that are configured with the same number of shards as this one. */
    private List<ShardMember> members() {
        return view.members().stream().filter(member -> member.fits(shards)).toList();
    }

    private void replan() {
        if (isClosed || isCommitting || self.getAsLong() == 0 || !mayPlan()) {
            return;
        }
        List<ShardMember> members = members();
        Plan before = view.plan().filter(plan -> plan.shards() == shards).orElseGet(() -> actual(members));
        int moving = moving(before, members);
        isMoving = moving > 0;
        // Limit the shards in transit between members to a tenth, but allow at least one.
        int maxMoves = Math.max(1, shards / 10) - moving;
        ToIntFunction<ShardMember> loadElsewhere = loads.outside(name, members);
        reservations.update(before, view.members());
        Plan next = Balance.next(before, members, reservations.expired(), maxMoves, loadElsewhere);
        int joined = next.slots().size() - before.slots().size();
        if (joined > 0) {
            spreads += joined * SPREADS_PER_JOIN;
        } else if (spreads > 0 && maxMoves > 0 && next.equals(before)) {
            next = Balance.spread(before, members, loadElsewhere);
            spreads -= next.equals(before) ? 0 : 1;
        }
        if (!view.plan().equals(Optional.of(next))) {
            loads.put(name, next, members);
            if (spreads > 0) {
                settlingTimer.set(SETTLING, this::settled);
            }
            commit(next);
        } else if (reservations.isCheckpointDue()) {
            commit(next);
        } else {
            refusal = null;
        }
    }

    /** Plans again once the other services have reacted to a join. Drops the remaining spreads when no shard moves. */
    private void settled() {
        replan();
        if (!isCommitting && !isMoving) {
            spreads = 0;
        } else if (spreads > 0 && !isClosed) {
            settlingTimer.set(SETTLING, this::settled);
        }
    }

    /** Returns false while instances with another number of shards, or of a newer release, control the service. */
    private boolean mayPlan() {
        Plan plan = view.plan().orElse(null);
        if (plan != null && view.members().stream().noneMatch(member -> member.fits(plan.shards()))) {
            return isAbandoned(plan);
        }
        vacancy = null;
        if (plan != null) {
            return plan.shards() == shards;
        }
        // The plan is missing or unreadable. Keep an unreadable one while a member of a newer release, which may have
        // written it, is present. Also wait while a member with another number of shards still owns a shard.
        boolean isUnreadable = view.planEntry().flatMap(Entry::optionalValue).isPresent();
        return view.members().stream()
                .noneMatch(member ->
                        (isUnreadable && !member.isUnderstood()) || (!member.fits(shards) && ownsAny(member)));
    }

    private boolean ownsAny(ShardMember member) {
        return IntStream.range(0, ShardOwner.MAX_SHARDS).anyMatch(shard -> isOwnedBy(shard, member.session()));
    }

    /**
     * Returns whether the members of a plan with another number of shards have had the time to return. After an outage
     * or a restart, an instance with a wrong number may merely be the first one that is back. During the wait, this
     * method sets a timer and stores the remaining reservation times when that is due.
     */
    private boolean isAbandoned(Plan plan) {
        List<Long> absent = plan.slots().stream().map(Plan.Slot::member).toList();
        Vacancy seen = vacancy;
        if (seen == null || !seen.absent().equals(absent) || seen.observer() != self.getAsLong()) {
            seen = new Vacancy(absent, self.getAsLong(), ticker.nanos());
            vacancy = seen;
        }
        reservations.update(plan, view.members());
        Duration left = context.sessionOptions().timeout().minusNanos(ticker.nanos() - seen.sinceNanos());
        if (left.compareTo(Duration.ZERO) > 0) {
            vacancyTimer.set(left, this::changed);
        } else if (reservations.expired().containsAll(absent)) {
            log.warn("No instance of '{}' with {} shards is left. The service now has {}", name, plan.shards(), shards);
            return true;
        }
        if (reservations.isCheckpointDue()) {
            commit(plan);
        }
        return false;
    }

    /** Replaces the entry that the watch has shown. {@link io.quorate.recipe.Update#run} would read it first. */
    private void commit(Plan next) {
        Bytes value = reservations.withRemainingTimes(next).format();
        Commit commit = view.planEntry()
                .map(read -> Commit.builder().update(read, value))
                .orElseGet(() -> Commit.builder().create(planKey, value))
                .build();
        isCommitting = true;
        context.call(session -> session.commit(commit))
                .whenComplete((result, failure) -> serialExecutor.execute(() -> {
                    isCommitting = false;
                    if (isClosed || failure == null || Failures.of(failure) instanceof CommitFailedException) {
                        refusal = null;
                        // Another member was faster, or the next moves can follow.
                        changed();
                    } else {
                        log.warn(
                                "The plan for the shards of '{}' could not be written, and is tried again: {}",
                                name,
                                failure);
                        refusal = Failures.of(failure);
                        timer.set(RETRY_DELAY, this::replan);
                    }
                }));
    }

    /** Returns a plan that gives each shard to its present owner. It is the starting point if no stored plan fits. */
    private Plan actual(List<ShardMember> members) {
        BitSet seen = new BitSet();
        List<Plan.Slot> slots = new ArrayList<>();
        for (ShardMember member : members) {
            List<Integer> owned = new ArrayList<>();
            for (int shard = 0; shard < shards; shard++) {
                if (!seen.get(shard) && isOwnedBy(shard, member.session())) {
                    seen.set(shard);
                    owned.add(shard);
                }
            }
            if (!owned.isEmpty()) {
                slots.add(new Plan.Slot(member.name(), member.joined(), member.returnGrace(), owned, 0));
            }
        }
        return new Plan(shards, slots);
    }

    private boolean isOwnedBy(int shard, @Nullable SessionId session) {
        return view.owner(shard)
                .filter(owner -> owner.session().equals(session))
                .isPresent();
    }

    /** Returns how many shards still have another owner than a plan says. */
    private int moving(Plan plan, List<ShardMember> members) {
        Map<Long, @Nullable SessionId> sessions = new HashMap<>();
        members.forEach(member -> sessions.put(member.joined(), member.session()));
        int moving = 0;
        for (Plan.Slot slot : plan.slots()) {
            SessionId session = sessions.get(slot.member());
            for (int shard : session == null ? List.<Integer>of() : slot.owned()) {
                moving += view.owner(shard).isPresent() && !isOwnedBy(shard, session) ? 1 : 0;
            }
        }
        return moving;
    }
}
