package io.quorate.remote.internal.session;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.supplyAsync;

import com.google.common.base.Supplier;
import com.google.common.base.Suppliers;
import com.google.common.net.HostAndPort;
import io.quorate.spi.kit.Blocking;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.zookeeper.client.ZKClientConfig;

/** Asks a backend's servers for their status, and resolves their names, on a pool of its own. Thread-safe. */
public final class Servers implements AutoCloseable {

    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration STRAGGLER_TIMEOUT = Duration.ofMillis(500);

    private static final int THREADS = 8;

    /** Has the type of Guava, which in version 20 is no subtype of that of the JDK. */
    private volatile Supplier<CuratorSettings> settings;

    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            5,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Connection.threadsNamed("quorate-zookeeper-status"));

    public Servers(ClientOptions options) {
        settings = Suppliers.memoize(() -> new CuratorSettings(options));
        threads.allowCoreThreadTimeOut(true);
    }

    /** Returns the settings of the latest session, or those of a new builder if there was no session. */
    public CuratorSettings settings() {
        return requireNonNull(settings.get());
    }

    /** Follows the servers of a new session, whose ensemble provider has started. */
    void follow(CuratorSettings latest) {
        settings = () -> latest;
    }

    List<HostAndPort> addresses() {
        return ServerAddresses.lenient(settings().connectString());
    }

    /**
     * Finds out whether a new session would try an address that the connection does not have.
     *
     * @throws java.util.concurrent.RejectedExecutionException if this is closed
     */
    CompletableFuture<Boolean> hasNewAddress(Connection connection) {
        return supplyAsync(() -> !connection.knowsAllAddresses(), threads);
    }

    private ZKClientConfig client() {
        return Connection.clientConfig(settings());
    }

    /**
     * Finds out why each server accepts no session.
     *
     * @throws java.util.concurrent.RejectedExecutionException if this is closed
     */
    CompletableFuture<List<ServerProbe>> probes(Duration atMost) {
        return each(server -> ServerProbe.of(server, client(), Collections.min(List.of(atMost, STATUS_TIMEOUT))));
    }

    /**
     * Asks every server for its status. A server counts as unreachable if it does not answer within two seconds, or
     * within half a second after another one that serves. So one frozen server does not fail a health check.
     *
     * @throws java.util.concurrent.RejectedExecutionException if this is closed
     */
    public CompletableFuture<List<ServerStatus>> statuses() {
        List<HostAndPort> servers = addresses();
        List<CompletableFuture<ServerStatus>> answers = servers.stream()
                .map(server -> supplyAsync(() -> ServerStatus.ask(server, client(), STATUS_TIMEOUT), threads))
                .toList();
        CompletableFuture<Void> all = CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new));
        CompletableFuture<Boolean> anyServes = new CompletableFuture<>();
        answers.forEach(
                answer -> answer.thenAccept(status -> status.zxid().ifPresent(zxid -> anyServes.complete(true))));
        return supplyAsync(
                () -> {
                    Blocking.join(CompletableFuture.anyOf(all, anyServes));
                    awaitBriefly(all);
                    return IntStream.range(0, servers.size())
                            .mapToObj(i -> answers.get(i).getNow(ServerStatus.unreachable(servers.get(i))))
                            .toList();
                },
                threads);
    }

    private static void awaitBriefly(CompletableFuture<?> answers) {
        try {
            Blocking.get(answers, STRAGGLER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // The caller inspects each answer.
        }
    }

    /**
     * Returns the servers whose host name has no address.
     *
     * @throws java.util.concurrent.RejectedExecutionException if this is closed
     */
    CompletableFuture<List<HostAndPort>> unresolved() {
        return each(server -> isResolved(server) ? List.<HostAndPort>of() : List.of(server))
                .thenApply(
                        unresolved -> unresolved.stream().flatMap(List::stream).toList());
    }

    private static boolean isResolved(HostAndPort server) {
        try {
            return InetAddress.getAllByName(server.getHost()).length > 0;
        } catch (UnknownHostException e) {
            return false;
        }
    }

    private <T> CompletableFuture<List<T>> each(Function<HostAndPort, T> question) {
        List<CompletableFuture<T>> answers = addresses().stream()
                .map(server -> supplyAsync(() -> question.apply(server), threads))
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> answers.stream().map(Blocking::join).toList());
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
