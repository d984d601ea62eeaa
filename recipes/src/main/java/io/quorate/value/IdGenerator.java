package io.quorate.value;

import io.quorate.BackendUnavailableException;
import io.quorate.SessionClosedException;
import io.quorate.recipe.RecipeHost;
import java.util.concurrent.CompletableFuture;

/**
 * Generates ids that are unique across all instances of your application. Generators with the same name never return
 * the same id twice.
 *
 * <pre>{@code
 * IdGenerator orderIds = quorate.idGenerator("orders");
 * long id = orderIds.next();
 * }</pre>
 *
 * <p>Ids are positive and have gaps. You don't have to assign a number to each instance. The generator reserves blocks
 * of {@value #BLOCK_SIZE} ids ahead of time, so most calls do not wait for the backend. A generator is thread-safe.
 *
 * <p>To continue the ids of another source, such as a database sequence, pass a <i>floor</i> to {@link #of}. All
 * generated ids are greater than the floor. Within one client, ids increase as long as you use the same floor.
 *
 * <p>The generator reserves each block with one write, and the backend gives each write a unique revision number. The
 * block begins at {@code (offset + revision) * BLOCK_SIZE}, and the backend stores the offset. Revision numbers keep
 * rising after you restore a backup or move to another backend, so the ids stay unique without a new floor.
 *
 * <p>A new generator begins at its floor plus 10,240,000 for each second since 2026. It thereby begins above the ids of
 * a backend whose data is lost, such as an {@code embedded:} one before a restart. Only that case needs a correct
 * clock.
 */
public interface IdGenerator {

    /** The number of ids that one write to the backend reserves. */
    int BLOCK_SIZE = 1024;

    /**
     * Returns a generator whose ids are all greater than {@code floor}. The backend remembers the highest floor that
     * any client has used for this name, and applies it to all ids that are reserved later. If you have no existing
     * ids, use {@code Quorate.idGenerator}, which passes 0.
     *
     * @param floor the highest id that your previous id source has issued, or any greater number. Pass 0 if you have no
     *     existing ids. The maximum is 2<sup>62</sup> - 1
     * @throws IllegalArgumentException if the floor is out of its range
     * @throws SessionClosedException if the client is closed
     */
    static IdGenerator of(RecipeHost host, String name, long floor) {
        return SharedValues.of(host).idGenerator(name, floor);
    }

    /** Returns the name. */
    String name();

    /**
     * Returns the next id. If the generator has used up its reserved ids, this method waits for the backend to reserve
     * more, at most for the client's operation timeout.
     *
     * @throws BackendUnavailableException if no reserved id is left and the backend did not grant more in time
     * @throws SessionClosedException if the client is closed
     * @throws InterruptedException if the thread is interrupted
     */
    long next() throws InterruptedException;

    /**
     * Returns the next id without blocking. If the generator first has to reserve more ids in the backend, the future
     * completes on the callback executor. The operation timeout does not apply. The future fails if the reservation
     * fails, for example with {@link BackendUnavailableException}, or with {@link SessionClosedException} if the client
     * is closed.
     */
    CompletableFuture<Long> nextAsync();
}
