package io.quorate.inspector;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.support.Full;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;

/** Tests that a search finds what an operator types or pastes. */
@Full
final class PageSearchTest extends OperatorInBrowser {

    @Test
    void lockIsFoundByItsHolder() throws Exception {
        clients.add(Quorate.builder().ownerName("shop-bob").open(ensemble.backend()));
        clients.get(4).lock("orders/42").acquire();
        clients.get(0).lock("payments").acquire();

        assertOneRow("LOCK", "shop-bob", "orders/42");
    }

    @Test
    void spacesAroundASearchAreIgnored() throws Exception {
        clients.get(0).lock("orders/42").acquire();
        clients.get(0).lock("payments").acquire();
        show("section=LOCK");
        awaitText("tbody", "payments");

        browser.findElement(By.cssSelector("input[type=search]")).sendKeys("orders/42 ");

        page().until(() ->
                rows() == 1 && String.valueOf(browser.getCurrentUrl()).endsWith("42+"));
        assertOneRow("LOCK", " orders/42 ", "orders/42");
    }

    @Test
    void veryLongNameIsFound() throws Exception {
        String deep = "customer-0123456789/".repeat(20) + "cart";
        String wide = "Report-" + "x".repeat(400);
        evict(wide + "2");
        evict(deep);
        evict(wide);
        clients.get(0).lock(wide).acquire();

        assertOneRow("AUDIT", deep, "customer-0123456789");
        assertOneRow("AUDIT", wide, "Report-xxx");
        assertOneRow("LOCK", wide, "Report-xxx");
    }

    @Test
    void persianNameIsFoundInTheAuditLog() throws Exception {
        // The word for "orders" contains a zero-width non-joiner, which the audit log stores as an escape.
        String orders = "سفارش\u200cها";
        evict("payments");
        evict(orders + "/42");

        assertOneRow("AUDIT", orders + "/42", "/42");
        assertOneRow("AUDIT", orders, "/42");
    }

    @Test
    void overrideOfAMistypedBreakerOffersTheSimilarName() {
        for (int i = 0; i < 30; i++) {
            clients.get(0)
                    .circuitBreaker("search")
                    .tryAcquirePermission()
                    .ifPresent(call -> call.onError(new IOException("refused")));
        }
        showToMaria("section=CIRCUIT_BREAKER&search=Search");
        awaitText("tbody", "open on 1 instance");
        clickWhenShown("//button[@class='unlisted']");
        awaitText("aside", "No instance is known to use the name “Search”");
        openDialog("Let all calls pass");
        awaitText("dialog[open]", "No instance is known to use the name “Search”", "“search”");

        confirm("Search");

        awaitText("main .notices", "no instance is known to use that name", "“search”");
        assertThat(text()).doesNotContain("Done");
        awaitText("tbody", "no instance is known to use this name");
        clickWhenShown("//aside//a[. = 'search']");
        awaitText("aside", "shop-1 rejects calls");
    }

    private void evict(String name) throws InterruptedException {
        Quorate shop = clients.get(0);
        shop.lock(name).acquire();
        shop.admin().evict(shop.lock(name).view().holder().orElseThrow());
    }

    private void assertOneRow(String section, String search, String shown) {
        browser.get("about:blank");
        show("section=" + section + "&search=" + URLEncoder.encode(search, StandardCharsets.UTF_8));
        awaitText("tbody", shown);
        assertThat(rows()).isOne();
    }

    private int rows() {
        return browser.findElements(By.cssSelector("tbody tr")).size();
    }
}
