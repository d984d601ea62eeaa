package io.quorate.embedded.zookeeper;

import static io.quorate.internal.Printable.printable;

/** Ends the work on a request that has reached a limit. The client gets an error and keeps its connection. */
final class LimitReachedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    final transient LimitLog.Reached limit;

    LimitReachedException(LimitLog.Reached limit) {
        super(printable(limit.quantity()), null, false, false);
        this.limit = limit;
    }
}
