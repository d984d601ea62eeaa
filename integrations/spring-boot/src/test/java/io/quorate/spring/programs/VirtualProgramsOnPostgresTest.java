package io.quorate.spring.programs;

import io.quorate.support.Gate;
import io.quorate.support.ThreadKind;
import io.quorate.support.postgres.PostgresServer;

@Gate
final class VirtualProgramsOnPostgresTest extends ProgramsOnPostgres {

    VirtualProgramsOnPostgresTest() throws InterruptedException {
        super(ThreadKind.VIRTUAL, PostgresServer.start());
    }
}
