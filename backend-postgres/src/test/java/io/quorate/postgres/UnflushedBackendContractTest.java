package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.testing.BackendContract;
import io.quorate.support.Full;
import org.junit.jupiter.api.Test;

/** PostgreSQL keeps the contract of backends with {@code flushLocks=false}, except that a ticket renews no lease. */
@Full
final class UnflushedBackendContractTest extends BackendContract implements OnUnflushedPostgres {

    /** Leaves out tickets, because only a flushed exchange may extend a lease. */
    @Test
    @Override
    public void everyOperationThatAQuorumConfirmsMovesTheDeadline() {
        Session session = open();
        for (int i = 0; i < 5; i++) {
            long before = session.provenUntilNanos();
            long afterCommit = ServerTest.await(
                    session.commit(ServerTest.creating("c" + i)).thenApply(result -> session.provenUntilNanos()));
            long afterRead = ServerTest.await(
                    session.get(Key.of("a"), Read.LATEST).thenApply(result -> session.provenUntilNanos()));

            assertThat(afterCommit).isGreaterThan(before);
            assertThat(afterRead).isGreaterThan(afterCommit);
        }
    }
}
