package io.quorate.port;

import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.ZooKeeperPort;
import io.quorate.embedded.ZooKeeperPortOptions;

/** A running ensemble of one member in memory, with an open port. */
record OneMember(EmbeddedEnsemble ensemble, ZooKeeperPort port) implements AutoCloseable {

    static OneMember start() {
        return start(ZooKeeperPortOptions.builder());
    }

    static OneMember start(ZooKeeperPortOptions.Builder options) {
        EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1).start();
        return new OneMember(ensemble, ensemble.openZooKeeperPort(options.build()));
    }

    String address() {
        return port.connectString();
    }

    @Override
    public void close() {
        ensemble.close();
    }
}
