package io.quorate.recipes;

import java.io.IOException;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/** The ways in which a callback misbehaves in {@link UserCodeTest}. */
enum Misbehaviour {
    THROWS,
    THROWS_ERROR,
    THROWS_CHECKED,
    THROWS_CANCELLATION,
    GET_MESSAGE_THROWS,
    TO_STRING_THROWS,
    CAUSE_IS_UNREADABLE,
    RETURNS_AT_ONCE,
    CLOSES,
    STEPS_DOWN,
    STAGE_FAILS_LATER,
    STAGE_IS_NULL,
    STAGE_HANGS;

    /** Returns whether only a callback that returns a stage can do this. */
    boolean needsStage() {
        return name().startsWith("STAGE");
    }

    boolean fails() {
        return this == STAGE_IS_NULL || failure() != null;
    }

    @Nullable
    Throwable failure() {
        return switch (this) {
            case THROWS -> brief(new IllegalStateException("user code failed"));
            case THROWS_ERROR -> brief(new NoClassDefFoundError("com/example/Missing"));
            case THROWS_CHECKED -> brief(new IOException("user code failed"));
            case THROWS_CANCELLATION -> brief(new CancellationException());
            case GET_MESSAGE_THROWS, STAGE_FAILS_LATER -> brief(new BrokenMessage());
            case TO_STRING_THROWS -> brief(new BrokenToString());
            case CAUSE_IS_UNREADABLE -> brief(new IllegalStateException("user code failed", new BrokenMessage()));
            default -> null;
        };
    }

    /** Keeps the log short. */
    private static Throwable brief(Throwable failure) {
        failure.setStackTrace(new StackTraceElement[0]);
        return failure;
    }

    private static final class BrokenMessage extends RuntimeException {
        private static final long serialVersionUID = 1L;

        @Override
        public String getMessage() {
            throw new UnsupportedOperationException("getMessage");
        }
    }

    private static final class BrokenToString extends RuntimeException {
        private static final long serialVersionUID = 1L;

        @Override
        @SuppressWarnings("OverrideThrowableToString") // This is the fault.
        public String toString() {
            throw new UnsupportedOperationException("toString");
        }
    }
}
