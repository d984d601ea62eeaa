package io.quorate.postgres;

import io.quorate.spi.testing.BackendFixture;
import io.quorate.suite.testing.ProcessWideTestsRunAlone;
import io.quorate.support.NeedsPostgres;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs a contract suite on a PostgreSQL server. */
@ExtendWith(ProcessWideTestsRunAlone.class)
@NeedsPostgres
interface OnPostgres extends BackendFixture.Factory {

    @Override
    default BackendFixture newFixture() {
        return PostgresFixture.direct();
    }
}
