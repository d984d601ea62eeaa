package io.quorate.config.internal.watching;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigPublisher.Content;
import io.quorate.config.ConfigSnapshot;
import io.quorate.config.ConfigSnapshot.Origin;
import io.quorate.config.ConfigWatcher.Rejection;
import io.quorate.config.InvalidConfigException;
import io.quorate.config.internal.binding.CheckedCodec;
import io.quorate.config.internal.binding.KeyUsage;
import io.quorate.config.internal.storage.ChangeUse;
import io.quorate.config.internal.storage.InstanceEntry;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.Backoff;
import io.quorate.recipe.Failures;
import io.quorate.recipe.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides which snapshot of a configuration is current. Once the backend has answered, {@link #select} takes the first
 * of these that exists and is valid:
 *
 * <ol>
 *   <li>The canary, a revision that only chosen instances run, if this instance is one of them.
 *   <li>The published revision.
 *   <li>The snapshot that the instance runs already. If that is a canary, the snapshot before the canary.
 *   <li>The newest earlier revision, from the backend's history or from the <i>last good file</i>, which is a local
 *       copy of the last valid published revision. This also replaces a snapshot from that file, which may be outdated.
 *       The search does not pass a revision for which the codec forbids a fallback.
 * </ol>
 *
 * <p>If none of them is valid, the current snapshot stays, even if it is a canary that has ended.
 *
 * <p>Until the backend answers, {@link #selectWithoutBackend} takes the last good file, or the defaults if there is no
 * file.
 *
 * <p>If the canary or the published revision is invalid, the selector reports it as the {@link #rejection()}, and tries
 * it again with a backoff. A codec or a validator may depend on something that is unavailable for a while.
 *
 * <p>The selector also answers publishers that ask whether this instance would accept an update.
 *
 * <p>Confined to the callback executor of the watcher, except for {@link #rejection()}, {@link #whyNoSnapshot()} and
 * {@link #firstDecision()}. If the user's code throws, only the step that called it fails.
 */
final class ConfigSelector<T> {

    /** Receives the decisions. */
    interface Listener<T> {

        /** Called when a snapshot has become current. */
        void onAdopted(ConfigSnapshot<T> snapshot, Content content);

        /** Called when only the origin changes: a canary is promoted, or the backend confirms the last good file. */
        void onConfirmed(ConfigSnapshot<T> snapshot, Content content);

        /** Called with the defaults, which stand in until the first snapshot and do not become current. */
        void onDefaults(ConfigSnapshot<T> snapshot);

        /** Called once for each rejection, however often the selector tries again. */
        void onRejected(Rejection rejection);

        /** Called at the end of a step in which the snapshot or the rejection may have changed. */
        void onDecided();

        /** Reads the last good file; empty if there is none that can be used. */
        Optional<Content> readLastGoodFile();
    }

    /**
     * A state of the backend, not yet decoded.
     *
     * @param problems why the published revision cannot be read; it then has no entries
     * @param canary the canary, if it is for this instance
     * @param earlier the history before the published revision, the newest first
     * @param hasHead false if the configuration was never published, or was deleted
     */
    record Offer(
            Content published,
            List<String> problems,
            Optional<Content> canary,
            List<Earlier> earlier,
            boolean hasHead) {

        static Offer unreadable(long revision, List<String> problems, List<Earlier> earlier) {
            return new Offer(new Content(revision, ConfigEntries.EMPTY), problems, Optional.empty(), earlier, true);
        }

        Offer withoutCanary() {
            return new Offer(published, problems, Optional.empty(), earlier, hasHead);
        }
    }

    /** A revision that is read only if it is needed. */
    record Earlier(long revision, Origin origin, Supplier<CompletableFuture<Content>> reader) {}

    /** The current snapshot and the content that it was decoded from. */
    private record Current<T>(Content content, ConfigSnapshot<T> snapshot) {}

    private static final Logger log = EscapingLogger.of(ConfigSelector.class);

    private final ConfigSettings<T> settings;
    private final Executor executor;
    private final Timer nextAttempt;
    private final Listener<T> listener;
    private final Backoff attempts = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(10));
    private final CompletableFuture<Boolean> firstDecision = new CompletableFuture<>();
    private volatile @Nullable Rejection rejection;

    /** Why the defaults are not enough while nothing is published. */
    private volatile @Nullable String missing;

    /** The newest state that the watcher has seen, valid or not. */
    private @Nullable Offer newest;

    private @Nullable Current<T> current;

    /** The last state that was current and no canary. */
    private @Nullable Current<T> beforeCanary;

    /** The last revision that the codec has refused, and that no older one may replace. */
    private @Nullable Content irreplaceable;

    /** Whether an earlier revision is being read. At most one search runs at a time. */
    private boolean isSearching;

    /** Whether a search of the earlier revisions has finished since the newest state arrived. */
    private boolean hasSearched;

    ConfigSelector(ConfigSettings<T> settings, Executor executor, Timer nextAttempt, Listener<T> listener) {
        this.settings = settings;
        this.executor = executor;
        this.nextAttempt = nextAttempt;
        this.listener = listener;
    }

    /** Considers a new state of the backend. */
    void offer(Offer offer) {
        long before = newest != null
                ? newest.published().revision()
                : current == null ? 0 : current.content().revision();
        long revision = offer.published().revision();
        if (revision > 0 && revision < before) {
            log.warn(
                    "Configuration '{}' went back from revision {} to {}: it was restored from a backup, or deleted",
                    settings.name(),
                    before,
                    revision);
        }
        newest = offer;
        hasSearched = false;
        attempts.reset();
        select();
    }

    // ---- The order of the choices

    private void select() {
        Offer offer = requireNonNull(newest);
        if (!tryCanaryThenPublished(offer)) {
            returnToSnapshotBeforeCanary();
            selectAgainLater();
            if (!isSearching && needsEarlierRevision()) {
                searchEarlierRevisions(offer);
            }
        }
        reportDecision();
    }

    /** Chooses a value while the backend has not answered. The defaults never stand in for a file that is refused. */
    void selectWithoutBackend(Optional<Content> lastGoodFile) {
        lastGoodFile.ifPresentOrElse(this::tryFile, this::tryDefaults);
    }

    // ---- Choices 1 and 2: the canary and the published revision

    /** Returns whether one of the two is now current. */
    private boolean tryCanaryThenPublished(Offer offer) {
        nextAttempt.cancel();
        if (offer.canary().isEmpty()) {
            return tryPublished(offer);
        }
        return tryCanary(offer.canary().get()) || tryPublishedInsteadOfCanary(offer);
    }

    private boolean tryCanary(Content canary) {
        List<String> problems = adopt(canary, Origin.CANARY, null);
        if (!problems.isEmpty()) {
            reject(canary.revision(), Origin.CANARY, problems);
        }
        return problems.isEmpty();
    }

    /** Keeps the canary as the reported rejection, whether the published revision is valid or not. */
    private boolean tryPublishedInsteadOfCanary(Offer offer) {
        boolean isAdopted = adoptPublished(offer, rejection).isEmpty();
        if (isAdopted) {
            // The canary is still the first choice.
            selectAgainLater();
        }
        return isAdopted;
    }

    private boolean tryPublished(Offer offer) {
        List<String> problems = adoptPublished(offer, null);
        if (problems.isEmpty()) {
            return true;
        }
        if (!offer.hasHead() && offer.published().entries().isEmpty() && current == null) {
            // The instance is waiting for the first publish, which is no rejection.
            missing = "nothing is published under " + settings.keys().root() + ": " + String.join("; ", problems)
                    + "; publish a value, or give the setting a default";
        } else {
            reject(offer.published().revision(), Origin.BACKEND, problems);
        }
        return false;
    }

    /** Works as {@link #adopt} does, but also refuses a configuration that is unreadable or was deleted. */
    private List<String> adoptPublished(Offer offer, @Nullable Rejection remaining) {
        if (!offer.problems().isEmpty()) {
            return offer.problems();
        }
        // Without a head, the offer is revision 0: the keys that another tool has written, or none. That is a deletion
        // if this instance runs a published revision, or if all such keys have disappeared.
        boolean isDeleted = !offer.hasHead()
                && current != null
                && (current.content().revision() > 0
                        || (offer.published().entries().isEmpty()
                                && !current.content().entries().isEmpty()));
        return isDeleted
                ? List.of(settings.keys().root() + " was deleted; to run on defaults, restart the instance")
                : adopt(offer.published(), Origin.BACKEND, remaining);
    }

    // ---- Choice 3: the snapshot that the instance has

    /** Leaves a canary that has ended. Any other snapshot stays current. */
    private void returnToSnapshotBeforeCanary() {
        if (beforeCanary != null && current != null && current.snapshot().origin() == Origin.CANARY) {
            adopt(beforeCanary.content(), beforeCanary.snapshot().origin(), rejection);
        }
    }

    // ---- Choice 4: an earlier revision

    private boolean needsEarlierRevision() {
        if (current == null) {
            return true;
        }
        return switch (current.snapshot().origin()) {
            case BACKEND -> false;
            // The history may have a valid revision that is newer than the file.
            case LAST_GOOD_FILE -> !hasSearched;
            case CANARY, DEFAULTS -> true;
        };
    }

    /** Reads the history and the file one revision at a time, the newest first, and adopts the first valid one. */
    private void searchEarlierRevisions(Offer refused) {
        isSearching = true;
        List<Earlier> all = new ArrayList<>(refused.earlier());
        listener.readLastGoodFile()
                .ifPresent(kept ->
                        all.add(new Earlier(kept.revision(), Origin.LAST_GOOD_FILE, () -> completedFuture(kept))));
        all.sort(Comparator.comparingLong(Earlier::revision).reversed());
        tryNextEarlier(refused, refused.published(), all.iterator());
    }

    /** Continues a search. {@code last} is the revision that it has just tried, or null if that one is damaged. */
    private void tryNextEarlier(Offer refused, @Nullable Content last, Iterator<Earlier> revisions) {
        if (!revisions.hasNext() || (last != null && last.equals(irreplaceable))) {
            finishSearch();
            firstDecision.complete(false);
            return;
        }
        Earlier next = revisions.next();
        CompletableFuture<Content> read = next.reader().get();
        read.whenCompleteAsync(
                (content, failure) -> {
                    boolean isObsolete = !refused.equals(newest) || !needsEarlierRevision();
                    boolean isDamaged = failure != null && Failures.cause(failure) instanceof InvalidConfigException;
                    boolean hasReadFailed = failure != null && !isDamaged;
                    if (isObsolete || hasReadFailed) {
                        // The next selection starts a new search if it needs one.
                        isSearching = false;
                    } else if (!isDamaged
                            && adopt(content, next.origin(), rejection).isEmpty()) {
                        onEarlierAdopted(refused);
                    } else {
                        tryNextEarlier(refused, content, revisions);
                    }
                },
                executor);
    }

    private void onEarlierAdopted(Offer refused) {
        finishSearch();
        // Update the rejection: now that the instance has a snapshot, a missing configuration counts as deleted.
        if (!tryCanaryThenPublished(refused)) {
            selectAgainLater();
        }
        reportDecision();
    }

    private void finishSearch() {
        isSearching = false;
        hasSearched = true;
    }

    // ---- Without the backend: the last good file and the defaults

    private void tryFile(Content content) {
        if (newest == null) {
            List<String> reasons = adopt(content, Origin.LAST_GOOD_FILE, null);
            if (!reasons.isEmpty()) {
                reject(content.revision(), Origin.LAST_GOOD_FILE, reasons);
                nextAttempt.set(attempts.next(), () -> tryFile(content));
            }
            listener.onDecided();
        }
    }

    /** Reports a last good file that cannot be read. */
    void rejectFile(String reason) {
        reject(0, Origin.LAST_GOOD_FILE, List.of(reason));
        listener.onDecided();
    }

    private void tryDefaults() {
        if (settings.codec().hasDefaults()) {
            decodeDefaults().ifPresent(listener::onDefaults);
        }
    }

    /** Returns the defaults as a snapshot if they are complete and valid. */
    private Optional<ConfigSnapshot<T>> decodeDefaults() {
        try {
            T value = settings.codec().decode(ConfigEntries.EMPTY);
            return Optional.of(new ConfigSnapshot<>(
                    value,
                    0,
                    Origin.DEFAULTS,
                    Set.of(),
                    Set.of(),
                    Set.of(),
                    settings.clock().instant()));
        } catch (InvalidConfigException e) {
            return Optional.empty();
        }
    }

    // ---- Steps that the choices share

    /**
     * Makes a revision current. Returns the reasons if it is invalid.
     *
     * @param remaining the rejection that still holds if the revision is valid
     */
    private List<String> adopt(Content content, Origin origin, @Nullable Rejection remaining) {
        if (current != null && current.snapshot().origin() != Origin.CANARY) {
            beforeCanary = current;
        }
        if (current != null && current.content().equals(content)) {
            rejection = remaining;
            if (current.snapshot().origin() != origin) {
                current = new Current<>(
                        content,
                        copyOf(current.snapshot(), origin, current.snapshot().changedKeys()));
                listener.onConfirmed(current.snapshot(), content);
            }
            return List.of();
        }
        T value;
        KeyUsage usage = new KeyUsage();
        try {
            value = settings.codec().decode(content.entries(), usage);
        } catch (InvalidConfigException e) {
            if (usage.forbidsFallback()) {
                irreplaceable = content;
            }
            // An unknown key often explains a missing one.
            return Stream.concat(e.problems().stream(), usage.problems().stream())
                    .limit(CheckedCodec.MAX_PROBLEMS)
                    .toList();
        }
        ConfigEntries before =
                current == null ? ConfigEntries.EMPTY : current.content().entries();
        ConfigSnapshot<T> snapshot = new ConfigSnapshot<>(
                value,
                content.revision(),
                origin,
                content.entries().differenceTo(before),
                usage.unknownKeys().keySet(),
                usage.restartKeys(),
                usage.restartReasons(),
                settings.clock().instant());
        current = new Current<>(content, snapshot);
        rejection = remaining;
        listener.onAdopted(snapshot, content);
        return List.of();
    }

    private void reject(long revision, Origin origin, List<String> reasons) {
        Rejection before = rejection;
        Rejection refused =
                new Rejection(revision, origin, reasons, settings.clock().instant());
        boolean isKnown = before != null
                && before.revision() == revision
                && before.origin() == origin
                && before.reasons().equals(refused.reasons());
        if (!isKnown) {
            rejection = refused;
            listener.onRejected(refused);
        }
    }

    private void selectAgainLater() {
        nextAttempt.set(attempts.next(), this::select);
    }

    private void reportDecision() {
        listener.onDecided();
        if (current != null) {
            firstDecision.complete(true);
        }
    }

    // ---- Queries

    /** Returns why the newest state is not current; empty if it is. */
    Optional<Rejection> rejection() {
        return Optional.ofNullable(rejection);
    }

    /**
     * Returns the future that completes when the first state of the backend, or an earlier revision, is current, or
     * when none of them is valid. Any thread may call it, and complete the future to end the wait.
     */
    CompletableFuture<Boolean> firstDecision() {
        return firstDecision;
    }

    /** Names an origin in a message. */
    static String describe(Origin origin) {
        return switch (origin) {
            case BACKEND -> "the backend";
            case LAST_GOOD_FILE -> "the last good file";
            case CANARY -> "a canary";
            case DEFAULTS -> "the defaults";
        };
    }

    /** Returns why no state has become current; empty if none was offered. */
    Optional<String> whyNoSnapshot() {
        return rejection()
                .map(refused -> "revision " + refused.revision() + " from " + describe(refused.origin())
                        + " was refused: " + String.join("; ", refused.reasons()))
                .or(() -> Optional.ofNullable(missing));
    }

    /** Returns the current snapshot for a new listener, to which all keys are new. */
    Optional<ConfigSnapshot<T>> asFirstSnapshot() {
        return Optional.ofNullable(current)
                .map(adopted -> copyOf(
                        adopted.snapshot(),
                        adopted.snapshot().origin(),
                        adopted.content().entries().keys()));
    }

    /** Returns a snapshot with another origin and other changed keys. */
    static <T> ConfigSnapshot<T> copyOf(ConfigSnapshot<T> old, Origin origin, Set<String> changedKeys) {
        return new ConfigSnapshot<>(
                old.value(),
                old.revision(),
                origin,
                changedKeys,
                old.ignoredKeys(),
                old.restartKeys(),
                old.restartReasons(),
                old.loadedAt());
    }

    /**
     * Returns the answer to a publisher: whether a candidate would become current.
     *
     * @param published is present if the publisher also asks which part of the change this instance uses
     */
    String answerTo(ConfigEntries candidate, Optional<ConfigEntries> published) {
        List<String> problems = new ArrayList<>();
        ChangeUse.Decoded after = decode(candidate, problems);
        Optional<ChangeUse.Decoded> before = published.map(entries -> decode(entries, new ArrayList<>()));
        return InstanceEntry.answer(
                candidate,
                problems,
                after.usage(),
                current == null ? Set.of() : current.snapshot().ignoredKeys(),
                before.map(old -> InstanceEntry.describe(
                        ChangeUse.between(old, after), old.entries().differenceTo(candidate))),
                before.map(old -> ChangeUse.alteredRestartKeys(old, after)).orElse(Set.of()));
    }

    private ChangeUse.Decoded decode(ConfigEntries entries, List<String> problems) {
        KeyUsage usage = new KeyUsage();
        try {
            return new ChangeUse.Decoded(
                    entries, usage, Optional.of(settings.codec().decode(entries, usage)));
        } catch (InvalidConfigException e) {
            problems.addAll(e.problems());
            return new ChangeUse.Decoded(entries, usage, Optional.empty());
        }
    }
}
