package io.quorate.recipes.testing;

import io.quorate.Quorate;
import io.quorate.Subscription;
import io.quorate.spi.Backend;
import io.quorate.spi.testing.BackendFixture;

/**
 * A limit of a backend that the {@link RefusalContract} can reach and leave again. Each test has its own, and uses it
 * on one thread.
 */
public interface Limit {

    /** Returns the backend of the client that meets the limit. */
    default Backend backend(BackendFixture fixture) {
        return fixture.backend();
    }

    /**
     * Returns the largest room that is worth a test. Each amount of room lets another step of a recipe meet the limit.
     */
    default int largestRoom() {
        return 0;
    }

    /**
     * Uses up the limited resource.
     *
     * @param client the client that must meet the limit. It opens its session with its first call
     * @param room how many units to leave, from 0 to {@link #largestRoom()}
     * @return closes to free the resource
     */
    Subscription reach(BackendFixture fixture, Quorate client, int room);
}
