package io.quorate.samples.backend;

import io.quorate.spi.BackendView;
import io.quorate.spi.Capabilities;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.Ticker;
import io.quorate.spi.kit.ExchangeBackend;
import io.quorate.spi.kit.StoreConnection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** A backend on a store in memory. All backends on one store coordinate with each other. */
public class MemoryBackend extends ExchangeBackend {

    private static final Capabilities LIMITS = new Capabilities(
            Capabilities.DEFAULT_MAX_VALUE_BYTES,
            Capabilities.DEFAULT_MAX_COMMIT_SIZE,
            Duration.ofMillis(500),
            Duration.ofMinutes(1));

    private final MemoryStore store;

    /** Creates a client of a store. */
    public MemoryBackend(MemoryStore store) {
        super(LIMITS, Duration.ofSeconds(5), Ticker.system());
        this.store = store;
    }

    @Override
    protected StoreConnection connect(SessionOptions options, Runnable onNews) {
        return store.open(options.timeout(), onNews);
    }

    @Override
    public String address() {
        return "memory";
    }

    @Override
    public CompletableFuture<BackendView> describe() {
        OptionalInt sessions = OptionalInt.of(store.usage().sessions());
        BackendView.Member only = new BackendView.Member(
                "memory",
                BackendView.Role.STANDALONE,
                OptionalLong.empty(),
                Optional.empty(),
                sessions,
                sessions,
                OptionalLong.empty(),
                Optional.empty());
        return CompletableFuture.completedFuture(new BackendView("memory", true, List.of(only)));
    }
}
