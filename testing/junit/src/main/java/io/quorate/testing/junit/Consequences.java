package io.quorate.testing.junit;

import io.quorate.Key;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.RecipeHost;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.Ticker;
import io.quorate.spi.kit.BackendText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.slf4j.Logger;

/**
 * Waits until clients have processed the consequences of one fault. Uses only the client API, so it works on each
 * backend.
 *
 * <p>The caller leaves out the sessions that cannot answer, such as those of a paused client. If a session is silent
 * nevertheless, or a callback blocks, the wait gives it up with a warning. An interrupt does not end the wait, because
 * the fault may interrupt its own caller. Confined to one thread.
 */
final class Consequences {

    private static final Duration SESSION_LIMIT = Duration.ofSeconds(5);
    private static final Duration CALLBACK_LIMIT = Duration.ofSeconds(1);

    /**
     * The requests in a row that {@link #awaitCaughtUp} waits for. A lock waiter reacts to an event with a listing of
     * its queue, and perhaps with a new watch. Each round lets one such step complete.
     */
    private static final int ROUNDS = 4;

    private static final long POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(50);
    private static final Key ANY_KEY = Key.of("/quorate-testing");
    private static final Logger log = EscapingLogger.of(Consequences.class);

    private final Ticker ticker;
    private final List<Session> sessions;
    private final List<RecipeHost> clients;

    /**
     * Prepares the waits for one fault.
     *
     * @param ticker a clock without faults
     * @param sessions the sessions whose event loops run
     * @param clients the clients whose callbacks count
     */
    Consequences(Ticker ticker, Collection<? extends Session> sessions, Collection<? extends RecipeHost> clients) {
        this.ticker = ticker;
        this.sessions = new ArrayList<>(sessions);
        this.clients = new ArrayList<>(clients);
        // An event loop cannot wait for itself.
        this.sessions.removeIf(session -> session.eventLoop().inEventLoop());
    }

    /** Waits until the clients have processed the events that they have received. Needs no backend. */
    void awaitReceived() {
        awaitEach(sessions, Consequences::drain);
        awaitCallbacks();
    }

    /**
     * Waits until the clients have processed all changes in the backend so far, including the end of their sessions.
     *
     * @param connected those of the sessions that can reach the backend
     */
    void awaitCaughtUp(Collection<? extends Session> connected) {
        for (int round = 0; round < ROUNDS; round++) {
            // The answer to a read follows the session's earlier answers, and the events of earlier changes.
            awaitEach(connected, session -> session.get(ANY_KEY, Read.LATEST));
            awaitReceived();
        }
    }

    private static CompletableFuture<?> drain(Session session) {
        CompletableFuture<Boolean> drained = new CompletableFuture<>();
        try {
            session.eventLoop().execute(() -> drained.complete(true));
        } catch (RejectedExecutionException e) {
            // The session has ended, and its listeners have run.
            drained.complete(true);
        }
        return drained;
    }

    private void awaitEach(Collection<? extends Session> some, Function<Session, CompletableFuture<?>> request) {
        List<? extends Session> asked = some.stream().filter(sessions::contains).toList();
        List<CompletableFuture<?>> answers = new ArrayList<>();
        asked.forEach(session -> answers.add(request.apply(session)));
        await(SESSION_LIMIT, () -> answers.stream().allMatch(CompletableFuture::isDone));
        for (int i = 0; i < asked.size(); i++) {
            if (answers.get(i).cancel(false)) {
                sessions.remove(asked.get(i));
                warn("the session", asked.get(i).options().ownerName(), SESSION_LIMIT);
            }
        }
    }

    private void awaitCallbacks() {
        List<RecipeHost> busy = new ArrayList<>(clients);
        await(CALLBACK_LIMIT, () -> {
            busy.removeIf(client -> client.context().callbackExecutor().isIdle());
            return busy.isEmpty();
        });
        clients.removeAll(busy);
        busy.forEach(
                client -> warn("a callback", client.context().sessionOptions().ownerName(), CALLBACK_LIMIT));
    }

    private static void warn(String what, String owner, Duration limit) {
        log.warn(
                "The fault stopped waiting for {} of {} after {}; the client may notice the fault later",
                what,
                owner,
                BackendText.format(limit));
    }

    private void await(Duration limit, BooleanSupplier condition) {
        long begun = ticker.nanos();
        boolean interrupted = false;
        while (!condition.getAsBoolean() && ticker.nanos() - begun < limit.toNanos()) {
            interrupted |= Thread.interrupted();
            LockSupport.parkNanos(this, POLL_NANOS);
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
