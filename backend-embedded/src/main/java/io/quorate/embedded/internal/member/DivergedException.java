package io.quorate.embedded.internal.member;

import static io.quorate.internal.Printable.printable;

import io.quorate.embedded.internal.transport.PeerMessage;

/** Thrown if a member's state differs from that of the others at the same index. */
final class DivergedException extends IllegalStateException {

    private static final long serialVersionUID = 1L;

    /** Whether this member is certainly the one that is wrong. */
    final boolean certain;

    DivergedException(PeerMessage.Diverged found) {
        super(printable(describe(found.index(), Long.toHexString(found.digest()), found.certain())));
        this.certain = found.certain();
    }

    private static String describe(long index, String digest, boolean certain) {
        return certain
                ? "the state of this member at index " + index + " is not the one that a quorum has, whose digest is "
                        + digest + ": it applied something else, which is a defect of the program or of its machine."
                        + " It stops; its files are set aside at its next start and kept for examination"
                : "the state of this member at index " + index + " is not the leader's, whose digest is " + digest
                        + ", and too few members run to decide which of the two is wrong. It stops and keeps its files;"
                        + " start the other members, then this one, which computes its state again from its log";
    }
}
