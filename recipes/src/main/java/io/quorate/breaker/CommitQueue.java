package io.quorate.breaker;

import io.quorate.Commit;
import io.quorate.recipe.Failures;
import io.quorate.recipe.SerialExecutor;
import io.quorate.spi.Session;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the commits of a client's breakers, a few at a time. A lock or an override on the same session would otherwise
 * wait behind the commits of all names. Each breaker has at most one commit here. Safe for use by many threads.
 */
final class CommitQueue {

    private static final int MAX_IN_FLIGHT = 4;

    private record Request(Session session, Commit commit, Consumer<@Nullable Throwable> onEnd) {}

    private final SerialExecutor serial = new SerialExecutor("the commits of circuit breakers", Runnable::run);

    // Confined to the serial executor.
    private final Queue<Request> waiting = new ArrayDeque<>();
    private int inFlight;

    /** Commits after the earlier requests, and reports the failure or null. Do not hold the breakers' lock. */
    void add(Session session, Commit commit, Consumer<@Nullable Throwable> onEnd) {
        serial.execute(() -> {
            waiting.add(new Request(session, commit, onEnd));
            sendNext();
        });
    }

    private void sendNext() {
        if (inFlight == MAX_IN_FLIGHT || waiting.isEmpty()) {
            return;
        }
        Request request = waiting.remove();
        inFlight++;
        Failures.commit(request.session(), request.commit()).whenComplete((done, failure) -> {
            serial.execute(() -> {
                inFlight--;
                sendNext();
            });
            request.onEnd().accept(failure);
        });
    }
}
