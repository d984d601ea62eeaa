package io.quorate.samples;

import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendProvider;
import io.quorate.spi.Backends;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Gives an unchanged sample a rival that acts just before each write below a key.
 *
 * <p>With {@code rival://evicts/KEY}, the sample loses all its leases. With {@code rival://overtakes/KEY}, the rival
 * makes the same write first.
 */
public final class RivalProvider implements BackendProvider {

    @Override
    public Set<String> schemes() {
        return Set.of("rival");
    }

    @Override
    public Backend create(URI uri) {
        Backend backend = Backends.create("embedded:");
        return proxy(
                Backend.class,
                (self, method, args) -> method.getName().equals("open")
                        ? backend.open((SessionOptions) args[0]).thenApply(session -> withRival(session, uri))
                        : method.invoke(backend, args));
    }

    @SuppressWarnings("ReferenceEquality")
    private static Session withRival(Session session, URI uri) {
        return proxy(Session.class, (self, method, args) -> {
            if (method.getName().equals("commit")
                    && args[0] instanceof Commit commit
                    && commit.ops().stream().anyMatch(op -> op.key().toString().startsWith(uri.getPath()))) {
                CompletableFuture<?> rival = "evicts".equals(uri.getHost()) ? evict(session) : session.commit(commit);
                return rival.thenCompose(done -> session.commit(commit));
            }
            return method.getName().equals("equals") ? self == args[0] : method.invoke(session, args);
        });
    }

    private static CompletableFuture<?> evict(Session session) {
        return session.snapshot(Key.of("/")).thenCompose(all -> {
            Commit.Builder deletion = Commit.builder();
            all.entries().stream().filter(Entry::isSessionOwned).forEach(ticket -> deletion.delete(ticket.key()));
            return session.commit(deletion.build());
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
