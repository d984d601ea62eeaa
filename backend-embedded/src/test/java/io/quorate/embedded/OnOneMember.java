package io.quorate.embedded;

import io.quorate.spi.testing.BackendFixture;
import io.quorate.suite.testing.ServicePool;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Runs a contract suite on one member in memory. */
@Execution(ExecutionMode.CONCURRENT)
interface OnOneMember extends BackendFixture.Factory {

    @RegisterExtension
    ServicePool<EmbeddedEnsemble> POOL = new ServicePool<>(() -> EmbeddedFixture.inMemory(1));

    @Override
    default BackendFixture newFixture() {
        return new EmbeddedFixture(POOL.service());
    }
}
