package io.quorate.barrier;

import io.quorate.OutcomeUnknownException;
import io.quorate.TimeoutExceededException;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.Timer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The timeout of a barrier's {@link Party} for one stage, entering or leaving. It fires early, so that the party has
 * time to give up and have the backend confirm that. Confined to the party's serial executor.
 */
final class StageTimeout {

    /** The most time that is reserved for giving up. */
    private static final Duration MAX_RESERVE = Duration.ofSeconds(1);

    private final RecipeContext context;
    private final Timer timer;
    private final Supplier<String> reason;
    private final Runnable onTimeout;
    private final Consumer<OutcomeUnknownException> onNoOutcome;

    private String what = "";
    private Duration timeout = Duration.ZERO;
    private @Nullable TimeoutExceededException exceeded;

    /**
     * Whether the timeout is {@linkplain ShortTimeouts too short} for a round trip, and so begins only once the backend
     * has answered.
     */
    private boolean isDeferred;

    /**
     * Creates a timeout that is not running.
     *
     * @param reason says why the stage has not ended, for the message
     * @param onNoOutcome called if the stage has still not ended an operation timeout after {@code onTimeout}
     */
    StageTimeout(
            RecipeContext context,
            Timer timer,
            Supplier<String> reason,
            Runnable onTimeout,
            Consumer<OutcomeUnknownException> onNoOutcome) {
        this.context = context;
        this.timer = timer;
        this.reason = reason;
        this.onTimeout = onTimeout;
        this.onNoOutcome = onNoOutcome;
    }

    /**
     * Starts the timeout of a stage.
     *
     * @param stage the subject of the message, such as {@code entering barrier 'load'}
     */
    void start(String stage, Duration stageTimeout) {
        what = stage;
        timeout = stageTimeout;
        isDeferred = ShortTimeouts.isShort(timeout);
        Duration total = ShortTimeouts.extend(context, timeout);
        // Reserve the last quarter for giving up, but at most MAX_RESERVE.
        expireAfter(total.minus(Collections.min(List.of(total.dividedBy(4), MAX_RESERVE))));
    }

    /** Called when the party knows the others. A short timeout begins now. */
    void backendHasAnswered() {
        if (isDeferred) {
            isDeferred = false;
            expireAfter(timeout.isNegative() ? Duration.ZERO : timeout);
        }
    }

    private void expireAfter(Duration delay) {
        timer.set(delay, () -> {
            isDeferred = false;
            TimeoutExceededException late = new TimeoutExceededException(what, timeout, reason.get());
            exceeded = late;
            timer.set(
                    context.operationTimeout(),
                    () -> onNoOutcome.accept(new OutcomeUnknownException(
                            what + " timed out, and the backend did not confirm that this party has given up;"
                                    + " do not rely on this round",
                            late)));
            onTimeout.run();
        });
    }

    /** Returns the failure to report if the time is over, otherwise {@code null}. */
    @Nullable
    TimeoutExceededException exceeded() {
        return exceeded;
    }

    /** Ends the stage. */
    void cancel() {
        timer.cancel();
        isDeferred = false;
        exceeded = null;
    }
}
