package io.quorate.embedded.internal.member;

/** The stage of a member between its start and its end. */
public enum Lifecycle {
    /** The member reads its storage. */
    RECOVERING,
    /** The member takes part in its ensemble. */
    RUNNING,
    /** The member finishes its pending work and hands over. */
    STOPPING,
    /** The member waits for its storage to close. */
    CLOSING,
    /** The member has stopped. */
    STOPPED,
    /** The member stopped by itself, because its storage failed or its state was wrong. */
    HALTED;

    /** Returns whether the member has ended. */
    public boolean isOver() {
        return this == STOPPED || this == HALTED;
    }
}
