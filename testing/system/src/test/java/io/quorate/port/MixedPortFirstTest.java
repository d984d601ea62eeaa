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

/** All contracts with clients of both kinds, where the first client of each test comes over the ZooKeeper port. */
@Full
@Execution(ExecutionMode.CONCURRENT)
@ExtendWith(ProcessWideTestsRunAlone.class)
final class MixedPortFirstTest {

    @Nested
    final class BackendSuite extends BackendContract implements OnPortClientFirst {}

    @Nested
    final class Main extends MainRecipes implements OnPortClientFirst {}

    @Nested
    final class Other extends OtherRecipes implements OnPortClientFirst {}
}
