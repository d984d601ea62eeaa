package io.quorate.group;

import io.quorate.Bytes;
import io.quorate.QuorateException;
import io.quorate.TooLargeException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The place of this instance in a group.
 *
 * <p>It begins to join when it is created, and joins again by itself whenever its session has expired or its entry was
 * deleted. A lost connection does not change the membership. An instance that restarts is a new member, beside the old
 * one until that one's session ends. Safe for use by many threads.
 */
public interface Membership extends AutoCloseable {

    /** The most bytes of data that a member can have. */
    int MAX_DATA_BYTES = 4096;

    /** Returns the name of the group. */
    String name();

    /** Returns whether this instance is listed, and if not, why. */
    State state();

    /**
     * Replaces the data of this member, also if it is still about to join. Does not wait: watchers see the latest data
     * soon, and may miss data that was replaced at once.
     *
     * @throws TooLargeException if the data has more than {@value #MAX_DATA_BYTES} bytes
     * @throws IllegalStateException if the membership is closed
     */
    void update(Bytes data);

    /**
     * Leaves the group. Idempotent. The future completes when watchers can see it, or when the session has ended; it
     * never fails.
     */
    CompletableFuture<Void> closeAsync();

    /** Leaves the group as {@link #closeAsync()} does, without waiting. */
    @Override
    void close();

    /** Whether an instance is listed in its group. */
    sealed interface State {

        /**
         * It is about to join, or to join again.
         *
         * @param lastFailure why the last attempt failed, if it did
         */
        record Joining(Optional<QuorateException> lastFailure) implements State {}

        /**
         * It is a member.
         *
         * @param joined the revision at which it joined, which identifies it in a {@link GroupSnapshot}
         */
        record Joined(long joined) implements State {}

        /** It was closed, or its client was. */
        record Closed() implements State {}
    }
}
