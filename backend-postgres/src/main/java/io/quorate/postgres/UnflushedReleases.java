package io.quorate.postgres;

import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.spi.kit.Exchange;
import io.quorate.spi.kit.KeyRange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Remembers the releases that the server has confirmed without a flush, until a flushed exchange has followed them.
 *
 * <p>A crash can bring their tickets back. Each later exchange therefore names the {@linkplain #number number} of the
 * last release, and the server postpones it unless it has applied that number. Confined to the session's I/O thread.
 */
final class UnflushedReleases {

    private final List<Exchange.Write> removals = new ArrayList<>();
    private final Set<KeyRange> unwatched = new HashSet<>();
    private long number;

    /** Returns whether an exchange removes tickets, and needs nothing else from the server. */
    static boolean isRelease(Exchange exchange) {
        return !exchange.writes().isEmpty()
                && exchange.writes().stream().allMatch(Exchange.Write.Dequeue.class::isInstance)
                && exchange.reads().isEmpty()
                && exchange.watched().isEmpty()
                && !exchange.maintenance();
    }

    /** Adds an exchange that {@linkplain #isRelease is a release}. */
    void add(Exchange release) {
        for (Exchange.Write write : release.writes()) {
            // A deletion makes a session with flushLocks=false flush before its grant. The dequeue cannot be refused.
            Key ticket = ((Exchange.Write.Dequeue) write).ticket();
            removals.add(
                    new Exchange.Write.Apply(Commit.builder().delete(ticket).build()));
            removals.add(write);
        }
        unwatched.addAll(release.unwatched());
        number = release.number();
    }

    /** Returns the number of the last remembered exchange, or 0 if there is none. */
    long number() {
        return number;
    }

    /** Returns one exchange in place of all remembered ones. The server applies it only if it has lost the last one. */
    Exchange repetition(long seenRevision) {
        return new Exchange(number, seenRevision, Set.of(), unwatched, removals, List.of(), false);
    }

    void clear() {
        removals.clear();
        unwatched.clear();
        number = 0;
    }
}
