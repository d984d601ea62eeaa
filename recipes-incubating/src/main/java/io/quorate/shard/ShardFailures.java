package io.quorate.shard;

import io.quorate.recipe.Backoff;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.Timer;
import io.quorate.spi.Ticker;
import io.quorate.spi.kit.BackendText;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Tracks the shards whose tasks fail on this instance, and decides which of them it <i>declines</i>: it announces them
 * to the other instances, so that the next plan assigns them elsewhere.
 *
 * <p>The instance declines a shard after {@value #MAX_FAILURES} failures in a row. After a pause it accepts all shards
 * again, on probation: the first failure then begins a pause that is twice as long.
 *
 * <p>The long pauses protect shards that work elsewhere. They would also keep a shard from an instance that has
 * recovered. So the instance accepts a shard after the first pause already if no other instance serves it either. The
 * exception is a shard that failed while another one kept working here: then the fault is probably in that shard.
 *
 * <p>Confined to the serial executor of the owner, except for {@link #causes()}.
 */
final class ShardFailures {

    private static final int MAX_FAILURES = 5;

    /** The longest pause, as a multiple of the first. */
    private static final int LONGEST_PAUSE = 16;

    /** A task that has run for so long counts as working. */
    private static final Duration RECOVERY = Duration.ofSeconds(1);

    /** Failures that are further apart are not in a row. A probation lasts as long. */
    private static final long STABLE_NANOS = Duration.ofMinutes(2).toNanos();

    private static final Logger log = BackendText.logger(ShardFailures.class);

    private final RecipeContext context;
    private final Executor serialExecutor;
    private final String service;
    private final Duration firstPause;
    private final Supplier<Set<Integer>> unserved;
    private final Runnable onChange;
    private final Ticker ticker;
    private final Backoff pauses;
    private final Timer pauseTimer;
    private final Map<Integer, Failure> failures = new HashMap<>();

    /** When the running tasks began, by shard. */
    private final Map<Integer, Long> runningSince = new HashMap<>();

    private boolean isPausing;

    /** Whether a pause has ended with declined shards. The probation runs from {@code pauseEndedNanos}. */
    private boolean hasPaused;

    private long pauseEndedNanos;
    private boolean isClosed;
    private volatile SortedMap<Integer, Throwable> causes = Collections.emptySortedMap();

    /** The recent failures of one shard. */
    private final class Failure {

        /**
         * Ends the failure once a task has run long enough or, after the shard was left, calls {@code acceptUnserved}.
         */
        private final Timer timer = new Timer(context, serialExecutor);

        private Throwable cause;
        private int inARow;
        private long lastNanos;

        /** Whether the instance still tries to serve the shard, without success. */
        private boolean isFailing;

        private boolean isDeclined;

        Failure(Throwable cause) {
            this.cause = cause;
        }

        boolean isRecent() {
            // Time alone is no recovery: the process may have been paused.
            return isFailing || ticker.nanos() - lastNanos < STABLE_NANOS;
        }
    }

    /**
     * Creates a tracker without failures.
     *
     * @param unserved returns the shards that fail on the member that the plan gives them to
     * @param onChange called on the serial executor when {@link #declined()} may have changed
     */
    ShardFailures(
            RecipeContext context,
            Executor serialExecutor,
            String service,
            Duration firstPause,
            Supplier<Set<Integer>> unserved,
            Runnable onChange) {
        this.context = context;
        this.serialExecutor = serialExecutor;
        this.service = service;
        this.firstPause = firstPause;
        this.unserved = unserved;
        this.onChange = onChange;
        this.ticker = context.ticker();
        this.pauses = new Backoff(firstPause, firstPause.multipliedBy(LONGEST_PAUSE));
        this.pauseTimer = new Timer(context, serialExecutor);
    }

    /** Returns the last failure of each shard that fails or is declined. */
    SortedMap<Integer, Throwable> causes() {
        return causes;
    }

    Set<Integer> declined() {
        Set<Integer> declined = new TreeSet<>(failures.keySet());
        declined.removeIf(shard -> !isDeclined(shard));
        return declined;
    }

    private boolean isDeclined(int shard) {
        Failure failure = failures.get(shard);
        return failure != null && failure.isDeclined;
    }

    /** Called when a task begins. */
    void began(int shard) {
        runningSince.put(shard, ticker.nanos());
        Failure failure = failures.get(shard);
        if (failure != null) {
            failure.timer.set(RECOVERY, () -> {
                failure.isFailing = false;
                failure.isDeclined = false;
                publish();
            });
        }
    }

    /** Called when a task has ended, for whatever reason. */
    void ended(int shard) {
        runningSince.remove(shard);
    }

    /** Called when a task has failed, or an attempt to join the election of its shard. */
    void failed(int shard, Throwable cause) {
        record(shard, cause, isOnProbation());
    }

    /**
     * Called when a task gives up its shard. The plan still assigns it to this instance, which gets it back. So the
     * first call is only noted, but another one soon after it, or one on probation, counts as a failure.
     */
    void steppedDown(int shard) {
        Failure known = failures.get(shard);
        Throwable cause = known != null && known.isFailing
                ? known.cause
                : new IllegalStateException("the task of shard " + shard + " keeps calling stepDown()");
        if (isOnProbation() || (known != null && known.isRecent())) {
            failed(shard, cause);
        } else if (!isClosed) {
            Failure first = failures.computeIfAbsent(shard, absent -> new Failure(cause));
            first.inARow = 1;
            first.lastNanos = ticker.nanos();
        }
    }

    /** Called when this instance cannot try a shard again for a while. Declines the shard at once. */
    void blocked(int shard, Throwable cause) {
        record(shard, cause, true);
    }

    /** Called when a task has returned by itself, or no longer blocks its shard. */
    void forget(int shard) {
        Failure failure = failures.remove(shard);
        if (failure != null) {
            failure.timer.cancel();
            publish();
        }
    }

    /** Called when this instance no longer competes for a shard. */
    void left(int shard) {
        ended(shard);
        Failure failure = failures.get(shard);
        if (failure != null && failure.isDeclined) {
            failure.timer.set(firstPause, this::acceptUnserved);
            failure.isFailing = false;
        } else {
            forget(shard);
        }
    }

    /** Stops declining the shards that no instance serves and that may work here by now. */
    void acceptUnserved() {
        if (failures.isEmpty()) {
            return;
        }
        long now = ticker.nanos();
        long longestRun = runningSince.values().stream()
                .mapToLong(since -> now - since)
                .max()
                .orElse(0);
        boolean hasChanged = false;
        for (int shard : unserved.get()) {
            Failure failure = failures.get(shard);
            if (failure != null && failure.isDeclined && !failure.isFailing) {
                long age = now - failure.lastNanos;
                // A task that has run since before the failure shows that the fault is in the shard, not here.
                if (age >= firstPause.toNanos() && age > longestRun) {
                    failure.timer.cancel();
                    failures.remove(shard);
                    hasChanged = true;
                }
            }
        }
        if (hasChanged) {
            publish();
        }
    }

    void close() {
        isClosed = true;
        pauseTimer.cancel();
        failures.values().forEach(failure -> failure.timer.cancel());
        failures.clear();
    }

    private void record(int shard, Throwable cause, boolean declinesAtOnce) {
        if (isClosed) {
            return;
        }
        long now = ticker.nanos();
        Failure failure = failures.computeIfAbsent(shard, first -> new Failure(cause));
        failure.timer.cancel();
        failure.cause = cause;
        failure.inARow = failure.isRecent() ? Math.min(failure.inARow + 1, MAX_FAILURES) : 1;
        failure.lastNanos = now;
        failure.isFailing = true;
        if (!failure.isDeclined && (declinesAtOnce || failure.inARow == MAX_FAILURES)) {
            log.warn("This instance offers shard {} of '{}' to the others: {}", shard, service, cause.toString());
            failure.isDeclined = true;
            pause();
        }
        publish();
    }

    private boolean isOnProbation() {
        return hasPaused && ticker.nanos() - pauseEndedNanos < STABLE_NANOS;
    }

    private void pause() {
        if (!isPausing) {
            if (!isOnProbation()) {
                pauses.reset();
            }
            isPausing = true;
            pauseTimer.set(pauses.next(), this::endPause);
        }
    }

    private void endPause() {
        isPausing = false;
        if (declined().isEmpty()) {
            return;
        }
        hasPaused = true;
        pauseEndedNanos = ticker.nanos();
        List<Failure> over = failures.values().stream()
                .filter(failure -> failure.isDeclined && !failure.isFailing)
                .toList();
        over.forEach(failure -> failure.timer.cancel());
        failures.values().removeAll(over);
        if (!declined().isEmpty()) {
            // No other member has taken these shards.
            pause();
        }
        publish();
    }

    private void publish() {
        SortedMap<Integer, Throwable> latest = new TreeMap<>();
        failures.forEach((shard, failure) -> {
            if (failure.isFailing || failure.isDeclined) {
                latest.put(shard, failure.cause);
            }
        });
        causes = Collections.unmodifiableSortedMap(latest);
        onChange.run();
    }
}
