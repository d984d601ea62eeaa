package io.quorate.remote.internal.session;

import static java.util.Objects.requireNonNullElse;

import io.quorate.Subscription;
import io.quorate.spi.kit.BackendText;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.slf4j.Logger;

/**
 * A short session that finds out whether a quorum confirms writes. It changes nothing. Unlike a four-letter word, it
 * needs no permission beyond those of a client, and it fails on a follower without a leader.
 */
final class WriteProbe implements Runnable, Subscription {

    private static final Logger log = BackendText.logger(WriteProbe.class);

    /** Creates the handle of a probe. */
    interface Handles {
        ZooKeeper open(Watcher watcher) throws IOException;
    }

    private final Handles handles;
    private final Runnable whenConfirmed;
    private final BlockingQueue<KeeperState> states = new LinkedBlockingQueue<>();

    WriteProbe(Handles handles, Runnable whenConfirmed) {
        this.handles = handles;
        this.whenConfirmed = whenConfirmed;
    }

    /** Blocks until a write is confirmed, the servers refuse the session, or the probe is closed. */
    @Override
    public void run() {
        try {
            // The event has no state if the SASL login cannot begin.
            ZooKeeper handle =
                    handles.open(event -> states.add(requireNonNullElse(event.getState(), KeeperState.AuthFailed)));
            try {
                if (awaitWrite(handle)) {
                    whenConfirmed.run();
                }
            } finally {
                handle.close();
            }
        } catch (IOException e) {
            log.warn("A second connection to ZooKeeper could not be created", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean awaitWrite(ZooKeeper handle) throws InterruptedException {
        while (true) {
            KeeperState state = states.take();
            if (state == KeeperState.Closed || !handle.getState().isAlive()) {
                return false;
            }
            if (state == KeeperState.SyncConnected && write(handle)) {
                return true;
            }
        }
    }

    private static boolean write(ZooKeeper handle) throws InterruptedException {
        try {
            // Even a transaction that only checks a node passes through the quorum, and so does its refusal.
            handle.multi(List.of(Op.check("/", -1)));
            return true;
        } catch (KeeperException e) {
            return e.code() == KeeperException.Code.NOAUTH || e.code() == KeeperException.Code.NONODE;
        }
    }

    /** Ends the wait. Any thread may call it. */
    @Override
    public void close() {
        states.add(KeeperState.Closed);
    }
}
