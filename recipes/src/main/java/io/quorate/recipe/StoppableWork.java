package io.quorate.recipe;

import io.quorate.ForAuthors;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The work behind a stage that the user's task has returned. A lock uses it to stop that work, and to learn when the
 * next holder may begin. Safe for use by many threads.
 */
@ForAuthors
public interface StoppableWork {

    /** Why the work should stop. Each reason cancels more kinds of future than the reason before it. */
    enum Reason {
        /**
         * A later stage, such as the result of {@code thenApply}, should stop. Cancels only a future whose later stages
         * have their own {@code cancel} method, as those of the JDK's {@code HttpClient} do.
         */
        LATER_STAGE_UNWANTED,
        /**
         * The caller has given up, or the client is closing. Cancels any future that has its own {@code cancel} method,
         * such as Reactor's.
         */
        UNWANTED,
        /**
         * The lease is lost, but other clients still wait for its release. Also cancels a future that had a dependent
         * when the task returned it. Such a future may stop its work through that dependent, as Kotlin's does.
         */
        LEASE_LOST,
        /** Other clients no longer wait. Also cancels a plain {@link CompletableFuture}, whose work then continues. */
        LOCK_GONE
    }

    /** Returns the work behind a stage. Call this method before you add a dependent to the stage. */
    static StoppableWork behind(CompletionStage<?> stage) {
        return new StageWork(stage);
    }

    /** Stops the work if the reason permits that. Never throws, and may be called several times. */
    void stop(Reason reason);

    /**
     * Returns a future that completes when the work has ended. Call this method after the stage has completed. The work
     * has normally ended by then, but a lost lease fails the result of {@code callAsync} while its task still runs.
     */
    CompletableFuture<?> remainingWork();
}
