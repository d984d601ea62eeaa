package io.quorate.breaker;

import io.quorate.Key;
import io.quorate.internal.EscapingLogger;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;

/**
 * Bounds the entries that the breakers of one client create, so that many names cannot exhaust the limits that its
 * locks depend on. A breaker beyond the bounds obeys the shared state and overrides, but opens only for its instance.
 * Guarded by the breakers' lock.
 */
final class EntryQuota {

    private static final Logger log = EscapingLogger.of(EntryQuota.class);

    /** The largest number of windows of one client, and of breakers that are open for all. */
    static final int LIMIT = 200;

    /** From this number of windows on, a client publishes only the calls to services that fail for some instance. */
    static final int HEALTHY_LIMIT = 100;

    private final Set<Key> windows = new HashSet<>();
    private final Set<Key> open = new HashSet<>();
    private boolean hasWarned;

    /** Returns whether this client may create a window, and counts it if so. */
    boolean reserve(Key window, boolean isUrgent) {
        boolean hasRoom = isUrgent ? hasRoom(windows) : windows.size() < HEALTHY_LIMIT;
        return hasRoom && windows.add(window);
    }

    /** Records whether a window exists, while no commit may change that. */
    void settle(Key window, boolean exists) {
        set(windows, window, exists);
    }

    /** Forgets the windows of a session that has ended. */
    void forgetWindows() {
        windows.clear();
    }

    /** Returns whether a breaker may be open for all. Commits that are under way can exceed the limit. */
    boolean mayOpen(Key root) {
        return open.contains(root) || hasRoom(open);
    }

    /** Records whether a breaker is open or half-open for all. */
    void setOpen(Key root, boolean isOpen) {
        set(open, root, isOpen);
    }

    private static void set(Set<Key> keys, Key key, boolean isMember) {
        if (isMember) {
            keys.add(key);
        } else {
            keys.remove(key);
        }
    }

    private boolean hasRoom(Set<Key> keys) {
        if (keys.size() >= LIMIT && !hasWarned) {
            hasWarned = true;
            log.warn("The limit of {} shared circuit breakers is reached; others open for this instance only", LIMIT);
        }
        return keys.size() < LIMIT;
    }
}
