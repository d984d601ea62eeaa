package io.quorate.embedded;

import io.quorate.lock.testing.LockContract;
import io.quorate.spi.testing.BackendContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.suite.testing.ServicePool;
import io.quorate.support.Full;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The contracts of backends and locks on other ensembles than three members in memory. */
@Full
@Execution(ExecutionMode.CONCURRENT)
final class TopologiesTest {

    @Nested
    final class OneMember extends BackendContract implements OnOneMember {}

    @Nested
    final class LocksOnOneMember extends LockContract implements OnOneMember {}

    @Nested
    final class OneDurableMember extends BackendContract {
        @RegisterExtension
        static final ServicePool<EmbeddedEnsemble> POOL = new ServicePool<>(() -> EmbeddedFixture.durable(1));

        @Override
        public BackendFixture newFixture() {
            return new EmbeddedFixture(POOL.service());
        }
    }

    @Nested
    final class FiveDurableMembers extends BackendContract {
        @RegisterExtension
        static final ServicePool<EmbeddedEnsemble> POOL = new ServicePool<>(() -> EmbeddedFixture.durable(5));

        @Override
        public BackendFixture newFixture() {
            return new EmbeddedFixture(POOL.service());
        }
    }

    @Nested
    final class LocksOnThreeDurableMembers extends LockContract {
        @RegisterExtension
        static final ServicePool<EmbeddedEnsemble> POOL = new ServicePool<>(() -> EmbeddedFixture.durable(3));

        @Override
        public BackendFixture newFixture() {
            return new EmbeddedFixture(POOL.service());
        }
    }
}
