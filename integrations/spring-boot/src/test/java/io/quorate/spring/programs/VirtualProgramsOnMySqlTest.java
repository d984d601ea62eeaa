package io.quorate.spring.programs;

import io.quorate.support.Full;
import io.quorate.support.ThreadKind;
import io.quorate.support.postgres.MySqlServer;
import org.junit.jupiter.api.condition.EnabledIf;

@Full
@EnabledIf("io.quorate.support.postgres.MySqlServer#hasMySql")
final class VirtualProgramsOnMySqlTest extends ProgramsOnMySqlFamily {

    VirtualProgramsOnMySqlTest() throws InterruptedException {
        super(ThreadKind.VIRTUAL, MySqlServer.mySql());
    }
}
