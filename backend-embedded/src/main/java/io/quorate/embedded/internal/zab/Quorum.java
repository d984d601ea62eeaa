package io.quorate.embedded.internal.zab;

import java.util.Collection;

/**
 * The voters of an ensemble, and the test whether a number of them is a majority. Observers and joining members do not
 * count. Immutable.
 */
final class Quorum {

    /** One bit for the position of each member. */
    private final long voters;

    /** The number of members that count. */
    final int members;

    private final int size;

    Quorum(Collection<Integer> ids) {
        long bits = 0;
        for (int id : ids) {
            bits |= 1L << ZabPeer.positionOf(id);
        }
        this.voters = bits;
        this.members = ids.size();
        this.size = members / 2 + 1;
    }

    /** Returns whether the member at a position counts. */
    boolean includes(int member) {
        return (voters >>> member & 1) != 0;
    }

    boolean isReachedBy(int count) {
        return count >= size;
    }
}
