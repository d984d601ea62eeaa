package io.quorate.spi;

import static io.quorate.internal.Printable.printable;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.TooLargeException;
import io.quorate.internal.Durations;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The limits of a backend.
 *
 * @param maxValueBytes the largest value of an entry, in bytes
 * @param maxCommitSize the largest number of guards and operations in one commit, together
 * @param minSessionTimeout the shortest session timeout that can be asked for
 * @param maxSessionTimeout the longest session timeout that can be asked for
 * @param defaultSessionTimeout the session timeout of a client that sets none
 * @param watchIsWrite whether opening a watch costs as much as a durable write. A lock then waits longer before it
 *     watches its own ticket, so a new holder notices an eviction within 500 ms instead of 20 ms
 */
@ForAuthors
public record Capabilities(
        int maxValueBytes,
        int maxCommitSize,
        Duration minSessionTimeout,
        Duration maxSessionTimeout,
        Duration defaultSessionTimeout,
        boolean watchIsWrite) {

    /** The default of {@link #maxValueBytes()}: 512 KiB. */
    public static final int DEFAULT_MAX_VALUE_BYTES = 512 * 1024;

    /** The default of {@link #maxCommitSize()}. */
    public static final int DEFAULT_MAX_COMMIT_SIZE = 128;

    /** Creates the limits of a backend whose watches are cheap. */
    public Capabilities(
            int maxValueBytes,
            int maxCommitSize,
            Duration minSessionTimeout,
            Duration maxSessionTimeout,
            Duration defaultSessionTimeout) {
        this(maxValueBytes, maxCommitSize, minSessionTimeout, maxSessionTimeout, defaultSessionTimeout, false);
    }

    /** Creates limits with cheap watches, whose default session timeout is {@link SessionOptions#DEFAULT_TIMEOUT}. */
    public Capabilities(int maxValueBytes, int maxCommitSize, Duration minSessionTimeout, Duration maxSessionTimeout) {
        this(maxValueBytes, maxCommitSize, minSessionTimeout, maxSessionTimeout, SessionOptions.DEFAULT_TIMEOUT);
    }

    /**
     * Refuses a commit that exceeds a limit.
     *
     * @throws TooLargeException naming the limit and the actual size
     */
    public void check(Commit commit) {
        int size = commit.guards().size() + commit.ops().size();
        if (size > maxCommitSize) {
            throw new TooLargeException("guards and operations in one commit", maxCommitSize, size);
        }
        for (Op op : commit.ops()) {
            if (op instanceof Op.Create create) {
                check(create.key(), create.value());
            } else if (op instanceof Op.Update update) {
                check(update.key(), update.value());
            }
        }
    }

    /**
     * Refuses queues in which no tickets can be taken at the same time.
     *
     * @throws IllegalArgumentException if there is none, or one of them twice
     * @throws TooLargeException if there are more than fit into one commit
     */
    public void check(List<Key> queues) {
        if (queues.isEmpty() || (queues.size() > 1 && new HashSet<>(queues).size() != queues.size())) {
            throw new IllegalArgumentException(
                    printable("tickets are taken in different queues, at least one, not in " + queues));
        }
        if (queues.size() > maxCommitSize) {
            throw new TooLargeException(
                    "locks in one multi-lock",
                    maxCommitSize,
                    queues.size(),
                    "use fewer locks that each protect more, such as one for each group of names");
        }
    }

    /**
     * Refuses a value that exceeds the limit.
     *
     * @throws TooLargeException naming the key, the limit and the actual size
     */
    public void check(Key key, @Nullable Bytes value) {
        if (value != null && value.size() > maxValueBytes) {
            throw new TooLargeException("bytes in the value of " + key, maxValueBytes, value.size());
        }
    }

    /**
     * Refuses a session timeout that the backend would not grant.
     *
     * @throws IllegalArgumentException naming the range
     */
    public void check(SessionOptions options) {
        Duration timeout = options.timeout();
        if (timeout.compareTo(minSessionTimeout) < 0 || timeout.compareTo(maxSessionTimeout) > 0) {
            throw new IllegalArgumentException(
                    "session timeout " + Durations.format(timeout) + " is outside of what this backend grants: "
                            + Durations.format(minSessionTimeout) + " to " + Durations.format(maxSessionTimeout));
        }
    }
}
