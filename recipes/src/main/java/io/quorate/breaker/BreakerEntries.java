package io.quorate.breaker;

import static java.util.Objects.requireNonNull;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.SessionId;
import io.quorate.breaker.CircuitBreaker.CallCounts;
import io.quorate.internal.Durations;
import io.quorate.internal.OwnerNames;
import io.quorate.recipe.RecipeKeys;
import io.quorate.spi.WatchBatch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a breaker in the backend, as of one revision. Guarded by the breakers' lock.
 *
 * <pre>
 *   {root}/state              the {@link SharedState}, persistent
 *   {root}/windows/{session}  the {@link PublishedWindow} of an instance, owned by its session
 *   {root}/permits/{slot}     the {@linkplain Permits permit} for probes, owned by the session of its instance
 * </pre>
 */
final class BreakerEntries {

    private final Key root;
    private final Key stateKey;
    private final Key windowsKey;
    private final Key permitsKey;
    private final Map<Key, StoredWindow> windows = new HashMap<>();
    private final Map<String, Entry> permits = new HashMap<>();

    private @Nullable Entry state;
    private @Nullable SharedState sharedState = SharedState.INITIAL;
    private long revision;
    private boolean isStateFromBeforeWatch;

    // The times on the ticker at which this client saw changes.
    private long changedNanos;
    private long stateSeenNanos;
    private long overrideSeenNanos;

    /** A window, its entry, and the part of its owner name that survives a restart. */
    private record StoredWindow(PublishedWindow window, Entry entry, String name) {

        StoredWindow(PublishedWindow window, Entry entry) {
            this(window, entry, OwnerNames.withoutHostAndProcess(window.instance()));
        }
    }

    BreakerEntries(Key root) {
        this.root = root;
        this.stateKey = stateKey(root);
        this.windowsKey = root.child("windows");
        this.permitsKey = root.child("permits");
    }

    /**
     * Returns the key above the entries of a breaker.
     *
     * @throws io.quorate.InvalidKeyException if the name breaks the grammar of keys
     */
    static Key rootOf(String name) {
        Key root = RecipeKeys.of(CircuitBreaker.ROOT, name);
        // Fails now if the name leaves no room for the longest key.
        new BreakerEntries(root).windowKey(new SessionId(-1).toString());
        return root;
    }

    static Key stateKey(Key root) {
        return root.child("state");
    }

    Key root() {
        return root;
    }

    /** Returns the keys that remain when all entries are gone, children first. */
    List<Key> parentKeys() {
        return List.of(windowsKey, permitsKey, root);
    }

    Key windowKey(String instance) {
        return windowsKey.child(instance);
    }

    Key permitKey(int slot) {
        return permitsKey.child(Integer.toString(slot));
    }

    /** Applies a batch of the watch on the root. */
    void apply(WatchBatch batch, long now) {
        revision = batch.revision();
        changedNanos = now;
        if (batch.initial()) {
            // An earlier watch may have ended, and entries may have gone since.
            Set<Key> present =
                    batch.changes().stream().map(WatchBatch.Change::key).collect(Collectors.toSet());
            if (!present.contains(stateKey)) {
                removed(stateKey);
            }
            windows.keySet().retainAll(present);
            permits.clear();
        }
        for (WatchBatch.Change change : batch.changes()) {
            if (change instanceof WatchBatch.Change.Put put) {
                put(put.entry(), now);
                if (put.key().equals(stateKey)) {
                    isStateFromBeforeWatch = batch.initial();
                }
            } else {
                removed(change.key());
            }
        }
    }

    private void put(Entry entry, long now) {
        Key key = entry.key();
        if (key.equals(stateKey)) {
            putState(entry, now);
        } else if (key.isChildOf(windowsKey)) {
            PublishedWindow.decode(entry.value())
                    .ifPresentOrElse(
                            window -> windows.put(key, new StoredWindow(window, entry)), () -> windows.remove(key));
        } else if (key.isChildOf(permitsKey)) {
            permits.put(key.name(), entry);
        }
    }

    private void putState(Entry entry, long now) {
        SharedState before = stateCreateRevision() == entry.createRevision() ? sharedState : null;
        SharedState after = decoded(entry);
        state = entry;
        sharedState = after;
        if (after == null) {
            return;
        }
        if (before == null || !before.circuitState().equals(after.circuitState())) {
            stateSeenNanos = now;
        }
        if (before == null || before.overrides() != after.overrides()) {
            overrideSeenNanos = now;
        }
    }

