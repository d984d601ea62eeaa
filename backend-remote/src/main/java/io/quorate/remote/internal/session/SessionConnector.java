package io.quorate.remote.internal.session;

import static java.util.Objects.requireNonNull;

import com.google.common.net.HostAndPort;
import io.quorate.AccessDeniedException;
import io.quorate.BackendUnavailableException;
import io.quorate.QuorateException;
import io.quorate.SessionId;
import io.quorate.Subscription;
import io.quorate.remote.internal.request.AccessLists;
import io.quorate.remote.internal.request.Callbacks;
import io.quorate.remote.internal.request.Dispatcher;
import io.quorate.remote.internal.request.IncarnationStripes;
import io.quorate.remote.internal.request.Layout;
import io.quorate.remote.internal.request.OwnedPaths;
import io.quorate.remote.internal.request.PathMapping;
import io.quorate.remote.internal.request.ReadWindow;
import io.quorate.remote.internal.request.Removals;
import io.quorate.remote.internal.request.Renewal;
import io.quorate.remote.internal.request.Requests;
import io.quorate.remote.internal.request.ServerWatches;
import io.quorate.remote.internal.request.SessionContext;
import io.quorate.remote.internal.request.SessionProof;
import io.quorate.remote.internal.request.SlotPool;
import io.quorate.spi.Capabilities;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.kit.BackendText;
import io.quorate.spi.kit.OperationFuture;
import io.quorate.spi.kit.SessionEventLoop;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZooKeeperSaslClient;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Opens one session, and afterwards reports the changes of its connection to it. Any thread may call the public
 * methods. All other code runs on the session's event loop, which this class creates.
 *
 * <p>Opening has two steps, each with its own timeout and error: the connection, and the {@link Preparation}. If the
 * access lists of new nodes depend on a SASL login, the preparation waits for the result of that login.
 */
public final class SessionConnector {

    private static final Logger log = BackendText.logger(SessionConnector.class);

    private static final String LOGIN_FAILED =
            "the SASL login failed; check the section Client of the JAAS configuration, and"
                    + " the log of ZooKeeper's client";

    private static final String LOGIN_IMPOSSIBLE =
            "the SASL login could not begin; for a DigestLoginModule, set zookeeper.fips-mode to false, because"
                    + " the FIPS mode disables DIGEST-MD5. Otherwise, check the log of ZooKeeper's client";

    private static final String LOGIN_OWNS_NODES =
            "After a SASL login, only its identity may use new nodes. Give all clients one identity, or set"
                    + " AccessControl.Explicit. The servers need SASLAuthenticationProvider as an authProvider;"
                    + " to connect without a login, set zookeeper.sasl.client to false";

    private final ClientOptions config;
    private final Capabilities capabilities;
    private final SessionOptions options;
    private final Servers servers;
    private final Consumer<SessionConnector> whenOver;
    private final SessionEventLoop eventLoop;
    private final Callbacks callbacks;
    private final Dispatcher dispatcher = new Dispatcher();
    private final OperationFuture<Session> result;
    private @Nullable Connection connection;
    private @Nullable Subscription timer;
    private @Nullable CuratorSettings settings;
    private @Nullable StartDiagnosis diagnosis;
    private @Nullable Preparation preparation;
    private volatile @Nullable ZooKeeperSession session;
    private boolean failed;
    /** An instant before the connection began. */
    private long connectingAt;
    /** Whether an optional SASL login has failed, which may explain a later denial of access. */
    private boolean lacksLogin;
    /** Whether the servers have accepted the session, and the preparation has waited for a SASL login. */
    private boolean awaitedLogin;
    /** Whether new nodes belong to their creator only because an optional SASL login has succeeded. */
    private boolean loginOwnsNodes;

    /**
     * Creates a connector, and starts nothing.
     *
     * @param servers the servers to connect to
     * @param whenOver runs once the session has ended, or once the opening has failed and its connection is closed
     */
    public SessionConnector(
            ClientOptions config,
            Capabilities capabilities,
            SessionOptions options,
            Servers servers,
            Consumer<SessionConnector> whenOver) {
        this.config = config;
        this.capabilities = capabilities;
        this.options = options;
        this.servers = servers;
        this.whenOver = whenOver;
        this.eventLoop = new SessionEventLoop(config.ticker(), this::broken);
        this.callbacks = new Callbacks(eventLoop, this::broken);
        this.result = new OperationFuture<>(eventLoop, this::abandoned);
    }

