package io.quorate.job;

import static io.quorate.internal.Printable.printable;

import io.quorate.job.JobSnapshot.Run;
import io.quorate.recipe.UserCode;
import java.util.Objects;
import java.util.stream.Stream;

/** Describes the failure of a task and its root cause within the length that a run keeps. */
final class FailureText {

    /** Causes may form a cycle. */
    private static final int MAX_CAUSES = 20;

    private FailureText() {}

    /** Returns the reason of a run whose task threw a {@linkplain UserCode#readable readable} failure. */
    static String of(Throwable failure) {
        String text = failure.toString();
        String root = UserCode.readable(rootOf(failure)).toString();
        // A wrapper without a message of its own repeats its cause.
        if (text.equals(root) || printable(text, Run.MAX_REASON).contains(printable(root))) {
            return text;
        }
        String cause = "; caused by " + printable(root, Run.MAX_REASON / 2);
        // The ellipsis of a cut text needs one character.
        return printable(text, Run.MAX_REASON - cause.length() - 1) + cause;
    }

    private static Throwable rootOf(Throwable failure) {
        try {
            return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                    .limit(MAX_CAUSES)
                    .reduce(failure, (outer, inner) -> inner);
        } catch (Throwable e) {
            // User code can override getCause(), and the outcome of the run must still be recorded.
            return failure;
        }
    }
}
