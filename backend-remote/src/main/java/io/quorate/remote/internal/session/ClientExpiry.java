package io.quorate.remote.internal.session;

import io.quorate.spi.kit.BackendText;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.apache.zookeeper.ClientCnxn;
import org.apache.zookeeper.ZooKeeper;
import org.slf4j.Logger;

/**
 * Sets the time without contact after which ZooKeeper's client abandons its session.
 *
 * <p>Version 3.9 does so after four thirds of the session timeout. But the servers keep a session through an outage of
 * the whole ensemble, so its locks would stay taken for another timeout after they return. The client has no setting
 * for this limit, so this class writes a private field. If that fails, the client keeps its own rule. No lease depends
 * on the limit.
 *
 * <p>The client resets the field with each connection. The field is not volatile, so the client's thread may see a
 * change only with the next request. A disconnected session sends one in each sixth of its timeout.
 */
final class ClientExpiry {

    private static final Logger log = BackendText.logger(ClientExpiry.class);

    /** Bounds the wait for servers that have lost their data, in case {@link LostSessionCheck} cannot detect that. */
    private static final Duration POSTPONED = Duration.ofMinutes(10);

    private ClientExpiry() {}

    /** Raises the limit to ten minutes until the next connection. Never lowers it. */
    static void postpone(ZooKeeper handle, Duration sessionTimeout) {
        set(handle, Collections.max(List.of(POSTPONED, usual(sessionTimeout))));
    }

    /** Restores the client's own limit, which may already have passed. */
    static void restore(ZooKeeper handle, Duration sessionTimeout) {
        set(handle, usual(sessionTimeout));
    }

    private static Duration usual(Duration sessionTimeout) {
        return sessionTimeout.multipliedBy(4).dividedBy(3);
    }

    private static void set(ZooKeeper handle, Duration limit) {
        try {
            Field connection = ZooKeeper.class.getDeclaredField("cnxn");
            Field expiry = ClientCnxn.class.getDeclaredField("expirationTimeout");
            connection.setAccessible(true);
            expiry.setAccessible(true);
            expiry.setInt(connection.get(handle), Connection.millis(limit));
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            // This is normal for older clients, which leave the expiry to the servers.
            log.debug("ZooKeeper's client keeps its own rule for abandoning a session", e);
        }
    }
}
