package io.quorate.embedded.internal.transport;

/**
 * Whether a member has taken part in the ensemble. Other members ask for it before they begin.
 *
 * <p>A member with an empty directory may only start as a voter if the cluster is new. Only the other members know
 * whether it is.
 */
public enum BootstrapStatus {
    /** The member does not know yet. */
    UNKNOWN,
    /** The member has never taken part, and its directory is empty. */
    NEW,
    /** The member has taken part. */
    ESTABLISHED
}