    public CompletableFuture<Session> start() {
        eventLoop.execute(this::connect);
        return result;
    }

    private void connect() {
        try {
            CuratorSettings chosen = new CuratorSettings(config);
            settings = chosen;
            StartDiagnosis probes = new StartDiagnosis(chosen, servers, eventLoop, this::fail);
            diagnosis = probes;
            timer = eventLoop.schedule(() -> fail(probes.timedOut()), chosen.connectionTimeout());
            Connection made = new Connection(chosen, chosen.sessionTimeout(options), callbacks.watcher(this::process));
            connection = made;
            connectingAt = config.ticker().nanos();
            made.start();
            servers.follow(chosen);
            probes.start();
            if (chosen.hasDefaultFactory()) {
                servers.unresolved().thenAccept(unknown -> eventLoop.post(() -> unresolved(unknown)));
            }
        } catch (RejectedExecutionException closed) {
            log.debug("The backend was closed while a session was opened");
        } catch (ExecutionException e) {
            notStarted(requireNonNull(e.getCause()));
        } catch (RuntimeException | LinkageError e) {
            notStarted(e);
        }
    }

    private void notStarted(Throwable cause) {
        // The message of an error about a missing class is only the name of the class.
        fail(new BackendUnavailableException("the ZooKeeper client could not be started: " + cause, cause));
    }

    /** Receives the changes of the connection. */
    private void process(WatchedEvent event) {
        if (event.getState() == null) {
            // ZooKeeper's client has found no SASL mechanism, and has stopped.
            denied(LOGIN_IMPOSSIBLE);
        } else if (event.getType() == Event.EventType.None) {
            changed(event.getState());
        }
    }

    private void changed(Event.KeeperState state) {
        switch (state) {
            case SyncConnected -> connected();
            case Disconnected -> disconnected();
            case Expired, Closed -> expired();
            case SaslAuthenticated -> loggedIn();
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
        } else if (preparation != null) {
            dispatcher.connected();
            dispatcher.resendAll();
        } else if (requireNonNull(settings).accessDependsOnLogin() && attemptsLogin()) {
            awaitLogin();
        } else {
            prepare();
        }
    }

    /** Returns whether ZooKeeper's client logs in on this connection. An event then reports the result. */
    private boolean attemptsLogin() {
        ZooKeeperSaslClient sasl = connection().zooKeeper().getSaslClient();
        return sasl != null && !sasl.isFailed();
    }

    /** Costs no round trip, because ZooKeeper's client holds all requests back during a login. */
    private void awaitLogin() {
        if (!awaitedLogin) {
            awaitedLogin = true;
            Duration limit = setupLimit();
            String reason = "the servers accepted a session, but the SASL login did not end within "
                    + BackendText.format(limit) + "; check the log of ZooKeeper's client";
            stopTimer();
            timer = eventLoop.schedule(() -> fail(new BackendUnavailableException(reason, null)), limit);
        }
    }

    private void loggedIn() {
        if (awaitedLogin && preparation == null && !failed) {
            loginOwnsNodes = true;
            prepare();
        }
    }

    /**
     * Returns the time for a step after the connection. Slow replies are of use if they fit into the session timeout.
     */
    private Duration setupLimit() {
        Duration granted = Duration.ofMillis(connection().zooKeeper().getSessionTimeout());
        return Collections.max(List.of(requireNonNull(settings).connectionTimeout(), granted));
    }

