package io.quorate.spring.internal.annotations;

import io.quorate.spring.internal.calls.LeasedCalls;
import io.quorate.spring.internal.transactions.StaleEntityWarning;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Looks for entities that could lose an update under a lock. It runs once, in the first phase of the start: all
 * singletons exist by then, and no request, message or job has reached the user's code.
 */
final class StaleEntityCheck implements SmartLifecycle {

    private final ListableBeanFactory beans;
    private final AnnotatedMethods methods;

    /** Null if the user has not chosen, so that such entities fail the startup. */
    private final @Nullable Boolean warns;

    private volatile boolean hasPassed;

    StaleEntityCheck(ListableBeanFactory beans, AnnotatedMethods methods, @Nullable Boolean warns) {
        this.beans = beans;
        this.methods = methods;
        this.warns = warns;
    }

    @Override
    public void start() {
        if (!hasPassed && methods.hasLocks() && LeasedCalls.isPresent("jakarta.persistence.EntityManagerFactory")) {
            if (warns == null) {
                StaleEntityWarning.refuse(beans);
            } else if (warns) {
                StaleEntityWarning.logFor(beans);
            }
        }
        hasPassed = true;
    }

    @Override
    public void stop() {}

    @Override
    public boolean isRunning() {
        return false;
    }

    @Override
    public int getPhase() {
        return Integer.MIN_VALUE;
    }
}
