package io.quorate.embedded.internal.tree.txn;

/**
 * Says how {@link TreeOp.Create} creates a node: its kind, and whether its name ends with the parent's sequence
 * counter. The numbers are part of the stored formats.
 */
public enum CreateMode {
    /** A persistent node of exactly the given name. */
    PERSISTENT(0, NodeKind.PERSISTENT, false),
    /** A persistent node whose name ends with the parent's sequence counter. */
    PERSISTENT_SEQUENTIAL(1, NodeKind.PERSISTENT, true),
    /** An ephemeral node of exactly the given name. */
    EPHEMERAL(2, NodeKind.EPHEMERAL, false),
    /** An ephemeral node whose name ends with the parent's sequence counter. */
    EPHEMERAL_SEQUENTIAL(3, NodeKind.EPHEMERAL, true),
    /** A container, which is reaped after it has lost its last child. */
    CONTAINER(4, NodeKind.CONTAINER, false),
    /** A persistent node with a time to live. */
    TTL(5, NodeKind.TTL, false),
    /** A persistent node with a time to live whose name ends with the parent's sequence counter. */
    TTL_SEQUENTIAL(6, NodeKind.TTL, true);

    private final int number;
    private final NodeKind kind;
    private final boolean sequential;

    CreateMode(int number, NodeKind kind, boolean sequential) {
        this.number = number;
        this.kind = kind;
        this.sequential = sequential;
    }

    /** Returns the kind of the created node. */
    public NodeKind kind() {
        return kind;
    }

    /** Returns whether the engine appends the parent's sequence counter to the name. */
    public boolean isSequential() {
        return sequential;
    }

    /** Returns the number that stands for this constant in the log and in messages. */
    public int number() {
        return number;
    }
}
