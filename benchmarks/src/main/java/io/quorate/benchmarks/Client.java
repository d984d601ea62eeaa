package io.quorate.benchmarks;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** A client of a coordination service, as its library's users write it. */
interface Client extends AutoCloseable {

    /** The size of a written value in bytes. */
    int VALUE_SIZE = 100;

    /**
     * Returns an operation that acquires a lock, calls a function while it holds the lock, releases it, and returns the
     * function's result.
     */
    Load.Operation lock(String name, BooleanSupplier whileHeld);

    /** Replaces a value of {@value #VALUE_SIZE} bytes and waits until the write is acknowledged. */
    void commit() throws Exception;

    /** Replaces the same value without waiting. */
    CompletableFuture<?> commitAsync();

    /** Creates entries of {@value #VALUE_SIZE} bytes. */
    default void fill(int entries) throws Exception {
        throw new UnsupportedOperationException("no row needs it");
    }

    @Override
    void close();
}
