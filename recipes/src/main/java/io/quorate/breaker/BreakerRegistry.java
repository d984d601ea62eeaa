package io.quorate.breaker;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.Subscription;
import io.quorate.TimeoutExceededException;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeHost;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The circuit breakers of one client. There is one for each name, because two would each see only a part of the calls.
 *
 * <p>The registry refers to a breaker weakly, unless it has a listener or was used lately. So an application may derive
 * names from its data, and never has to close a breaker that other code still uses.
 */
final class BreakerRegistry implements BreakerWatch.Listener {

    private static final Logger log = EscapingLogger.of(BreakerRegistry.class);

    private static final CircuitBreakerOptions DEFAULTS =
            CircuitBreakerOptions.builder().build();

    private static final long KEPT_NANOS = Duration.ofMinutes(10).toNanos();
    private static final int MAX_KEPT = 10_000;
    private static final int MAX_REMEMBERED = 1_000;

    /** A client that opens lazily must start soon even if the backend is down. */
    private static final Duration WAIT_WITHOUT_CONNECTION = Duration.ofSeconds(1);

    /** The options with which a breaker began, and its latest ones. */
    private record Settings(CircuitBreakerOptions first, CircuitBreakerOptions latest) {}

    private final RecipeContext context;
    private final BreakerWatch watch;
    private final CallSampler sampler = new CallSampler();
    private final Map<String, WeakReference<SharedCircuitBreaker>> byName = new ConcurrentHashMap<>();

    /** Whether a caller has waited in vain for the first entries, or has taken a future for them. */
    private volatile boolean hasWaited;

    // The breakers' lock guards the fields below.
    private final Map<Key, WeakReference<SharedCircuitBreaker>> byRoot = new LinkedHashMap<>();
    private final Map<Subscription, SharedCircuitBreaker> subscribed = new HashMap<>();

    /** The time of each breaker's last use, the oldest first. Its timer keeps a breaker that has calls. */
    private final Map<SharedCircuitBreaker, Long> kept = new LinkedHashMap<>();

    /** Outlives the breakers, because an application may set the options at startup and later use only the name. */
    private final Map<String, Settings> remembered = new HashMap<>();

    private boolean isStarted;

    private BreakerRegistry(RecipeContext context) {
        this.context = context;
        this.watch = new BreakerWatch(context, this);
    }

    static BreakerRegistry of(RecipeHost host) {
        return host.context().shared(BreakerRegistry.class, BreakerRegistry::new);
    }

    /** Starts the watch, unless it runs. The future completes on the event loop when the first entries are there. */
    CompletableFuture<Void> connect() {
        start();
        hasWaited = true;
        return watch.firstBatch();
    }

    private void start() {
        // A task that finishes while the client is closing can still get its breaker, but cannot start one.
        context.ensureNotClosing();
        watch.lock().run(() -> {
            if (!isStarted) {
                isStarted = true;
                context.onClose(this::onClientClosing);
                watch.start();
            }
        });
    }

