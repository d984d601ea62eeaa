package io.quorate.embedded.sim.recipes;

import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.config.ConfigEntries;
import io.quorate.config.UpdateParts;
import io.quorate.embedded.sim.SimulatedEngine;
import io.quorate.embedded.sim.StoredConfig;
import io.quorate.embedded.sim.recipes.ConfigCall.Kind;
import io.quorate.embedded.sim.recipes.ConfigCall.Result;
import io.quorate.recipe.Fields;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The committed history of a configuration. It checks each change of the head against the calls of the publishers.
 *
 * <ul>
 *   <li>{@code NoLostPublish}: a confirmed call has landed, and each change builds on the one before it.
 *   <li>{@code FailedNeverLands}: a call that has failed for certain changes nothing, neither before nor afterwards.
 *   <li>{@code LateNeverOverwrites}: a cancelled call, or one with an unknown outcome, lands only before any other
 *       change that follows its end.
 *   <li>{@code CanaryIsNotPassed}: only a rollback or a forced update replaces a canary.
 *   <li>{@code OneContent}: no number is used twice.
 *   <li>{@code HarmIsWithdrawn}: the rollout of a harmful value ends at its first stage.
 *   <li>{@code WithdrawnIsOver}: a rollout that is reported as withdrawn is neither running nor published.
 * </ul>
 */
final class ConfigTruth {

    static final String NAME = "shop";

    private static final Key ROOT = Key.of("/config").resolve(NAME);
    private static final Key HEAD = ROOT.child(".head");

    /**
     * One version of the head.
     *
     * @param history the published revisions that are kept, the newest last
     * @param canary its number; 0 for none
     * @param rollout the name of the entry without which the canary does not count; empty if it needs none
     */
    record Head(long index, List<Long> history, long canary, List<Long> sessions, String rollout) {

        static Head of(Entry entry) {
            Fields fields = Fields.parse(
                            "quorate configuration 1", entry.optionalValue().orElseThrow())
                    .orElseThrow();
            return new Head(
                    entry.modRevision(),
                    numbers(fields.get("history")),
                    fields.find("canary").map(Long::valueOf).orElse(0L),
                    numbers(fields.get("sessions")),
                    fields.get("rollout"));
        }

        long published() {
            return history.get(history.size() - 1);
        }

        private static List<Long> numbers(String list) {
            return Stream.of(list.split(",", -1))
                    .filter(number -> !number.isEmpty())
                    .map(Long::valueOf)
                    .toList();
        }
    }

    /** A change of the head, and the calls that may have made it. A promotion does not name its call. */
    private record Change(Head head, List<ConfigCall> makers) {}

    private final SimulatedEngine engine;
    private final Map<String, ConfigCall> calls = new TreeMap<>();
    private final List<Change> changes = new ArrayList<>();
    private final TreeMap<Long, StoredConfig> revisions = new TreeMap<>();
    private Head head = new Head(0, List.of(0L), 0, List.of(), "");

    ConfigTruth(SimulatedEngine engine) {
        this.engine = engine;
        revisions.put(0L, new StoredConfig("", ConfigEntries.EMPTY));
    }

    /** Checks the changes since the last call, and returns the newest head. */
    Head catchUp() {
        Entry newest = engine.committed(HEAD);
        if (newest != null && newest.modRevision() > head.index()) {
            for (Entry version : engine.versionsSince(HEAD, head.index())) {
                if (version.modRevision() > head.index()) {
                    Head next = Head.of(version);
                    changes.add(new Change(next, new ArrayList<>(makersOf(next))));
                    head = next;
                }
            }
        }
        return head;
    }

    // ---- the committed state

    /** Returns the number of the canary that counts now; 0 for none. */
    long canary() {
        catchUp();
        return canaryAt(engine.committedIndex());
    }

    private long canaryAt(long index) {
        return head.rollout().isEmpty() || engine.committed(ROOT.child(head.rollout()), index) != null
                ? head.canary()
                : 0;
    }

    /** Returns the entries of rollouts and of checks. */
    List<Key> ownedEntries() {
        return engine.committedBelow(ROOT, engine.committedIndex()).values().stream()
                .filter(Entry::isSessionOwned)
                .map(Entry::key)
                .toList();
    }

    ConfigEntries contentOf(long revision) {
        catchUp();
        require(revisions.containsKey(revision), "OneContent", "no head has named revision " + revision);
        return requireNonNull(revisions.get(revision)).entries();
    }

    boolean wasPublished(long revision) {
        return revision == 0 || anyHead(past -> past.published() == revision);
    }

    boolean wasCanaryFor(long revision, Set<Long> sessions) {
        return anyHead(
                past -> past.canary() == revision && past.sessions().stream().anyMatch(sessions::contains));
    }

    private boolean anyHead(Predicate<Head> condition) {
        catchUp();
        return changes.stream().map(Change::head).anyMatch(condition);
    }

    // ---- the calls

    void began(ConfigCall call) {
        catchUp();
        calls.put(call.name, call);
    }

