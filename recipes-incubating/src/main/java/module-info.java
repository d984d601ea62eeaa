/**
 * The recipes whose API may still change: shards, a task queue, service discovery, count-down latches and barriers.
 *
 * <p>They use only the packages that {@code io.quorate.recipes} exports to every author of a recipe.
 */
@SuppressWarnings("module") // The module of backups is compiled after this module.
module io.quorate.recipes.incubating {
    requires transitive io.quorate.recipes;
    requires static transitive org.jspecify;

    exports io.quorate.barrier;
    exports io.quorate.discovery;
    exports io.quorate.queue;
    exports io.quorate.queue.internal to
            io.quorate.backup;
    exports io.quorate.shard;
}
