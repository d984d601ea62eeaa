package io.quorate.embedded.internal.tree.txn;

/**
 * The leader's reaction to a request. It proposes a {@link Txn} at the given index, and answers when that index is
 * applied.
 */
public sealed interface ValidationResult permits Txn, ValidationResult.Answer, ValidationResult.Nothing {

    /**
     * The answer is known, and the leader proposes nothing. It must not send the answer before {@code index} is
     * applied: if its leadership ends first, the answer is void.
     *
     * @param index the transaction that the answer results from, and the revision of a success; 0 if the leader may
     *     answer at once
     * @param result the answer
     */
    record Answer(long index, Result result) implements ValidationResult {}

    /** Nothing remains to do: the nodes to reap are in use again or gone. */
    record Nothing() implements ValidationResult {}
}