    /**
     * Checks the end of a call.
     *
     * @param revision the number that a confirmed update or a withdrawn rollout has reported
     */
    void ended(ConfigCall call, Result result, long revision) {
        catchUp();
        call.result = result;
        call.endedAt = engine.committedIndex();
        List<Change> its = changes.stream()
                .filter(change -> change.makers().contains(call))
                .toList();
        switch (result) {
            case Result.CONFIRMED -> {
                boolean hasLanded = switch (call.kind) {
                    case WITHDRAW -> !its.isEmpty();
                    case CANARY, WIDEN ->
                        its.stream().anyMatch(change -> change.head().canary() == revision);
                    // Another publisher may have promoted it.
                    case ROLLOUT -> wasPublished(revision) && call.equals(creatorOf(revision));
                    default -> its.stream().anyMatch(change -> change.head().published() == revision);
                };
                require(hasLanded, "NoLostPublish", call + " has not landed as revision " + revision);
            }
            case Result.WITHDRAWN -> {
                // A rollout cannot know of a promotion that has left the history, or that follows a takeover of its
                // canary.
                boolean wasTakenOver = anyHead(
                        past -> past.canary() == revision && past.rollout().isEmpty());
                require(
                        wasTakenOver || (canary() != revision && !head.history().contains(revision)),
                        "WithdrawnIsOver",
                        call + " has left " + head);
            }
            case Result.FAILED -> {
                for (Change change : its) {
                    change.makers().remove(call);
                    require(!change.makers().isEmpty(), "FailedNeverLands", call + " has written " + change.head());
                }
            }
            default -> {}
        }
    }

    /** Returns the calls that may have replaced the head by the next one; at least one. */
    private List<ConfigCall> makersOf(Head next) {
        String what = next + " replaces " + head;
        List<ConfigCall> wanting = callsThatWant(next);
        require(!wanting.isEmpty(), "NoLostPublish", what + ", which no call wants");
        List<ConfigCall> possible = wanting.stream()
                .filter(call -> call.result != Result.FAILED && call.result != Result.CONFIRMED)
                .filter(call -> call.result != Result.WITHDRAWN || next.published() == head.published())
                .toList();
        require(!possible.isEmpty(), "FailedNeverLands", what + " after the end of " + wanting);
        List<ConfigCall> timely =
                possible.stream().filter(call -> head.index() <= call.endedAt).toList();
        require(!timely.isEmpty(), "LateNeverOverwrites", what + ", which came after the end of " + possible);
        return timely;
    }

    @SuppressWarnings("MixedMutabilityReturnType")
    private List<ConfigCall> callsThatWant(Head next) {
        long newest = Math.max(next.published(), next.canary());
        Entry stored = engine.committed(StoredConfig.keyOf(NAME, newest), next.index());
        if (stored != null && stored.modRevision() == next.index()) {
            return List.of(checkNewRevision(next, newest, StoredConfig.of(stored)));
        }
        boolean keepsPublished = next.published() == head.published();
        if (keepsPublished && next.canary() == 0 && head.canary() != 0) {
            List<ConfigCall> withdrawing = new ArrayList<>(callsOf(Kind.WITHDRAW, 0));
            if (!head.rollout().isEmpty()) {
                // A rollout records why it withdraws itself.
                withdrawing.add(creatorOf(head.canary()));
            }
            return withdrawing;
        }
        long canary = canaryAt(next.index());
        if (canary == 0 || canary != newest || (next.canary() != 0 && !keepsPublished)) {
            return List.of();
        }
        boolean isPromotion = next.canary() == 0;
        List<ConfigCall> wanting = new ArrayList<>();
        if (next.rollout().isEmpty()) {
            wanting.addAll(callsOf(isPromotion ? Kind.PROMOTE : Kind.WIDEN, canary));
        }
        if (!head.rollout().isEmpty() && (isPromotion || next.rollout().equals(head.rollout()))) {
            ConfigCall rollout = creatorOf(canary);
            if (rollout.isHarmful() && !replacesStoppedInstances(next)) {
                require(!wanting.isEmpty(), "HarmIsWithdrawn", rollout + " continues with " + next);
            } else {
                wanting.add(rollout);
            }
        }
        return wanting;
    }

    /**
     * Returns whether a rollout only repeats its stage, because an instance has announced its shutdown. That instance
     * may have stopped before it could notice any harm.
     */
    private boolean replacesStoppedInstances(Head next) {
        Entry marker = requireNonNull(engine.committed(ROOT.child(head.rollout()), next.index()));
        List<String> stops =
                marker.optionalValue().map(Bytes::utf8).orElse("").lines().toList();
        return next.canary() != 0
                && next.sessions().size() <= head.sessions().size()
                && head.sessions().stream().anyMatch(session -> stops.contains(new SessionId(session).toString()));
    }

    /** Returns the call that has created a revision. */
    private ConfigCall checkNewRevision(Head next, long number, StoredConfig stored) {
        require(number > revisions.lastKey(), "OneContent", next + " uses a number up to " + revisions.lastKey());
        revisions.put(number, stored);
        ConfigCall call = creatorOf(number);
        require(
                canaryAt(next.index()) == 0 || call.kind == Kind.FORCE || call.kind == Kind.ROLLBACK,
                "CanaryIsNotPassed",
                call + " replaces " + head);
        StoredConfig base = requireNonNull(revisions.get(call.kind == Kind.ROLLBACK ? call.target : head.published()));
        boolean isCanary = call.kind == Kind.CANARY || call.kind == Kind.ROLLOUT;
        require(
                stored.entries().equals(UpdateParts.of(call.update).applyTo(base.entries()))
                        && UpdateParts.of(call.update).expectedRevision().orElse(head.published()) == head.published()
                        && next.published() == (isCanary ? head.published() : number),
                "NoLostPublish",
                call + " has written " + next + ", which does not build on " + head);
        return call;
    }

    private ConfigCall creatorOf(long revision) {
        return requireNonNull(calls.get(requireNonNull(revisions.get(revision)).comment()));
    }

    private List<ConfigCall> callsOf(Kind kind, long target) {
        return calls.values().stream()
                .filter(call -> call.kind == kind && call.target == target)
                .toList();
    }

    private void require(boolean holds, String property, String otherwise) {
        if (!holds) {
            engine.violated(property, otherwise);
        }
    }
}
