package io.quorate.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.lease.GrantRule;
import io.quorate.lease.LockLease;
import io.quorate.lease.QueueView;
import io.quorate.lease.WaitQueue;
import io.quorate.recipe.ModelClients;
import io.quorate.recipe.RecipeRoots;
import io.quorate.testing.AlteredBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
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

    @Test
    void watcherOfALongQueueBuildsNoStateForEachTicket() {
        Quorate client = open("readers");
        List<CompletableFuture<?>> waiters = new ArrayList<>();
        AtomicInteger evaluations = new AtomicInteger();
        try (Watcher<SortedMap<String, QueueView>> watcher = WaitQueue.watchAll(client, RecipeRoots.LOCKS, queue -> {
            evaluations.incrementAndGet();
            return GrantRule.Decision.granted();
        })) {
            IntStream.range(0, 300)
                    .forEach(i -> waiters.add(client.lock("orders").acquireAsync()));
            time().advance(MINUTE);
            evaluations.set(0);

            for (int i = 0; i < 100; i++) {
                waiters.add(client.lock("orders").acquireAsync());
                time().advance(Duration.ofMillis(1));
            }
            time().advance(MINUTE);

            assertThat(watcher.current().values())
                    .singleElement()
                    .satisfies(queue -> assertThat(queue.all()).hasSameSizeAs(waiters));
            assertThat(evaluations).hasValueLessThan(10 * waiters.size());
        }
    }

    private List<LockLease> read(Quorate client) {
        List<LockLease> leases = new ArrayList<>();
        for (int i = 0; i < READERS; i++) {
            leases.add(await(client.readWriteLock("prices").readLock().acquireAsync()));
        }
        return leases;
    }
}
