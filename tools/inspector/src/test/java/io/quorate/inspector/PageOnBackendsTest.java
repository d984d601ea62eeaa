package io.quorate.inspector;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.support.Full;
import io.quorate.support.NeedsPostgres;
import io.quorate.support.postgres.PostgresServer;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;

/** Tests an operator's work on PostgreSQL, and on a quorum that loses its leader. */
@Full
final class PageOnBackendsTest extends OperatorInBrowser {

    @Test
    @NeedsPostgres
    void operatorEvictsAndEndsASessionOnPostgres() throws Exception {
        try (PostgresServer server = PostgresServer.start();
                Quorate first = Quorate.builder().ownerName("shop-1").open(server.uri());
                Quorate second = Quorate.builder().ownerName("shop-2").open(server.uri());
                Quorate tool = Quorate.open(server.uri())) {
            inspect(tool);
            LockLease lease = first.lock("orders/42").acquire();
            CompletableFuture<LockLease> next = second.lock("orders/42").acquireAsync();
            showToMaria("section=LOCK&item=orders%2F42");
            awaitText("aside", "shop-1", "shop-2");

            evictTheHolder(lease, next);

            var holder = tool.lock("orders/42").view().holder().orElseThrow();
            String session = Long.toHexString(holder.session().value());
            show("section=SESSIONS&item=" + session);
            actAsMaria("End this session", session);
            page().until(() -> !next.join().isHeld());
        }
    }

    @Test
    void openPageShowsTheNewLeaderAndStillActs() throws Exception {
        clients.add(Quorate.builder().open(ensemble.backend()));
        inspect(clients.get(4));
        LockLease lease = clients.get(0).lock("orders/42").acquire();
        CompletableFuture<LockLease> next = clients.get(1).lock("orders/42").acquireAsync();
        showToMaria("section=LOCK&item=orders%2F42");
        awaitText("aside", "shop-1", "shop-2");
        show("section=MEMBERS");
        awaitText("main", "The quorum survives 1 more failure.");
        int leader = ensemble.leader().orElseThrow();

        ensemble.kill(leader);

        awaitText("main", "The quorum survives no more failures.", "unreachable", "leader", "follower");
        assertThat(browser.findElement(By.xpath("//tbody/tr[contains(., 'unreachable')]"))
                        .getText())
                .startsWith("member-" + leader);
        show("section=LOCK&item=orders%2F42");
        evictTheHolder(lease, next);
    }

    private void evictTheHolder(LockLease lease, CompletableFuture<LockLease> next) {
        actAsMaria("Evict", "orders/42");
        page().until(() -> !lease.isHeld() && next.isDone());
        awaitText("aside .queue", "●\nshop-2");
        show("section=AUDIT&search=orders%2F42");
        awaitText("tbody", "Maria (inspector)", "evict", "orders/42");
    }
}
