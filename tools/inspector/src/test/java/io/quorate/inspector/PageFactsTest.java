package io.quorate.inspector;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.AuditRecord;
import io.quorate.Quorate;
import io.quorate.SessionId;
import io.quorate.config.ConfigUpdate;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.lease.LockLease;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.Capabilities;
import io.quorate.spi.OpenSession;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.support.Full;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;

/** Tests that the page names the right lock, person, cause and override, and offers only actions that can work. */
@Full
final class PageFactsTest extends OperatorInBrowser {

    private static final Schedule DAILY = Schedule.every(Duration.ofDays(1));

    @Test
    void auditLogFindsAndShowsTheNamesThatUsersGave() throws Exception {
        Quorate shop = clients.get(0);
        for (String name : List.of("orders/42", "a~b", "https://shop//cart")) {
            shop.lock(name).acquire();
            shop.admin().evict(shop.lock(name).view().holder().orElseThrow());
        }
        var exports = shop.semaphore("exports/42", 1);
        exports.acquire();
        showToMaria("section=SEMAPHORE&item=exports%2F42");
        actAsMaria("Ask to let go", "exports/42");

        show("section=AUDIT");
        awaitText("tbody", "orders/42", "a~b", "https://shop//cart", "exports/42", "semaphore");

        show("section=AUDIT&search=orders%2F42");
        page().until(() -> browser.findElements(By.cssSelector("tbody tr")).size() == 1);
        clickWhenShown("//tbody/tr");
        awaitText("aside", "evict", "orders/42", "lock");
    }

    @Test
    void evictDialogSaysWhatHappensToThisClient() throws Exception {
        clients.get(0).lock("orders").acquire();
        CompletableFuture<LockLease> waiter = clients.get(1).lock("orders").acquireAsync();
        showToMaria("section=LOCK&item=orders");

        clickWhenShown("//aside//li[contains(., 'shop-2')]/button");
        awaitText("dialog", "Evict shop-2");
        assertThat(browser.findElement(By.tagName("dialog")).getText())
                .contains("shop-2 loses its place in the queue")
                .doesNotContain("The next client gets");

        clickWhenShown("//dialog//button[contains(., 'Cancel')]");
        clickWhenShown("//aside//li[contains(., 'shop-1')]/button");
        awaitText("dialog", "Evict shop-1", "The next client gets");
        assertThat(waiter).isNotDone();
    }

    @Test
    void pausedJobNamesTheOperator() {
        try (ScheduledJob job = clients.get(0).startJob("report", DAILY, run -> {})) {
            showToMaria("section=JOB&item=" + job.name());

            actAsMaria("Pause", "report");

            awaitText("aside", "paused by");
            assertThat(text()).contains("paused by Maria (inspector): incident 17");
        }
    }

    @Test
    void failedRunShowsItsRootCause() throws Exception {
        try (ScheduledJob job = clients.get(0).startJob("report", DAILY, run -> {
            throw new IllegalStateException(
                    "no report for " + "customer, ".repeat(40),
                    new RuntimeException("no file", new IOException("the disk is full")));
        })) {
            job.runNow();

            show("section=JOB&item=report");

            awaitText("aside .plain", "failed", "no report for");
            assertThat(text()).contains("caused by java.io.IOException: the disk is full");
        }
    }

    @Test
    void breakerFoundByItsNameShowsAndEndsItsOverride() {
        var breaker = clients.get(0).circuitBreaker("endpoints/19");
        showToMaria("section=CIRCUIT_BREAKER&search=endpoints%2F19");
        clickWhenShown("//button[@class='unlisted']");

        actAsMaria("Reject all calls", "endpoints/19");
        awaitText("tbody", "incident 17");
        assertThat(browser.findElement(By.tagName("tbody")).getText()).contains("All calls are rejected", "until");
        awaitText("aside", "All calls are rejected until");
        page().until(() -> breaker.tryAcquirePermission().isEmpty());

        actAsMaria("Let all calls pass", "endpoints/19");
        awaitText("tbody", "All calls pass", "until");
        awaitText("aside", "All calls pass until");

        actAsMaria("End the override", "endpoints/19");
        awaitText("aside", "No override applies");
    }

    @Test
    void breakerWithALeadingSlashShowsAndEndsItsOverride() {
        showToMaria("section=CIRCUIT_BREAKER&search=%2Fapi%2Forders");
        clickWhenShown("//button[@class='unlisted']");

        actAsMaria("Reject all calls", "/api/orders");
        awaitText("aside", "All calls are rejected");

        actAsMaria("End the override", "/api/orders");
        awaitText("aside", "No override applies");
    }

    @Test
    void sessionIsEndedIfTheBackendCanDoIt() throws Exception {
        LockLease lease = clients.get(0).lock("orders").acquire();
        String session = sessionOfTheHolder();
        clients.add(Quorate.builder().open(ensemble.backend()));
        inspect(clients.get(4));
        showToMaria("section=SESSIONS&item=" + session);

        actAsMaria("End this session", session);

        page().until(() -> !lease.isHeld());
    }

