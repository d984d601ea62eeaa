package io.quorate.embedded.zookeeper;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Admits one log line of each kind per minute, so that clients cannot fill the log. Not thread-safe. */
final class RareLines {

    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Map<String, Long> lastNanos = new HashMap<>();

    /** Returns whether to log a line now. The kind must be a constant. */
    boolean admit(String kind, long nowNanos) {
        Long last = lastNanos.get(kind);
        if (last != null && nowNanos - last < PAUSE_NANOS) {
            return false;
        }
        lastNanos.put(kind, nowNanos);
        return true;
    }
}
