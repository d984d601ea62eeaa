package io.quorate.remote;

import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.suite.testing.ServicePool;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Runs a contract suite on a single ZooKeeper server. */
@Execution(ExecutionMode.CONCURRENT)
interface OnSingleServer extends BackendFixture.Factory {

    @RegisterExtension
    ServicePool<ZooKeeperServers> POOL = new ServicePool<>(ZooKeeperServers::standalone);

    @Override
    default BackendFixture newFixture() {
        return new ZooKeeperFixture(POOL.service());
    }
}
