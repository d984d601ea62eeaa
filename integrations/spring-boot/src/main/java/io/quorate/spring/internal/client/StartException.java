package io.quorate.spring.internal.client;

import static io.quorate.internal.Printable.printable;

import org.jspecify.annotations.Nullable;

/**
 * The application cannot start. {@link StartFailureAnalyzer} prints the problem and the advice instead of a stack
 * trace.
 */
public final class StartException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String problem;
    private final String advice;

    public StartException(String problem, String advice, @Nullable Throwable cause) {
        // A test framework prints only the message.
        super(printable(problem + " " + advice), cause);
        this.problem = printable(problem);
        this.advice = advice;
    }

    String problem() {
        return problem;
    }

    /** Returns what the user should do. */
    String advice() {
        return advice;
    }
}
