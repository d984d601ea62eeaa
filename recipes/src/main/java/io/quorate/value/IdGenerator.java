package io.quorate.value;

import io.quorate.BackendUnavailableException;
import io.quorate.SessionClosedException;
import io.quorate.recipe.RecipeHost;
import java.util.concurrent.CompletableFuture;

/**
 * Returns ids that no other call for the same name has returned or will return, in any process.
 *
 * <p>Ids are positive, increase within a client that keeps its floor, and have gaps. They depend neither on clocks nor
 * on worker numbers. A commit reserves a block of {@value #BLOCK_SIZE} ids, and no two commits have the same revision.
 * The generator reserves blocks ahead of time, so most calls do not wait. Safe for use by many threads.
 *
 * <p>The <i>floor</i> is a number that all ids exceed. It lets an application continue ids from another source, such as
 * a database sequence. A block begins at {@code (floor / BLOCK_SIZE + revision) * BLOCK_SIZE}. Revisions keep rising
 * across a restore from a backup or a move to another backend, so neither needs a new floor.
 */
public interface IdGenerator {

    /** How many ids one commit reserves. */
    int BLOCK_SIZE = 1024;

    /**
     * Returns a generator whose ids are all above a floor. The backend keeps the highest floor that any client has
     * used, and applies it to all later blocks. {@code Quorate.idGenerator} passes 0, which suits new ids.
     *
     * @param floor at least the highest id from the earlier source, or 0 if there is none; at most 2<sup>62</sup> - 1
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
     * executor. The operation timeout does not apply. The future fails if the reservation fails, for example with
     * {@link BackendUnavailableException}, or with {@link SessionClosedException} if the client is closed.
     */
    CompletableFuture<Long> nextAsync();
}
