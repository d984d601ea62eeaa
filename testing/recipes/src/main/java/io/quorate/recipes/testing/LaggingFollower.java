package io.quorate.recipes.testing;

import static java.util.Objects.requireNonNull;

import io.quorate.Key;
import io.quorate.spi.Backend;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import io.quorate.testing.AlteredBackend;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes any backend act like the slowest follower that the rules of a session allow. A new watch finds the namespace
 * empty, until the backend has answered a linearizable read or a write of this client.
 */
final class LaggingFollower implements AlteredBackend.Interceptor {

    private volatile boolean isBehind;

    /** Returns a backend that this follower serves. */
    Backend of(Backend backend) {
        return AlteredBackend.intercepting(backend, this);
    }

    /** Begins to lag. Call it while the namespace has no entries of recipes. */
    void fallBehind() {
        isBehind = true;
    }

    @Override
    public Object answer(Object target, String method, List<@Nullable Object> arguments, Supplier<Object> call) {
        if (!isBehind || !(target instanceof Session session)) {
            return call.get();
        }
        if (method.equals("startsWatchesAtLatest")) {
            return false;
        }
        if (method.equals("watch")) {
            WatchListener listener = (WatchListener) requireNonNull(arguments.get(2));
            return session.watch(
                    (Key) requireNonNull(arguments.get(0)), (Watch.Scope) requireNonNull(arguments.get(1)), batch -> {
                        if (batch.initial()) {
                            listener.onBatch(new WatchBatch(batch.revision(), true, false, List.of()));
                        }
                    });
        }
        if (arguments.contains(Read.LATEST) || method.matches("snapshot|commit|enqueue.*")) {
            return ((CompletableFuture<?>) call.get()).thenApply(result -> {
                isBehind = false;
                return result;
            });
        }
        return call.get();
    }
}
