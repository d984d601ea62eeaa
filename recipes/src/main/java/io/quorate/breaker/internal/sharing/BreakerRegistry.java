package io.quorate.breaker.internal.sharing;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.Key;
import io.quorate.Subscription;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeHost;
import io.quorate.recipe.RecipeKeys;
import io.quorate.recipe.RecipeRoots;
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

/**
 * The circuit breakers of one client. There is one for each name, because two would each see only a part of the calls.
 *
 * <p>The registry refers to a breaker weakly, unless it has a listener, remembers failures, or was used within ten
 * minutes. For the last two reasons, it keeps at most the 10,000 breakers that were used last. So an application may
 * derive names from its data, and never has to close a breaker that other code still uses.
 */
public final class BreakerRegistry {

    private static final CircuitBreakerOptions DEFAULTS =
            CircuitBreakerOptions.builder().build();

    private static final long KEPT_NANOS = Duration.ofMinutes(10).toNanos();
    private static final int MAX_KEPT = 10_000;
    private static final int MAX_REMEMBERED = 1_000;

    /** Options from outside the application's code, such as Spring's properties. Immutable. */
    public interface Configuration {
        /**
         * Returns the options of a breaker. Must not block or throw.
         *
         * @param ofCode null if the code has asked for the breaker only by its name
         */
        CircuitBreakerOptions optionsOf(String name, @Nullable CircuitBreakerOptions ofCode);
    }

    /** The options that the code has given a breaker at its start, and with its last {@code reconfigure}, if any. */
    record Settings(
            @Nullable CircuitBreakerOptions first, @Nullable CircuitBreakerOptions latest) {}

    /** Refers to a breaker weakly, and can still report its end. */
    private static final class Registered extends WeakReference<SharedCircuitBreaker> {

        final BreakerEvents events;

        Registered(SharedCircuitBreaker breaker) {
            super(breaker);
            this.events = breaker.events();
        }
    }

    private volatile Configuration configuration = (name, ofCode) -> Objects.requireNonNullElse(ofCode, DEFAULTS);
    private final RecipeContext context;
    private final BreakerWatch watch;
    private final Map<String, Registered> byName = new ConcurrentHashMap<>();

    // The watch's lock guards the fields below.
    private final Map<Key, Registered> byRoot = new LinkedHashMap<>();
    private final Map<Subscription, SharedCircuitBreaker> subscribed = new HashMap<>();

    /** The time of each breaker's last use, the oldest first. A breaker with calls renews it once a second. */
    private final Map<SharedCircuitBreaker, Long> kept = new LinkedHashMap<>();

    /** Outlives the breakers, because an application may set the options at startup and later use only the name. */
    private final Map<String, Settings> remembered = new HashMap<>();

    private boolean isClosing;

    private BreakerRegistry(BreakerWatch watch) {
        this.context = watch.context();
        this.watch = watch;
        watch.onCleanup(this::forgetUnused);
        context.onCloseLast(this::discardAll);
    }

    public static BreakerRegistry of(RecipeHost host) {
        BreakerWatch watch = BreakerWatch.of(host);
        return host.context().shared(BreakerRegistry.class, context -> new BreakerRegistry(watch));
    }

    /** Starts the watch. The future completes on the event loop when the client knows the shared states. */
    public CompletableFuture<Void> connect() {
        return watch.connect().copy();
    }

    /** Starts the watch, and waits for the shared states at most for the operation timeout. */
    public void awaitConnection() throws InterruptedException {
        watch.connect();
        watch.awaitEntries(context.operationTimeout());
    }

    /**
     * Returns the breaker of the given name. If there is none, starts one.
     *
     * @param options null to accept any
     * @throws io.quorate.InvalidKeyException if the name is empty
     * @throws IllegalArgumentException if there is one that began with other options, apart from the predicates
     */
    public CircuitBreaker get(String written, @Nullable CircuitBreakerOptions options) {
        requireNonNull(written, "name");
        context.ensureNotClosed();
        SharedCircuitBreaker found = find(byName, written);
        SharedCircuitBreaker breaker = found != null ? found : watch.lock().call(() -> create(written, options));
        if (options != null
                && !options.equalsWithoutPredicates(
                        Objects.requireNonNullElse(breaker.settings().first(), DEFAULTS))) {
            throw new IllegalArgumentException(
                    printable(breaker + " exists in this client with other options; use reconfigure to change them"));
        }
        watch.awaitFirstEntries();
        return breaker;
    }

