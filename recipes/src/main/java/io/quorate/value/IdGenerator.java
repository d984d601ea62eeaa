package io.quorate.value;

import io.quorate.BackendUnavailableException;
import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.SessionClosedException;
import io.quorate.recipe.RecipeHost;
import java.util.concurrent.CompletableFuture;

/**
 * Returns ids that no other call for the same name has returned or will return, in any process.
 *
 * <p>Ids are positive, increase within a client, and have gaps. They depend neither on clocks nor on worker numbers: a
 * commit reserves {@value #BLOCK_SIZE} ids, and its revision says which. The generator reserves them ahead of time, so
 * most calls do not wait. Safe for use by many threads.
 */
public interface IdGenerator {

    /** How many ids one commit reserves. */
    int BLOCK_SIZE = 1024;

    /** The key above all generators. */
    @ForAuthors
    Key ROOT = Key.of("/ids");

    /** The key above the copies of the floors. It lies apart, so that one recursive deletion cannot remove both. */
    @ForAuthors
    Key FLOORS_ROOT = Key.of("/id-floors");

    /**
     * Returns a generator whose ids are all above a floor, for an application that has taken its ids from elsewhere so
     * far. The backend keeps the highest floor, which then holds for all clients. A restore or a move needs no floor.
     *
     * @param floor the highest id that is in use, or any higher number; 0 to 2<sup>62</sup> - 1
     * @throws IllegalArgumentException if the floor is out of its range
     * @throws SessionClosedException if the client is closed
     */
    static IdGenerator of(RecipeHost host, String name, long floor) {
        return SharedValues.of(host).idGenerator(name, floor);
    }

    /** Returns the name. */
    String name();

    /**
     * Returns the next id. If no reserved id is left, waits at most for the operation timeout.
     *
     * @throws BackendUnavailableException if no reserved id is left and the backend did not grant more in time
     * @throws SessionClosedException if the client is closed
     * @throws InterruptedException if the thread is interrupted
     */
    long next() throws InterruptedException;

    /**
     * Returns the next id without blocking. If it has to wait for the backend, the future completes on the callback
     * executor.
     */
    CompletableFuture<Long> nextAsync();
}
