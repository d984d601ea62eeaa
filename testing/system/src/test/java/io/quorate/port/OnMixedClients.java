package io.quorate.port;

import io.quorate.spi.testing.BackendFixture;

/**
 * Runs a contract suite with clients of both kinds on one embedded ensemble: its own ones, and those that come over the
 * ZooKeeper port. The first client of each test is an in-process one.
 */
interface OnMixedClients extends OnPort {

    @Override
    default BackendFixture newFixture() {
        return new MixedFixture(POOL.service(), true);
    }
}
