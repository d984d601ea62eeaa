package io.quorate.port;

import io.quorate.spi.testing.BackendContract;
import io.quorate.suite.testing.MainRecipes;
import io.quorate.suite.testing.OtherRecipes;
import io.quorate.suite.testing.ProcessWideTestsRunAlone;
import io.quorate.support.Full;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** All contracts on one embedded ensemble, with in-process clients and clients of its ZooKeeper port. */
@Full
@Execution(ExecutionMode.CONCURRENT)
@ExtendWith(ProcessWideTestsRunAlone.class)
final class MixedClientsTest {

    @Nested
    final class BackendSuite extends BackendContract implements OnMixedClients {}

    @Nested
    final class Main extends MainRecipes implements OnMixedClients {}

    @Nested
    final class Other extends OtherRecipes implements OnMixedClients {}
}
