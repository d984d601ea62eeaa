package io.quorate.leader;

import io.quorate.recipe.Failures;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Runs a body without a thread of its own. The callbacks of its term tell it to stop, and the stage that it has
 * returned completes when it ends.
 */
public final class AsyncRun implements BodyRun {

    private final LeaderElection.AsyncBody body;
    private final Term term;
    private final Executor callbacks;

    /** Creates a run that starts on the serial executor of the candidate's callbacks. */
    public AsyncRun(LeaderElection.AsyncBody body, Term term, Executor callbacks) {
        this.body = body;
        this.term = term;
        this.callbacks = callbacks;
    }

    @Override
    public void start(End end) {
        AtomicBoolean ended = new AtomicBoolean();
        End once = failure -> {
            if (ended.compareAndSet(false, true)) {
                end.ended(failure);
            }
        };
        callbacks.execute(() -> begin(once));
    }

    private void begin(End end) {
        try {
            body.lead(term).whenComplete((done, failure) -> end.ended(byItself(failure)));
        } catch (Throwable e) {
            end.ended(e);
        }
    }

    @Override
    public void stop() {
        // The term's own signal is what the body listens to.
    }

    @Override
    public boolean isOnBody() {
        return false;
    }

    /** A stage that is cancelled after the order to stop is no failure. */
    private @Nullable Throwable byItself(@Nullable Throwable failure) {
        Throwable cause = failure == null ? null : Failures.cause(failure);
        boolean complied =
                term.shouldStop() && (cause instanceof CancellationException || cause instanceof InterruptedException);
        return complied ? null : cause;
    }
}
