package io.quorate.recipes.testing;

import static java.util.Objects.requireNonNull;

import io.quorate.spi.Session;
import io.quorate.spi.Ticket;
import io.quorate.testing.AlteredBackend;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lets some requests pass, and then holds back all requests or all replies. The session stays alive. */
final class StalledLink implements AlteredBackend.Interceptor {

    enum Holds {
        /** As in each backend, a commit that is cancelled while it waits is never sent. */
        REQUESTS,
        REPLIES
    }

    private static final Set<String> REQUESTS = Set.of("get", "list", "snapshot", "commit", "enqueue", "enqueueAll");

    private final Holds holds;
    private final List<Runnable> held = new ArrayList<>();
    private final List<Object> applied = new ArrayList<>();
    private int passing;
    private boolean isArmed;

    StalledLink(Holds holds, int passing) {
        this.holds = holds;
        this.passing = passing;
    }

    void arm() {
        isArmed = true;
    }

    /** Ends the stall, and returns whether it held anything. */
    boolean resume() {
        isArmed = false;
        held.forEach(Runnable::run);
        return !held.isEmpty();
    }

    /** Returns the first argument of each request that began while the link was armed, and succeeded. */
    List<Object> applied() {
        return applied;
    }

    @Override
    public Object answer(Object target, String method, List<@Nullable Object> arguments, Supplier<Object> call) {
        if (!isArmed || !REQUESTS.contains(method)) {
            return call.get();
        }
        CompletableFuture<Object> result = new CompletableFuture<>();
        Supplier<CompletableFuture<?>> send = () -> {
            CompletableFuture<?> reply = (CompletableFuture<?>) call.get();
            reply.thenRun(() -> applied.add(requireNonNull(arguments.get(0))));
            return reply;
        };
        if (passing-- > 0) {
            return send.get();
        }
        CompletableFuture<?> early = holds == Holds.REPLIES ? send.get() : null;
        if (early != null) {
            result.whenComplete((value, failure) -> {
                if (failure != null) {
                    early.thenAccept(reply -> removeTickets((Session) target, reply));
                }
            });
        }
        held.add(() -> ((Session) target).eventLoop().execute(() -> {
            if (!result.isDone()) {
                (early != null ? early : send.get()).whenComplete((value, failure) -> {
                    if (failure == null) {
                        result.complete(value);
                    } else {
                        result.completeExceptionally(failure);
                    }
                });
            }
        }));
        return result;
    }

    /** Each backend removes the tickets of a cancelled request. */
    private static void removeTickets(Session session, Object reply) {
        if (reply instanceof Ticket ticket) {
            session.dequeue(ticket);
        } else if (reply instanceof List<?> tickets) {
            tickets.forEach(ticket -> removeTickets(session, ticket));
        }
    }
}
