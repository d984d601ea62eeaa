package io.quorate.embedded.internal.zookeeper;

import static io.quorate.internal.Printable.printable;

/**
 * Thrown while the ZooKeeper port handles a client's request that exceeds a limit, such as the size of a reply. The
 * client gets an error code and keeps its connection.
 */
final class LimitReachedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    final transient LimitLog.Reached limit;

    LimitReachedException(LimitLog.Reached limit) {
        super(printable(limit.quantity()), null, false, false);
        this.limit = limit;
    }
}