    @Test
    void endIsNotOfferedIfTheBackendCannotDoIt() throws Exception {
        clients.get(0).lock("orders").acquire();
        clients.add(Quorate.builder().open(new OnlyListingSessions(ensemble.backend())));
        inspect(clients.get(4));

        showToMaria("section=SESSIONS&item=" + sessionOfTheHolder());

        awaitText("aside", "/locks/orders");
        assertThat(text()).doesNotContain("End this session").contains("Stop that process");
    }

    @Test
    void dialogAndAuditRecordNameTheClientOfASession() throws Exception {
        clients.get(0).lock("orders").acquire();
        String session = sessionOfTheHolder();
        clients.add(Quorate.builder().open(new KnowingOnlyAddresses(ensemble.backend())));
        inspect(clients.get(4));
        showToMaria("section=SESSIONS&item=" + session);
        openDialog("End this session");
        String dialog = browser.findElement(By.cssSelector("dialog[open]")).getText();

        confirm(session);

        awaitText("main", "Done");
        assertThat(clients.get(4).admin().auditLog())
                .extracting(AuditRecord::replaced)
                .containsExactly("shop-1");
        assertThat(dialog).contains("shop-1");
        show("section=AUDIT");
        awaitText("tbody", "session end", "shop-1");
    }

    @Test
    void sessionWithManyEntriesSaysHowManyAreLeftOut() throws Exception {
        for (int i = 0; i < 215; i++) {
            clients.get(0).lock("orders/" + i).acquire();
        }
        clients.get(0).lock("orders").acquire();

        show("section=SESSIONS&item=" + sessionOfTheHolder());

        awaitText("aside", "first 200 of 216");
    }

    @Test
    void operatorOfTheOptionsIsOfferedAndRecorded() throws Exception {
        clients.get(0).lock("orders").acquire();
        inspector.close();
        inspector = Inspector.start(
                clients.get(3),
                InspectorOptions.builder()
                        .actions(true)
                        .configValues(true)
                        .operator("Carol")
                        .build());
        showToMaria("section=LOCK&item=orders");
        clickWhenShown("//aside//button[. = 'Evict']");
        awaitElement("dialog[open]");
        assertThat(browser.findElement(By.name("operator")).getDomProperty("value"))
                .isEqualTo("Carol");
        browser.findElement(By.name("operator")).clear();
        browser.findElement(By.name("reason")).sendKeys("it hangs");

        confirm("orders");

        awaitText("main", "Done");
        show("section=AUDIT");
        awaitText("tbody", "Carol (inspector)");
        clients.get(0).configPublisher("prices").publish(ConfigUpdate.create().set("limit", "5"));
        show("section=CONFIG&item=prices");
        clickWhenShown("//aside//button[. = 'Edit']");
        awaitElement(".config [name=operator]");
        assertThat(browser.findElement(By.cssSelector(".config [name=operator]"))
                        .getDomProperty("value"))
                .isEqualTo("Carol");
    }

    private String sessionOfTheHolder() throws InterruptedException {
        var holder = clients.get(0).lock("orders").view().holder().orElseThrow();
        return Long.toHexString(holder.session().value());
    }

    /** Names each session by its address, as {@code quorate serve} does for the clients of its ZooKeeper port. */
    private record KnowingOnlyAddresses(Backend backend) implements Backend {

        @Override
        public CompletableFuture<Session> open(SessionOptions options) {
            return backend.open(options);
        }

        @Override
        public Capabilities capabilities() {
            return backend.capabilities();
        }

        @Override
        public CompletableFuture<BackendView> describe() {
            return backend.describe();
        }

        @Override
        public CompletableFuture<List<OpenSession>> sessions() {
            Optional<String> address = Optional.of("zookeeper-client-127.0.0.1");
            return backend.sessions()
                    .thenApply(all -> all.stream()
                            .map(each -> new OpenSession(each.id(), address, each.timeout(), each.entries()))
                            .toList());
        }

        @Override
        public boolean canEndSessions() {
            return true;
        }

        @Override
        public CompletableFuture<Void> endSession(SessionId session) {
            return backend.endSession(session);
        }

        @Override
        public void close() {}
    }

    /** Lists sessions but cannot end them, like ZooKeeper. */
    private record OnlyListingSessions(Backend backend) implements Backend {

        @Override
        public CompletableFuture<Session> open(SessionOptions options) {
            return backend.open(options);
        }

        @Override
        public Capabilities capabilities() {
            return backend.capabilities();
        }

        @Override
        public CompletableFuture<BackendView> describe() {
            return backend.describe();
        }

        @Override
        public CompletableFuture<List<OpenSession>> sessions() {
            return backend.sessions();
        }

        @Override
        public void close() {}
    }
}
