package io.quorate.spi;

import io.quorate.ForAuthors;

/** How fresh a read must be. */
@ForAuthors
public enum Read {
    /** Linearizable: sees every commit that was acknowledged to anyone before the call. */
    LATEST,
    /**
     * Sees every commit that was acknowledged to any client before the call, unless the leader has been deposed and
     * does not know it yet. This is the freshest read that costs no backend a write, and equals ZooKeeper's
     * {@code sync}. A backend that can confirm its leader without a write serves it as {@link #LATEST}. A leader of
     * ZooKeeper may also briefly miss a commit that a follower has already applied.
     */
    SYNCED,
    /**
     * Monotone within the session: never older than anything the session has read, watched or committed before, also
     * across a reconnection to another member; possibly older than what others have already seen.
     */
    ANY
}
