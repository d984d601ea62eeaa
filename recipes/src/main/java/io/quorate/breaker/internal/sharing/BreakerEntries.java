package io.quorate.breaker.internal.sharing;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.breaker.BreakerSnapshot;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.internal.Durations;
import io.quorate.recipe.RecipeKeys;
import io.quorate.recipe.RecipeRoots;
import io.quorate.spi.WatchBatch;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a breaker in the backend, as of one revision. An <i>override</i> is a state that an operator forces on
 * all instances for a limited time. A <i>report</i> has the state and the recent calls of one instance, which is
 * <i>failing</i> if its latest call failed or was slow. Not thread-safe.
 *
 * <pre>
 *   {root}/override                      a {@link StoredOverride}, persistent
 *   {root}/instances/{session}-{number}  the {@link Report} of an instance, owned by its session
 * </pre>
 */
final class BreakerEntries {

    /**
     * The report of an instance.
     *
     * @param failingSinceNanos when this client first saw the present series of its bad calls
     */
    record Peer(Key key, Report report, long failingSinceNanos) {}

    private final Key root;
    private final Key instancesKey;
    private final Map<Key, Peer> peers = new TreeMap<>(Comparator.comparing(Key::name));

    /** The keys of all reports, including those that this version cannot read. */
    private final Set<Key> reportKeys = new HashSet<>();

    private @Nullable Entry overrideEntry;
    private @Nullable StoredOverride override;
    private long overrideEndsNanos;
    private long changedNanos;
    private long recoveries;

    BreakerEntries(Key root) {
        this.root = root;
        this.instancesKey = root.child("instances");
    }

    /**
     * Returns the key above the entries of a breaker.
     *
     * @throws io.quorate.InvalidKeyException if the name breaks the grammar of keys
     */
    static Key rootOf(String name) {
        Key root = RecipeKeys.of(RecipeRoots.BREAKERS, name);
        // Fails now if the name leaves no room for the longest key.
        reportKey(root, new SessionId(-1), Integer.MAX_VALUE);
        return root;
    }

    static Key overrideKey(Key root) {
        return root.child("override");
    }

    static Key reportKey(Key root, SessionId session, int number) {
        return root.child("instances").child(session + "-" + number);
    }

    /** Applies a batch of the watch on the root, at a time of the ticker and of the wall clock. */
    void apply(WatchBatch batch, long now, long wallMillis) {
        changedNanos = now;
        if (batch.initial()) {
            // An earlier watch may have ended, and entries may have gone since.
            Set<Key> present =
                    batch.changes().stream().map(WatchBatch.Change::key).collect(Collectors.toSet());
            peers.keySet().retainAll(present);
            reportKeys.retainAll(present);
            if (!present.contains(overrideKey(root))) {
                setOverride(null, now, 0);
            }
        }
        for (WatchBatch.Change change : batch.changes()) {
            Entry entry = change instanceof WatchBatch.Change.Put put ? put.entry() : null;
            if (change.key().equals(overrideKey(root))) {
                // An override that was set unobserved is aged by the wall clock. With 0, its time starts now.
                setOverride(entry, now, batch.initial() || batch.gap() ? wallMillis : 0);
            } else if (change.key().isChildOf(instancesKey)) {
                if (entry == null) {
                    reportKeys.remove(change.key());
                } else {
                    reportKeys.add(change.key());
                }
                setReport(change.key(), entry == null ? Optional.empty() : Report.decode(entry.value()), now);
            }
        }
    }

    private void setOverride(@Nullable Entry entry, long now, long wallMillis) {
        if (entry != null && overrideEntry != null && entry.modRevision() == overrideEntry.modRevision()) {
            return;
        }
        overrideEntry = entry;
        override = entry == null ? null : StoredOverride.decode(entry.value()).orElse(null);
        if (override != null) {
            Duration left = override.override().timeToLive().minusMillis(Math.max(0, wallMillis - override.atMillis()));
            overrideEndsNanos =
                    now + (left.isNegative() ? 0 : Durations.capped(left).toNanos());
        }
    }

    private void setReport(Key key, Optional<Report> report, long now) {
        Peer before = peers.remove(key);
        boolean wasFailing = before != null && before.report().isFailing();
        long since = before != null && wasFailing ? before.failingSinceNanos() : now;
        report.ifPresent(present -> {
            peers.put(key, new Peer(key, present, since));
            recoveries += wasFailing && !present.isFailing() ? 1 : 0;
        });
    }

    /** Returns the reports of all instances, in the order of their keys. */
    Collection<Peer> peers() {
        return peers.values();
    }

    @Nullable
    Report report(Key key) {
        Peer peer = peers.get(key);
        return peer == null ? null : peer.report();
    }

    /** Returns whether a report exists, even an unreadable one. */
    boolean hasReport(Key key) {
        return reportKeys.contains(key);
    }

    /** Returns how often this client has seen a failing instance succeed again. */
    long recoveries() {
        return recoveries;
    }

    /** Returns the stored override, even if it has ended. */
    CircuitBreaker.@Nullable ManualOverride override() {
        return override == null ? null : override.override();
    }

    long overrideEndsNanos() {
        return overrideEndsNanos;
    }

    /** Returns the entry of an override that has ended, or null. */
    @Nullable
    Entry endedOverride(long now) {
        return override != null && now - overrideEndsNanos >= 0 ? overrideEntry : null;
    }

    /** Returns whether only the {@link #parentKeys()} have been left for some time. */
    boolean isUnusedFor(Duration time, long now) {
        return reportKeys.isEmpty() && overrideEntry == null && now - changedNanos >= time.toNanos();
    }

    /** Returns the keys that remain when all entries are gone, children first. */
    List<Key> parentKeys() {
        return List.of(instancesKey, root);
    }

    BreakerSnapshot snapshot() {
        Optional<StoredOverride> stored = Optional.ofNullable(override);
        return new BreakerSnapshot(
                stored.map(StoredOverride::override),
                stored.map(StoredOverride::endsAt),
                peers().stream()
                        .map(Peer::report)
                        .map(report -> new BreakerSnapshot.Instance(
                                report.instance(),
                                report.state(),
                                report.calls().counts()))
                        .toList());
    }
}
