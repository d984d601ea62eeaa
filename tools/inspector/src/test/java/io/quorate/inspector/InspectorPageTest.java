package io.quorate.inspector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Quorate;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.lease.LockLease;
import io.quorate.spi.BackendView;
import io.quorate.support.Full;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;

/** Tests what the page shows, its layout, and the actions of an operator. */
@Full
final class InspectorPageTest extends PageInBrowser {

    @Test
    void newHolderIsOnThePageAfterTheLeaderWasKilled() throws Exception {
        LockLease lease = clients.get(0).lock("orders/42").acquire();
        CompletableFuture<LockLease> next = clients.get(1).lock("orders/42").acquireAsync();
        await().atMost(WAIT_LIMIT)
                .until(() -> clients.get(3).lock("orders/42").view().waiters().size() == 1);
        CompletableFuture<LockLease> last = clients.get(2).lock("orders/42").acquireAsync();
        LockLease other = clients.get(2).lock("backup/nightly").acquire();
        LockLease script =
                clients.get(2).lock("<script>document.title='owned'</script>").acquire();
        show("section=LOCK&item=orders%2F42");
        await().atMost(WAIT_LIMIT).until(() -> text().contains("2 wait"));
        assertThat(browser.findElement(By.cssSelector("aside .queue")).getText())
                .startsWith("●\nshop-1");

        handOver(lease, next, "shop-2");
        handOver(next.join(), last, "billing-1");
        assertThat(text()).as("a name stays text").contains("<script>document.title='owned'</script>");
        assertThat(browser.getTitle()).isEqualTo("Locks · shop-eu · embedded:, namespace / · Quorate");
        assertThat(other.isHeld() && script.isHeld()).isTrue();
    }

    @Test
    void pageShowsInvisibleCharactersAsEscapes() throws Exception {
        clients.get(0).lock("evil\u202e\u009b").acquire();
        show("section=LOCK&item=evil%E2%80%AE%C2%9B");
        await().atMost(WAIT_LIMIT).until(() -> text().contains("shop-1"));

        assertThat(text()).contains("evil\\u202e\\u009b").doesNotContain("\u202e", "\u009b");

        browser.executeScript("""
                const json = Response.prototype.json;
                Response.prototype.json = async function () {
                  return { ...await json.call(this), cluster: 'eu\\u202e', place: 'db\\u009b' };
                };""");
        await().atMost(WAIT_LIMIT).until(() -> text().contains("eu\\u202e"));

        assertThat(browser.getPageSource())
                .contains(
                        "title=\"Cluster eu\\u202e\"", "aria-label=\"evil\\u202e\\u009b\"", "<title>Locks · eu\\u202e")
                .doesNotContain("\u202e", "\u009b");
    }

    /** Kills the leader, releases the lock, and waits until the page shows the next holder. */
    private void handOver(LockLease from, CompletableFuture<LockLease> to, String owner) {
        int leader = ensemble.leader().orElseThrow();
        ensemble.kill(leader);
        from.close();
        await().atMost(WAIT_LIMIT).until(to::isDone);
        await().atMost(WAIT_LIMIT)
                .pollInterval(Duration.ofMillis(20))
                .ignoreException(StaleElementReferenceException.class)
                .until(() -> browser.findElement(By.cssSelector("aside .queue"))
                        .getText()
                        .startsWith("●\n" + owner));
        ensemble.start(leader);
        await().atMost(WAIT_LIMIT)
                .until(() -> ensemble.leader().isPresent()
                        && ensemble.status().stream()
                                .noneMatch(member -> member.role() == BackendView.Role.UNREACHABLE));
    }

    @Test
    void closedBreakerIsOverriddenByItsName() {
        var breaker = clients.get(0).circuitBreaker("bank");
        browser.get(inspector.operatorUri().toString());
        await().atMost(WAIT_LIMIT)
                .until(() -> !String.valueOf(browser.getCurrentUrl()).contains("token"));

        show("section=CIRCUIT_BREAKER&search=bank");
        awaitText("main", "Show “bank”");
        browser.findElement(By.className("unlisted")).click();
        awaitText("aside", "Reject all calls");
        browser.findElement(By.xpath("//aside//button[contains(., 'Reject')]")).click();
        browser.findElement(By.name("reason")).sendKeys("maintenance");
        browser.findElement(By.name("confirmed")).sendKeys("bank\n");

        await().atMost(WAIT_LIMIT).until(() -> breaker.tryAcquirePermission().isEmpty());
    }

