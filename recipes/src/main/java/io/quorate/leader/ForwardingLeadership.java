package io.quorate.leader;

import io.quorate.ForAuthors;
import io.quorate.Subscription;
import io.quorate.lease.ForwardingLease;
import io.quorate.lease.LeaseTask;
import java.util.concurrent.CompletableFuture;

/**
 * Forwards to a {@link Leadership}. Recipes that are built on an election extend it to add their own data, as a job
 * adds the due time.
 */
@ForAuthors
public abstract class ForwardingLeadership extends ForwardingLease implements Leadership {

    private final Leadership term;

    /**
     * Creates a view that ends with the given term.
     *
     * @param description the held thing in words, for messages
     */
    protected ForwardingLeadership(String description, Leadership term) {
        super(description, term);
        this.term = term;
    }

    @Override
    public boolean shouldStop() {
        return term.shouldStop();
    }

    @Override
    public Subscription onStop(Runnable callback) {
        return term.onStop(callback);
    }

    @Override
    public void stepDown() {
        term.stepDown();
    }

    @Override
    public CompletableFuture<Void> runOnThread(LeaseTask<? super Leadership> task) {
        return term.runOnThread(task);
    }
}
