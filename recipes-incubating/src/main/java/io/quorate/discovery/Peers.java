package io.quorate.discovery;

import io.quorate.discovery.ServiceSnapshot.Instance;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.Timer;
import io.quorate.recipe.UserCode;
import io.quorate.spi.Ticker;
import io.quorate.spi.kit.BackendText;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.PortUnreachableException;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides which instances of a service a {@link LocalBalancer} may call. An instance is <i>ejected</i> for a while
 * after failures. It is <i>missing</i> if its registration vanished without a close; missing instances are still called
 * if they are the majority, because they may only be cut off from the backend. Before it closes, an instance marks
 * itself as <i>draining</i>, and gets no new calls.
 *
 * <p>A call reads the selection from a volatile field. A lock guards everything else, which changes only with the
 * registrations and when instances fail.
 */
final class Peers {

    /** Instances that vanish within this time count as having vanished together. */
    static final Duration TOGETHER = Duration.ofMinutes(1);

    /**
     * For how long an instance without a registration is kept. Its answers alone do not extend that time, because
     * another service may have its address by now.
     */
    static final Duration KEPT = Duration.ofMinutes(10);

    private static final Logger log = BackendText.logger(Peers.class);

    /** How far to look for the reason of a failure. A chain of causes may be a circle. */
    private static final int DEEPEST_CAUSE = 10;

    private final String what;
    private final BalancerSettings settings;
    private final Consumer<ServiceSnapshot> lastGood;
    private final Ticker ticker;
    private final Timer timer;
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<Endpoint, Peer> all = new LinkedHashMap<>();

    /** Whether calls go to instances without a registration, because more than half are missing. */
    private boolean keepsMissing;

    /** The latest registrations, until they are passed on as the last good ones. */
    private @Nullable ServiceSnapshot unreported;

    private boolean closed;
    private volatile Selection selection = Selection.NONE;

    /**
     * Creates an empty set of instances.
     *
     * @param lastGood receives the registrations unless missing instances are still called; must not block
     */
    Peers(RecipeContext context, String what, BalancerSettings settings, Consumer<ServiceSnapshot> lastGood) {
        this.lastGood = lastGood;
        this.what = what;
        this.settings = settings;
        this.ticker = context.ticker();
        this.timer = new Timer(context, this::locked);
    }

