package io.quorate.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

final class EscapingLoggerTest {

    private static final String NAME = "io.quorate.EscapingLoggerTest";

    private static final class Unreadable extends RuntimeException {
        private static final long serialVersionUID = 1L;

        @Override
        public String getMessage() {
            throw new IllegalStateException("a user's exception has no message");
        }
    }

    /** A caller logs the failure of user code, and then has to give a lock back or to run the next callback. */
    @Test
    void failureThatCannotBePrintedDoesNotReachTheCaller() {
        System.setProperty("org.slf4j.simpleLogger.log." + NAME, "error");
        Logger log = EscapingLogger.of(NAME);
        PrintStream before = System.err;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setErr(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            log.error("The body failed", new Unreadable());
            log.error("The body of {} failed", new Unreadable());
        } finally {
            System.setErr(before);
        }
        assertThat(printed.toString(StandardCharsets.UTF_8))
                .contains("The body failed (the details cannot be printed: " + Unreadable.class.getName() + ")")
                .contains("The body of {} failed (the details cannot be printed: ");
    }

    @Test
    void logThatDoesNotWorkDoesNotKeepTheCallerFromItsWork() {
        System.setProperty("org.slf4j.simpleLogger.log." + NAME, "error");
        Logger log = EscapingLogger.of(NAME);
        PrintStream before = System.err;
        int[] attempts = {0};
        System.setErr(new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8) {
            @Override
            public void println(String line) {
                attempts[0]++;
                throw new IllegalStateException("the disk of the log is full");
            }
        });
        try {
            log.error("The body failed");
        } finally {
            System.setErr(before);
        }
        assertThat(attempts[0]).isPositive();
    }
}
