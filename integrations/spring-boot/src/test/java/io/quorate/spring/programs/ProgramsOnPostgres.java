package io.quorate.spring.programs;

import io.quorate.spi.Backends;
import io.quorate.support.ThreadKind;
import io.quorate.support.postgres.PostgresServer;

/** The backend is in the first database, so the second one has advisory locks. */
abstract class ProgramsOnPostgres extends GeneratedPrograms {

    ProgramsOnPostgres(ThreadKind threads, PostgresServer server) throws InterruptedException {
        super(threads, () -> Backends.create(server.uri()), server.jdbcUrl(), createArchive(server), server);
    }

    private static String createArchive(PostgresServer server) {
        server.administer("create database archive owner " + PostgresServer.USER);
        return server.jdbcUrl().replace("/" + PostgresServer.DATABASE, "/archive");
    }
}
