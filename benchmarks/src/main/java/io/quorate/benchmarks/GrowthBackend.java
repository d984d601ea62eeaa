package io.quorate.benchmarks;

import static java.util.Objects.requireNonNull;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** A running backend for {@link Growth}: a server in its own process, or an embedded quorum in this one. */
final class GrowthBackend implements AutoCloseable {

    enum Kind {
        EMBEDDED,
        SERVE,
        ZOOKEEPER,
        POSTGRES;

        /** Returns the name on the command line. */
        String id() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The methods of a session that count as requests to the embedded quorum. */
    private static final Set<String> REQUESTS =
            Set.of("get", "list", "snapshot", "commit", "enqueue", "enqueueAll", "dequeue", "watch", "watchAbsolute");

    final Kind kind;
    private final LongAdder requests = new LongAdder();
    private @Nullable FleetServer server;
    private @Nullable EmbeddedEnsemble ensemble;
    private int namespaces;

    GrowthBackend(Kind kind) throws Exception {
        this.kind = kind;
        replace();
    }

    /** Replaces the backend with an empty one. */
    void replace() throws Exception {
        close();
        Processes.deleteFiles();
        switch (kind) {
            case EMBEDDED -> ensemble = EmbeddedEnsemble.inMemory(1).start();
            case SERVE -> server = new FleetServer.ZooKeeperProtocol(Subject.QUORATE);
            case ZOOKEEPER -> server = new FleetServer.ZooKeeperProtocol(Subject.QUORATE_ON_ZOOKEEPER);
            case POSTGRES -> server = new FleetServer.Postgres();
        }
    }

    String newNamespace() {
        return "/run-" + namespaces++;
    }

    String uri() {
        return requireNonNull(server, "the command needs a server").uri();
    }

    Quorate open(Quorate.Builder builder) throws InterruptedException {
        return ensemble == null ? builder.open(uri()) : builder.open(counting(Backend.class, ensemble.backend()));
    }

    FleetServer.Work work() throws Exception {
        return server == null ? new FleetServer.Work(requests.sum(), 0, Duration.ZERO) : server.work();
    }

    /** Wraps a backend or one of its sessions, so that the requests are counted. */
    private <T> T counting(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> {
            if (REQUESTS.contains(method.getName())) {
                requests.increment();
            }
            try {
                Object result = method.invoke(target, args);
                return target instanceof Backend && result instanceof CompletableFuture<?> future
                        ? future.thenApply(it -> it instanceof Session session ? counting(Session.class, session) : it)
                        : result;
            } catch (InvocationTargetException e) {
                throw requireNonNull(e.getCause());
            }
        }));
    }

    @Override
    public void close() throws IOException {
        if (server != null) {
            server.close();
        }
        if (ensemble != null) {
            ensemble.close();
        }
    }
}
