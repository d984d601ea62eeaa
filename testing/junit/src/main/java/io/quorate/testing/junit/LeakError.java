package io.quorate.testing.junit;

import java.util.List;

/** Thrown if a test leaves resources behind. The message names each one and its owner. */
final class LeakError extends AssertionError {

    private static final long serialVersionUID = 1L;

    LeakError(List<String> leaks) {
        super("the test has left behind:\n  " + String.join("\n  ", leaks));
    }
}
