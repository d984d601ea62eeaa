package io.quorate;

import io.quorate.Catalog.Kind;
import io.quorate.breaker.Breakers;
import io.quorate.config.ConfigKeys;
import io.quorate.recipe.RecipeKeys;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.value.SharedValues;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Collects the names of all recipes.
 *
 * <p>Lists keys level by level, down to the names. It reads no values and no tickets, which may be far more than the
 * names. Some requests are in flight at the same time; their results are processed together, by one thread at a time.
 */
final class CatalogScan {

    /** How many keys of each kind are looked at. */
    static final int LIMIT = 10_000;

    private static final int REQUESTS_IN_FLIGHT = 64;

    private final Session session;
    private final int limit;
    private final Deque<Place> unread = new ArrayDeque<>();
    private final Map<Kind, SortedSet<String>> names = new EnumMap<>(Kind.class);
    private final Map<Kind, Integer> keys = new EnumMap<>(Kind.class);
    private boolean isComplete = true;

    /** A key with names below it, and the key above all names of that recipe. */
    private record Place(Kind kind, Key root, Key key) {}

    CatalogScan(Session session, int limit) {
        this.session = session;
        this.limit = limit;
        for (Kind kind : Kind.values()) {
            rootsOf(kind).forEach(root -> unread.add(new Place(kind, root, root)));
        }
    }

    private static List<Key> rootsOf(Kind kind) {
        return switch (kind) {
            case LOCK -> List.of(QueueKeys.LOCKS);
            case READ_WRITE_LOCK -> List.of(QueueKeys.READ_WRITE_LOCKS);
            case SEMAPHORE -> List.of(QueueKeys.SEMAPHORES, QueueKeys.SEMAPHORE_PERMITS);
            case LEADERSHIP -> List.of(QueueKeys.LEADERS);
            case GROUP -> List.of(QueueKeys.GROUPS);
            case JOB -> List.of(QueueKeys.JOBS, QueueKeys.JOB_ENTRIES);
            case SHARDS -> List.of(QueueKeys.SHARDS);
            case SERVICE -> List.of(QueueKeys.SERVICES);
            case TASK_QUEUE -> List.of(QueueKeys.TASKS);
            case LATCH -> List.of(QueueKeys.LATCHES);
            case BARRIER -> List.of(QueueKeys.BARRIERS);
            case ATOMIC_LONG -> List.of(SharedValues.LONGS);
            case ATOMIC_VALUE -> List.of(SharedValues.VALUES);
            case ID_GENERATOR -> List.of(SharedValues.IDS);
            case CONFIG -> List.of(ConfigKeys.CONFIGURATIONS);
            case CIRCUIT_BREAKER -> List.of(Breakers.ROOT);
        };
    }

    /** Reads everything that is unread. Called once. */
    CompletableFuture<Catalog> run() {
        List<Place> places = new ArrayList<>();
        while (places.size() < REQUESTS_IN_FLIGHT && !unread.isEmpty()) {
            places.add(unread.remove());
        }
        if (places.isEmpty()) {
            return CompletableFuture.completedFuture(new Catalog(names, isComplete));
        }
        List<CompletableFuture<Listing>> listings = places.stream()
                .map(place -> session.list(place.key(), Listing.Content.KEYS, Read.SYNCED))
                .toList();
        return CompletableFuture.allOf(listings.toArray(CompletableFuture<?>[]::new))
                .thenCompose(done -> {
                    for (int i = 0; i < places.size(); i++) {
                        add(places.get(i), listings.get(i).join().keys());
                    }
                    return run();
                });
    }

    private void add(Place place, List<Key> children) {
        for (Key child : children) {
            if (keys.merge(place.kind(), 1, Integer::sum) > limit) {
                isComplete = false;
                return;
            }
            if (RecipeKeys.isAboveNames(child)) {
                unread.add(new Place(place.kind(), place.root(), child));
            } else {
                RecipeKeys.nameOf(place.root(), child)
                        .ifPresent(name -> names.computeIfAbsent(place.kind(), kind -> new TreeSet<>())
                                .add(name));
            }
        }
    }
}
