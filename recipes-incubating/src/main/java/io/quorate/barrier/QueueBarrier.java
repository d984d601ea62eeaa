package io.quorate.barrier;

import static io.quorate.spi.kit.BackendText.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.Key;
import io.quorate.SessionClosedException;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeKeys;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Implements {@link DistributedBarrier}. It holds no state: each call of {@code enter} creates a {@link Party}, which
 * adds an entry to the barrier's queue and waits for the others.
 */
final class QueueBarrier implements DistributedBarrier {

    private final RecipeContext context;
    private final String name;
    private final Key queue;
    private final int parties;

    QueueBarrier(RecipeContext context, String name, int parties) {
        context.ensureNotClosed();
        this.queue = RecipeKeys.ofQueue(context, ROOT, name);
        if (parties < 1 || parties > MAX_PARTIES) {
            throw new IllegalArgumentException(printable("the number of parties of barrier '" + name + "' must be 1 to "
                    + MAX_PARTIES + ", but is " + parties));
        }
        this.context = context;
        this.name = name;
        this.parties = parties;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Arrival enter(Duration timeout) throws InterruptedException {
        Party party = party(timeout);
        return context.awaitChange(
                "entering " + this,
                "enter again; if the others have entered, their round is broken",
                ShortTimeouts.extend(context, timeout),
                party::enter);
    }

    @Override
    public CompletableFuture<Arrival> enterAsync(Duration timeout) {
        Party party = party(timeout);
        try {
            CompletableFuture<Arrival> entered = context.onCallbackExecutor(party.enter());
            party.closeIfFails(entered);
            return entered;
        } catch (SessionClosedException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private Party party(Duration timeout) {
        return new Party(context, name, queue, parties, requireNonNull(timeout, "timeout"));
    }

    @Override
    public String toString() {
        return printable("barrier '" + name + "'");
    }
}
