package io.quorate.embedded;

import io.quorate.BackendUnavailableException;
import io.quorate.embedded.internal.transport.PeerAddress;
import io.quorate.internal.EscapingLogger;
import io.quorate.spi.kit.BackendText;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Delays the start of a member until the host name in its address resolves to this machine. In Kubernetes, DNS learns
 * of a new pod only after that has started.
 */
final class OwnAddressWait {

    private static final Logger log = EscapingLogger.of(EnsembleMember.class);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private OwnAddressWait() {}

    /**
     * Blocks for the start timeout at most.
     *
     * @param checkOpen throws if the member was closed meanwhile
     */
    static void await(MemberOptions config, Runnable checkOpen, LongSupplier nanos) {
        PeerAddress own = config.listenAddress();
        long begun = nanos.getAsLong();
        for (boolean isFirst = true; own.isForeignName(); isFirst = false) {
            if (isFirst) {
                log.warn("member {} waits until the name {} leads to this machine", config.id(), own.host());
            }
            checkOpen.run();
            if (Thread.currentThread().isInterrupted()) {
                throw new BackendUnavailableException("interrupted while the member started; it is closed", null);
            }
            if (nanos.getAsLong() - begun > config.startTimeout().toNanos()) {
                throw new BackendUnavailableException(
                        "member " + config.id() + " cannot listen on " + own + ": after "
                                + BackendText.format(config.startTimeout())
                                + ", the host name is unknown or leads to another machine."
                                + " Correct the addresses or bind."
                                + " In Kubernetes, the headless service needs publishNotReadyAddresses",
                        null);
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }
}
