package io.quorate.benchmarks;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.EnsembleOptions;
import io.quorate.spi.Backend;
import java.io.Closeable;
import java.io.IOException;
import org.apache.curator.test.TestingCluster;
import org.apache.curator.test.TestingServer;

/** A service in the process of its clients, as tests start it. */
class InProcess implements Service {

    /** Opens a client. */
    @FunctionalInterface
    private interface Opener {
        Client open(int number) throws Exception;
    }

    private final Closeable members;
    private final Opener opener;

    private InProcess(Closeable members, Opener opener) {
        this.members = members;
        this.opener = opener;
    }

    static Service quorate(int members) {
        return quorate(EmbeddedEnsemble.inMemory(members));
    }

    /** Starts one member whose log and snapshots are on the disk, and not in the heap. */
    static Service durableQuorate() {
        return quorate(EmbeddedEnsemble.of(
                EnsembleOptions.builder(1).directory(Processes.DISK).build()));
    }

    private static Service quorate(EmbeddedEnsemble ensemble) {
        ensemble.start();
        return new InProcess(ensemble::close, number -> QuorateClient.of(Quorate.open(ensemble.backend()), number)) {
            @Override
            public Backend backend() {
                return ensemble.backend();
            }
        };
    }

    static Service curatorTest(int members) throws Exception {
        if (members == 1) {
            TestingServer server = new TestingServer();
            return new InProcess(server, number -> new CuratorClient(server.getConnectString(), number));
        }
        TestingCluster cluster = new TestingCluster(members);
        cluster.start();
        return new InProcess(cluster, number -> new CuratorClient(cluster.getConnectString(), number));
    }

    @Override
    public Client client(int number) throws Exception {
        return opener.open(number);
    }

    @Override
    public void close() throws IOException {
        members.close();
    }
}
