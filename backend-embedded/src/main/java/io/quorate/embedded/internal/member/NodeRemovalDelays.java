package io.quorate.embedded.internal.member;

import java.time.Duration;

/**
 * How long the leader waits before it deletes ZooKeeper's container nodes that are empty, and TTL nodes that have
 * expired.
 *
 * @param container the minimum time that an empty container stays; the leader removes it within twice this time
 * @param ttl the time that a node stays after its time to live has passed
 * @param unusedContainer the time that a container without a first child stays after its last change; zero for no limit
 */
public record NodeRemovalDelays(Duration container, Duration ttl, Duration unusedContainer) {

    /** A client that uses an empty container again soon need not create it. Curator's recipes rely on that. */
    public static final NodeRemovalDelays DEFAULT =
            new NodeRemovalDelays(Duration.ofMillis(1_500), Duration.ZERO, Duration.ZERO);
}
