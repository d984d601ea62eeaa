package io.quorate.postgres;

import io.quorate.spi.testing.BackendFixture;
import io.quorate.suite.testing.AllContracts;
import io.quorate.support.Sampled;
import io.quorate.support.Thorough;
import org.junit.jupiter.api.extension.ExtendWith;

@Thorough
@Sampled(except = "BackendSuite")
@ExtendWith(ProcessWideTestsRunAlone.class)
final class AllContractsTest extends AllContracts {

    @Override
    public BackendFixture newFixture() {
        return PostgresFixture.direct();
    }
}
