package io.quorate.lease;

import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.Capabilities;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A backend with one scripted session. The test decides when it opens. */
record OneSession(Session session, Supplier<CompletableFuture<Session>> opened) implements Backend {

    @Override
    public CompletableFuture<Session> open(SessionOptions options) {
        return opened.get();
    }

    @Override
    public Capabilities capabilities() {
        return session.capabilities();
    }

    @Override
    public CompletableFuture<BackendView> describe() {
        throw new UnsupportedOperationException("not in the script");
    }

    @Override
    public void close() {}
}
