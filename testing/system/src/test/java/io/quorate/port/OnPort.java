package io.quorate.port;

import io.quorate.remote.ZooKeeperFixture;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.suite.testing.ServicePool;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Runs a contract suite on the ZooKeeper port of an embedded ensemble of three. */
@Execution(ExecutionMode.CONCURRENT)
interface OnPort extends BackendFixture.Factory {

    @RegisterExtension
    ServicePool<PortServers> POOL = new ServicePool<>(() -> new PortServers(3));

    @Override
    default BackendFixture newFixture() {
        return new ZooKeeperFixture(POOL.service());
    }
}