    private SharedCircuitBreaker create(String written, @Nullable CircuitBreakerOptions options) {
        Key root = BreakerEntries.rootOf(context, written);
        SharedCircuitBreaker other = find(byRoot, root);
        if (other != null) {
            byName.put(written, new Registered(other));
            return other;
        }
        // As for locks, "/a" and "a" are the same name.
        String name = written.startsWith("/")
                ? RecipeKeys.nameOf(RecipeRoots.BREAKERS, root).orElse(written)
                : written;
        Settings settings = remembered.getOrDefault(name, new Settings(options, null));
        SharedCircuitBreaker breaker = new SharedCircuitBreaker(name, root, this, watch, settings);
        Registered reference = new Registered(breaker);
        watch.lock().report(reference.events::onCreated);
        watch.add(breaker.sharing());
        keepUnderLock(breaker);
        Registered collected = byRoot.put(root, reference);
        if (collected != null) {
            watch.lock().report(collected.events::onDiscarded);
        }
        if (isClosing) {
            watch.lock().report(reference.events::onDiscarded);
        }
        byName.put(written, reference);
        return breaker;
    }

    private static <K> @Nullable SharedCircuitBreaker find(Map<K, Registered> map, K key) {
        Registered reference = map.get(key);
        return reference == null ? null : reference.get();
    }

    /** Applies a configuration to all present and future breakers, unless it equals the last one. */
    public void configure(Configuration next) {
        if (!next.equals(configuration)) {
            configuration = next;
            all().forEach(breaker -> ((SharedCircuitBreaker) breaker).followConfiguration());
        }
    }

    Configuration configuration() {
        return configuration;
    }

    /** Returns the breakers that are still reachable. */
    public List<CircuitBreaker> all() {
        return watch.lock()
                .call(() -> byRoot.values().stream()
                        .<CircuitBreaker>map(WeakReference::get)
                        .filter(Objects::nonNull)
                        .toList());
    }

    /** Keeps a breaker for a while, even if the application does not. */
    void keep(SharedCircuitBreaker breaker) {
        watch.lock().run(() -> keepUnderLock(breaker));
    }

    private void keepUnderLock(SharedCircuitBreaker breaker) {
        kept.remove(breaker);
        kept.put(breaker, watch.nanos());
        if (kept.size() > MAX_KEPT) {
            Iterator<Long> oldest = kept.values().iterator();
            oldest.next();
            oldest.remove();
        }
        boolean hasOptions = !breaker.settings().equals(new Settings(null, null));
        if (remembered.containsKey(breaker.name()) || (remembered.size() < MAX_REMEMBERED && hasOptions)) {
            remembered.put(breaker.name(), breaker.settings());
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

    private void forgetUnused() {
        long now = watch.nanos();
        kept.forEach((breaker, lastUse) -> {
            if (now - lastUse >= KEPT_NANOS) {
                // The check takes the breaker's lock.
                watch.lock().afterRelease(() -> forgetIfHealthy(breaker, lastUse));
            }
        });
        byName.values().removeIf(reference -> reference.refersTo(null));
        for (Iterator<Registered> all = byRoot.values().iterator(); all.hasNext(); ) {
            Registered reference = all.next();
            if (reference.refersTo(null)) {
                all.remove();
                watch.lock().report(reference.events::onDiscarded);
            }
        }
    }

    private void forgetIfHealthy(SharedCircuitBreaker breaker, long lastUse) {
        if (!breaker.remembersFailures()) {
            watch.lock().run(() -> kept.remove(breaker, lastUse));
        }
    }

    /** Ends the counting of this client's breakers, because a listener may outlive the client. They keep working. */
    private CompletableFuture<Void> discardAll() {
        List<Registered> all = watch.lock().call(() -> {
            isClosing = true;
            return List.copyOf(byRoot.values());
        });
        all.forEach(reference -> reference.events.onDiscarded());
        return CompletableFuture.completedFuture(null);
    }
}
