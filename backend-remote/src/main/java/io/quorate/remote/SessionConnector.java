package io.quorate.remote;

import com.google.common.net.HostAndPort;
import io.quorate.AccessDeniedException;
import io.quorate.BackendUnavailableException;
import io.quorate.QuorateException;
import io.quorate.SessionId;
import io.quorate.Subscription;
import io.quorate.spi.Capabilities;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.kit.BackendText;
import io.quorate.spi.kit.OperationFuture;
import io.quorate.spi.kit.SessionEventLoop;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Opens one session, and afterwards reports the changes of its connection to it.
 *
 * <p>Once there is a connection, one round trip creates slot 0 and reads the nodes that the adapter keeps for itself.
 * Only the first session of an ensemble has to create them.
 */
final class SessionConnector implements Watcher {

    private static final Logger log = BackendText.logger(SessionConnector.class);

    private static final byte[] NO_DATA = new byte[0];

    private final ZooKeeperOptions config;
    private final Capabilities capabilities;
    private final SessionOptions options;
    private final Servers servers;
    private final Consumer<SessionConnector> whenOver;
    private final SessionEventLoop eventLoop;
    private final Dispatcher dispatcher = new Dispatcher();
    private final OperationFuture<Session> result;
    private @Nullable Connection connection;
    private @Nullable Subscription timer;
    private @Nullable SessionContext context;
    private volatile @Nullable ZooKeeperSession session;
    private boolean failed;

    /**
     * Creates a connector, and starts nothing.
     *
     * @param servers the servers to connect to
     * @param whenOver runs once the session has ended, or once the opening has failed and its connection is closed
     */
    SessionConnector(
            ZooKeeperOptions config,
            Capabilities capabilities,
            SessionOptions options,
            Servers servers,
            Consumer<SessionConnector> whenOver) {
        this.config = config;
        this.capabilities = capabilities;
        this.options = options;
        this.servers = servers;
        this.whenOver = whenOver;
        this.eventLoop = new SessionEventLoop(config.ticker());
        this.result = new OperationFuture<>(eventLoop, this::abandoned);
    }

    CompletableFuture<Session> start() {
        eventLoop.execute(this::connect);
        return result;
    }

    private void connect() {
        timer = eventLoop.schedule(this::timedOut, config.connectionTimeout());
        try {
            Connection made = new Connection(config, options.timeout(), this);
            connection = made;
            made.start();
            if (config.curator() == null) {
                servers.unresolved().thenAccept(unknown -> eventLoop.post(() -> unresolved(unknown)));
            }
        } catch (RejectedExecutionException closed) {
            log.debug("The backend was closed while a session was opened");
        } catch (RuntimeException | LinkageError e) {
            // The message of an error about a missing class is only the name of the class.
            fail(new BackendUnavailableException("the ZooKeeper client could not be started: " + e, e));
        }
    }

    /** Receives the changes of the connection on ZooKeeper's event thread. */
    @Override
    public void process(WatchedEvent event) {
        if (event.getType() == Event.EventType.None) {
            eventLoop.post(() -> changed(event.getState()));
        }
    }

    private void changed(Event.KeeperState state) {
        switch (state) {
            case SyncConnected -> connected();
            case Disconnected -> disconnected();
            case Expired, Closed -> expired();
            case AuthFailed -> authFailed();
            default -> log.debug("ZooKeeper's client is {}", state);
        }
    }

    private void connected() {
        ZooKeeperSession opened = session;
        if (failed) {
            return;
        }
        if (opened != null) {
            opened.reconnected();
        } else if (context == null) {
            prepare();
        } else {
            dispatcher.connected();
            dispatcher.resendAll();
        }
    }

    private void disconnected() {
        ZooKeeperSession opened = session;
        if (opened != null) {
            opened.suspended();
        } else {
            dispatcher.disconnected();
        }
    }

    private void expired() {
        ZooKeeperSession opened = session;
        if (opened != null) {
            opened.expired();
        } else {
            fail(new BackendUnavailableException("the session ended before it was ready; try again", null));
        }
    }

    private void authFailed() {
        ZooKeeperSession opened = session;
        if (opened != null) {
            log.error("Session {} ends: ZooKeeper refuses its credentials", opened.id());
            opened.expired();
        } else {
            fail(new AccessDeniedException("ZooKeeper refuses the credentials; check the authentication", null));
        }
    }

    private void prepare() {
        ZooKeeper zooKeeper = connection().zooKeeper();
        SessionId id = new SessionId(zooKeeper.getSessionId());
        eventLoop.rename("quorate-event-loop-" + id);
        Duration granted = Duration.ofMillis(zooKeeper.getSessionTimeout());
        PathMapping paths = new PathMapping(config.namespace(), options.namespace());
        List<ACL> acl = config.acl();
        Layout layout = new Layout(paths.privateRoot(), acl);
        Requests requests = new Requests(zooKeeper, eventLoop, dispatcher, config.ticker(), this::expired);
        IncarnationStripes stripes = new IncarnationStripes(layout);
        SessionContext made = new SessionContext(
                id,
                paths,
                layout,
                acl,
                config.maxRequestBytes(),
                config.ticker(),
                eventLoop,
                dispatcher,
                requests,
                new Renewal(
                        layout, stripes, id.value(), acl, granted, config.ticker(), eventLoop, dispatcher, requests),
                new SlotPool(layout, id.value(), acl, dispatcher),
                new Removals(eventLoop, dispatcher),
                new OwnedPaths(dispatcher, requests, config.maxRequestBytes()),
                stripes,
                new ServerWatches(eventLoop, dispatcher, requests));
        context = made;
        dispatcher.connected();
        dispatcher.submit(new Preparation(made, granted));
    }

