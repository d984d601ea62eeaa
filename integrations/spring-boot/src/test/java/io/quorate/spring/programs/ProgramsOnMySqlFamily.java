package io.quorate.spring.programs;

import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.support.ThreadKind;
import io.quorate.support.postgres.MySqlServer;

/** The backend is an embedded quorum, and both databases have the default isolation, {@code REPEATABLE READ}. */
abstract class ProgramsOnMySqlFamily extends GeneratedPrograms {

    ProgramsOnMySqlFamily(ThreadKind threads, MySqlServer server) throws InterruptedException {
        this(threads, server, started(EmbeddedEnsemble.inMemory(1)));
    }

    private ProgramsOnMySqlFamily(ThreadKind threads, MySqlServer server, EmbeddedEnsemble quorum)
            throws InterruptedException {
        super(threads, quorum::backend, server.jdbcUrl("shop"), server.jdbcUrl("archive"), () -> {
            quorum.close();
            server.close();
        });
    }

    private static EmbeddedEnsemble started(EmbeddedEnsemble quorum) throws InterruptedException {
        quorum.start();
        return quorum;
    }
}
