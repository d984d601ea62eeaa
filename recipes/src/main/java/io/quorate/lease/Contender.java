package io.quorate.lease;

import static io.quorate.internal.Printable.printable;

import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.internal.Printable;
import java.time.Instant;
import java.util.Optional;

/**
 * A client that holds a lock, a semaphore or a leadership, or waits for it.
 *
 * @param owner the owner name of its session
 * @param session its session
 * @param token its fencing token, which increases in the order of the queue; for a leader the term
 * @param since when it joined the queue, by the backend's wall clock; for display
 * @param mode which other contenders it excludes
 * @param permits how many permits of a semaphore it holds or waits for; 1 for everything else
 * @param address the address that a candidate for leadership has announced, if any
 * @param ticket the entry in the backend that stands for its place in the queue
 */
public record Contender(
        String owner,
        SessionId session,
        long token,
        Instant since,
        Mode mode,
        int permits,
        Optional<String> address,
        Key ticket) {

    /** Escapes foreign text in the owner name and the address. */
    public Contender {
        owner = printable(owner);
        address = address.map(text -> printable(text));
    }

    /** Which other contenders a holder excludes. */
    public enum Mode {
        /** All others. */
        EXCLUSIVE,
        /** Only exclusive ones. Several that share can hold at the same time. */
        SHARED
    }

    @Override
    public String toString() {
        return Printable.describe(this);
    }
}
