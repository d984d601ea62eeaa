package io.quorate.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.recipe.ModelClients;
import io.quorate.testing.AlteredBackend;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** One client holds many read locks of one name. */
final class ManyReadersTest extends ModelClients {

    private static final int READERS = 150;

    private int lists;

    @Test
    void onlyTheFirstReadersListTheQueue() {
        Quorate client = open(
                AlteredBackend.intercepting(fixture().backend(), (target, method, arguments, call) -> {
                    if (method.equals("list") || (method.equals("enqueueAll") && arguments.contains(true))) {
                        lists++;
                    }
                    return call.get();
                }),
                options("readers"));

        assertThat(read(client)).allMatch(LockLease::isHeld);
        assertThat(lists).isEqualTo(64);
    }

    @Test
    void readerBehindManyOwnOnesWaitsForAnotherClientsWriter() {
        Quorate client = open("readers");
        List<LockLease> readers = read(client);
        CompletableFuture<? extends LockLease> writer =
                open("writer").readWriteLock("prices").writeLock().acquireAsync();
        settle();

        CompletableFuture<? extends LockLease> late =
                client.readWriteLock("prices").readLock().acquireAsync();
        settle();
        assertThat(late).isNotDone();

        readers.forEach(LockLease::close);
        LockLease writing = await(writer);
        settle();
        assertThat(late).isNotDone();

        writing.close();
        assertThat(await(late).isHeld()).isTrue();
    }

    private List<LockLease> read(Quorate client) {
        List<LockLease> leases = new ArrayList<>();
        for (int i = 0; i < READERS; i++) {
            leases.add(await(client.readWriteLock("prices").readLock().acquireAsync()));
        }
        return leases;
    }
}
