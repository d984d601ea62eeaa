package io.quorate.embedded.internal.zab;

/** A phase of the protocol (ZAB paper, section IV). */
public enum Phase {
    /** Phase 0: the members look for a likely leader. */
    ELECTION,
    /** Phase 1: the leader chooses a new epoch and compares its history with those of a quorum. */
    DISCOVERY,
    /** Phase 2: the followers adopt the leader's history. */
    SYNCHRONIZATION,
    /** Phase 3: the leader proposes and commits. */
    BROADCAST
}
