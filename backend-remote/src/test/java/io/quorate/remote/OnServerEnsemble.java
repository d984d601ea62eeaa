package io.quorate.remote;

import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.suite.testing.ServicePool;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Runs a contract suite on an ensemble of three ZooKeeper servers. */
@Execution(ExecutionMode.CONCURRENT)
interface OnServerEnsemble extends BackendFixture.Factory {

    @RegisterExtension
    ServicePool<ZooKeeperServers> POOL = new ServicePool<>(() -> ZooKeeperServers.ensemble(3));

    @Override
    default BackendFixture newFixture() {
        return new ZooKeeperFixture(POOL.service());
    }
}
