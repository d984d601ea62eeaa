package io.quorate.recipe;

import io.quorate.internal.EscapingLogger;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.slf4j.Logger;

/**
 * Stops the work behind a stage by cancelling the stage. A plain {@link CompletableFuture} would only appear to have
 * ended, so it is not cancelled while the next holder still waits for it. Safe for use by many threads.
 */
final class StageWork implements StoppableWork {

    private static final Logger log = EscapingLogger.of(StageWork.class);

    private final CompletionStage<?> stage;
    private final boolean hadDependent;

    StageWork(CompletionStage<?> stage) {
        this.stage = stage;
        this.hadDependent = hasUsersDependent(stage);
    }

    @Override
    public void stop(Reason reason) {
        if (stage instanceof WrapperFuture<?> wrapper) {
            wrapper.stopWork(reason);
        }
        try {
            if (stage instanceof Future<?> future && !future.isDone() && mayCancel(reason)) {
                future.cancel(true);
            }
        } catch (Throwable e) {
            log.debug("A task's {} cannot be cancelled, and runs to its end", stage.getClass(), e);
        }
    }

    @Override
    public CompletableFuture<?> remainingWork() {
        return WrapperFuture.remainingWorkOf(stage);
    }

    private boolean mayCancel(Reason reason) {
        return switch (reason) {
            case LATER_STAGE_UNWANTED ->
                stage instanceof CompletableFuture<?> future && hasOwnCancel(future.newIncompleteFuture());
            case UNWANTED -> hasOwnCancel(stage);
            case LEASE_LOST -> hadDependent || hasOwnCancel(stage);
            case LOCK_GONE -> true;
        };
    }

    private static boolean hasOwnCancel(CompletionStage<?> stage) {
        if (stage instanceof WrapperFuture) {
            return false;
        }
        try {
            return stage.getClass().getMethod("cancel", boolean.class).getDeclaringClass() != CompletableFuture.class;
        } catch (NoSuchMethodException | LinkageError e) {
            // A native image may hide the method.
            return stage.getClass() != CompletableFuture.class;
        }
    }

    private static boolean hasUsersDependent(CompletionStage<?> stage) {
        if (stage instanceof WrapperFuture<?> wrapper) {
            return wrapper.hasUsersDependent();
        }
        try {
            return stage instanceof CompletableFuture<?> future && future.getNumberOfDependents() > 0;
        } catch (RuntimeException e) {
            // A minimal stage refuses the question, and a cancellation too.
            return false;
        }
    }
}
