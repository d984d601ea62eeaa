package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.spi.Listing;
import io.quorate.support.Gate;
import org.junit.jupiter.api.Test;

/** A listing has a limit, so that its reply cannot fill the client's heap. */
@Gate
final class ManyChildrenTest extends ServerTest {

    private static final Key PARENT = Key.of("/many");

    private void addChildren(int first, int last) {
        server.query("insert into quorate.entries (key, parent, created, modified, created_at)"
                + " select '/many/' || i, '/many', 1, 1, now() from generate_series(" + first + ", " + last + ") i");
    }

    @Test
    void tooManyChildrenAreRefusedAndTheLockStays() throws InterruptedException {
        Quorate client = client("a");
        client.commit(creating("/many"));
        addChildren(1, Listing.MAX_NAMES);
        try (LockLease lease = client.lock("orders").acquire()) {
            assertThat(client.children(PARENT)).hasSize(Listing.MAX_NAMES);

            addChildren(Listing.MAX_NAMES + 1, Listing.MAX_NAMES + 10);

            assertThatThrownBy(() -> client.children(PARENT))
                    .isInstanceOf(BackendUnavailableException.class)
                    .hasMessageContaining("/many has too many children");
            assertThat(lease.isHeld()).isTrue();
        }
        // The first line, the parent, and one child too many.
        assertThat(server.query("select array_length(quorate.exchange_reads(id, 0, (select max(revision) from"
                        + " quorate.head), 0, 0, false, '{read names}', '{/many}', '{1}'), 1) from quorate.sessions"))
                .isEqualTo(String.valueOf(Listing.MAX_NAMES + 3));
    }
}
