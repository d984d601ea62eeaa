package io.quorate.discovery;

import io.quorate.discovery.ServiceSnapshot.Instance;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * A balancer's state for one registration of a service instance: its calls in flight, its failures, whether it is
 * <i>ejected</i> (gets no calls after failures), and whether it is <i>missing</i> (its registration vanished without a
 * close). An instance that registers again is another peer, so that it inherits neither failures nor calls.
 *
 * <p>Each call counts itself here. The lock of {@link Peers} guards everything else.
 */
final class Peer {

    /** The ejection time grows up to this multiple of the first one. */
    private static final int LONGEST_EJECTION = 10;

    /** The index of the counter in its array. The rest of the array keeps other objects out of its cache line. */
    private static final int COUNTER = 16;

    private final Endpoint endpoint;
    private final long hash;
    private final AtomicIntegerArray calls = new AtomicIntegerArray(2 * COUNTER);

    /** The consecutive failures up to now. */
    private final AtomicInteger failures = new AtomicInteger();

    /** The ejections since the last success. */
    private final AtomicInteger ejections = new AtomicInteger();

    /** Whether a later registration at its address was closed. It is then the entry of a process that has ended. */
    private final boolean superseded;

    private Instance instance;
    private volatile boolean missing;
    private volatile boolean confirmed;

    /** When the time began for which the instance is kept without a registration. */
    private volatile long keptSince;

    private boolean ejected;
    private long ejectedUntil;

    Peer(Instance instance) {
        this(instance, false);
    }

    private Peer(Instance instance, boolean superseded) {
        this.superseded = superseded;
        this.endpoint = instance.endpoint();
        this.hash = Selection.hashOf(endpoint.toString());
        this.instance = instance;
    }

    Endpoint endpoint() {
        return endpoint;
    }

    long hash() {
        return hash;
    }

    // ---- calls, by any thread

    int calls() {
        return calls.get(COUNTER);
    }

    void beginCall() {
        calls.getAndIncrement(COUNTER);
    }

    void endCall() {
        calls.getAndDecrement(COUNTER);
    }

    /** Records that the backend has listed the instance, or that it has answered. */
    void confirmed() {
        if (!confirmed) {
            confirmed = true;
        }
    }

    /** Returns whether the instance is known from more than an old file. */
    boolean isConfirmed() {
        return confirmed;
    }

    void succeeded() {
        confirmed();
        if (failures.get() != 0) {
            failures.set(0);
            ejections.set(0);
        }
    }

    /** Restarts the time for which the instance is kept without a registration. */
    void keepFrom(long now) {
        keptSince = now;
    }

    /** Returns the number of consecutive failures. */
    int failed() {
        return failures.incrementAndGet();
    }

    // ---- the registration

    Instance instance() {
        return instance;
    }

    /**
     * Returns the peer of the latest registration at this address: this one, unless the registration is another.
     *
     * @param afterClose whether this registration may have been closed, although the caller never saw it drain
     */
    Peer registered(Instance current, boolean afterClose) {
        if (current.registered() != instance.registered()) {
            boolean wasClosed = instance.draining() || afterClose;
            return new Peer(current, wasClosed && current.registered() < instance.registered());
        }
        instance = current;
        missing = false;
        return this;
    }

    /** Called if the registration is not there; returns whether that is unexpected. */
    boolean vanished(long now) {
        if (!missing && !instance.draining() && !superseded) {
            missing = true;
            keptSince = now;
        }
        return missing;
    }

    boolean isMissing() {
        return missing;
    }

    /** Returns for how many nanoseconds the instance has been kept without a registration. */
    long keptNanos(long now) {
        return now - keptSince;
    }

    // ---- ejection

    boolean isEjected() {
        return ejected;
    }

    /** Returns for how many nanoseconds the instance is still ejected; at most 0 if that is over. */
    long ejectedNanos(long now) {
        return ejectedUntil - now;
    }

    /** Ejects the instance and returns for how long. */
    Duration eject(long now, Duration firstTime) {
        Duration time = firstTime.multipliedBy(Math.min(LONGEST_EJECTION, ejections.incrementAndGet()));
        ejected = true;
        ejectedUntil = now + time.toNanos();
        return time;
    }

    /** Ends the ejection. The next failure begins another one, because the consecutive failures still count. */
    void readmit() {
        ejected = false;
    }

    ServiceBalancer.View view() {
        return new ServiceBalancer.View(instance, calls(), ejected, missing);
    }

    @Override
    public String toString() {
        return endpoint.toString();
    }
}
