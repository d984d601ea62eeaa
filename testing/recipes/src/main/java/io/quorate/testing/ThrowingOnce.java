package io.quorate.testing;

import java.io.IOException;
import java.util.List;
import java.util.random.RandomGenerator;

/** A fault in user code: it throws once, after a number of calls, and what it throws is chosen at random. */
public final class ThrowingOnce {

    private final Throwable thrown;
    private int callsBefore;

    /** Creates a fault that lets so many calls pass before it throws. */
    public ThrowingOnce(int callsBefore, RandomGenerator random) {
        this.callsBefore = callsBefore;
        List<Throwable> kinds = List.of(
                new AssertionError("a user's assertion failed"),
                new StackOverflowError(),
                new NoClassDefFoundError("com/example/Missing"),
                new IllegalStateException("a user's code failed"),
                new IOException("a checked exception that the compiler did not see"));
        this.thrown = kinds.get(random.nextInt(kinds.size()));
    }

    /** Called by the user code; throws if its time has come. */
    public void pass() {
        if (callsBefore-- == 0) {
            ThrowingOnce.<RuntimeException>sneak(thrown);
        }
    }

    /** Lets all later calls pass. */
    public void disarm() {
        callsBefore = -1;
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    private static <T extends Throwable> void sneak(Throwable thrown) throws T {
        throw (T) thrown;
    }
}
