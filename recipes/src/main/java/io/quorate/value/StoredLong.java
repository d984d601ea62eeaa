package io.quorate.value;

import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.TimeoutExceededException;
import io.quorate.internal.Durations;
import io.quorate.recipe.RecipeContext;
import java.util.concurrent.CompletableFuture;

/** A number that is one entry of the backend, in decimal digits that people and other programs can read. */
final class StoredLong extends StoredValue<Long> implements DistributedAtomicLong {

    private static final ValueCodec<Long> DIGITS = ValueCodec.of(
            number -> Bytes.utf8(Long.toString(number)),
            bytes -> Long.valueOf(bytes.utf8().strip()));

    private final Additions additions;

    StoredLong(RecipeContext context, String name, Key key) {
        super(context, "atomic long", name, key, DIGITS, 0L);
        this.additions = new Additions(context, toString(), key, this::state);
    }

    @Override
    public long addAndGet(long delta) throws InterruptedException {
        context.ensureNotInEventLoop();
        Additions.Addition addition = new Additions.Addition(delta);
        try {
            return context.await("adding to " + this, () -> additions.add(addition));
        } catch (TimeoutExceededException e) {
            if (additions.mayCount(addition)) {
                throw new OutcomeUnknownException(
                        "adding " + delta + " to " + this + " was not confirmed within "
                                + Durations.format(context.operationTimeout())
                                + " and may have happened; read the number before you repeat it",
                        e);
            }
            throw e;
        }
    }

    @Override
    public CompletableFuture<Long> addAndGetAsync(long delta) {
        return context.onCallbackExecutor(additions.add(new Additions.Addition(delta)));
    }
}
