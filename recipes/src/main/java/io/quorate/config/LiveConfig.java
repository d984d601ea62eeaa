package io.quorate.config;

import static io.quorate.internal.Printable.printable;

import io.quorate.QuorateException;
import io.quorate.QuorateListener;
import io.quorate.Subscription;
import io.quorate.TimeoutExceededException;
import io.quorate.internal.EscapingLogger;
import io.quorate.internal.KeySpelling;
import io.quorate.recipe.Backoff;
import io.quorate.recipe.PersistentWatch;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.SerialExecutor;
import io.quorate.recipe.Timer;
import io.quorate.spi.Session;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Watches one configuration: combines the published entries or the last good file with the override file, and makes the
 * newest valid combination current.
 *
 * <p>The event loop runs one task at a time on the client's callback executor: batches, files, timers, decoding and
 * listeners. It confines all state except the published fields. If user code throws, only the step that called it
 * fails, and the next event is processed as usual.
 */
public final class LiveConfig<T> implements ConfigWatcher<T>, PersistentWatch.Listener {

    private static final Logger log = EscapingLogger.of(LiveConfig.class);

    private final RecipeContext context;
    private final String name;
    private final ConfigKeys keys;
    private final ConfigOptions<T> options;
    private final SerialExecutor eventLoop;
    private final CheckedCodec<T> codec;
    private final ConfigView view;
    private final PersistentWatch feed;
    private final StatusEntry status;
    private final @Nullable LastGoodConfig lastGoodFile;
    private final @Nullable OverrideFile overrideFile;
    private final ConfigListeners<ConfigWatcher.Change<T>> changeListeners;
    private final ConfigListeners<ConfigWatcher.Rejection> rejectionListeners;
    private final CompletableFuture<ConfigSnapshot<T>> first = new CompletableFuture<>();
    private final Timer patience;
    private final Timer nextPoll;
    private final Timer nextAttempt;
    private final Backoff attempts = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(10));
    private volatile Subscription registration = () -> {};

    private volatile @Nullable ConfigSnapshot<T> current;
    private volatile ConfigWatcher.@Nullable Rejection rejection;
    private volatile @Nullable String waitingFor;
    private volatile boolean closed;

    /** The newest state that the watcher has seen, valid or not. */
    private @Nullable Source newest;
    /** The newest state that became current, alone or with overrides. */
    private @Nullable Source good;

    private ConfigEntries overrides = ConfigEntries.EMPTY;
    /** The entries of the current snapshot, overrides included. */
    private ConfigEntries effective = ConfigEntries.EMPTY;

    private ConfigEntries effectiveOverrides = ConfigEntries.EMPTY;
    private boolean lastGoodWasRead;

    /** Whether the last attempt to read failed. Only the first of several failures is logged. */
    private boolean unreadable;

    /**
     * A state that was read from the backend or a file.
     *
     * @param problems the reasons why it cannot be read; it then has no entries
     */
    private record Source(ConfigPublisher.Content content, ConfigSnapshot.Origin origin, List<String> problems) {
        Source(ConfigPublisher.Content content, ConfigSnapshot.Origin origin) {
            this(content, origin, List.of());
        }

        boolean hasTheContentOf(Source other) {
            return content.equals(other.content) && problems.equals(other.problems);
        }
    }

    /** A state with overrides that may become current. */
    private record Candidate(Source source, ConfigEntries overrides, ConfigEntries matched) {
        ConfigEntries entries() {
            return source.content().entries().overriddenBy(matched);
        }

        ConfigSnapshot.Origin origin() {
            return overrides.isEmpty() ? source.origin() : ConfigSnapshot.Origin.OVERRIDE_FILE;
        }
    }

    /**
     * Creates a watcher that {@link #start()} starts.
     *
     * @param watcherId distinguishes it from other watchers of the same client
     */
    public LiveConfig(RecipeContext context, String name, ConfigOptions<T> options, String watcherId) {
        this.context = context;
        this.name = name;
        this.keys = ConfigKeys.of(name);
        this.options = options;
        this.eventLoop = new SerialExecutor("configuration '" + name + "'", context.callbackExecutor());
        this.codec = new CheckedCodec<>(options);
        this.view = new ConfigView(keys.root(), options.singleEntry());
        this.feed = new PersistentWatch(context, eventLoop, keys.root(), Watch.Scope.SUBTREE, this);
        this.patience = new Timer(context, eventLoop);
        this.nextPoll = new Timer(context, eventLoop);
        this.nextAttempt = new Timer(context, eventLoop);
        this.changeListeners = new ConfigListeners<>(name);
        this.rejectionListeners = new ConfigListeners<>(name);
        this.status = new StatusEntry(keys.status(), watcherId, eventLoop);
        this.lastGoodFile = options.lastGoodFile()
                .map(path -> new LastGoodConfig(path, name))
                .orElse(null);
        this.overrideFile = options.overrideFile()
                .map(path -> new OverrideFile(path, options.singleEntry()))
                .orElse(null);
    }

    /** Starts to watch. */
    public void start() {
        registration = context.onClose(() -> {
            close();
            return CompletableFuture.completedFuture(null);
        });
        eventLoop.execute(() -> {
            feed.connect();
            if (lastGoodFile != null) {
                patience.set(options.patience(), this::useLastGoodFile);
            }
            pollOverrides();
        });
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public ConfigSnapshot<T> current() {
        ConfigSnapshot<T> snapshot = current;
        if (snapshot == null) {
            throw new IllegalStateException(printable("configuration '" + name + "' has no value yet: " + whyNotYet()
                    + "; await the first one at the start"));
        }
        return snapshot;
    }

    @Override
    public Optional<ConfigSnapshot<T>> latest() {
        return Optional.ofNullable(current);
    }

    @Override
    public CompletableFuture<ConfigSnapshot<T>> first() {
        return first.copy();
    }

    @Override
    public ConfigSnapshot<T> await(Duration atMost) throws InterruptedException {
        ConfigSnapshot<T> snapshot = current;
        if (snapshot != null) {
            return snapshot;
        }
        return context.await(
                atMost,
                first::copy,
                () -> new TimeoutExceededException("waiting for configuration '" + name + "'", atMost, whyNotYet()));
    }

    @Override
    public Subscription onChange(Consumer<ConfigWatcher.Change<T>> listener) {
        var registered = changeListeners.registration(listener);
        eventLoop.execute(() -> {
            registered.add();
            ConfigSnapshot<T> snapshot = current;
            if (snapshot != null) {
                registered.call(new ConfigWatcher.Change<>(Optional.empty(), snapshot, effective.keys()));
            }
        });
        // Removes the listener at once, so that a callback receives nothing more after it has closed the subscription.
        // The second removal is for a registration that the event loop has not run yet.
        return () -> {
            registered.remove();
            eventLoop.execute(registered::remove);
        };
    }

    @Override
    public Subscription onRejection(Consumer<ConfigWatcher.Rejection> listener) {
        var registered = rejectionListeners.registration(listener);
        registered.add();
        return registered::remove;
    }

    @Override
    public Optional<ConfigWatcher.Rejection> rejection() {
        return Optional.ofNullable(rejection);
    }

    @Override
    public boolean isConnected() {
        return feed.isConnected();
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        eventLoop.execute(() -> {
            feed.close();
            registration.close();
            patience.cancel();
            nextPoll.cancel();
            nextAttempt.cancel();
            status.close();
            first.completeExceptionally(new IllegalStateException(
                    printable("the watcher of configuration '" + name + "' is closed; create another")));
        });
    }

    @Override
    public String toString() {
        ConfigSnapshot<T> snapshot = current;
        return printable("configuration '" + name + "'"
                + (snapshot == null ? "" : " at revision " + snapshot.revision() + " from " + snapshot.origin()));
    }

    @Override
    public void onSession(Session session) {
        if (options.publishStatus()) {
            status.use(session);
        }
    }

    @Override
    public void onBatch(WatchBatch batch) {
        if (unreadable) {
            unreadable = false;
            log.info("Configuration '{}' can be read again", name);
        }
        offer(read(batch));
    }

    private Source read(WatchBatch batch) {
        try {
            return new Source(view.apply(batch), ConfigSnapshot.Origin.BACKEND);
        } catch (InvalidConfigException e) {
            ConfigPublisher.Content unread = new ConfigPublisher.Content(view.rootRevision(), ConfigEntries.EMPTY);
            return new Source(unread, ConfigSnapshot.Origin.BACKEND, e.problems());
        }
    }

    @Override
    public void onUnavailable(QuorateException cause) {
        waitingFor = "the backend cannot be used: " + cause.getMessage();
        if (!unreadable) {
            unreadable = true;
            log.warn(
                    "Configuration '{}' cannot be read. The current value stays, and the watcher keeps trying: {}",
                    name,
                    cause.getMessage());
        }
        log.debug("An attempt to read configuration '{}' failed", name, cause);
        useLastGoodFile();
    }

    @Override
    public void onClosed(QuorateException cause) {
        close();
    }

    private void useLastGoodFile() {
        if (lastGoodFile == null || lastGoodWasRead || newest != null || closed) {
            return;
        }
        lastGoodWasRead = true;
        try {
            lastGoodFile.read().ifPresent(content -> offer(new Source(content, ConfigSnapshot.Origin.LAST_GOOD_FILE)));
        } catch (IOException | RuntimeException e) {
            reject(0, ConfigSnapshot.Origin.LAST_GOOD_FILE, FileFailure.problems(e));
        }
    }

    /** Reads the override file, and again after each interval. */
    private void pollOverrides() {
        if (overrideFile == null || closed) {
            return;
        }
        // Sets the timer first, so that no failure below ends the polling.
        nextPoll.set(options.overridePollInterval(), this::pollOverrides);
        ConfigEntries before = overrides;
        try {
            overrides = overrideFile.read();
            if (!overrides.equals(before)) {
                log.info("Configuration '{}' has the overrides {} from {}", name, overrides.keys(), overrideFile);
                evaluate();
            } else {
                endRefusalOfOverrideFile();
            }
        } catch (IOException | RuntimeException e) {
            // The old overrides stay in force while an operator is editing the file.
            reject(0, ConfigSnapshot.Origin.OVERRIDE_FILE, FileFailure.problems(e));
        }
    }

    /** Called when the file can be read again and contains the same overrides as before its rejection. */
    private void endRefusalOfOverrideFile() {
        ConfigWatcher.Rejection rejected = rejection;
        if (rejected == null || rejected.origin() != ConfigSnapshot.Origin.OVERRIDE_FILE || rejected.revision() != 0) {
            return;
        }
        if (newest != null && newest.equals(good) && overrides.equals(effectiveOverrides)) {
            rejection = null;
            publishStatus();
        } else if (newest != null) {
            evaluate();
        }
    }

    /** Considers a new state. */
    private void offer(Source source) {
        Source before = newest;
        if (before != null && before.hasTheContentOf(source)) {
            newest = source;
            confirmOrigin(before, source);
            return;
        }
        // The revision is 0 after a deletion.
        long revision = source.content().revision();
        if (before != null && revision > 0 && revision < before.content().revision()) {
            log.warn(
                    "Configuration '{}' went back from revision {} to {}: the backend was restored from a backup, or"
                            + " the file is another backend's",
                    name,
                    before.content().revision(),
                    revision);
        }
        newest = source;
        attempts.reset();
        evaluate();
    }

    /**
     * Called when the backend has the same content as the last good file. The snapshot changes only its origin, so
     * listeners need no call.
     */
    private void confirmOrigin(Source before, Source now) {
        ConfigSnapshot<T> snapshot = current;
        if (!before.equals(good) || before.origin() == now.origin()) {
            return;
        }
        good = now;
        if (snapshot != null && snapshot.origin() == before.origin()) {
            current = new ConfigSnapshot<>(
                    snapshot.value(),
                    snapshot.revision(),
                    now.origin(),
                    snapshot.overriddenKeys(),
                    snapshot.loadedAt());
            publishStatus();
        }
    }

    /** Makes the newest state with the overrides current, or reports why it is invalid. */
    private void evaluate() {
        if (closed) {
            return;
        }
        Source source = newest != null
                ? newest
                : new Source(new ConfigPublisher.Content(0, ConfigEntries.EMPTY), ConfigSnapshot.Origin.BACKEND);
        if (newest == null && overrides.isEmpty()) {
            return;
        }
        nextAttempt.cancel();
        Candidate wanted = candidate(source, overrides);
        List<String> reasons = adopt(wanted);
        if (reasons.isEmpty()) {
            return;
        }
        if (newest == null || (isNothing(wanted) && current == null)) {
            waitingFor = "nothing is published under " + keys.root() + ": " + String.join("; ", reasons);
        } else {
            reject(source.content().revision(), wanted.origin(), reasons);
        }
        if (current == null || !overrides.equals(effectiveOverrides)) {
            adoptNextBest();
        }
        publishStatus();
        // A codec or a validator may depend on something that is unavailable for a while.
        nextAttempt.set(attempts.next(), this::evaluate);
    }

    /** Makes an older state current that is valid with the present override file, if there is one. */
    private void adoptNextBest() {
        ConfigWatcher.Rejection rejected = rejection;
        List<Candidate> others = new ArrayList<>();
        if (good != null) {
            others.add(candidate(good, overrides));
        }
        if (current == null && newest != null && !overrides.isEmpty()) {
            others.add(candidate(newest, ConfigEntries.EMPTY));
        }
        for (Candidate other : others) {
            if (adopt(other).isEmpty()) {
                rejection = rejected;
                return;
            }
        }
    }

    private Candidate candidate(Source source, ConfigEntries overriding) {
        KeySpelling spelling = options.codec() instanceof KeySpelling known ? known : KeySpelling.EXACT;
        return new Candidate(
                source,
                overriding,
                OverrideFile.matching(overriding, source.content().entries(), spelling));
    }

    /** Makes a candidate current. Returns the reasons if it is invalid. */
    private List<String> adopt(Candidate candidate) {
        if (!candidate.source().problems().isEmpty()) {
            return candidate.source().problems();
        }
        ConfigEntries entries = candidate.entries();
        if (entries.isEmpty() && !effective.isEmpty()) {
            return List.of(
                    "everything under " + keys.root() + " was deleted; to run on defaults, restart the instance");
        }
        T value;
        try {
            value = codec.decode(entries);
        } catch (InvalidConfigException e) {
            return e.problems();
        }
        ConfigSnapshot<T> before = current;
        ConfigSnapshot<T> after = new ConfigSnapshot<>(
                value,
                candidate.source().content().revision(),
                candidate.origin(),
                candidate.matched().keys(),
                now());
        Set<String> changed = before == null ? entries.keys() : entries.differenceTo(effective);
        effective = entries;
        effectiveOverrides = candidate.overrides();
        good = candidate.source();
        current = after;
        rejection = null;
        waitingFor = null;
        keep(candidate);
        announce(new ConfigWatcher.Change<>(Optional.ofNullable(before), after, changed));
        return List.of();
    }

    private boolean isNothing(Candidate candidate) {
        return candidate.entries().isEmpty() && candidate.source().problems().isEmpty();
    }

    /** Returns the time for display. If the user's clock throws, a valid configuration still becomes current. */
    private Instant now() {
        try {
            return options.clock().instant();
        } catch (Throwable e) {
            log.error("The clock of configuration '{}' threw", name, e);
            return Instant.EPOCH;
        }
    }

    /** Writes the last good file, if the state comes from the backend and is valid without overrides. */
    private void keep(Candidate candidate) {
        ConfigPublisher.Content content = candidate.source().content();
        if (lastGoodFile == null
                || candidate.source().origin() != ConfigSnapshot.Origin.BACKEND
                || content.entries().isEmpty()) {
            return;
        }
        try {
            if (!candidate.overrides().isEmpty()) {
                codec.decode(content.entries());
            }
            lastGoodFile.write(content);
        } catch (InvalidConfigException e) {
            log.debug("Configuration '{}' is valid only with its overrides, and is not kept", name, e);
        } catch (IOException | RuntimeException e) {
            log.error(
                    "The last good snapshot of configuration '{}' was not written; a start without the backend would"
                            + " use an older one",
                    name,
                    e);
        }
    }

    private void announce(ConfigWatcher.Change<T> change) {
        ConfigSnapshot<T> after = change.after();
        log.info("Configuration '{}' runs revision {} from {}", name, after.revision(), after.origin());
        first.complete(after);
        changeListeners.callAll(change);
        context.emit(new ConfigEvent.Adopted(QuorateListener.Event.familyOf(name), after.revision(), after.origin()));
        publishStatus();
    }

    private void reject(long revision, ConfigSnapshot.Origin origin, List<String> reasons) {
        ConfigWatcher.Rejection before = rejection;
        ConfigWatcher.Rejection refused = new ConfigWatcher.Rejection(revision, origin, reasons, now());
        if (before != null
                && before.revision() == revision
                && before.origin() == origin
                && before.reasons().equals(refused.reasons())) {
            return;
        }
        rejection = refused;
        ConfigSnapshot<T> kept = current;
        long keptRevision = kept == null ? -1 : kept.revision();
        String reason = String.join("; ", refused.reasons());
        log.error("Configuration '{}': revision {} from {} was refused: {}", name, revision, origin, reason);
        rejectionListeners.callAll(refused);
        context.emit(new ConfigEvent.Rejected(QuorateListener.Event.familyOf(name), revision, keptRevision, reason));
        publishStatus();
    }

    private void publishStatus() {
        if (!options.publishStatus()) {
            return;
        }
        ConfigSnapshot<T> snapshot = current;
        ConfigWatcher.Rejection refused = rejection;
        status.publish(
                context.ownerName(),
                snapshot == null ? -1 : snapshot.revision(),
                snapshot == null ? null : snapshot.origin(),
                refused == null
                        ? null
                        : new ConfigPublisher.Status.Refusal(refused.revision(), String.join("; ", refused.reasons())));
    }

    private String whyNotYet() {
        ConfigWatcher.Rejection refused = rejection;
        String waiting = waitingFor;
        if (closed) {
            return "its watcher is closed";
        }
        if (refused != null) {
            return "revision " + refused.revision() + " from " + refused.origin() + " was refused: "
                    + String.join("; ", refused.reasons());
        }
        return waiting != null ? waiting : "the backend has not answered yet";
    }
}
