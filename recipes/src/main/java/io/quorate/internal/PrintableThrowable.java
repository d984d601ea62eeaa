package io.quorate.internal;

import static io.quorate.internal.Printable.printable;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Replaces an exception in the log if a message in its chain must be escaped or cut. */
final class PrintableThrowable extends Throwable {

    private static final long serialVersionUID = 1L;

    private PrintableThrowable(Throwable original) {
        super(printable(original.toString()));
        setStackTrace(original.getStackTrace());
    }

    /**
     * Returns the exception itself if all its messages are printable, so that the log keeps its type, or else a copy.
     */
    static Throwable of(Throwable thrown) {
        Set<Throwable> chain = Collections.newSetFromMap(new IdentityHashMap<>());
        Throwable copy = copy(thrown, chain);
        return chain.stream()
                        .map(Throwable::toString)
                        .allMatch(text -> printable(text).equals(text))
                ? thrown
                : copy;
    }

    /**
     * Copies an exception with its causes and suppressed exceptions. Each appears once, because causes can form a
     * circle.
     */
    private static Throwable copy(Throwable original, Set<Throwable> copied) {
        copied.add(original);
        Throwable copy = new PrintableThrowable(original);
        @Nullable Throwable cause = original.getCause();
        if (cause != null && !copied.contains(cause)) {
            copy.initCause(copy(cause, copied));
        }
        for (Throwable suppressed : original.getSuppressed()) {
            if (!copied.contains(suppressed)) {
                copy.addSuppressed(copy(suppressed, copied));
            }
        }
        return copy;
    }

    /** Returns the message alone, which begins with the type of the original. */
    @Override
    @SuppressWarnings("OverrideThrowableToString") // The default would repeat the type.
    public String toString() {
        return String.valueOf(getMessage());
    }
}
