package io.quorate.port;

import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.embedded.internal.session.ClientSession;
import io.quorate.embedded.internal.session.Interference;
import io.quorate.remote.ZooKeeperFixture;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.Capabilities;
import io.quorate.spi.OpenSession;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.testing.ServiceState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Sessions of both kinds on one embedded ensemble. They come alternately from the process itself and over the ZooKeeper
 * port.
 */
final class MixedFixture extends ZooKeeperFixture {

    private final PortServers servers;
    private final List<Backend> mixed = new ArrayList<>();
    private final AtomicInteger opened;
    private final boolean inProcessFirst;

    /** Creates a fixture whose first session is an in-process one, or else one over the port. */
    MixedFixture(PortServers servers, boolean inProcessFirst) {
        super(servers, Key.ROOT, newName(), Duration.ofMillis(100));
        this.servers = servers;
        this.inProcessFirst = inProcessFirst;
        this.opened = new AtomicInteger(inProcessFirst ? 0 : 1);
        mixed.add(new MixedBackend(super.backend()));
    }

    /** Opens sessions of both kinds alternately. */
    private final class MixedBackend implements Backend {

        private final Backend own = servers.newBackend();
        private final Backend remote;

        MixedBackend(Backend remote) {
            this.remote = remote;
        }

        @Override
        public CompletableFuture<Session> open(SessionOptions options) {
            return (opened.getAndIncrement() % 2 == 0 ? own : remote).open(options);
        }

        /** Returns those of the first session. The two kinds differ in their default session timeout. */
        @Override
        public Capabilities capabilities() {
            return (inProcessFirst ? own : remote).capabilities();
        }

        @Override
        public String address() {
            return remote.address();
        }

        @Override
        public CompletableFuture<BackendView> describe() {
            return remote.describe();
        }

        @Override
        public CompletableFuture<List<OpenSession>> sessions() {
            return own.sessions();
        }

        @Override
        public boolean canEndSessions() {
            return own.canEndSessions();
        }

        @Override
        public CompletableFuture<Void> endSession(SessionId session) {
            return own.endSession(session);
        }

        @Override
        public void close() {
            own.close();
            remote.close();
        }
    }

    @Override
    public Backend backend() {
        return mixed.get(0);
    }

    @Override
    public Backend newBackend() {
        Backend made = new MixedBackend(super.newBackend());
        mixed.add(made);
        return made;
    }

    /** A write of an own session proves more than one that comes over the port. */
    @Override
    public Duration longestProof() {
        Duration timeout = sessionTimeout();
        return timeout.minus(timeout.dividedBy(500)).minus(proofMargin());
    }

    /** Returns whether a session was disturbed, because it is one of the ensemble's own. */
    private static boolean interfere(Session session, @Nullable Interference interference) {
        if (session.unwrap(Session.class).orElseThrow() instanceof ClientSession own) {
            own.interfere(interference);
            return true;
        }
        return false;
    }

    @Override
    public void cut(Session session) {
        if (!interfere(session, message -> Interference.Delivery.BREAKS_CONNECTION)) {
            super.cut(session);
        }
    }

    @Override
    public void hang(Session session) {
        if (!interfere(session, message -> Interference.Delivery.IS_LOST)) {
            super.hang(session);
        }
    }

    @Override
    public void restore(Session session) {
        if (!interfere(session, null)) {
            super.restore(session);
        }
    }

    @Override
    public void loseNextReply(Session session) {
        if (!interfere(session, Interference.breakAtNext(Interference.Message.WRITE_REPLY))) {
            super.loseNextReply(session);
        }
    }

    @Override
    public void loseNextRequest(Session session) {
        if (!interfere(session, Interference.breakAtNext(Interference.Message.WRITE))) {
            super.loseNextRequest(session);
        }
    }

    @Override
    public void expire(Session session) {
        servers.endSession(session.id().value());
    }

    @Override
    public ServiceState audit() {
        return servers.audit();
    }

    @Override
    public void close() {
        startService();
        mixed.forEach(Backend::close);
        super.close();
    }
}
