package io.quorate.spring.programs;

import io.quorate.support.Gate;
import io.quorate.support.postgres.MySqlServer;

@Gate
final class ProgramsOnMariaDbTest extends ProgramsOnMySqlFamily {

    ProgramsOnMariaDbTest() throws InterruptedException {
        super(MySqlServer.mariaDb());
    }
}
