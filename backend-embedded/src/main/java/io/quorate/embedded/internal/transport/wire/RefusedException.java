package io.quorate.embedded.internal.transport.wire;

import static io.quorate.internal.Printable.printable;

import java.io.IOException;

/** Thrown if one end of a new connection refuses the other. */
public final class RefusedException extends IOException {

    private static final long serialVersionUID = 1L;

    private final Refusal refusal;
    private final int member;

    /** Creates an exception. The id of the member at the other end is only a claim. */
    public RefusedException(Refusal refusal, int member, String message) {
        super(printable(message));
        this.refusal = refusal;
        this.member = member;
    }

    public int member() {
        return member;
    }

    /** Returns whether the two ends disagree on who the members are. */
    public boolean isAboutTheList() {
        return refusal == Refusal.UNKNOWN_MEMBER || refusal == Refusal.MEMBER_LIST;
    }

    public Refusal refusal() {
        return refusal;
    }
}