    /** Makes sure that slot 0 and the nodes of the adapter exist. */
    private final class Preparation extends PendingOperation {

        private final SessionContext made;
        private final Duration granted;
        private List<Op> missing = List.of();
        private long sentAt;

        Preparation(SessionContext made, Duration granted) {
            this.made = made;
            this.granted = granted;
        }

        @Override
        void send() {
            made.requests().multi(this, made.layout().read(), this::read);
            sentAt = made.ticker().nanos();
            Op slot = Op.create(made.layout().slot(made.id().value(), 0), NO_DATA, made.acl(), CreateMode.EPHEMERAL);
            made.requests().multi(this, List.of(slot), this::slotCreated);
        }

        private void read(Code code, List<OpResult> results) {
            if (results.isEmpty()) {
                fail(Replies.failure(code, "opening a session"));
                return;
            }
            missing = made.layout().missing(results);
            int stripes = results.size() - IncarnationStripes.COUNT;
            for (int i = 0; i < IncarnationStripes.COUNT; i++) {
                if (results.get(stripes + i) instanceof OpResult.GetDataResult found) {
                    made.stripes().stripeRead(i, found.getStat().getVersion());
                }
            }
        }

        private void slotCreated(Code code, List<OpResult> results) {
            Code outcome = Replies.outcome(code, results);
            if (outcome == Code.NONODE && config.deferSetup()) {
                made.renewal().deferNodes();
                made.renewal().proven(sentAt);
                ready();
            } else if (!missing.isEmpty()
                    && (outcome == Code.OK || outcome == Code.NONODE || outcome == Code.NODEEXISTS)) {
                made.requests().multi(this, missing, this::created);
            } else if (outcome == Code.OK) {
                made.renewal().proven(sentAt);
                ready();
            } else if (outcome == Code.NODEEXISTS) {
                ready();
            } else {
                fail(Replies.failure(outcome, "opening a session"));
            }
        }

        private void created(Code code, List<OpResult> results) {
            Code outcome = Replies.outcome(code, results);
            if (outcome == Code.OK || outcome == Code.NODEEXISTS || outcome == Code.NONODE) {
                // Another session may have created some of them first, so read them again.
                send();
            } else {
                fail(Replies.failure(outcome, "creating the nodes below /quorate"));
            }
        }

        private void ready() {
            dispatcher.done(this);
            open(made, granted);
        }

        @Override
        void end(QuorateException cause) {}
    }

    private void open(SessionContext made, Duration granted) {
        stopTimer();
        ZooKeeperSession opened = new ZooKeeperSession(
                made,
                options.toBuilder().timeout(granted).build(),
                capabilities,
                connection(),
                config.connectionTimeout(),
                servers,
                () -> whenOver.accept(this));
        session = opened;
        opened.startRenewing();
        if (!result.settle(opened)) {
            opened.startClosing();
        }
    }

    /** Fails if no server has an address. ZooKeeper's client would try one server after the other, for ever. */
    private void unresolved(List<HostAndPort> unknown) {
        if (unknown.size() == config.servers().size()) {
            fail(new BackendUnavailableException(
                    "the host names of all servers are unknown: " + unknown
                            + "; check their spelling and the name service",
                    null));
        } else if (!unknown.isEmpty()) {
            log.warn("The host names of some ZooKeeper servers are unknown: {}; the others are used", unknown);
        }
    }

    private void timedOut() {
        fail(new BackendUnavailableException(
                "no session within " + BackendText.format(config.connectionTimeout()) + ": none of "
                        + config.connectString() + " accepted one; check that the servers run and have a quorum",
                null));
    }

    private void abandoned() {
        ZooKeeperSession opened = session;
        if (opened == null) {
            fail(new BackendUnavailableException("the attempt to connect was cancelled", null));
        } else {
            opened.startClosing();
        }
    }

    private void fail(QuorateException failure) {
        if (failed || session != null) {
            return;
        }
        failed = true;
        stopTimer();
        dispatcher.end(failure);
        if (connection == null) {
            whenOver.accept(this);
        } else {
            connection.closeOnThread("quorate-close", () -> whenOver.accept(this));
        }
        result.fail(failure);
        eventLoop.terminate();
    }

    private void stopTimer() {
        if (timer != null) {
            timer.close();
        }
    }

    private Connection connection() {
        Connection made = connection;
        if (made == null) {
            throw new IllegalStateException("not connected yet");
        }
        return made;
    }

    /** Begins to close the session, or cancels the opening. Called by any thread. */
    void startClosing() {
        ZooKeeperSession opened = session;
        if (opened == null) {
            eventLoop.post(this::abandoned);
        } else {
            opened.startClosing();
        }
    }

    /** Closes the session, if there is one, and waits for its end. Called by any thread. */
    void close() {
        ZooKeeperSession opened = session;
        if (opened != null) {
            opened.close();
        }
    }
}
