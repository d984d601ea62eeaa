package io.quorate.spring.programs;

import io.quorate.support.Gate;
import io.quorate.support.ThreadKind;
import io.quorate.support.postgres.PostgresServer;
import org.junit.jupiter.api.Test;

@Gate
final class ProgramsOnPostgresTest extends ProgramsOnPostgres {

    ProgramsOnPostgresTest() throws InterruptedException {
        super(ThreadKind.PLATFORM, PostgresServer.start());
    }

    /** Covers both kinds of thread, so that they share the long wait. */
    @Test
    void waitForTheLockOfAWaitingTransactionEnds() {
        assertThatEachWaitEnds();
    }
}
