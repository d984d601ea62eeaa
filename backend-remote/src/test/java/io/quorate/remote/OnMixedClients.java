package io.quorate.remote;

import io.quorate.spi.testing.BackendFixture;

/**
 * Runs a contract suite with clients of both kinds on one embedded ensemble: its own ones, and those that come over the ZooKeeper port.
 *
 * <p>All suites can run on it. The gate runs a few, to save time.
 */
interface OnMixedClients extends BackendFixture.Factory {

    @Override
    default BackendFixture newFixture() {
        return new MixedFixture(OnPort.SERVERS, true);
    }
}
