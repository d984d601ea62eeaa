package io.quorate.embedded.internal.session;

import io.quorate.embedded.internal.member.MemberStore;
import io.quorate.embedded.internal.transport.InMemoryNetwork;
import io.quorate.embedded.internal.transport.Network;
import io.quorate.embedded.internal.tree.txn.TreeLimits;
import io.quorate.internal.EscapingLogger;
import io.quorate.spi.Ticker;
import java.util.function.LongSupplier;
import org.slf4j.ILoggerFactory;

/**
 * The environment of an ensemble: its clocks, the network between its members, their storage, and the event loops of
 * its sessions.
 *
 * <p>An ensemble asks for each of them when it needs it, and keeps the result. By default these are the clocks and the
 * heap of this process, and connections and storage without faults. Tests supply {@linkplain Factory another
 * environment} that injects faults.
 */
public interface Environment {

    /** The environment without faults. */
    Environment PLAIN = new Environment() {};

    /** Puts an environment around the plain one. */
    @FunctionalInterface
    interface Factory {

        /**
         * Returns the environment of one ensemble.
         *
         * @param plain what the ensemble would take otherwise
         * @param controls the ensemble, which must not be used before it was created
         */
        Environment around(Environment plain, EnsembleControls controls);
    }

    /** Returns the network between the members; asked once. */
    default Network network() {
        return new InMemoryNetwork();
    }

    /** Returns the clock by which a member measures silence; asked for each incarnation. */
    default LongSupplier monotonicNanos(int member) {
        return System::nanoTime;
    }

    /** Returns the clock by which a member dates what is created; asked for each incarnation. */
    default LongSupplier wallMillis(int member) {
        return System::currentTimeMillis;
    }

    /**
     * Returns how large the heap may grow that a member shares with the other members of its process; asked for each
     * incarnation.
     */
    default long heapBytes(int member) {
        return Runtime.getRuntime().maxMemory();
    }

    /** Returns the limits of the state, which a small heap lowers further. */
    default TreeLimits treeLimits() {
        return TreeLimits.DEFAULT;
    }

    /** Returns the storage of a member; asked for each incarnation. */
    default MemberStore storage(int member, MemberStore store) {
        return store;
    }

    /** Returns the clock of the sessions; asked once. */
    default Ticker ticker() {
        return Ticker.system();
    }

    /** Returns the factory of the sessions' event loops; asked once. */
    default ClosableEventLoop.Factory eventLoops(ClosableEventLoop.Factory eventLoops) {
        return eventLoops;
    }

    /** Returns the source of the loggers of the ensemble and its members. */
    default ILoggerFactory loggers() {
        return EscapingLogger::of;
    }
}
