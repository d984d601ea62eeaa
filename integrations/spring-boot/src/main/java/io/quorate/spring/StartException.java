package io.quorate.spring;

import static io.quorate.internal.Printable.printable;

import org.jspecify.annotations.Nullable;

/**
 * The application cannot start. {@link StartFailureAnalyzer} prints the message and the advice instead of a stack
 * trace.
 */
final class StartException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final String advice;

    StartException(String message, String advice, @Nullable Throwable cause) {
        super(printable(message), cause);
        this.advice = advice;
    }

    /** Returns what the user should do. */
    String advice() {
        return advice;
    }
}
