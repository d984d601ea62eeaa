package io.quorate.postgres;

import static java.util.Objects.requireNonNull;

import io.quorate.Key;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import io.quorate.spi.Ticker;
import io.quorate.spi.testing.FaultKind;
import io.quorate.spi.testing.RealTimeFixture;
import io.quorate.spi.testing.ServiceState;
import io.quorate.spi.testing.TcpProxy;
import io.quorate.support.postgres.PgBouncer;
import io.quorate.support.postgres.PostgresServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * A PostgreSQL server for the contracts. Each session has a TCP proxy of its own, which causes its faults. The leader
 * is killed by a crash of the primary and the promotion of a synchronous standby.
 */
final class PostgresFixture extends RealTimeFixture {

    private static final Pattern WRITE = Pattern.compile("\"(commit|enqueue|dequeue)\"");
    private static final String IO_THREAD = "quorate-io-";
    private static final PostgresOptions LOSSLESS =
            PostgresOptions.builder().losslessFailover(true).build();

    private final List<Backend> backends = new CopyOnWriteArrayList<>();

    /** The I/O threads of the sessions, with their links. */
    private final Map<Thread, Link> links = new ConcurrentHashMap<>();

    private final @Nullable PgBouncer pooler;
    private final PostgresOptions options;
    private final Backend backend;
    private volatile PostgresServer server = ServerPool.take();
    private @Nullable PostgresServer standby;
    private @Nullable Connection auditor;
    private Duration timeout = Duration.ofSeconds(6);
    private boolean hasPassedFinalAudit;
    private boolean isReusable = true;

    /** The proxy of one session. */
    private final class Link {
        private final TcpProxy proxy;
        private final AtomicBoolean losesRequest = new AtomicBoolean();
        private final AtomicBoolean losesReply = new AtomicBoolean();
        private final AtomicBoolean isReplyDoomed = new AtomicBoolean();

        Link() {
            try {
                proxy = new TcpProxy(() -> pooler == null ? server.port() : pooler.port());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            proxy.forth().breakAt(request -> {
                if ((losesRequest.get() || losesReply.get())
                        && WRITE.matcher(request).find()) {
                    isReplyDoomed.set(losesReply.getAndSet(false));
                    return losesRequest.getAndSet(false);
                }
                return false;
            });
            proxy.back().breakAt(reply -> reply.contains("served") && isReplyDoomed.getAndSet(false));
        }
    }

    private PostgresFixture(boolean isPooled, PostgresOptions options) {
        this.options = options;
        pooler = isPooled ? new PgBouncer(server) : null;
        backend = newBackend();
    }

    static PostgresFixture direct() {
        return new PostgresFixture(false, LOSSLESS);
    }

    static PostgresFixture behindPgBouncer() {
        return new PostgresFixture(true, LOSSLESS);
    }

    /** Returns a fixture whose backends do not flush locks. */
    static PostgresFixture unflushed() {
        return new PostgresFixture(
                false, PostgresOptions.builder().flushLocks(false).build());
    }

    @Override
    public Backend backend() {
        return backend;
    }

    @Override
    public Backend newBackend() {
        // A session that shared the backend's connections would escape its faults with that of the listener.
        Backend created =
                new PostgresBackend(through(() -> pooler == null ? server.port() : pooler.port()), options, shared -> {
                    Link link = links.computeIfAbsent(Thread.currentThread(), thread -> new Link());
                    return new Connections(new Database(through(link.proxy::port), options, Ticker.system()));
                });
        backends.add(created);
        return created;
    }

