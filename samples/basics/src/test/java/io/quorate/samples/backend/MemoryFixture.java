package io.quorate.samples.backend;

import static java.util.Objects.requireNonNull;

import io.quorate.BackendUnavailableException;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.kit.Exchange;
import io.quorate.spi.kit.StoreConnection;
import io.quorate.spi.testing.FaultKind;
import io.quorate.spi.testing.RealTimeFixture;
import io.quorate.spi.testing.ServiceState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/** A store in memory, with a connection for each session that can fail. */
final class MemoryFixture extends RealTimeFixture {

    private final MemoryStore store = new MemoryStore();
    private final Map<SessionId, FaultyConnection> connections = new ConcurrentHashMap<>();
    private final List<Backend> backends = new ArrayList<>();
    private final Set<Thread> earlierThreads = Thread.getAllStackTraces().keySet();
    private final Backend backend = newBackend();

    private static final class FaultyConnection implements StoreConnection {
        private final StoreConnection real;
        private final Duration networkTimeout;
        private final Runnable onNews;
        private final AtomicBoolean losesRequest = new AtomicBoolean();
        private final AtomicBoolean losesReply = new AtomicBoolean();
        private volatile CompletableFuture<Boolean> hangIsOver = CompletableFuture.completedFuture(true);
        private volatile boolean isCut;

        FaultyConnection(StoreConnection real, Duration networkTimeout, Runnable onNews) {
            this.real = real;
            this.networkTimeout = networkTimeout;
            this.onNews = onNews;
        }

        @Override
        public SessionId id() {
            return real.id();
        }

        @Override
        public Exchange.Reply exchange(Exchange exchange) {
            boolean writes = !exchange.writes().isEmpty();
            pass(writes && losesRequest.getAndSet(false));
            Exchange.Reply reply = real.exchange(exchange);
            pass(writes && losesReply.getAndSet(false));
            return reply;
        }

        private void pass(boolean isLost) {
            boolean answers = hangIsOver
                    .copy()
                    .completeOnTimeout(false, networkTimeout.toNanos(), TimeUnit.NANOSECONDS)
                    .join();
            if (!answers || isCut || isLost) {
                throw new BackendUnavailableException("the connection is broken", null);
            }
        }

        @Override
        public void endSession() {
            pass(false);
            real.endSession();
        }

        @Override
        public void close() {
            isCut = true;
            hangIsOver.complete(true);
        }
    }

    @Override
    public Backend backend() {
        return backend;
    }

    @Override
    public Backend newBackend() {
        Backend made = new MemoryBackend(store) {
            @Override
            protected StoreConnection connect(SessionOptions options, Runnable onNews) {
                // As StoreConnection asks of a real store, a call gives up after half of the session timeout.
                Duration networkTimeout = options.timeout().dividedBy(2);
                FaultyConnection connection =
                        new FaultyConnection(super.connect(options, onNews), networkTimeout, onNews);
                connections.put(connection.id(), connection);
                return connection;
            }
        };
        backends.add(made);
        return made;
    }

    @Override
    public Key namespace() {
        return Key.of("tests");
    }

    @Override
    public Duration sessionTimeout() {
        return Duration.ofSeconds(3);
    }

    @Override
    public Set<FaultKind> faults() {
        return EnumSet.of(
                FaultKind.CUT, FaultKind.HANG, FaultKind.EXPIRE, FaultKind.LOSE_REPLY, FaultKind.LOSE_REQUEST);
    }

    private FaultyConnection connection(Session session) {
        return requireNonNull(connections.get(session.id()));
    }

    @Override
    public void cut(Session session) {
        connection(session).isCut = true;
        connection(session).onNews.run();
    }

    @Override
    public void hang(Session session) {
        if (connection(session).hangIsOver.isDone()) {
            connection(session).hangIsOver = new CompletableFuture<>();
        }
    }

    @Override
    public void restore(Session session) {
        connection(session).isCut = false;
        connection(session).hangIsOver.complete(true);
    }

    @Override
    public void expire(Session session) {
        store.end(session.id());
        connection(session).onNews.run();
    }

    @Override
    public void loseNextReply(Session session) {
        connection(session).losesReply.set(true);
    }

    @Override
    public void loseNextRequest(Session session) {
        connection(session).losesRequest.set(true);
    }

    @Override
    public ServiceState audit() {
        MemoryStore.Usage usage = store.usage();
        return new ServiceState(usage.sessions(), usage.ownedEntries(), usage.watches());
    }

    @Override
    public Set<String> clientThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !earlierThreads.contains(thread))
                .map(Thread::getName)
                .filter(name -> name.startsWith("quorate-"))
                .collect(Collectors.toSet());
    }

    @Override
    public void close() {
        connections.values().forEach(connection -> connection.hangIsOver.complete(true));
        backends.forEach(Backend::close);
    }
}
