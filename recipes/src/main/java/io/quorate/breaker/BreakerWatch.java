package io.quorate.breaker;

import io.quorate.BackendUnavailableException;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.Subscription;
import io.quorate.internal.EscapingLogger;
import io.quorate.internal.StripedRandom;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeKeys;
import io.quorate.recipe.SessionLoop;
import io.quorate.recipe.Timer;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.Ticker;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps the entries of all circuit breakers in memory, through one watch for the whole client. So names cost no
 * watches, and a new or idle breaker knows the shared state at its next call.
 *
 * <p>It owns the breakers' lock, which guards this class and the state of all breakers of the client.
 */
final class BreakerWatch {

    private static final Logger log = EscapingLogger.of(BreakerWatch.class);

    private static final int TICKS_PER_CLEANUP = 30;

    /** Receives the events of the watch, under the lock. */
    interface Listener {

        /** Called when the entries of one breaker have changed. */
        void onEntries(Key root);

        /** Called when the session has changed, or whether the entries are current. */
        void onConnection();

        /** Called twice a minute. */
        void onCleanup(long now);
    }

    private final RecipeContext context;
    private final Listener listener;
    private final Ticker ticker;
    private final CallbackLock lock = new CallbackLock();
    private final SessionLoop sessions;
    private final Map<Key, BreakerEntries> byRoot = new LinkedHashMap<>();

    /** Keeps the breakers from the garbage collector that own entries, which no other object would remove. */
    private final Set<StateSync> owners = new HashSet<>();

    private final EntryQuota quota = new EntryQuota();
    private final CommitQueue commits = new CommitQueue();
    private final EntryCleanup cleanup = new EntryCleanup(this);
    private final CompletableFuture<Void> firstBatch = new CompletableFuture<>();

    private @Nullable Session session;
    private @Nullable Watch watch;
    private Subscription states = () -> {};
    private Timer timer;
    private long ticks;
    private long revision;
    private boolean isCurrent;
    private boolean hasWarned;

    BreakerWatch(RecipeContext context, Listener listener) {
        this.context = context;
        this.listener = listener;
        // The breakers keep their source of time when one session follows another.
        Session open = context.openSession();
        this.ticker = open == null ? context.ticker() : open.ticker();
        this.timer = new Timer(context, lock::run);
        this.sessions = new SessionLoop(context, lock::run, this::attach, failure -> tickLater());
    }

    // ---------------------------------------------------------------- sessions

    /** Connects. Called once. */
    void start() {
        sessions.connect();
    }

    private void attach(Session next) {
        if (session != null) {
            return;
        }
        sessions.succeeded();
        use(next);
        ticks = ownShare(TICKS_PER_CLEANUP, 0);
        states = next.onState(state -> lock.run(() -> onState(next, state)));
        if (next.state().isTerminal()) {
            onState(next, next.state());
        } else {
            watchAgain(next);
            tickLater();
        }
    }

    private void onState(Session source, SessionState state) {
        if (source != session) {
            return;
        }
        if (state.isTerminal()) {
            states.close();
            if (watch != null) {
                watch.close();
            }
            use(null);
            sessions.connect();
        } else if (state == SessionState.SUSPENDED) {
            // A batch follows the reconnection, even if nothing has changed.
            isCurrent = false;
            listener.onConnection();
        }
    }

    private void use(@Nullable Session next) {
        session = next;
        watch = null;
        isCurrent = false;
        quota.forgetWindows();
        owners.clear();
        timer.cancel();
        timer = newTimer();
        listener.onConnection();
    }

    private void tickLater() {
        if (!context.isClosed()) {
            timer.set(Circuit.TICK, this::tick);
        }
    }

    private void tick() {
        tickLater();
        if (session != null && watch == null) {
            watchAgain(session);
        } else if (session == null && context.openSession() != null) {
            // Another recipe has opened a session, so there is no reason to wait for the back-off.
            sessions.connect();
        }
        if (++ticks % TICKS_PER_CLEANUP == 0) {
            listener.onCleanup(nanos());
            cleanup.begin(byRoot.keySet());
        }
    }

    // ---------------------------------------------------------------- the watch

    private void watchAgain(Session source) {
        try {
            watch = source.watch(CircuitBreaker.ROOT, Watch.Scope.SUBTREE, new WatchListener() {
                @Override
                public void onBatch(WatchBatch batch) {
                    lock.run(() -> apply(source, batch));
                    firstBatch.complete(null);
                }

                @Override
                public void onEnd(QuorateException cause) {
                    lock.run(() -> onWatchEnded(source, cause));
                }
            });
        } catch (BackendUnavailableException e) {
            onWatchEnded(source, e);
        } catch (QuorateException e) {
            // The next tick tries again. A session that has ended reports that itself.
        }
    }

