package io.quorate.postgres;

import io.quorate.lock.testing.LockContract;
import io.quorate.spi.testing.BackendContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.suite.testing.ProcessWideTestsRunAlone;
import io.quorate.support.Full;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;

/** The contracts of the backend and of locks, through PgBouncer in transaction mode. The backend polls there. */
@Full
@EnabledIf(value = "io.quorate.support.postgres.PgBouncer#isInstalled", disabledReason = "PgBouncer is not installed")
@ExtendWith(ProcessWideTestsRunAlone.class)
final class PgBouncerContractsTest {

    @Nested
    final class BackendSuite extends BackendContract {
        @Override
        public BackendFixture newFixture() {
            return PostgresFixture.behindPgBouncer();
        }
    }

    @Nested
    final class LockSuite extends LockContract {
        @Override
        public BackendFixture newFixture() {
            return PostgresFixture.behindPgBouncer();
        }
    }
}
