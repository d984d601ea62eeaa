package io.quorate.spring.programs;

import io.quorate.spi.Backends;
import io.quorate.support.Gate;
import io.quorate.support.postgres.PostgresServer;
import org.junit.jupiter.api.Test;

/** The backend is in the first database, so the second one has advisory locks. */
@Gate
final class ProgramsOnPostgresTest extends GeneratedPrograms {

    private static final PostgresServer SERVER = PostgresServer.start();

    ProgramsOnPostgresTest() throws InterruptedException {
        super(() -> Backends.create(SERVER.uri()), SERVER.jdbcUrl(), createArchive(SERVER), SERVER);
    }

    private static String createArchive(PostgresServer server) {
        server.administer("create database archive owner " + PostgresServer.USER);
        return server.jdbcUrl().replace("/" + PostgresServer.DATABASE, "/archive");
    }

    @Test
    void waitForTheLockOfAWaitingTransactionEnds() {
        assertThatEachWaitEnds();
    }
}
