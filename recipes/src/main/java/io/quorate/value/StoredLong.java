package io.quorate.value;

import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.TimeoutExceededException;
import io.quorate.internal.Durations;
import io.quorate.recipe.CallInterceptor.Effect;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.UpdateTurns;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A number that is one entry of the backend, in decimal digits that people and other programs can read. */
final class StoredLong extends StoredValue<Long> implements DistributedAtomicLong {

    private static final ValueCodec<Long> DIGITS = ValueCodec.of(
            number -> Bytes.utf8(Long.toString(number)),
            bytes -> Long.valueOf(bytes.utf8().strip()));

    private final Additions additions;

    StoredLong(RecipeContext context, String name, Key key) {
        super(context, "atomic long", name, key, DIGITS, 0L);
        this.additions = new Additions(context, toString(), key, this::state, /* takesTurns= */ true);
    }

    @Override
    public long addAndGet(long delta) throws InterruptedException {
        context.ensureNotInEventLoop();
        return context.interceptor().call(Effect.CHANGE, "adding to " + this, () -> add(delta));
    }

    private long add(long delta) throws InterruptedException {
        Additions adder = UpdateTurns.of(context).wouldWaitForItself(key)
                ? new Additions(context, toString(), key, this::state, /* takesTurns= */ false)
                : additions;
        Additions.Addition addition = new Additions.Addition(delta);
        Duration timeout = context.operationTimeout();
        return context.await(timeout, () -> adder.add(addition), () -> {
            TimeoutExceededException late =
                    new TimeoutExceededException("adding to " + this, timeout, "the backend did not answer");
            return adder.mayCount(addition)
                    ? new OutcomeUnknownException(
                            "adding " + delta + " to " + this + " was not confirmed within "
                                    + Durations.format(timeout)
                                    + " and may have happened; read the number before you repeat it",
                            late)
                    : late;
        });
    }

    @Override
    public CompletableFuture<Long> addAndGetAsync(long delta) {
        return context.changeAsync("adding to " + this, () -> additions.add(new Additions.Addition(delta)));
    }
}
