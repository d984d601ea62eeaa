package io.quorate.postgres;

import io.quorate.spi.testing.BackendFixture;
import io.quorate.suite.testing.AllContracts;
import io.quorate.support.Full;
import org.junit.jupiter.api.extension.ExtendWith;

@Full
@ExtendWith(ProcessWideTestsRunAlone.class)
final class AllContractsTest extends AllContracts {

    @Override
    public BackendFixture newFixture() {
        return PostgresFixture.direct();
    }
}