    @SuppressWarnings("serial")
    private static DataSource through(IntSupplier port) {
        return new PGSimpleDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                PGSimpleDataSource source =
                        PostgresServer.dataSource(port.getAsInt(), PostgresServer.DATABASE, PostgresServer.USER);
                source.setSocketTimeout(5);
                return source.getConnection();
            }
        };
    }

    @Override
    public Key namespace() {
        return Key.of("tests");
    }

    @Override
    public Duration sessionTimeout() {
        return timeout;
    }

    @Override
    public Set<FaultKind> faults() {
        Set<FaultKind> faults = EnumSet.complementOf(EnumSet.of(FaultKind.PAUSE, FaultKind.RESTORE_BACKUP));
        if (pooler != null || !options.flushLocks()) {
            faults.remove(FaultKind.KILL_LEADER);
        }
        return faults;
    }

    @Override
    public void require(FaultKind... needed) {
        super.require(needed);
        if (List.of(needed).contains(FaultKind.KILL_LEADER)) {
            isReusable = false;
            standby = server.startStandby();
            server.set("synchronous_standby_names", "*");
        } else if (!Collections.disjoint(List.of(needed), Set.of(FaultKind.CUT, FaultKind.HANG))) {
            timeout = Duration.ofSeconds(4);
        }
    }

    private Link link(Session session) {
        return links.entrySet().stream()
                .filter(link -> link.getKey().getName().equals(IO_THREAD + session.id()))
                .findFirst()
                .orElseThrow()
                .getValue();
    }

    @Override
    public void cut(Session session) {
        link(session).proxy.refuse(true);
        link(session).proxy.cut();
    }

    @Override
    public void hang(Session session) {
        link(session).proxy.forth().hold(true);
        link(session).proxy.back().hold(true);
    }

    @Override
    public void restore(Session session) {
        link(session).proxy.refuse(false);
        link(session).proxy.forth().hold(false);
        link(session).proxy.back().hold(false);
    }

    @Override
    public void expire(Session session) {
        query("call quorate.end_session(" + session.id().value() + ", true, null)");
    }

    @Override
    public void loseNextReply(Session session) {
        link(session).losesReply.set(true);
    }

    @Override
    public void loseNextRequest(Session session) {
        link(session).losesRequest.set(true);
    }

    @Override
    public void killLeader() {
        PostgresServer next = requireNonNull(standby, "a test requires KILL_LEADER first");
        standby = null;
        server.close();
        next.promote();
        server = next;
    }

    @Override
    public void stopService() {
        // The contracts expect sessions to survive. Without the flush, only a clean stop promises that.
        if (options.flushLocks()) {
            server.crash();
        } else {
            server.stop();
        }
    }

    @Override
    public void startService() {
        server.restart();
    }

    @Override
    public void deleteRaw(Key key) {
        query("select quorate.delete_key('"
                + namespace().resolve(key.toString()).toString().replace("'", "''") + "')");
    }

    /** Leaves out overdue sessions. The server runs no job, so they stay until the next client comes. */
    @Override
    public ServiceState audit() {
        // The contract also audits after close(), when another test may have the server.
        if (hasPassedFinalAudit
                || query("select to_regnamespace('quorate') is null").equals("t")) {
            return ServiceState.NOTHING;
        }
        String[] counts = query("""
                with overdue as (select id from quorate.sessions
                    where renewed_at + timeout_ms * interval '1 ms' < now())
                select (select count(*) from quorate.sessions where id not in (table overdue)) || ' '
                    || (select count(owner) from quorate.entries where (owner in (table overdue)) is not true) || ' '
                    || (select count(*) from quorate.watches where session not in (table overdue))""").split(" ", -1);
        return new ServiceState(Integer.parseInt(counts[0]), Integer.parseInt(counts[1]), Integer.parseInt(counts[2]));
    }

    private String query(String sql) {
        try {
            if (auditor == null || !auditor.isValid(5)) {
                auditor = server.dataSource().getConnection();
            }
            try (Statement statement = auditor.createStatement();
                    ResultSet result = statement.executeQuery(sql)) {
                return result.next() ? result.getString(1) : "";
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Other tests run in this process at the same time, so this returns only the threads of this fixture's backends.
     */
    @Override
    public Set<String> clientThreads() {
        Set<String> names = new HashSet<>();
        links.keySet().stream().filter(Thread::isAlive).forEach(thread -> names.add(thread.getName()));
        Set<String> eventLoops = links.keySet().stream()
                .filter(thread -> thread.getName().startsWith(IO_THREAD))
                .map(thread -> thread.getName().replace(IO_THREAD, "quorate-event-loop-"))
                .collect(Collectors.toSet());
        Thread[] all = new Thread[Thread.activeCount() * 2];
        Stream.of(all)
                .limit(Thread.enumerate(all))
                .map(Thread::getName)
                .filter(eventLoops::contains)
                .forEach(names::add);
        return names;
    }

    @Override
    public void close() {
        try {
            links.values().forEach(link -> {
                link.proxy.forth().hold(false);
                link.proxy.back().hold(false);
            });
            backends.forEach(Backend::close);
            server.restart();
            // An open that is still connecting outlives its backend. It creates a session, and then ends it.
            eventually(() -> links.keySet().stream().noneMatch(Thread::isAlive), "the I/O threads have ended");
            eventually(() -> audit().equals(ServiceState.NOTHING), "the server keeps nothing");
            hasPassedFinalAudit = true;
            for (Link link : links.values()) {
                link.proxy.close();
            }
            if (auditor != null) {
                auditor.close();
            }
        } catch (IOException | SQLException e) {
            throw new IllegalStateException(e);
        } finally {
            Stream.ofNullable(pooler).forEach(PgBouncer::close);
            Stream.ofNullable(standby).forEach(PostgresServer::close);
            if (isReusable) {
                ServerPool.giveBack(server);
            } else {
                server.close();
            }
        }
    }
}
