package io.quorate.breaker.internal.sharing;

import io.quorate.recipe.SerialExecutor;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the commits of a client's breakers, a few at a time. A lock or an override on the same session would otherwise
 * wait behind the commits of all names. Each breaker has at most one commit here. Safe for use by many threads.
 */
final class CommitQueue {

    private static final int MAX_IN_FLIGHT = 4;

    private record Request(Supplier<CompletableFuture<?>> commit, Consumer<@Nullable Throwable> onEnd) {}

    private final SerialExecutor serial = new SerialExecutor("the commits of circuit breakers", Runnable::run);

    // Confined to the serial executor.
    private final Queue<Request> waiting = new ArrayDeque<>();
    private int inFlight;

    /** Commits after the earlier requests, and reports the failure or null. Do not hold the watch's lock. */
    void add(Supplier<CompletableFuture<?>> commit, Consumer<@Nullable Throwable> onEnd) {
        serial.execute(() -> {
            waiting.add(new Request(commit, onEnd));
            sendNext();
        });
    }

    private void sendNext() {
        if (inFlight == MAX_IN_FLIGHT || waiting.isEmpty()) {
            return;
        }
        Request request = waiting.remove();
        inFlight++;
        request.commit().get().whenComplete((done, failure) -> {
            serial.execute(() -> {
                inFlight--;
                sendNext();
            });
            request.onEnd().accept(failure);
        });
    }
}
