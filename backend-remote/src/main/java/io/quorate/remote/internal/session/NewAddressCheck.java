package io.quorate.remote.internal.session;

import io.quorate.Subscription;
import io.quorate.spi.kit.BackendText;
import io.quorate.spi.kit.SessionEventLoop;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Detects that a new session would try a server whose address a disconnected session does not have. The user's ensemble
 * provider may have replaced all addresses, and the session would then wait in vain. Confined to the event loop.
 */
final class NewAddressCheck {

    private static final Logger log = BackendText.logger(NewAddressCheck.class);

    private final SessionEventLoop eventLoop;
    private final Duration timeout;
    private final Servers servers;
    private final Connection connection;
    private final Runnable whenFound;
    private @Nullable Subscription timer;
    // Rises with each stop, so that answers from an earlier loss of the connection are ignored.
    private int suspension;

    NewAddressCheck(
            SessionEventLoop eventLoop, Duration timeout, Servers servers, Connection connection, Runnable whenFound) {
        this.eventLoop = eventLoop;
        this.timeout = timeout;
        this.servers = servers;
        this.connection = connection;
        this.whenFound = whenFound;
    }

    /** Begins to ask, because the connection was lost. */
    void begin() {
        timer = eventLoop.schedule(this::ask, timeout.dividedBy(6));
    }

    /** Stops asking, because there is a connection or the session has ended. */
    void stop() {
        suspension++;
        if (timer != null) {
            timer.close();
        }
    }

    private void ask() {
        int current = suspension;
        try {
            servers.hasNewAddress(connection)
                    .exceptionally(failure -> {
                        log.debug("The current addresses of the servers are unknown", failure);
                        return false;
                    })
                    .thenAccept(found -> eventLoop.post(() -> answered(current, found)));
        } catch (RejectedExecutionException closed) {
            // The backend is closing this session.
        }
    }

    private void answered(int askedIn, boolean found) {
        if (askedIn != suspension) {
            return;
        }
        if (found) {
            whenFound.run();
        } else {
            begin();
        }
    }
}
