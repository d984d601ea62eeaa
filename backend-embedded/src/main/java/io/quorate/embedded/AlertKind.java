package io.quorate.embedded;

import io.quorate.Incubating;

/** The kinds of {@linkplain MemberStatus#alerts problems} that a running member reports. */
@Incubating
public enum AlertKind {
    /** The member has set damaged files aside. This lasts until its next start. */
    DAMAGED_FILES,
    /** The leader refuses the member, because it was removed or runs a release that is too old. */
    EXCLUDED,
    /** The member is new or has lost its data, and does not vote yet. */
    NO_VOTE,
    /** The disk is slow or nearly full. */
    DISK,
    /** The entries nearly fill the heap of a member, or do not fit into that of this one. */
    HEAP,
    /** The member has no leader, or waits for the others to begin a cluster. */
    NO_LEADER,
    /** The settings do not fit the members of the ensemble, or an address is wrong. */
    SETTINGS,
    /** This member and another one refuse each other. */
    CONNECTION,
    /** A certificate expires soon or has expired, or a new one cannot be used. */
    CERTIFICATE,
    /** The last scheduled backup has failed. */
    BACKUP
}
