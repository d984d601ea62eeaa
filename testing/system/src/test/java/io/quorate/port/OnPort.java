package io.quorate.port;

import io.quorate.spi.testing.BackendFixture;

/**
 * Runs a contract suite on the ZooKeeper port of an embedded ensemble of three.
 *
 * <p>All suites for this backend can run on it. The gate runs one, because most of them wait for timeouts of
 * ZooKeeper's client.
 */
interface OnPort extends BackendFixture.Factory {

    /** Serves all tests of the JVM. */
    PortServers SERVERS = new PortServers(3);

    @Override
    default BackendFixture newFixture() {
        return new ZooKeeperFixture(SERVERS);
    }
}
