package io.quorate.embedded.internal.zab;

/** The role of a member. */
public enum RoleName {
    /** Takes part in an election. */
    LOOKING,
    /** Follows a leader. */
    FOLLOWING,
    /** Leads, or tries to. */
    LEADING,
    /** Has stopped for good. Only a restart revives it. */
    HALTED
}
