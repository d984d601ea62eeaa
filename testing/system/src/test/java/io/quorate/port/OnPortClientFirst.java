package io.quorate.port;

import io.quorate.spi.testing.BackendFixture;

/**
 * Runs a contract suite like {@link OnMixedClients}, but the first client of each test comes over the ZooKeeper port.
 */
interface OnPortClientFirst extends OnPort {

    @Override
    default BackendFixture newFixture() {
        return new MixedFixture(POOL.service(), false);
    }
}