    private void onWatchEnded(Session source, QuorateException cause) {
        if (source != session) {
            return;
        }
        watch = null;
        if (!hasWarned && !source.state().isTerminal()) {
            hasWarned = true;
            log.warn("The circuit breakers decide alone until they get a watch: {}", cause.getMessage());
        }
        if (isCurrent) {
            isCurrent = false;
            listener.onConnection();
        }
    }

    private void apply(Session source, WatchBatch batch) {
        if (source != session) {
            return;
        }
        Map<Key, List<WatchBatch.Change>> changes = new LinkedHashMap<>();
        if (batch.initial()) {
            byRoot.keySet().forEach(root -> changes.put(root, new ArrayList<>()));
        }
        for (WatchBatch.Change change : batch.changes()) {
            RecipeKeys.rootOf(CircuitBreaker.ROOT, change.key())
                    .ifPresent(root -> changes.computeIfAbsent(root, first -> new ArrayList<>())
                            .add(change));
        }
        revision = batch.revision();
        changes.forEach((root, own) -> apply(root, new WatchBatch(revision, batch.initial(), batch.gap(), own)));
        hasWarned = false;
        boolean wasCurrent = isCurrent;
        isCurrent = source.state() == SessionState.CONNECTED;
        if (isCurrent == wasCurrent) {
            changes.keySet().forEach(listener::onEntries);
        } else {
            listener.onConnection();
        }
    }

    private void apply(Key root, WatchBatch batch) {
        BreakerEntries entries = byRoot.computeIfAbsent(root, BreakerEntries::new);
        boolean wasUnderstood = entries.sharedState() != null;
        long now = nanos();
        entries.apply(batch, now);
        if (batch.initial()) {
            entries.backdateOverride(now, wallMillis());
        }
        SharedState shared = entries.sharedState();
        if (shared == null && wasUnderstood) {
            log.warn("The circuit breaker at {} decides alone: this version does not understand its state", root);
        }
        quota.setOpen(root, shared != null && !shared.circuitState().isClosed());
        if (batch.changes().isEmpty() || batch.changes().contains(new WatchBatch.Change.Removed(root))) {
            byRoot.remove(root);
        }
    }

    // ---------------------------------------------------------------- queries

    /** Returns the entries of a breaker as last seen. Do not keep the result after releasing the lock. */
    BreakerEntries entriesOf(Key root) {
        BreakerEntries entries = byRoot.get(root);
        return entries == null ? new BreakerEntries(root) : entries;
    }

    /** Returns the entries of a breaker, or the given empty ones if it has none. */
    BreakerEntries entriesOr(BreakerEntries none) {
        return byRoot.getOrDefault(none.root(), none);
    }

    /** Returns whether some client of the namespace may have reached its {@link EntryQuota#HEALTHY_LIMIT}. */
    boolean hasManyNames() {
        return byRoot.size() > EntryQuota.HEALTHY_LIMIT;
    }

    /** Returns whether the watch follows the backend now. */
    boolean isCurrent() {
        return isCurrent;
    }

    /** Returns the revision of the entries; 0 before the first batch. */
    long revision() {
        return revision;
    }

    CompletableFuture<Void> firstBatch() {
        return firstBatch;
    }

    @Nullable
    Session session() {
        return session;
    }

    /** Returns a timer that runs its tasks under the lock, until the session changes. */
    Timer newTimer() {
        return session == null ? new Timer(context, lock::run) : new Timer(session, lock::run);
    }

    /** Returns a number below the limit that differs between instances, and between salts. */
    long ownShare(long limit, long salt) {
        long id = session == null ? 0 : session.id().value();
        return Math.floorMod(StripedRandom.mixed(id * 0x9E3779B97F4A7C15L + salt), limit);
    }

    /** Records whether a breaker of this client owns entries. */
    void setOwner(StateSync breaker, boolean ownsEntries) {
        if (ownsEntries) {
            owners.add(breaker);
        } else {
            owners.remove(breaker);
        }
    }

    EntryQuota quota() {
        return quota;
    }

    CommitQueue commits() {
        return commits;
    }

    CallbackLock lock() {
        return lock;
    }

    RecipeContext context() {
        return context;
    }

    long nanos() {
        return ticker.nanos();
    }

    long wallMillis() {
        return ticker.wallMillis();
    }

    /** Returns the time by which calls are timed. */
    long awakeNanos() {
        return ticker.awakeNanos();
    }
}
