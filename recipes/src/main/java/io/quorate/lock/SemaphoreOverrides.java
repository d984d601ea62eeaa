package io.quorate.lock;

import io.quorate.ForAuthors;
import io.quorate.recipe.RecipeHost;
import java.util.Optional;
import java.util.function.Consumer;

/** Changes the override of a semaphore conditionally, for tools. */
@ForAuthors
public final class SemaphoreOverrides {

    private SemaphoreOverrides() {}

    /**
     * Ends an override as {@link DistributedSemaphore#clearOverride()} does, unless a check refuses it.
     *
     * @param check receives the permits of the stored override, and throws to refuse the change. It runs on the event
     *     loop, and again if another client was faster
     * @return false if there was no override
     */
    public static boolean clear(RecipeHost host, String name, Consumer<Optional<Integer>> check)
            throws InterruptedException {
        return ((QueueSemaphore) DistributedSemaphore.builder(name, 1).build(host)).clearOverride(check);
    }
}
