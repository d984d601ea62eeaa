package io.quorate.remote.internal.session;

import io.quorate.Subscription;
import io.quorate.remote.internal.request.SessionContext;
import io.quorate.spi.kit.BackendText;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Leaves a server that has stopped answering, while the session is still proven. A <i>renewal</i> is the session's
 * periodic write. Once a quorum confirms it, it <i>proves</i> for almost half a session timeout that the session is
 * alive. Leases hold only as long as that proof.
 *
 * <p>ZooKeeper's client waits for two thirds of the session timeout, which is longer than a proof lasts. It does not
 * notice at all that a follower has lost its leader. But a reconnection takes time, so it would cost the leases if all
 * servers are merely slow. A late renewal therefore starts a race: a {@link WriteProbe} writes through another server.
 * Only if that write is confirmed first does the session move.
 *
 * <p>Confined to the event loop.
 */
final class StallCheck {

    private static final Logger log = BackendText.logger(StallCheck.class);

    private static final Duration MIN_REPLY_TIMEOUT = Duration.ofSeconds(1);

    /** Probes add load to a slow ensemble. After so many in a row, only one follows in each session timeout. */
    private static final int BURST = 3;

    private final SessionContext context;
    private final Connection connection;
    private final TokenBucket probes;
    private final Duration replyTimeout;
    private @Nullable Subscription timer;
    private @Nullable Subscription probe;

    /** The session's count of replies when the present wait began. The server is silent while the count stays. */
    private long repliesSeen;

    StallCheck(SessionContext context, Connection connection, Duration sessionTimeout) {
        this.context = context;
        this.connection = connection;
        this.probes = new TokenBucket(BURST, sessionTimeout, context.ticker());
        Duration share = sessionTimeout.dividedBy(15);
        this.replyTimeout = share.compareTo(MIN_REPLY_TIMEOUT) > 0 ? share : MIN_REPLY_TIMEOUT;
    }

    /** Called when a renewal is due. Begins to wait for a reply, unless the previous wait continues. */
    void watch() {
        if ((timer == null && probe == null) || !isSilent()) {
            stop();
            repliesSeen = context.requests().replies();
            timer = context.eventLoop().schedule(this::check, replyTimeout);
        }
    }

    /** Called when the connection or the session has ended. */
    void stop() {
        if (timer != null) {
            timer.close();
            timer = null;
        }
        if (probe != null) {
            probe.close();
            probe = null;
        }
    }

    private boolean isSilent() {
        return context.requests().replies() == repliesSeen;
    }

    private void check() {
        timer = null;
        if (!context.renewal().isWaiting()) {
            return;
        }
        if (!isSilent()) {
            // The server works through earlier requests.
            watch();
        } else if (probes.tryTake()) {
            long epoch = context.dispatcher().epoch();
            long replies = repliesSeen;
            probe = connection.probe(() -> context.eventLoop().post(() -> leaveUnlessAnswered(epoch, replies)));
        }
    }

    /** Called when the probe has succeeded. A changed epoch means that the connection has ended in the meantime. */
    private void leaveUnlessAnswered(long epoch, long replies) {
        if (probe != null
                && context.dispatcher().epoch() == epoch
                && context.requests().replies() == replies) {
            log.warn("Session {} reconnects: its server does not answer, but another connection works", context.id());
            connection.leaveServer();
        }
    }
}
