package io.quorate.config;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.quorate.Bytes;
import io.quorate.config.ConfigSnapshot.Origin;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.Backoff;
import io.quorate.recipe.Timer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides which snapshot of a configuration is current: the newest state with the operator's overrides, if it is valid.
 * Otherwise the snapshot stays. If there is none to keep, the newest valid one of the earlier states becomes current.
 *
 * <p>Confined to the callback executor of the watcher, except for {@link #rejection()} and {@link #whyNoSnapshot()}. If
 * the user's code throws, only the step that called it fails.
 */
final class ConfigSelector<T> {

    /** Receives the decisions. */
    interface Listener<T> {
        /** Called when a snapshot has become current. */
        void onAdopted(ConfigSnapshot<T> snapshot, ConfigSource source);

        /** Called when the backend turns out to have the content of the last good file. Only the origin changes. */
        void onConfirmed(ConfigSnapshot<T> snapshot);

        /** Called once for each rejection, however often the selector tries again. */
        void onRejected(ConfigWatcher.Rejection rejection);

        /** Called at the end of a step in which the snapshot or the rejection may have changed. */
        void onDecided();

        /** Asks for the earlier states, the newest first. The future completes on the executor of the selector. */
        CompletableFuture<List<ConfigSource>> readEarlierStates();
    }

    /**
     * A state with overrides that may become current.
     *
     * @param matched the overrides, with their keys spelled as in the state
     */
    private record Proposal(ConfigSource source, ConfigEntries overrides, ConfigEntries matched) {
        ConfigEntries entries() {
            return source.entries().overriddenBy(matched);
        }

        Origin origin() {
            return overrides.isEmpty() ? source.origin() : Origin.OVERRIDE_FILE;
        }

        boolean isEmpty() {
            return entries().isEmpty() && source.problems().isEmpty();
        }
    }

    /** The current snapshot and the proposal that it was decoded from. */
    private record Current<T>(Proposal proposal, ConfigSnapshot<T> snapshot) {}

    private static final Logger log = EscapingLogger.of(ConfigSelector.class);

    private final ConfigSettings<T> settings;
    private final Timer nextAttempt;
    private final Listener<T> listener;
    private final Backoff attempts = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(10));

    private volatile ConfigWatcher.@Nullable Rejection rejection;
    /** Why the defaults are not enough while nothing is published. */
    private volatile @Nullable String missing;

    /** The newest state that the watcher has seen, valid or not. */
    private @Nullable ConfigSource newest;

    private ConfigEntries overrides = ConfigEntries.EMPTY;
    private @Nullable Current<T> current;

    private boolean isReadingEarlierStates;

    /** Whether the earlier states were tried since the newest one arrived. */
    private boolean wereEarlierStatesTried;

    ConfigSelector(ConfigSettings<T> settings, Timer nextAttempt, Listener<T> listener) {
        this.settings = settings;
        this.nextAttempt = nextAttempt;
        this.listener = listener;
    }

    /** Returns why the newest state is not current; empty if it is. */
    Optional<ConfigWatcher.Rejection> rejection() {
        return Optional.ofNullable(rejection);
    }

    /** Returns why no state has become current; empty if none was offered. */
    Optional<String> whyNoSnapshot() {
        return rejection()
                .map(refused -> "revision " + refused.revision() + " from " + refused.origin() + " was refused: "
                        + String.join("; ", refused.reasons()))
                .or(() -> Optional.ofNullable(missing));
    }

    /** Returns the current snapshot for a new listener, to which all keys are new. */
    Optional<ConfigSnapshot<T>> asFirstSnapshot() {
        return Optional.ofNullable(current)
                .map(adopted -> adopted.snapshot()
                        .withChangedKeys(adopted.proposal().entries().keys()));
    }

    /** Considers a new state. */
    void offer(ConfigSource source) {
        ConfigSource before = newest;
        newest = source;
        if (before != null && before.hasTheContentOf(source)) {
            confirmOrigin(before, source);
            return;
        }
        wereEarlierStatesTried = false;
        if (current != null && current.proposal().source().hasTheContentOf(source) && areOverridesCurrent()) {
            // A canary that this instance has refused was withdrawn, for example.
            nextAttempt.cancel();
            rejection = null;
            confirmOrigin(current.proposal().source(), source);
            listener.onDecided();
            return;
        }
        // The revision is 0 after a deletion.
        if (before != null
                && before.origin() != Origin.CANARY
                && source.revision() > 0
                && source.revision() < before.revision()) {
            log.warn(
                    "Configuration '{}' went back from revision {} to {}: the backend was restored from a backup, or"
                            + " the file is another backend's",
                    settings.name(),
                    before.revision(),
                    source.revision());
        }
        attempts.reset();
        evaluate();
    }

    /** Considers the content of the override file. */
    void override(ConfigEntries read) {
        if (!read.equals(overrides)) {
            overrides = read;
            log.info(
                    "Configuration '{}' has the overrides {} from {}",
                    settings.name(),
                    read.keys(),
                    settings.overrideFile().orElseThrow());
            evaluate();
        } else if (newest != null && wasOverrideFileUnreadable()) {
            if (current != null && current.proposal().source().equals(newest) && areOverridesCurrent()) {
                rejection = null;
                listener.onDecided();
            } else {
                evaluate();
            }
        }
    }

    /** Reports a file that cannot be read. */
    void rejectFile(Origin file, List<String> reasons) {
        reject(0, file, reasons);
        listener.onDecided();
    }

    private boolean wasOverrideFileUnreadable() {
        ConfigWatcher.Rejection rejected = rejection;
        return rejected != null && rejected.origin() == Origin.OVERRIDE_FILE && rejected.revision() == 0;
    }

    private boolean areOverridesCurrent() {
        return current != null && overrides.equals(current.proposal().overrides());
    }

    private void confirmOrigin(ConfigSource before, ConfigSource now) {
        if (current == null || !before.equals(current.proposal().source()) || before.origin() == now.origin()) {
            return;
        }
        Proposal confirmed = proposal(now, current.proposal().overrides());
        ConfigSnapshot<T> snapshot = current.snapshot().withOrigin(confirmed.origin());
        current = new Current<>(confirmed, snapshot);
        listener.onConfirmed(snapshot);
        listener.onDecided();
    }

    /** Makes the newest state with the overrides current, or reports why it is invalid. */
    private void evaluate() {
        if (newest == null && overrides.isEmpty()) {
            return;
        }
        nextAttempt.cancel();
        Proposal wanted = proposal(requireNonNullElse(newest, ConfigSource.NONE), overrides);
        List<String> reasons = adopt(wanted, null);
        if (!reasons.isEmpty()) {
            if (newest == null || (wanted.isEmpty() && current == null)) {
                missing = "nothing is published under " + settings.keys().root() + ": " + String.join("; ", reasons);
            } else {
                reject(wanted.source().revision(), wanted.origin(), reasons);
            }
            adoptNextBest();
            // A codec or a validator may depend on something that is unavailable for a while.
            nextAttempt.set(attempts.next(), this::evaluate);
            readEarlierStates();
        }
        listener.onDecided();
    }

    /** Tries the current state with new overrides, or at the start the newest state without any. */
    private void adoptNextBest() {
        if (current != null && !areOverridesCurrent()) {
            adopt(proposal(current.proposal().source(), overrides), rejection);
        } else if (current == null && newest != null && !overrides.isEmpty()) {
            adopt(proposal(newest, ConfigEntries.EMPTY), rejection);
        }
    }

    /** Returns whether the backend's state is refused, and the snapshot is missing, from a file or an ended canary. */
    private boolean needsEarlierState() {
        if (newest == null || newest.origin() == Origin.LAST_GOOD_FILE) {
            return false;
        }
        if (current == null) {
            return true;
        }
        ConfigSource running = current.proposal().source();
        boolean mayStay = running.origin() == Origin.BACKEND
                || running.origin() == Origin.HISTORY
                || (running.origin() == Origin.LAST_GOOD_FILE && wereEarlierStatesTried);
        return !mayStay && !running.equals(newest);
    }

    /** If the read fails, the next attempt repeats it. */
    private void readEarlierStates() {
        if (isReadingEarlierStates || !needsEarlierState()) {
            return;
        }
        isReadingEarlierStates = true;
        ConfigSource refused = requireNonNull(newest);
        listener.readEarlierStates().whenComplete((states, failure) -> {
            isReadingEarlierStates = false;
            if (!refused.equals(newest)) {
                readEarlierStates();
            } else if (failure == null && needsEarlierState()) {
                wereEarlierStatesTried = true;
                adoptFirstValid(states, refused);
            }
        });
    }

    private void adoptFirstValid(List<ConfigSource> states, ConfigSource refused) {
        for (ConfigSource state : states) {
            if (current != null && current.proposal().source().hasTheContentOf(state)) {
                return;
            }
            if (!state.hasTheContentOf(refused) && adoptWithOrWithoutOverrides(state)) {
                // Reports the rejection, also if nothing is published any more.
                evaluate();
                return;
            }
        }
    }

    private boolean adoptWithOrWithoutOverrides(ConfigSource state) {
        return adopt(proposal(state, overrides), rejection).isEmpty()
                || (!overrides.isEmpty()
                        && adopt(proposal(state, ConfigEntries.EMPTY), rejection)
                                .isEmpty());
    }

    /** Returns the answer to a publisher: whether a candidate would become current, with the overrides in force. */
    Bytes answerTo(ConfigEntries candidate) {
        ConfigSource source = new ConfigSource(new ConfigPublisher.Content(0, candidate), Origin.BACKEND);
        Proposal proposal = proposal(
                source, current == null ? overrides : current.proposal().overrides());
        KeyUsage usage = new KeyUsage();
        List<String> problems = List.of();
        try {
            settings.codec().decode(proposal.entries(), usage);
        } catch (InvalidConfigException e) {
            problems = e.problems();
        }
        // The codec has not seen the candidate's values of these keys.
        usage.forgetPlain(proposal.matched().keys());
        return AnswerEntry.format(
                candidate,
                problems,
                usage,
                current == null ? Set.of() : current.snapshot().ignoredKeys());
    }

    private Proposal proposal(ConfigSource source, ConfigEntries overriding) {
        return new Proposal(source, overriding, OverrideFile.matching(overriding, source.entries(), settings.codec()));
    }

    /**
     * Makes a proposal current. Returns the reasons if it is invalid.
     *
     * @param remaining the rejection that still holds if the proposal is valid
     */
    private List<String> adopt(Proposal proposal, ConfigWatcher.@Nullable Rejection remaining) {
        if (!proposal.source().problems().isEmpty()) {
            return proposal.source().problems();
        }
        ConfigEntries entries = proposal.entries();
        ConfigEntries before =
                current == null ? ConfigEntries.EMPTY : current.proposal().entries();
        boolean leavesCanary = current != null && current.proposal().source().origin() == Origin.CANARY;
        if (entries.isEmpty()
                && !before.isEmpty()
                && !leavesCanary
                && !proposal.source().mayBeEmpty()) {
            return List.of("everything under " + settings.keys().root()
                    + " was deleted; to run on defaults, restart the instance");
        }
        T value;
        KeyUsage usage = new KeyUsage();
        try {
            value = settings.codec().decode(entries, usage);
        } catch (InvalidConfigException e) {
            // An unknown key often explains a missing one.
            return Stream.concat(e.problems().stream(), usage.problems(key -> true).stream())
                    .toList();
        }
        // No publisher checks the override file for typos.
        List<String> mistyped = usage.problems(
                key -> proposal.matched().keys().contains(settings.singleEntry() ? ConfigEntries.DOCUMENT : key));
        if (!mistyped.isEmpty()) {
            return mistyped;
        }
        ConfigSnapshot<T> snapshot = new ConfigSnapshot<>(
                value,
                proposal.source().revision(),
                proposal.origin(),
                entries.differenceTo(before),
                proposal.matched().keys(),
                usage.unknownKeys().keySet(),
                now());
        current = new Current<>(proposal, snapshot);
        rejection = remaining;
        listener.onAdopted(snapshot, proposal.source());
        return List.of();
    }

    private void reject(long revision, Origin origin, List<String> reasons) {
        ConfigWatcher.Rejection before = rejection;
        ConfigWatcher.Rejection refused = new ConfigWatcher.Rejection(revision, origin, reasons, now());
        boolean isKnown = before != null
                && before.revision() == revision
                && before.origin() == origin
                && before.reasons().equals(refused.reasons());
        if (!isKnown) {
            rejection = refused;
            listener.onRejected(refused);
        }
    }

    /** Returns the time for display. If the user's clock throws, a valid configuration still becomes current. */
    private Instant now() {
        try {
            return settings.clock().instant();
        } catch (Throwable e) {
            log.error("The clock of configuration '{}' threw", settings.name(), e);
            return Instant.EPOCH;
        }
    }
}
