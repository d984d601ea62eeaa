package io.quorate.remote;

import io.quorate.recipes.testing.FilledLimit;
import io.quorate.recipes.testing.Limit;
import io.quorate.recipes.testing.RefusalContract;
import io.quorate.spi.testing.BackendFixture;

/** The contract of refusals for a session that owns as many entries as the servers can delete at its end. */
final class SingleServerRefusalContractTest extends RefusalContract {

    @Override
    public BackendFixture newFixture() {
        return new ZooKeeperFixture(
                SharedServers.servers(1),
                ZooKeeperFixture.newName(),
                options -> options.maxRequestBytes(50_000).maxValueBytes(8_000));
    }

    @Override
    protected Limit newLimit() {
        return FilledLimit.OWNED_ENTRIES;
    }
}
