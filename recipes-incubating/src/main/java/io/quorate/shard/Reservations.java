package io.quorate.shard;

import io.quorate.recipe.Backoff;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.Timer;
import io.quorate.spi.Ticker;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Counts down how long the shards of an absent member stay reserved for its return (its <i>return grace</i>). Each
 * member of a sharded service runs a {@link Planner}, which asks this class before it gives such shards to others.
 *
 * <p>The countdown must survive the planners, and their wall clocks may disagree. So the plan stores the remaining
 * time. Each member counts down from the values that it reads, on its own ticker, and keeps the earliest end. A value
 * is read after it was written, so a reservation never ends early.
 *
 * <p>Each new plan carries the remaining times. If nothing else changes, a planner writes them as a checkpoint. A
 * reservation is therefore prolonged only when all members are gone at once: by that gap, and by the time since the
 * last checkpoint.
 *
 * <p>Confined to the serial executor of the owner.
 */
final class Reservations {

    /** The first checkpoints come early, so that members that live only briefly still make progress. */
    private static final Duration FIRST_CHECKPOINT = Duration.ofSeconds(1);

    private static final Duration CHECKPOINT_INTERVAL = Duration.ofSeconds(10);

    private final Ticker ticker;
    private final Timer timer;
    private final Runnable onDue;

    /** The countdowns of the absent members, each identified by the revision at which it joined. */
    private final Map<Long, Countdown> byMember = new HashMap<>();

    private final Set<Long> expired = new HashSet<>();
    private boolean isCheckpointDue;

    /** The reservation of one absent member. Its times are those of the ticker. */
    private static final class Countdown {

        private final Backoff intervals = new Backoff(FIRST_CHECKPOINT, CHECKPOINT_INTERVAL);
        private Duration stored;
        private long endNanos;
        private long checkpointNanos;

        Countdown(Duration stored, long now) {
            this.stored = stored;
            this.endNanos = now + Timer.capped(stored).toNanos();
            this.checkpointNanos = now + intervals.next().toNanos();
        }

        void read(Duration latest, long now) {
            if (!latest.equals(stored)) {
                stored = latest;
                endNanos = now + Math.min(endNanos - now, Timer.capped(latest).toNanos());
                checkpointNanos = now + intervals.next().toNanos();
            }
        }

        /** Rounds up to the milliseconds of the plan. */
        Duration remaining(long now) {
            return Duration.ofMillis(TimeUnit.NANOSECONDS.toMillis(Math.max(0, endNanos - now) + 999_999));
        }
    }

    /**
     * Creates an empty set of reservations.
     *
     * @param onDue called when a reservation has ended or a checkpoint is due
     */
    Reservations(RecipeContext context, Executor serialExecutor, Runnable onDue) {
        this.ticker = context.ticker();
        this.timer = new Timer(context, serialExecutor);
        this.onDue = onDue;
    }

    /**
     * Brings the countdowns up to date.
     *
     * @param members all present members, whatever their number of shards
     */
    void update(Plan plan, List<ShardMember> members) {
        Map<Long, Plan.Slot> absent = new HashMap<>();
        plan.slots().forEach(slot -> absent.put(slot.member(), slot));
        members.stream().filter(member -> member.fits(plan.shards())).forEach(member -> absent.remove(member.joined()));
        byMember.keySet().retainAll(absent.keySet());
        expired.clear();
        isCheckpointDue = false;

        long now = ticker.nanos();
        long next = Long.MAX_VALUE;
        for (Plan.Slot slot : absent.values()) {
            Countdown countdown =
                    byMember.computeIfAbsent(slot.member(), first -> new Countdown(slot.returnGrace(), now));
            countdown.read(slot.returnGrace(), now);
            long untilEnd = countdown.endNanos - now;
            long untilCheckpoint = countdown.checkpointNanos - now;
            if (untilEnd <= 0 || hasReturnedWithOtherShards(slot, plan, members)) {
                expired.add(slot.member());
            } else if (untilCheckpoint <= 0) {
                isCheckpointDue = true;
                next = Math.min(next, untilEnd);
            } else {
                next = Math.min(next, Math.min(untilEnd, untilCheckpoint));
            }
        }
        if (next == Long.MAX_VALUE) {
            timer.cancel();
        } else {
            timer.set(Duration.ofNanos(next), onDue);
        }
    }

    /** Returns whether the member has restarted with another number of shards. It then cannot use its reservation. */
    private static boolean hasReturnedWithOtherShards(Plan.Slot slot, Plan plan, List<ShardMember> members) {
        return members.stream().anyMatch(member -> member.name().equals(slot.name()) && !member.fits(plan.shards()));
    }

    /** Returns the absent members whose shards are no longer reserved. */
    Set<Long> expired() {
        return Set.copyOf(expired);
    }

    /** Returns whether the plan should be written although only the remaining times have changed. */
    boolean isCheckpointDue() {
        return isCheckpointDue;
    }

    /** Returns a plan in which the slots of absent members have their remaining times. */
    Plan withRemainingTimes(Plan plan) {
        long now = ticker.nanos();
        return new Plan(
                plan.shards(),
                plan.slots().stream().map(slot -> withRemainingTime(slot, now)).toList());
    }

    private Plan.Slot withRemainingTime(Plan.Slot slot, long now) {
        Countdown countdown = byMember.get(slot.member());
        return countdown == null
                ? slot
                : new Plan.Slot(slot.name(), slot.member(), countdown.remaining(now), slot.owned(), slot.restarts());
    }

    void close() {
        timer.cancel();
    }
}
