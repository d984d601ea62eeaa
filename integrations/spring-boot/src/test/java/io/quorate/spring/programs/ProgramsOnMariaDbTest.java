package io.quorate.spring.programs;

import io.quorate.support.Gate;
import io.quorate.support.ThreadKind;
import io.quorate.support.postgres.MySqlServer;

@Gate
final class ProgramsOnMariaDbTest extends ProgramsOnMySqlFamily {

    ProgramsOnMariaDbTest() throws InterruptedException {
        super(ThreadKind.PLATFORM, MySqlServer.mariaDb());
    }
}
