package io.quorate.spring.internal.transactions;

import static io.quorate.internal.Printable.printable;

import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Refuses a call that could act on data from before its lock. */
final class StaleReadException extends ConcurrencyFailureException {

    private static final long serialVersionUID = 1L;

    StaleReadException(String call, String reason) {
        super(printable(call + " is refused: " + reason));
    }

    /** Fails the commit of the caller's transaction, even if the caller catches this exception. */
    void failTransaction() {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean readOnly) {
                    // After a TransactionException, Spring would not roll back, and JPA would keep the connection.
                    throw StaleReadException.this;
                }
            });
        }
    }
}
