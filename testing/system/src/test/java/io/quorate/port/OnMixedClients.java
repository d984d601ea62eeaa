package io.quorate.port;

import io.quorate.spi.testing.BackendFixture;

/**
 * Runs a contract suite with clients of both kinds on one embedded ensemble: its own ones, and those that come over the
 * ZooKeeper port.
 *
 * <p>The first client of each test is an in-process one. The gate runs a few suites; {@link AllMixedContracts} runs
 * all.
 */
interface OnMixedClients extends BackendFixture.Factory {

    @Override
    default BackendFixture newFixture() {
        return new MixedFixture(OnPort.SERVERS, true);
    }
}
