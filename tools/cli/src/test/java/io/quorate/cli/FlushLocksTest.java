package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.support.Gate;
import io.quorate.support.NeedsPostgres;
import io.quorate.support.postgres.PostgresServer;
import org.junit.jupiter.api.Test;

/** The command always flushes, even if it shares its URI with an application that does not. */
@NeedsPostgres
@Gate
final class FlushLocksTest {

    /** The column is null until a session with the option has been opened. */
    private static final String SKIPS_FLUSHES = "select count(removal_revision) from %s.crash_marker";

    @Test
    void commandFlushesOnTheSourceAndTheTargetOfAMove() throws Exception {
        try (PostgresServer server = PostgresServer.start()) {
            String source = server.uri() + "?schema=source&flushLocks=false";
            String target = server.uri() + "?flushLocks=false&schema=target";

            TestBackends.token(server.uri() + "?schema=source");
            TestBackends.run(0, "--uri", source, "who");
            TestBackends.run(
                    0,
                    "--uri",
                    source,
                    "move",
                    "--to",
                    target,
                    "--yes",
                    "--clients-stopped",
                    "--allow",
                    "empty-source");

            assertThat(server.query(SKIPS_FLUSHES.formatted("source"))).isEqualTo("0");
            assertThat(server.query(SKIPS_FLUSHES.formatted("target"))).isEqualTo("0");

            // An application with the same URI does use the option.
            TestBackends.token(target);
            assertThat(server.query(SKIPS_FLUSHES.formatted("target"))).isEqualTo("1");
        }
    }
}