    /** Lets even the first call of a process obey the shared state. */
    private void awaitFirstEntries() {
        if (hasWaited || watch.firstBatch().isDone() || !context.mayBlock()) {
            return;
        }
        Session session = context.openSession();
        boolean isConnected = session != null && session.state() == SessionState.CONNECTED;
        Duration timeout = isConnected ? context.operationTimeout() : WAIT_WITHOUT_CONNECTION;
        try {
            context.await(
                    timeout,
                    watch.firstBatch()::copy,
                    () -> new TimeoutExceededException("reading their states", timeout, "no answer"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (QuorateException e) {
            hasWaited = true;
            log.warn("The circuit breakers decide alone until the backend answers: {}", e.getMessage());
        }
    }

    private CompletableFuture<Void> onClientClosing() {
        watch.firstBatch().completeExceptionally(new SessionClosedException("this client is closed; open another"));
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Returns the breaker of the given name. If there is none, starts one.
     *
     * @param options null to accept any
     * @throws io.quorate.InvalidKeyException if the name breaks the grammar of keys
     * @throws IllegalArgumentException if there is one that began with other options, apart from the predicates
     */
    CircuitBreaker get(String written, @Nullable CircuitBreakerOptions options) {
        requireNonNull(written, "name");
        context.ensureNotClosed();
        String name = written.startsWith("/") ? written.substring(1) : written;
        SharedCircuitBreaker found = find(byName, name);
        SharedCircuitBreaker breaker = found != null ? found : watch.lock().call(() -> create(name, options));
        if (options != null && !options.equalsWithoutPredicates(breaker.firstOptions())) {
            throw new IllegalArgumentException(
                    printable(breaker + " exists in this client with other options; use reconfigure to change them"));
        }
        awaitFirstEntries();
        return breaker;
    }

    private SharedCircuitBreaker create(String name, @Nullable CircuitBreakerOptions options) {
        Key root = BreakerEntries.rootOf(name);
        SharedCircuitBreaker other = find(byRoot, root);
        if (other != null) {
            return other;
        }
        start();
        CircuitBreakerOptions given = Objects.requireNonNullElse(options, DEFAULTS);
        Settings settings = remembered.getOrDefault(name, new Settings(given, given));
        SharedCircuitBreaker breaker = new SharedCircuitBreaker(name, root, this, settings.first());
        breaker.reconfigure(settings.latest());
        WeakReference<SharedCircuitBreaker> reference = new WeakReference<>(breaker);
        byRoot.put(root, reference);
        byName.put(name, reference);
        return breaker;
    }

    private static <K> @Nullable SharedCircuitBreaker find(Map<K, WeakReference<SharedCircuitBreaker>> map, K key) {
        WeakReference<SharedCircuitBreaker> reference = map.get(key);
        return reference == null ? null : reference.get();
    }

    List<SharedCircuitBreaker> all() {
        return watch.lock()
                .call(() -> byRoot.values().stream()
                        .map(WeakReference::get)
                        .filter(Objects::nonNull)
                        .toList());
    }

    CallSampler sampler() {
        return sampler;
    }

    BreakerWatch watch() {
        return watch;
    }

    /** Keeps a breaker for a while, even if the application does not. Called under the lock. */
    void keep(SharedCircuitBreaker breaker) {
        kept.remove(breaker);
        kept.put(breaker, watch.nanos());
        if (kept.size() > MAX_KEPT) {
            Iterator<Long> oldest = kept.values().iterator();
            oldest.next();
            oldest.remove();
        }
        if (remembered.containsKey(breaker.name())
                || (remembered.size() < MAX_REMEMBERED && !breaker.options().equals(DEFAULTS))) {
            remembered.put(breaker.name(), new Settings(breaker.firstOptions(), breaker.options()));
        }
    }

    /** Keeps a breaker until the returned subscription, which replaces the given one, is closed. */
    Subscription keepDuring(Subscription subscription, SharedCircuitBreaker breaker) {
        watch.lock().run(() -> subscribed.put(subscription, breaker));
        return () -> {
            subscription.close();
            watch.lock().run(() -> subscribed.remove(subscription));
        };
    }

    @Override
    public void onEntries(Key root) {
        SharedCircuitBreaker breaker = find(byRoot, root);
        if (breaker != null) {
            breaker.circuit().step();
        }
    }

    @Override
    public void onConnection() {
        all().forEach(breaker -> breaker.circuit().step());
    }

    @Override
    public void onCleanup(long now) {
        List<SharedCircuitBreaker> expired = kept.entrySet().stream()
                .takeWhile(use -> now - use.getValue() >= KEPT_NANOS)
                .map(Map.Entry::getKey)
                .toList();
        for (SharedCircuitBreaker breaker : expired) {
            kept.remove(breaker);
            breaker.circuit().closeIfIdle();
        }
        byName.values().removeIf(reference -> reference.refersTo(null));
        byRoot.values().removeIf(reference -> reference.refersTo(null));
    }
}
