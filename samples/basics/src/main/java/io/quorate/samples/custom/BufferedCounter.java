package io.quorate.samples.custom;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.Subscription;
import io.quorate.Watcher;
import io.quorate.recipe.CachingWatcher;
import io.quorate.recipe.Fields;
import io.quorate.recipe.Listeners;
import io.quorate.recipe.Projection;
import io.quorate.recipe.Recipe;
import io.quorate.recipe.RecipeHost;
import io.quorate.recipe.RecipeKeys;
import io.quorate.recipe.RecipeState;
import io.quorate.recipe.Timer;
import io.quorate.recipe.Update;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A shared counter for frequent events. Each client counts in memory, and adds its count to the shared total at an
 * interval. No event counts twice, but a crash or an unknown outcome loses some.
 */
public final class BufferedCounter extends Recipe {

    /** The key above all buffered counters. */
    public static final Key ROOT = Key.of("/buffered-counters");

    private static final String HEADING = "buffered counter 1";

    private final Key key;
    private final Duration interval;
    private final AtomicLong buffered = new AtomicLong();
    private final Listeners<Long> totals = newListeners();
    private volatile @Nullable Throwable lastFailure;

    // Confined to the serial executor.
    private final Timer timer = newTimer();
    private @Nullable Watcher<SortedMap<Key, Entry>> watcher;
    private CompletableFuture<?> flushing = CompletableFuture.completedFuture(null);

    private BufferedCounter(RecipeHost host, String name, Duration interval) {
        super(host, "buffered counter", name);
        this.key = RecipeKeys.ofQueue(context(), ROOT, name);
        this.interval = interval;
    }

    /** Starts the counter of a name, which runs until it or its client is closed. */
    public static BufferedCounter start(RecipeHost host, String name, Duration interval) {
        if (interval.isNegative() || interval.isZero()) {
            throw new IllegalArgumentException("the interval must be positive, but is " + interval);
        }
        BufferedCounter counter = new BufferedCounter(host, name, interval);
        counter.begin();
        return counter;
    }

    /** Counts one event. Sends no request. */
    public void increment() {
        ensureOpen();
        buffered.incrementAndGet();
    }

    /** Registers a listener for the total of all clients. It receives the present total first. */
    public Subscription onTotal(Consumer<Long> listener) {
        ensureOpen();
        return totals.add(listener);
    }

    @Override
    protected void onStart() {
        watcher = CachingWatcher.start(context(), "buffered counter", name(), key, Projection.entries());
        watcher.onChange(change ->
                totals.setState(total(Optional.ofNullable(change.after().get(key)))));
        timer.set(interval, this::flush);
    }

    private void flush() {
        long count = buffered.getAndSet(0);
        flushing = add(count);
        then(flushing, total -> flushLater(null), failure -> {
            if (!(failure instanceof OutcomeUnknownException)) {
                buffered.addAndGet(count);
            }
            flushLater(failure);
        });
    }

    private void flushLater(@Nullable Throwable failure) {
        lastFailure = failure;
        if (!isClosed()) {
            timer.set(interval, this::flush);
        }
    }

    private CompletableFuture<?> add(long count) {
        if (count == 0) {
            return CompletableFuture.completedFuture(null);
        }
        return Update.run(context(), key, found -> {
            long total = total(found) + count;
            return Update.put(new Fields().put("total", total).format(HEADING), total);
        });
    }

    private static long total(Optional<Entry> found) {
        return found.flatMap(Entry::optionalValue)
                .flatMap(value -> Fields.parse(HEADING, value))
                .map(fields -> fields.number("total"))
                .orElse(0L);
    }

    @Override
    protected CompletableFuture<?> onClose() {
        timer.cancel();
        if (watcher != null) {
            watcher.close();
        }
        return CompletableFuture.allOf(flushing, add(buffered.getAndSet(0)));
    }

    @Override
    protected RecipeState runningState() {
        return lastFailure == null ? RecipeState.ACTIVE : RecipeState.DEGRADED;
    }

    @Override
    public Optional<Throwable> lastFailure() {
        return Optional.ofNullable(lastFailure);
    }
}
