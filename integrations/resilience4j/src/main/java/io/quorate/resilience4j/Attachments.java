package io.quorate.resilience4j;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.quorate.SessionClosedException;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeHost;
import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;

/**
 * Gives each breaker of the followed Resilience4j registries an {@link Attachment}, which shares its state through one
 * client. It holds registries and breakers weakly, so that unused ones can be collected. Thread-safe.
 */
final class Attachments {

    private static final Logger log = EscapingLogger.of(Attachments.class);

    private final RecipeContext context;
    private final Set<CircuitBreakerRegistry> registries =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    /** A breaker keeps its attachment reachable, as an event consumer. */
    private final Map<CircuitBreaker, WeakReference<Attachment>> breakers =
            Collections.synchronizedMap(new WeakHashMap<>());

    private Attachments(RecipeContext context) {
        this.context = context;
    }

    static Attachments of(RecipeHost host) {
        return host.context().shared(Attachments.class, Attachments::new);
    }

    /** Attaches the present and future breakers of a registry. A second call for a registry adds nothing. */
    void follow(CircuitBreakerRegistry registry) {
        // A client's first breaker blocks until the overrides are loaded. Wait here, and not in a later request.
        new Attachment(context, CircuitBreaker.ofDefaults("unused")).close();
        boolean isFirst = registries.isEmpty();
        if (!registries.add(registry)) {
            return;
        }
        if (isFirst) {
            // A closed client has no timers, so it could not end an override later.
            context.onCloseLast(this::detachAll);
        }
        registry.getEventPublisher()
                .onEntryAdded(event -> attach(event.getAddedEntry()))
                .onEntryRemoved(event -> detach(event.getRemovedEntry()))
                .onEntryReplaced(event -> {
                    if (!event.getOldEntry().equals(event.getNewEntry())) {
                        detach(event.getOldEntry());
                        attach(event.getNewEntry());
                    }
                });
        registry.getAllCircuitBreakers().forEach(this::attach);
    }

    boolean contains(CircuitBreaker breaker) {
        return breakers.containsKey(breaker);
    }

    private void attach(CircuitBreaker breaker) {
        try {
            Attachment attachment = new Attachment(context, breaker);
            if (breakers.putIfAbsent(breaker, new WeakReference<>(attachment)) == null) {
                attachment.start();
            } else {
                attachment.close();
            }
        } catch (SessionClosedException e) {
            log.warn("Circuit breaker '{}' is not shared, because the client is closed", breaker.getName());
        }
    }

    private void detach(CircuitBreaker breaker) {
        WeakReference<Attachment> reference = breakers.remove(breaker);
        Attachment attachment = reference == null ? null : reference.get();
        if (attachment != null) {
            attachment.close();
        }
    }

    private CompletableFuture<Void> detachAll() {
        List<CircuitBreaker> all;
        synchronized (breakers) {
            all = List.copyOf(breakers.keySet());
        }
        all.forEach(this::detach);
        return CompletableFuture.completedFuture(null);
    }
}
