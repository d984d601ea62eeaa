package io.quorate.barrier;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.Key;
import io.quorate.TimeoutExceededException;
import io.quorate.recipe.RecipeContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A barrier whose parties are the tickets of a queue. */
public final class QueueBarrier implements DistributedBarrier {

    private final RecipeContext context;
    private final String name;
    private final Key queue;
    private final int parties;

    /**
     * Creates the barrier of the given name.
     *
     * @throws IllegalArgumentException if the number of parties is out of its range
     */
    public QueueBarrier(RecipeContext context, String name, Key queue, int parties) {
        if (parties < 1 || parties > MAX_PARTIES) {
            throw new IllegalArgumentException(printable("the number of parties of barrier '" + name + "' must be 1 to "
                    + MAX_PARTIES + ", but is " + parties));
        }
        this.context = context;
        this.name = name;
        this.queue = queue;
        this.parties = parties;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Arrival enter(Duration atMost) throws InterruptedException {
        context.ensureNotInEventLoop();
        Party party = party(atMost);
        return context.awaitChange(
                "entering " + this,
                "enter again; if the others have entered, their round is broken",
                atMost,
                party::enter);
    }

    @Override
    public CompletableFuture<Arrival> enterAsync(Duration atMost) {
        Party party = party(atMost);
        CompletableFuture<Arrival> entered = context.onCallbackExecutor(party.enter());
        entered.whenComplete((arrival, failure) -> {
            if (failure != null) {
                party.abandon();
            }
        });
        return entered;
    }

    private Party party(Duration atMost) {
        requireNonNull(atMost, "atMost");
        if (atMost.isZero() || atMost.isNegative()) {
            throw new TimeoutExceededException("entering " + this, atMost, "there was no time to wait for the others");
        }
        return new Party(context, toString(), queue, parties, atMost);
    }

    @Override
    public String toString() {
        return printable("barrier '" + name + "'");
    }
}
