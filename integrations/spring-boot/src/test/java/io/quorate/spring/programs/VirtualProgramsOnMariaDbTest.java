package io.quorate.spring.programs;

import io.quorate.support.Gate;
import io.quorate.support.ThreadKind;
import io.quorate.support.postgres.MySqlServer;

@Gate
final class VirtualProgramsOnMariaDbTest extends ProgramsOnMySqlFamily {

    VirtualProgramsOnMariaDbTest() throws InterruptedException {
        super(ThreadKind.VIRTUAL, MySqlServer.mariaDb());
    }
}
