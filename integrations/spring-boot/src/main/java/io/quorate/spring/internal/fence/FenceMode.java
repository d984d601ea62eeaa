package io.quorate.spring.internal.fence;

/** The values of {@code quorate.fence}. */
public enum FenceMode {
    /** Fences each transaction whose database allows it. The client checks the leases of the others. */
    AUTO,
    /** Refuses a writing transaction under a lease if it cannot be fenced. */
    REQUIRED,
    /** Takes no advisory locks. Transactions in the database of the PostgreSQL backend are still fenced. */
    OFF
}
