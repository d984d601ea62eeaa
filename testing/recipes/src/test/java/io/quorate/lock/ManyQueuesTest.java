package io.quorate.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Admin;
import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.lease.GrantRule;
import io.quorate.lease.LockLease;
import io.quorate.lease.QueueView;
import io.quorate.lease.WaitQueue;
import io.quorate.recipe.ModelClients;
import io.quorate.recipe.RecipeRoots;
import io.quorate.spi.Session;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A watcher of hundreds of queues delays its states, but does not call an outdated one up to date. */
final class ManyQueuesTest extends ModelClients {

    @Test
    void watcherHasCaughtUpWhenItIsConnectedAgain() {
        List<LockLease> leases = holdMany(open("holder"));
        Quorate operator = open("operator");
        try (Watcher<SortedMap<String, QueueView>> watcher = operator.admin().watchQueues(Admin.Kind.LOCK)) {
            settle();
            Session session = session(operator);
            fixture().cut(session);
            eventually(() -> !watcher.isConnected(), "the connection is lost");
            await(leases.get(0).closeAsync());

            fixture().restore(session);
            eventually(watcher::isConnected, "the connection is back");

            assertThat(watcher.current().containsKey("orders-0")).isFalse();
        }
    }

    @Test
    void watcherReportsARuleThatKeepsThrowing() {
        Quorate client = open("holder");
        List<LockLease> leases = holdMany(client);
        GrantRule failsForWaiters = queue -> {
            if (!queue.ahead().isEmpty()) {
                throw new IllegalStateException("a fault of the rule");
            }
            return GrantRule.Decision.granted();
        };
        try (Watcher<SortedMap<String, QueueView>> watcher =
                WaitQueue.watchAll(client, RecipeRoots.LOCKS, failsForWaiters)) {
            settle();
            CompletableFuture<?> waiter = client.lock("orders-0").acquireAsync();
            settle();
            await(leases.get(1).closeAsync());
            settle();

            assertThat(watcher.isConnected()).isFalse();

            waiter.cancel(false);
            eventually(watcher::isConnected, "the watcher has recovered");
            assertThat(watcher.current()).hasSize(leases.size() - 1);
        }
    }

    private List<LockLease> holdMany(Quorate client) {
        return IntStream.range(0, 300)
                .<LockLease>mapToObj(i -> await(client.lock("orders-" + i).acquireAsync()))
                .toList();
    }
}