    private static @Nullable SharedState decoded(Entry entry) {
        try {
            return SharedState.decode(entry.value());
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private void removed(Key key) {
        if (key.equals(stateKey)) {
            state = null;
            sharedState = SharedState.INITIAL;
        }
        windows.remove(key);
        if (key.isChildOf(permitsKey)) {
            permits.remove(key.name());
        }
    }

    /** Returns the shared state, or null if this version does not understand it. */
    @Nullable
    SharedState sharedState() {
        return sharedState;
    }

    /** Returns the operation that writes a state, on the condition that the present one has not changed. */
    Op write(SharedState next) {
        return state == null
                ? new Op.Create(stateKey, next.encode(), Op.Lifetime.PERSISTENT)
                : new Op.Update(stateKey, next.encode(), state.modRevision());
    }

    /** Returns the revision that created the state; 0 if it does not exist. */
    long stateCreateRevision() {
        return state == null ? 0 : state.createRevision();
    }

    /** Returns whether the breaker is not closed, and the instances that saw the service fail have stopped calling. */
    boolean isAbandoned() {
        if (sharedState == null || sharedState.override() != null || !windows.isEmpty()) {
            return false;
        }
        // An open state without permits may be very new, unless it is older than the watch.
        boolean isOld = permits.isEmpty() && isStateFromBeforeWatch;
        return sharedState.circuitState().isHalfOpen()
                || (sharedState.circuitState().isOpen() && isOld);
    }

    long changedNanos() {
        return changedNanos;
    }

    long stateSeenNanos() {
        return stateSeenNanos;
    }

    /** Counts the time before the watch began, if its first batch has just brought an unknown override. */
    void backdateOverride(long now, long wallMillis) {
        if (sharedState != null && overrideSeenNanos == now) {
            overrideSeenNanos -= sharedState.overrideAge(wallMillis).toNanos();
        }
    }

    long overrideEndsNanos() {
        CircuitBreaker.ManualOverride override = sharedState == null ? null : sharedState.override();
        return override == null
                ? Long.MAX_VALUE
                : overrideSeenNanos + Durations.capped(override.timeToLive()).toNanos();
    }

    /** Returns the entry of the shared state, or null if there is none. */
    @Nullable
    Entry state() {
        return state;
    }

    long revision() {
        return revision;
    }

    /** Returns the window of an instance, or null if it has not published one. */
    @Nullable
    PublishedWindow window(Key key) {
        StoredWindow stored = windows.get(key);
        return stored == null ? null : stored.window();
    }

    /**
     * Returns the calls that each active instance has published in an epoch.
     *
     * <p>The window of a killed process stays until its session ends, and must not vote beside the window of the
     * restarted process. Live instances may share a name, too. So each new window suspends one older vote of its name,
     * until the next write of that vote shows that its instance lives.
     *
     * @param isVote whether calls are a vote for opening the breaker
     */
    List<RecentCalls> callsOfActiveInstances(long epoch, Predicate<RecentCalls> isVote) {
        Map<String, NavigableSet<Long>> successors = new HashMap<>();
        List<StoredWindow> oldestFirst = new ArrayList<>(windows.values());
        oldestFirst.sort(Comparator.comparingLong(stored -> stored.entry().modRevision()));
        for (StoredWindow stored : oldestFirst) {
            successors
                    .computeIfAbsent(stored.name(), first -> new TreeSet<>())
                    .add(stored.entry().createRevision());
        }
        List<RecentCalls> all = new ArrayList<>();
        for (StoredWindow stored : oldestFirst) {
            RecentCalls calls = stored.window().callsIn(epoch);
            NavigableSet<Long> newer = requireNonNull(successors.get(stored.name()))
                    .tailSet(stored.entry().modRevision(), false);
            if (isVote.test(calls) && !newer.isEmpty()) {
                newer.pollFirst();
            } else if (stored.window().pause() != CallPace.INACTIVE) {
                all.add(calls);
            }
        }
        return all;
    }

    boolean anyWindow(Predicate<RecentCalls> condition) {
        return windows.values().stream()
                .anyMatch(stored -> condition.test(stored.window().calls()));
    }

    /** Returns the shortest pause among the other instances that have no permit, or {@link CallPace#INACTIVE}. */
    int shortestPauseWithoutPermit(Key own) {
        int shortest = CallPace.INACTIVE;
        for (StoredWindow stored : windows.values()) {
            Entry entry = stored.entry();
            if (stored.window().pause() < shortest
                    && !entry.key().equals(own)
                    && permits.values().stream().noneMatch(permit -> Objects.equals(permit.owner(), entry.owner()))) {
                shortest = stored.window().pause();
            }
        }
        return shortest;
    }

    /** Returns whether a window has bad calls, and one with the same owner name was created after its last write. */
    boolean seemsReplaced(Key key) {
        StoredWindow own = requireNonNull(windows.get(key));
        CallCounts counts = own.window().calls().counts();
        return (counts.failures() > 0 || counts.slow() > 0)
                && windows.values().stream()
                        .anyMatch(other -> other.name().equals(own.name())
                                && other.entry().createRevision() > own.entry().modRevision());
    }

    /** Returns whether the breaker has neither a state nor calls. */
    boolean isEmpty() {
        return state == null && windows.isEmpty();
    }

    /** Returns what users see; empty if there is nothing, or if this version does not understand the shared state. */
    Optional<BreakerSnapshot> snapshot() {
        SharedState shared = sharedState;
        if (shared == null || isEmpty()) {
            return Optional.empty();
        }
        List<BreakerSnapshot.Window> all = windows.entrySet().stream()
                .sorted(Comparator.comparing(entry -> entry.getKey().name()))
                .map(entry -> entry.getValue().window().view())
                .toList();
        return Optional.of(new BreakerSnapshot(
                shared.circuitState().state(),
                shared.circuitState().epoch(),
                Optional.ofNullable(shared.override()),
                shared.overrideEndsAt(),
                all));
    }

    /** Returns the permit of a slot, or null if the slot is free. */
    @Nullable
    Entry permit(int slot) {
        return permits.get(Integer.toString(slot));
    }
}