    private void disconnected() {
        ZooKeeperSession opened = session;
        if (opened != null) {
            opened.suspended();
        } else {
            dispatcher.disconnected();
            if (preparation != null) {
                preparation.disconnected();
            }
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
        if (!connection().zooKeeper().getState().isAlive()) {
            denied("ZooKeeper refuses the credentials; check the authentication, and the section"
                    + " Client of the JAAS configuration if there is one");
        } else if (config.requiresSasl() || loginOwnsNodes) {
            // Without its login, a session could neither renew itself nor release its locks.
            denied(LOGIN_FAILED);
        } else {
            // The JAAS login failed, perhaps because its section is missing or wrong. ZooKeeper's client
            // logs the reason and continues without SASL, as it does for Curator.
            lacksLogin = true;
        }
    }

    private void denied(String reason) {
        ZooKeeperSession opened = session;
        if (opened != null) {
            log.error("Session {} ends: {}", opened.id(), reason);
            opened.expired();
        } else {
            fail(new AccessDeniedException(reason, null));
        }
    }

    /** Ends the session after a failure in a callback or a task, because it has missed a reply or an event. */
    private void broken(Throwable cause) {
        ZooKeeperSession opened = session;
        if (opened != null) {
            opened.expired();
            log.error("Session {} ends: it could not handle a reply or an event", opened.id(), cause);
        } else {
            fail(new BackendUnavailableException("the ZooKeeper client failed: " + cause, cause));
        }
    }

    private void prepare() {
        CuratorSettings chosen = requireNonNull(settings);
        ZooKeeper zooKeeper = connection().zooKeeper();
        SessionId id = new SessionId(zooKeeper.getSessionId());
        eventLoop.rename("quorate-event-loop-" + id);
        Duration granted = Duration.ofMillis(zooKeeper.getSessionTimeout());
        PathMapping paths = new PathMapping(chosen.namespace(), options.namespace());
        AccessLists acl = loginOwnsNodes ? path -> ZooDefs.Ids.CREATOR_ALL_ACL : chosen.accessLists();
        Layout layout = new Layout(paths.privateRoot(), acl);
        Requests requests = new Requests(zooKeeper, eventLoop, callbacks, dispatcher, config.ticker(), this::expired);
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
                new ReadWindow(requests, dispatcher, config.maxRequestBytes()),
                new ReadWindow(requests, dispatcher, config.maxRequestBytes()),
                new Renewal(
                        layout,
                        stripes,
                        id.value(),
                        acl.of(layout.slot(id.value(), 0)),
                        new SessionProof(granted, config.ticker(), connectingAt),
                        connection()::attemptBeganNanos,
                        config.ticker(),
                        eventLoop,
                        dispatcher,
                        requests),
                new SlotPool(layout, id.value(), acl, dispatcher),
                new Removals(eventLoop, dispatcher),
                new OwnedPaths(dispatcher, requests, config.maxRequestBytes()),
                stripes,
                new ServerWatches(eventLoop, callbacks, dispatcher, requests));
        String chroot = ServerAddresses.chroot(chosen.connectString());
        Preparation setup =
                new Preparation(made, config.deferSetup(), chroot, () -> open(made, granted), this::refused);
        preparation = setup;
        Duration limit = setupLimit();
        stopTimer();
        timer = eventLoop.schedule(() -> fail(setup.timedOut(limit)), limit);
        dispatcher.connected();
        dispatcher.submit(setup);
    }

    private void refused(QuorateException failure) {
        if (connection().zooKeeper().getState() == ZooKeeper.States.AUTH_FAILED) {
            // The refusal has overtaken the event that gives its reason.
            return;
        }
        if (failure instanceof AccessDeniedException && (loginOwnsNodes || lacksLogin)) {
            String advice = loginOwnsNodes ? LOGIN_OWNS_NODES : "Before that, " + LOGIN_FAILED;
            fail(new AccessDeniedException(failure.getMessage() + ". " + advice, null));
        } else {
            fail(failure);
        }
    }

    private void open(SessionContext made, Duration granted) {
        stopTimer();
        if (granted.toMillis() < options.timeout().toMillis()) {
            log.warn(
                    "Session {} asked for a timeout of {}, but ZooKeeper grants only {};"
                            + " raise maxSessionTimeout on the servers, or ask for less",
                    made.id(),
                    options.timeout(),
                    granted);
        }
        ZooKeeperSession opened = new ZooKeeperSession(
                made,
                options.toBuilder().timeout(granted).build(),
                capabilities,
                connection(),
                requireNonNull(settings).connectionTimeout(),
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
        if (unknown.containsAll(servers.addresses())) {
            fail(new BackendUnavailableException(
                    "the host names of all servers are unknown: " + unknown
                            + "; check their spelling and the name service",
                    null));
        } else if (!unknown.isEmpty()) {
            log.warn("The host names of some ZooKeeper servers are unknown: {}; the others are used", unknown);
        }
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
        if (diagnosis != null) {
            diagnosis.stop();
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
    public void startClosing() {
        ZooKeeperSession opened = session;
        if (opened == null) {
            eventLoop.post(this::abandoned);
        } else {
            opened.startClosing();
        }
    }

    /** Closes the session, if there is one, and waits for its end. Called by any thread. */
    public void close() {
        ZooKeeperSession opened = session;
        if (opened != null) {
            opened.close();
        }
    }
}