    private void locked(Runnable task) {
        lock.lock();
        try {
            if (!closed) {
                task.run();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Returns the instances that share the calls at the moment. */
    Selection selection() {
        return selection;
    }

    /** Returns all instances that this client knows. */
    List<ServiceBalancer.View> view() {
        lock.lock();
        try {
            return listed().map(Peer::view).toList();
        } finally {
            lock.unlock();
        }
    }

    /** Ends all timers. No call can begin from now on. */
    void close() {
        locked(() -> {
            closed = true;
            selection = Selection.NONE;
            timer.cancel();
        });
    }

    // ---- registrations

    /**
     * Adopts the latest registrations.
     *
     * @param afterClose whether an instance was closed since the previous snapshot. The instances that disappear now
     *     are then not kept, because any of them may be that one
     */
    void follow(ServiceSnapshot snapshot, boolean afterClose) {
        Map<Endpoint, Instance> registered = new LinkedHashMap<>();
        // An instance that has restarted may be registered twice for a while. The later registration counts.
        snapshot.instances().forEach(instance -> registered.put(instance.endpoint(), instance));
        locked(() -> {
            long now = ticker.nanos();
            registered.forEach((endpoint, instance) -> {
                Peer known = all.get(endpoint);
                Peer peer = known == null ? new Peer(instance) : known.registered(instance, afterClose);
                all.put(endpoint, peer);
                if (snapshot.origin() == ServiceSnapshot.Origin.BACKEND) {
                    peer.confirmed();
                }
            });
            List<Peer> gone = all.values().stream()
                    .filter(peer -> !peer.isMissing() && !registered.containsKey(peer.endpoint()))
                    .toList();
            for (Peer peer : gone) {
                // An address that only an old file has may belong to another service by now.
                // vanished() marks the instance as missing, unless its end was expected, as after draining.
                if (afterClose || !peer.isConfirmed() || !peer.vanished(now)) {
                    all.remove(peer.endpoint());
                }
            }
            unreported = snapshot;
            refresh(gone.stream().anyMatch(Peer::isMissing));
        });
    }

    /** Keeps a missing instance for the whole time again. */
    void keepLonger(Peer peer) {
        peer.keepFrom(ticker.nanos());
    }

    private void refresh() {
        refresh(false);
    }

    /**
     * Applies what the time has changed, and publishes the instances that calls may go to.
     *
     * @param afterVanishing whether instances have just disappeared without being closed
     */
    private void refresh(boolean afterVanishing) {
        long now = ticker.nanos();
        reviewMissing(now, afterVanishing);
        reviewEjected(now);
        selection = select();
        LongStream.concat(
                        listed().filter(Peer::isEjected).mapToLong(peer -> peer.ejectedNanos(now)),
                        listed().filter(Peer::isMissing).mapToLong(peer -> KEPT.toNanos() - peer.keptNanos(now)))
                .min()
                .ifPresentOrElse(next -> timer.set(Duration.ofNanos(next), this::refresh), timer::cancel);
        ServiceSnapshot good = unreported;
        if (good != null && !keepsMissing) {
            unreported = null;
            lastGood.accept(good);
        }
    }

    /** Forgets missing instances whose time is over, and decides whether the others are called. */
    private void reviewMissing(long now, boolean afterVanishing) {
        long retention = (keepsMissing ? KEPT : TOGETHER).toNanos();
        all.values().removeIf(peer -> peer.isMissing() && peer.keptNanos(now) >= retention);
        long missing = all.values().stream().filter(Peer::isMissing).count();
        // Only a vanishing starts this mode. Otherwise closing the others would make one crashed instance a majority.
        boolean most =
                (keepsMissing || afterVanishing) && missing > registered().count();
        if (most && !keepsMissing) {
            log.warn(
                    "{} instances of {}, the majority, have disappeared within a minute;"
                            + " those that answer are still called for up to {}",
                    missing,
                    what,
                    BackendText.format(KEPT));
        } else if (keepsMissing && !most) {
            all.values().removeIf(Peer::isMissing);
        }
        keepsMissing = most;
    }

    /** Ends the ejections whose time is over, and those that exceed the limit because other instances have left. */
    private void reviewEjected(long now) {
        listed().filter(peer -> peer.isEjected() && peer.ejectedNanos(now) <= 0).forEach(Peer::readmit);
        registered()
                .filter(Peer::isEjected)
                .sorted(Comparator.comparingLong(peer -> -peer.ejectedNanos(now)))
                .skip(ejectionLimit())
                .forEach(Peer::readmit);
    }

    /** Returns how many registered instances may be ejected at a time. */
    private long ejectionLimit() {
        return registered().count() / 2;
    }

    private Stream<Peer> registered() {
        return all.values().stream().filter(Peers::isRegistered);
    }

    private static boolean isRegistered(Peer peer) {
        return !peer.isMissing() && !peer.instance().draining();
    }

    /** Returns the instances that may be called unless they are ejected. */
    private Stream<Peer> listed() {
        return all.values().stream().filter(peer -> isRegistered(peer) || (peer.isMissing() && keepsMissing));
    }

    /** Returns the instances to call: those that are not ejected. Prefers the own zone unless most of it is ejected. */
    private Selection select() {
        List<Peer> near = listed().filter(peer ->
                        settings.zone().isPresent() && peer.instance().zone().equals(settings.zone()))
                .toList();
        List<Peer> healthyNear = healthy(near.stream());
        if (!near.isEmpty() && 2 * healthyNear.size() >= near.size()) {
            return new Selection(
                    healthyNear,
                    healthy(listed().filter(peer -> !peer.instance().zone().equals(settings.zone()))));
        }
        List<Peer> healthy = healthy(listed());
        return new Selection(healthy.isEmpty() ? listed().toList() : healthy);
    }

    private static List<Peer> healthy(Stream<Peer> peers) {
        return peers.filter(peer -> !peer.isEjected()).toList();
    }

    // ---- outcomes

    /** Counts the outcome of a call that {@link Peer#beginCall()} has begun. */
    void ended(Peer peer, @Nullable Throwable failure) {
        peer.endCall();
        if (failure == null) {
            peer.succeeded();
        } else if (isFailure(failure)) {
            int consecutive = peer.failed();
            boolean dead = peer.isMissing() || isUnreachable(failure);
            if (dead || consecutive >= settings.failuresToEject()) {
                try {
                    locked(() -> eject(peer, consecutive, failure));
                } catch (Throwable e) {
                    // A refused timer must not hide from the caller why the call failed.
                    log.error("Ejecting {} from {} failed", peer, what, e);
                }
            }
        }
    }

    private boolean isFailure(Throwable failure) {
        try {
            return settings.failureException().test(failure);
        } catch (Throwable e) {
            log.error("The predicate for failures of {} threw; the call counts as a failure", what, e);
            return true;
        }
    }

    /** Returns whether a failure shows that nothing listens at the address. */
    private static boolean isUnreachable(Throwable failure) {
        Throwable cause = failure;
        for (int depth = 0; cause != null && depth < DEEPEST_CAUSE; depth++) {
            if (cause instanceof ConnectException
                    || cause instanceof NoRouteToHostException
                    || cause instanceof PortUnreachableException) {
                return true;
            }
            cause = cause.getCause();
        }
        return false;
    }

    /** Ejects an instance, unless the limit is reached. The limit protects registered instances only. */
    private void eject(Peer peer, int consecutive, Throwable failure) {
        if (peer.isEjected() || all.get(peer.endpoint()) != peer) {
            return;
        }
        if (!peer.isMissing() && registered().filter(Peer::isEjected).count() >= ejectionLimit()) {
            return;
        }
        Duration time = peer.eject(ticker.nanos(), settings.ejectionTime());
        refresh();
        log.warn(
                "{} gets no calls of {} for {}, after {} consecutive failures: {}",
                peer,
                what,
                BackendText.format(time),
                consecutive,
                UserCode.readable(failure).toString());
    }
}
