package io.quorate.remote;

import io.quorate.Key;
import io.quorate.recipes.testing.Limit;
import io.quorate.recipes.testing.RefusalContract;
import io.quorate.remote.testing.ZooKeeperServers;
import io.quorate.spi.testing.BackendFixture;

/** The contract of refusals for a namespace that has reached its hard quota of nodes. */
final class HardQuotaRefusalContractTest extends RefusalContract {

    private final ZooKeeperServers servers = SharedServers.servers(1);
    private final Key namespace = ZooKeeperFixture.newName();

    @Override
    public BackendFixture newFixture() {
        return new ZooKeeperFixture(servers, namespace, options -> options);
    }

    @Override
    protected Limit newLimit() {
        return (fixture, client, room) -> {
            fixture.await(client.session());
            String path = namespace.toString() + fixture.namespace();
            servers.setHardQuota(path, 0, -1);
            return () -> servers.setHardQuota(path, -1, -1);
        };
    }
}
