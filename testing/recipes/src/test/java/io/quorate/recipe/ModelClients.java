package io.quorate.recipe;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.spi.Backend;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.spi.testing.VirtualTime;
import io.quorate.testing.AlteredBackend;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Clients of the model backend in virtual time, for the tests of the base. Nothing may be left after a test. */
public abstract class ModelClients extends RecipeContract {

    protected static final Key KEY = Key.of("/things/a");
    protected static final Duration MINUTE = Duration.ofMinutes(1);

    /** Replaces operations of the sessions of {@link #openAltered()}, by their names. */
    protected final Map<String, UnaryOperator<Supplier<Object>>> altered = new HashMap<>();

    /** The operations that the sessions of {@link #openAltered()} were asked for. */
    protected final List<String> operations = new ArrayList<>();

    @Override
    public final BackendFixture newFixture() {
        return new ModelFixture(1, Duration.ZERO);
    }

    protected final VirtualTime time() {
        return fixture().virtualTime().orElseThrow();
    }

    /** Lets everything happen that waits for no timer. */
    protected final void settle() {
        time().advance(Duration.ofMillis(50));
    }

    protected final Quorate openAltered() {
        return openAltered(UnaryOperator.identity());
    }

    protected final Quorate openAltered(UnaryOperator<Quorate.Builder> change) {
        return open(alteredBackend(), change.apply(options("altered")));
    }

    protected final Backend alteredBackend() {
        AlteredBackend.Alteration alteration = (operation, call) -> {
            operations.add(operation);
            return altered.getOrDefault(operation, UnaryOperator.identity())
                    .apply(call)
                    .get();
        };
        return AlteredBackend.of(fixture().backend(), alteration);
    }

    /** Makes an operation that returns a future fail, until the test removes it from {@link #altered}. */
    protected final void refuse(String operation) {
        altered.put(operation, call -> () -> CompletableFuture.failedFuture(refusal()));
    }

    /** Makes an operation throw, until the test removes it from {@link #altered}. */
    protected final void refuseAtOnce(String operation) {
        altered.put(operation, call -> () -> {
            throw refusal();
        });
    }

    protected static QuorateException refusal() {
        return new BackendUnavailableException("refused by the test", null);
    }

    protected final void put(Quorate client, String value) {
        await(Update.run(client, KEY, found -> Update.put(Bytes.utf8(value), true)));
    }

    protected final Optional<Bytes> valueOf(Quorate client, Key key) {
        return await(client.getAsync(key)).map(Entry::value);
    }
}