    @Test
    void onlyAPageThatWasOpenedWithTheTokenActs() throws Exception {
        LockLease lease = clients.get(0).lock("orders").acquire();
        By evict = By.xpath("//aside//button[contains(., 'Evict')]");
        show("section=LOCK&item=orders");
        await().atMost(WAIT_LIMIT).until(() -> text().contains("open the address with the token"));
        assertThat(browser.findElements(evict)).isEmpty();

        browser.get(inspector.operatorUri().toString());
        await().atMost(WAIT_LIMIT)
                .until(() -> !String.valueOf(browser.getCurrentUrl()).contains("token"));
        show("section=LOCK&item=orders");
        await().atMost(WAIT_LIMIT).until(() -> !browser.findElements(evict).isEmpty());
        browser.findElement(evict).click();
        awaitText("dialog", "embedded:, namespace /");
        browser.findElement(By.name("operator")).sendKeys("<b>ana");
        browser.findElement(By.name("reason")).sendKeys("it hangs");
        browser.findElement(By.name("confirmed")).sendKeys("orders\n");

        await().atMost(WAIT_LIMIT).until(() -> !lease.isHeld());

        show("section=AUDIT");
        await().atMost(WAIT_LIMIT).until(() -> text().contains("<b>ana (inspector)"));
        browser.findElement(By.cssSelector("tbody tr")).click();
        await().atMost(WAIT_LIMIT).until(() -> text().contains("shop-1 with token " + lease.token()));
        assertThat(text()).contains("it hangs", "stated, not proven");
        saveScreenshot("audit", 1280, 720, "light");
    }

    /** With {@code -Dscreenshots}, leaves a screenshot of each page in {@code target/pages}. */
    @Test
    void everyPageFitsWithAndWithoutItsDrawer() throws Exception {
        try (BusyShop shop = new BusyShop(ensemble.backend());
                Quorate pod = Quorate.builder()
                        .ownerName("app@checkout-service-7d9f8b6c5d-x2x4z.production:4711")
                        .open(ensemble.backend())) {
            shop.failDeliveries();
            var exports = pod.semaphore("exports/3f2b8c1e9a7d4e6fb5c0a1d2e3f4a5b6c7d8e9f0", 1);
            exports.setPermits(2);
            exports.acquire();
            ScheduledJob.builder(exports.name(), Schedule.every(Duration.ofDays(1)))
                    .task(run -> {})
                    .build(pod)
                    .pause("the printer is empty");
            resize(1280, 720, "light");
            browser.get(inspector.operatorUri().toString());
            for (WebElement link : browser.findElements(By.cssSelector(".sections a"))) {
                String address = String.valueOf(link.getDomAttribute("href"));
                String section = address.substring("#section=".length());
                show("section=" + section);
                awaitElement("body:has(a[aria-current][href='" + address + "']) tbody tr");
                assertFits(section);
                browser.executeScript("document.querySelector('tbody tr').click()");
                awaitElement("aside h3, aside dl");
                assertFits(section + "-drawer");
            }
            assertThat(browser.getTitle()).startsWith("Audit log");
        }
    }

    @Test
    void unknownLagIsNeitherPrintedNorDrawnAsZero() {
        resize(1280, 720, "light");
        show("section=MEMBERS&item=member+1");
        // All members have as many samples as this one.
        awaitElement(".chart");

        show("section=MEMBERS&item=member+3");
        awaitElement("aside[aria-label='member 3']");

        assertThat(browser.findElements(By.cssSelector(".chart"))).isEmpty();
        assertThat(browser.findElement(By.cssSelector("tr.selected")).getText()).contains("unknown", "quorate-3.");
        assertThat(text()).contains("shop-eu", "The quorum survives no more failures.");
    }

    @Test
    void troubleOfABusyShopIsShown() throws Exception {
        try (BusyShop shop = new BusyShop(ensemble.backend())) {
            shop.failDeliveries();
            browser.get(inspector.operatorUri().toString());

            show("section=LOCK&item=orders%2F1003&search=orders");
            await().atMost(WAIT_LIMIT)
                    .ignoreException(StaleElementReferenceException.class)
                    .until(() -> hasChart(40));
            saveScreenshot("locks", 1360, 720, "light");
            show("section=CIRCUIT_BREAKER&item=deliveries");
            await().atMost(WAIT_LIMIT)
                    .ignoreException(StaleElementReferenceException.class)
                    .until(() -> hasChart(40) && text().contains("deliveries"));
            saveScreenshot("breakers", 1360, 720, "dark");
            awaitText("tbody", "open on 4 instances");
            awaitText("aside", "rejects calls");
            resize(390, 640, "light");
            show("section=JOB");
            await().atMost(WAIT_LIMIT).until(() -> text().contains("the supplier does not answer"));
            // Jobs, task queues, circuit breakers, configurations and members need attention.
            await().atMost(WAIT_LIMIT)
                    .until(() ->
                            browser.findElements(By.cssSelector(".problems")).size() == 5);
            saveScreenshot("phone", 390, 640, "light");
            show("section=CONFIG&item=shop%2Flimits");
            await().atMost(WAIT_LIMIT).until(() -> text().contains("limit: the value is not an int"));
            saveScreenshot("configurations", 1360, 720, "light");
        }
    }

    /**
     * Returns whether a chart has some values. For the screenshots of the documentation, it has to have more, one per
     * second.
     */
    private boolean hasChart(int secondsOfDocumentation) {
        List<WebElement> charts = browser.findElements(By.cssSelector(".chart polyline:last-child"));
        int least = System.getProperty("screenshots") == null ? 2 : secondsOfDocumentation;
        return !charts.isEmpty()
                && String.valueOf(charts.get(0).getDomAttribute("points")).split(" ", -1).length >= least;
    }
}
