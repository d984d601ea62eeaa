package io.quorate.config;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.quorate.Bytes;
import io.quorate.QuorateListener;
import io.quorate.Subscription;
import io.quorate.config.ConfigSnapshot.Origin;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.AbstractWatcher;
import io.quorate.recipe.Listeners;
import io.quorate.recipe.PersistentWatch;
import io.quorate.recipe.RecipeHost;
import io.quorate.recipe.Timer;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Watches one configuration: passes the published entries, the last good file and the override file to a
 * {@link ConfigSelector}, and reports its decisions to the user and to the publisher.
 *
 * <p>The serial executor applies the batches and writes the status. The selector, the files and the timers are confined
 * to {@link #callbacks()}, because they run the user's code or may block. A slow listener therefore delays the next
 * snapshot of this watcher only, and the states that are published meanwhile become one.
 */
final class LiveConfig<T> extends AbstractWatcher<ConfigSnapshot<T>> implements ConfigWatcher<T> {

    private static final Logger log = EscapingLogger.of(LiveConfig.class);

    private final ConfigSettings<T> settings;
    private final ConfigView view;
    private final StatusEntry status;
    private final ConfigSelector<T> selector;
    private final CandidateChecker checker;
    private final PersistentWatch candidates;
    private final @Nullable LastGoodConfig lastGoodFile;
    private final Listeners<ConfigSource> published = new Listeners<>(toString(), this::runUnlessClosed);
    private final Listeners<ConfigSnapshot<T>> snapshots = newListeners();
    private final Listeners<Rejection> rejections = newListeners();
    private final Timer fallback = new Timer(context(), this::runUnlessClosed);
    private final Timer nextPoll = new Timer(context(), this::runUnlessClosed);
    private final Timer nextAttempt = new Timer(context(), this::runUnlessClosed);

    private boolean lastGoodWasRead;

    /** The state of the instances that have no canary. */
    private volatile ConfigSource withoutCanary = ConfigSource.NONE;

    /** Numbers the watchers of one client, so that each has a status entry of its own. */
    private static final class WatcherIds {
        private final AtomicInteger last = new AtomicInteger();
    }

    private LiveConfig(RecipeHost host, ConfigSettings<T> settings) {
        super(host, "configuration", settings.name(), settings.keys().root());
        int id = context()
                .shared(WatcherIds.class, client -> new WatcherIds())
                .last
                .incrementAndGet();
        this.settings = settings;
        this.view = new ConfigView(settings.keys().root(), settings.singleEntry());
        this.status = new StatusEntry(settings.keys().status(), Integer.toString(id), serialExecutor());
        this.selector = new ConfigSelector<>(settings, nextAttempt, new Decisions());
        this.checker =
                new CandidateChecker(settings, status, selector::answerTo, serialExecutor(), this::runUnlessClosed);
        this.candidates = new PersistentWatch(
                context(), serialExecutor(), settings.keys().candidates(), Watch.Scope.SUBTREE, checker);
        this.lastGoodFile = settings.lastGoodFile()
                .map(path -> new LastGoodConfig(path, name()))
                .orElse(null);
    }

    static <T> ConfigWatcher<T> start(RecipeHost host, ConfigSettings<T> settings) {
        LiveConfig<T> watcher = new LiveConfig<>(host, settings);
        watcher.begin();
        return watcher;
    }

    @Override
    public Optional<ConfigSnapshot<T>> latest() {
        return Optional.ofNullable(latestOrNull());
    }

    @Override
    public Optional<Rejection> rejection() {
        return selector.rejection();
    }

    @Override
    public Subscription onChange(Consumer<? super Change<ConfigSnapshot<T>>> listener) {
        requireNonNull(listener, "listener");
        ensureOpen();
        AtomicReference<@Nullable ConfigSnapshot<T>> last = new AtomicReference<>();
        Consumer<ConfigSnapshot<T>> receiver =
                after -> listener.accept(new Change<>(requireNonNullElse(last.getAndSet(after), after), after));
        // Registers between two decisions of the selector, so that the listener skips no snapshot and no changed key.
        CompletableFuture<Subscription> registration = CompletableFuture.supplyAsync(
                () -> selector.asFirstSnapshot()
                        .map(first -> snapshots.add(receiver, first))
                        .orElseGet(() -> snapshots.add(receiver)),
                callbacks());
        return () -> {
            registration.thenAccept(Subscription::close);
        };
    }

    @Override
    public Subscription onRejection(Consumer<? super Rejection> listener) {
        requireNonNull(listener, "listener");
        ensureOpen();
        return rejections.add(listener);
    }

    @Override
    protected String whyNoState() {
        return selector.whyNoSnapshot().orElseGet(super::whyNoState);
    }

    @Override
    protected void onStart() {
        published.add(selector::offer);
        runUnlessClosed(() -> {
            if (lastGoodFile != null) {
                fallback.set(settings.fallbackDelay(), this::useLastGoodFile);
            }
            settings.overrideFile().ifPresent(path -> poll(new OverrideFile(path, settings.singleEntry())));
        });
        if (settings.publishStatus()) {
            // Before the first snapshot, so that publishers ask this instance from then on.
            status.publish(
                    StatusEntry.format(context().sessionOptions().ownerName(), Optional.empty(), Optional.empty()));
            candidates.connect();
        }
        super.onStart();
    }

    @Override
    protected CompletableFuture<?> onClose() {
        callbacks().execute(() -> List.of(fallback, nextPoll, nextAttempt).forEach(Timer::cancel));
        candidates.close();
        checker.close();
        status.close();
        return super.onClose();
    }

    @Override
    protected void onSession(Session session) {
        status.use(session);
    }

    @Override
    protected @Nullable ConfigSnapshot<T> apply(WatchBatch batch) {
        published.setState(read(batch));
        return null;
    }

    @Override
    protected void onUnavailable() {
        runUnlessClosed(this::useLastGoodFile);
    }

    private void runUnlessClosed(Runnable task) {
        callbacks().execute(() -> {
            if (!isClosed()) {
                task.run();
            }
        });
    }

    private ConfigSource read(WatchBatch batch) {
        try {
            ConfigPublisher.Content content = view.apply(batch);
            ConfigSource forAll = new ConfigSource(content, Origin.BACKEND, List.of(), view.mayBeEmpty());
            withoutCanary = forAll;
            return view.canary()
                    .filter(canary -> canary.instances()
                            .contains(printable(context().sessionOptions().ownerName())))
                    .map(canary -> new ConfigSource(canary.content(), Origin.CANARY, List.of(), true))
                    .orElse(forAll);
        } catch (InvalidConfigException e) {
            ConfigPublisher.Content unread = new ConfigPublisher.Content(view.rootRevision(), ConfigEntries.EMPTY);
            withoutCanary = new ConfigSource(unread, Origin.BACKEND, e.problems(), false);
            return withoutCanary;
        }
    }

    private void useLastGoodFile() {
        if (lastGoodFile == null || lastGoodWasRead || published.state() != null) {
            return;
        }
        lastGoodWasRead = true;
        try {
            lastGoodFile.read().ifPresent(content -> selector.offer(new ConfigSource(content, Origin.LAST_GOOD_FILE)));
        } catch (IOException | RuntimeException e) {
            selector.rejectFile(Origin.LAST_GOOD_FILE, FileFailure.problems(e));
        }
    }

    /** Returns the published state, the history and the last good file, the newest first. */
    private List<ConfigSource> earlierStates(ConfigSource forAll, List<ConfigPublisher.Content> history) {
        List<ConfigSource> states = new ArrayList<>();
        history.forEach(content -> states.add(new ConfigSource(content, Origin.HISTORY)));
        try {
            Optional<ConfigPublisher.Content> kept = lastGoodFile == null ? Optional.empty() : lastGoodFile.read();
            kept.filter(content -> !history.contains(content)).ifPresent(content -> {
                long newer = history.stream()
                        .takeWhile(other -> other.revision() > content.revision())
                        .count();
                states.add((int) newer, new ConfigSource(content, Origin.LAST_GOOD_FILE));
            });
        } catch (IOException | RuntimeException e) {
            log.warn("Configuration '{}' cannot use its last good file: {}", name(), FileFailure.problems(e));
        }
        states.add(0, forAll);
        return states;
    }

    /** Writes the last good file, if the state comes from the backend and is valid without overrides. */
    private void writeLastGoodFile(ConfigSource source, boolean isOverridden) {
        if (lastGoodFile == null
                || (source.origin() != Origin.BACKEND && source.origin() != Origin.HISTORY)
                || (source.entries().isEmpty() && !source.mayBeEmpty())) {
            return;
        }
        try {
            if (isOverridden) {
                settings.codec().decode(source.entries());
            }
            lastGoodFile.write(source.content());
        } catch (InvalidConfigException e) {
            log.debug("Configuration '{}' is valid only with its overrides, and is not kept", name(), e);
        } catch (IOException | RuntimeException e) {
            log.error(
                    "The last good snapshot of configuration '{}' was not written; a start without the backend would"
                            + " use an older one",
                    name(),
                    e);
        }
    }

    /** Reads the override file, and again after each interval. */
    private void poll(OverrideFile file) {
        // Sets the timer first, so that no failure below ends the polling.
        nextPoll.set(settings.overridePollInterval(), () -> poll(file));
        try {
            selector.override(file.read());
        } catch (IOException | RuntimeException e) {
            // The old overrides stay in force while an operator is editing the file.
            selector.rejectFile(Origin.OVERRIDE_FILE, FileFailure.problems(e));
        }
    }

    /** Reports the decisions of the selector. */
    private final class Decisions implements ConfigSelector.Listener<T> {
        @Override
        public void onAdopted(ConfigSnapshot<T> snapshot, ConfigSource source) {
            publish(snapshot);
            writeLastGoodFile(source, snapshot.origin() == Origin.OVERRIDE_FILE);
            log.info("Configuration '{}' runs revision {} from {}", name(), snapshot.revision(), snapshot.origin());
            if (!snapshot.ignoredKeys().isEmpty()) {
                log.warn("Configuration '{}' ignores keys that it does not know: {}", name(), snapshot.ignoredKeys());
            }
            snapshots.notify(snapshot);
            context().emit(new ConfigEvent.Adopted(family(), snapshot.revision(), snapshot.origin()));
        }

        @Override
        public void onConfirmed(ConfigSnapshot<T> snapshot) {
            publish(snapshot);
        }

        @Override
        public void onRejected(Rejection rejection) {
            long revision = rejection.revision();
            long kept = latest().map(ConfigSnapshot::revision).orElse(-1L);
            String reason = String.join("; ", rejection.reasons());
            log.error(
                    "Configuration '{}': revision {} from {} was refused: {}",
                    name(),
                    revision,
                    rejection.origin(),
                    reason);
            rejections.notify(rejection);
            context().emit(new ConfigEvent.Rejected(family(), revision, kept, reason));
        }

        @Override
        public void onDecided() {
            if (settings.publishStatus()) {
                Bytes value = StatusEntry.format(context().sessionOptions().ownerName(), latest(), rejection());
                // After the listeners, so that the status does not show a revision on which a listener hangs.
                callbacks().execute(() -> serialExecutor().execute(() -> status.publish(value)));
            }
        }

        @Override
        public CompletableFuture<List<ConfigSource>> readEarlierStates() {
            ConfigSource forAll = withoutCanary;
            CompletableFuture<List<ConfigSource>> states = new CompletableFuture<>();
            context()
                    .call(this::readHistory)
                    .whenCompleteAsync(
                            (history, failure) -> runUnlessClosed(() -> {
                                if (failure == null) {
                                    states.complete(earlierStates(forAll, history));
                                } else {
                                    log.debug("Configuration '{}' cannot read its history", name(), failure);
                                    states.completeExceptionally(failure);
                                }
                            }),
                            serialExecutor());
            return states;
        }

        /** Reads the root last. The watch reports each publish before that reply, so the history has no later state. */
        private CompletableFuture<List<ConfigPublisher.Content>> readHistory(Session session) {
            return new ConfigHistory(session, name(), settings.keys())
                    .contents()
                    .thenCompose(history ->
                            session.get(settings.keys().root(), Read.LATEST).thenApply(root -> history));
        }

        private String family() {
            return QuorateListener.Event.familyOf(name());
        }
    }
}
