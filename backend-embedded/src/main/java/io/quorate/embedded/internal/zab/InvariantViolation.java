package io.quorate.embedded.internal.zab;

import static io.quorate.internal.Printable.printable;

/** Thrown if an invariant of the protocol is violated. The member halts, because a wrong answer is worse than none. */
final class InvariantViolation extends RuntimeException {

    private static final long serialVersionUID = 1L;

    InvariantViolation(String message) {
        super(printable(message));
    }

    static void require(boolean holds, String violated) {
        if (!holds) {
            throw new InvariantViolation(violated);
        }
    }
}
