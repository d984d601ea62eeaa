package io.quorate.queue;

import io.quorate.queue.internal.StoredTask;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The tasks that have failed on this client since it last finished one. Decides whether a further failure of such a
 * task is the fault of this client rather than of the task.
 *
 * <p>The client is <em>suspect</em> for a task if other consumers have finished tasks since that one first failed here,
 * or if there are other consumers and none has tried it yet. The failure of a suspect client does not count, and the
 * client retries the task later than the others, so that they can take it.
 *
 * <p>A task that fails everywhere is still set aside. A client stops being suspect when it finishes any task, so the
 * failures of working consumers count. If no consumer works, the suspicion ends after {@link #EVIDENCE_LIFETIME}. In
 * any case it ends after {@value StoredTask#MAX_DELIVERIES} deliveries.
 *
 * <p>Part of the {@link TaskBoard} of a task queue's consumer, and confined to that consumer's serial executor.
 */
final class FailureHistory {

    /** How long evidence against this client holds. Other consumers may need this long for one task. */
    private static final Duration EVIDENCE_LIFETIME = Duration.ofHours(1);

    /** Gives the other consumers a chance even if tasks have no retry delay. */
    private static final Duration MIN_EXTRA_DELAY = Duration.ofSeconds(1);

    private final Map<String, Streak> streaks = new HashMap<>();
    private OptionalLong lastSuccessOfOthersNanos = OptionalLong.empty();

    /** How often a task has failed on this client, and when it first did. */
    private record Streak(int failures, long sinceNanos) {}

    /** Returns whether no task has failed here. The successes of others do not matter then. */
    boolean isEmpty() {
        return streaks.isEmpty();
    }

    void failed(StoredTask task, long nowNanos) {
        streaks.merge(
                task.id(), new Streak(1, nowNanos), (old, one) -> new Streak(old.failures() + 1, old.sinceNanos()));
    }

    /** Records that this client has finished a task, which clears it of all suspicion. */
    void succeeded() {
        streaks.clear();
    }

    /** Records that a task has left the queue. If this client has finished it, {@link #succeeded()} follows. */
    void removed(String id, long nowNanos) {
        streaks.remove(id);
        lastSuccessOfOthersNanos = OptionalLong.of(nowNanos);
    }

    /** Returns whether the next failure of a free task on this client would not count. */
    boolean isSuspect(StoredTask task, boolean hasOtherConsumers, long nowNanos) {
        Streak streak = streaks.get(task.id());
        // A task with a streak but no failures was put back by an operator, which resets its counts.
        if (streak == null || task.failures() == 0 || task.deliveries() >= StoredTask.MAX_DELIVERIES) {
            return false;
        }
        long successNanos = lastSuccessOfOthersNanos.orElse(streak.sinceNanos());
        boolean othersSucceed = successNanos - streak.sinceNanos() > 0 && isRecent(successNanos, nowNanos);
        boolean othersHaveNotTried =
                hasOtherConsumers && streak.failures() == task.deliveries() && isRecent(streak.sinceNanos(), nowNanos);
        return othersSucceed || othersHaveNotTried;
    }

    /** Returns how much longer than the others this client waits before it takes a free task. */
    Duration extraDelay(StoredTask task, boolean hasOtherConsumers, long nowNanos) {
        Streak streak = streaks.get(task.id());
        // The first retry follows at once.
        if (streak == null || streak.failures() == 1 || !isSuspect(task, hasOtherConsumers, nowNanos)) {
            return Duration.ZERO;
        }
        return task.delay().compareTo(MIN_EXTRA_DELAY) > 0 ? task.delay() : MIN_EXTRA_DELAY;
    }

    private static boolean isRecent(long nanos, long nowNanos) {
        return nowNanos - nanos < EVIDENCE_LIFETIME.toNanos();
    }
}
