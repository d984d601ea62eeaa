package io.quorate.remote;

import io.quorate.remote.testing.ZooKeeperServers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;

/**
 * ZooKeeper servers for all tests of a process, each of which works below a node of its own. They stop with the
 * process.
 */
final class SharedServers {

    private static final Map<Integer, ZooKeeperServers> SERVERS = new HashMap<>();

    private SharedServers() {}

    /** Returns the fixture of one test, on so many servers. */
    static ZooKeeperFixture newFixture(int size) {
        return new ZooKeeperFixture(servers(size));
    }

    static synchronized ZooKeeperServers servers(int size) {
        return SERVERS.computeIfAbsent(size, SharedServers::start);
    }

    private static ZooKeeperServers start(int size) {
        try {
            ZooKeeperServers servers = size == 1 ? ZooKeeperServers.standalone() : ZooKeeperServers.ensemble(size);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> close(servers), "stop-servers"));
            return servers;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static void close(ZooKeeperServers servers) {
        try {
            servers.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
