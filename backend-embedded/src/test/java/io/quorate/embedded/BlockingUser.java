package io.quorate.embedded;

import io.quorate.Quorate;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** An application whose callback blocks its thread and ignores interrupts, and a healthy instance beside it. */
final class BlockingUser {

    final Quorate client;
    final Quorate other;
    final String name;
    final AtomicInteger blockedThreads = new AtomicInteger();
    final CompletableFuture<Boolean> blocked = new CompletableFuture<>();
    final CompletableFuture<Boolean> released = new CompletableFuture<>();

    /** Causes an event for the callback. */
    volatile Supplier<CompletableFuture<?>> event = () -> CompletableFuture.completedFuture(true);

    BlockingUser(Quorate client, Quorate other, String name) {
        this.client = client;
        this.other = other;
        this.name = name;
    }

    void block() {
        blockedThreads.incrementAndGet();
        blocked.complete(true);
        released.join();
    }

    <T> T returning(T result) {
        block();
        return result;
    }

    <T> CompletableFuture<T> stage(T result) {
        return CompletableFuture.completedFuture(returning(result));
    }
}
