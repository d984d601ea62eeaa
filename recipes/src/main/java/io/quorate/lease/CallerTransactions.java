package io.quorate.lease;

import static java.util.Objects.requireNonNull;

import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.recipe.RecipeContext;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Connects the locks of one client to the database transactions of a framework. If a lock were released before the
 * caller's commit, the next holder would read the old rows. So each blocking form of an exclusive, re-entrant lock
 * gives the caller's transaction a {@link KeptLock}. Safe for use by many threads.
 */
@ForAuthors
public final class CallerTransactions {

    /** The default wait time adds this to the session timeout, because a backend notices an expiry late. */
    private static final Duration EXPIRY_MARGIN = Duration.ofSeconds(5);

    private static final Supplier<Optional<Transaction>> NONE = Optional::empty;

    /** An open transaction that can write. Only its own thread calls it. */
    public interface Transaction {

        /**
         * Called before the thread asks the backend for an exclusive lock. Throws to refuse the call.
         *
         * @param description the lock as messages name it
         */
        void beforeLock(String description);

        /** Returns whether this transaction already keeps the lock with a ticket. */
        boolean keeps(Key ticket);

        /** Adds a lock, which the framework checks at the commit, and releases after the transaction has ended. */
        void keep(KeptLock lock);
    }

    private volatile Supplier<Optional<Transaction>> ofThread = NONE;

    private CallerTransactions() {}

    /** Returns the object of a client. */
    public static CallerTransactions of(RecipeContext context) {
        return context.shared(CallerTransactions.class, client -> new CallerTransactions());
    }

    /** Returns the limit for a caller that must not wait for ever. It outlasts the session of a crashed holder. */
    public static Duration defaultWaitTime(RecipeContext context) {
        return context.sessionOptions().timeout().plus(EXPIRY_MARGIN);
    }

    /** Sets the function that returns the calling thread's transaction, if that can write. It must not block. */
    public void connect(Supplier<Optional<Transaction>> transactionOfThread) {
        ofThread = requireNonNull(transactionOfThread, "transactionOfThread");
    }

    boolean isConnected() {
        return !NONE.equals(ofThread);
    }

    Optional<Transaction> current() {
        return ofThread.get();
    }
}
