package io.quorate.benchmarks;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import java.io.Closeable;
import java.io.IOException;
import org.apache.curator.test.TestingCluster;

/** A service in the process of its clients, as tests start it. */
final class InProcess implements Service {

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

    static Service quorate() {
        EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(3).start();
        return new InProcess(ensemble::close, number -> QuorateClient.of(Quorate.open(ensemble.backend()), number));
    }

    static Service curatorTest() throws Exception {
        TestingCluster cluster = new TestingCluster(3);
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
