package io.quorate.embedded.internal.zookeeper;

import io.quorate.internal.EscapingLogger;
import org.slf4j.Logger;

/** Refuses SASL and requests of unknown types. The connection ends after the answer, as at a ZooKeeper server. */
final class UnsupportedRequests {

    private static final Logger log = EscapingLogger.of(UnsupportedRequests.class);

    private UnsupportedRequests() {}

    /** Logs the refusal and returns the answer. */
    static Answer refuse(int type, String address, MemberClients clients) {
        if (type != OpCode.SASL) {
            if (clients.mayLog("unknown request")) {
                log.warn(
                        "closed the connection of a ZooKeeper client at {}: no request has the type {}", address, type);
            }
            return output -> ErrorCode.UNIMPLEMENTED;
        }
        if (clients.mayLog("SASL")) {
            log.warn(
                    "refused a ZooKeeper client at {}: the port does not support SASL; start the client with"
                            + " \"-Dzookeeper.sasl.client=false\" or remove the section Client from its JAAS file,"
                            + " and use certificates or the scheme digest",
                    address);
        }
        return output -> {
            // The Java client reads a token even after an error. Without one, it would reconnect forever.
            output.buffer(null);
            return ErrorCode.AUTH_FAILED;
        };
    }
}
