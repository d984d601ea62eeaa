package io.quorate.embedded.internal.tree.txn;

/** Says when a node is removed. The numbers are part of the stored formats. */
public enum NodeKind {
    /** Lives until a client deletes it. */
    PERSISTENT(0),
    /** Lives until a client deletes it or its session ends. It has no children. */
    EPHEMERAL(1),
    /** Lives until a client deletes it, or until the leader reaps it because it lost its last child. */
    CONTAINER(2),
    /**
     * Lives until a client deletes it, or until the leader reaps it: childless, and unmodified for its time to live.
     */
    TTL(3);

    private static final NodeKind[] KINDS = values();

    private final int number;

    NodeKind(int number) {
        this.number = number;
    }

    /** Returns the number that stands for this constant in the log and in messages. */
    public int number() {
        return number;
    }

    /** Returns the kind with a {@link #number()}, or throws {@link MalformedDataException}. */
    public static NodeKind of(int number) {
        if (number >= KINDS.length) {
            throw new MalformedDataException("no kind of node has the number " + number);
        }
        return KINDS[number];
    }
}
