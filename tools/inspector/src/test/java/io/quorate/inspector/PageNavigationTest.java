package io.quorate.inspector;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.ConfigUpdate;
import io.quorate.support.Full;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Alert;
import org.openqa.selenium.By;

/** Tests the page's address: Back, a reload, links and paging. */
@Full
final class PageNavigationTest extends OperatorInBrowser {

    @Test
    void backClosesTheDialogOfAnAction() throws Exception {
        clients.get(0).lock("orders").acquire();
        showToMaria("section=JOB");
        show("section=LOCK&item=orders");
        clickWhenShown("//aside//button[. = 'Evict']");
        awaitElement("dialog[open]");

        browser.navigate().back();

        awaitText("h1", "Jobs");
        assertThat(browser.findElements(By.cssSelector("dialog[open]"))).isEmpty();
    }

    @Test
    void backClosesAnEditorWithoutEdits() throws Exception {
        openEditor();
        assertThat(asksBeforeUnload()).isFalse();

        browser.navigate().back();

        awaitText("h1", "Jobs");
        assertThat(browser.findElements(By.cssSelector("dialog[open]"))).isEmpty();
    }

    @Test
    void unsavedEditsAreKeptUntilTheOperatorAgrees() throws Exception {
        openEditor();
        browser.findElement(By.tagName("textarea")).sendKeys("0");
        awaitElement("[data-unsaved]");
        assertThat(asksBeforeUnload()).isTrue();

        answerAfter("history.back()").dismiss();
        answerAfter("location.hash = 'section=CONFIG&item=other'").dismiss();

        page().until(() -> String.valueOf(browser.getCurrentUrl()).endsWith("#section=CONFIG&item=prices"));
        assertThat(browser.findElement(By.tagName("textarea")).getDomProperty("value"))
                .endsWith("0");
        clients.get(0).configPublisher("prices").publish(ConfigUpdate.create().set("other", "1"));
        awaitText("dialog[open]", "in the meantime");

        answerAfter("location.hash = 'section=JOB'").accept();

        awaitText("h1", "Jobs");
        assertThat(browser.findElements(By.cssSelector("dialog[open]"))).isEmpty();
    }

    @Test
    void sectionNamedLikeAPropertyOfObjectsShowsTheLocks() throws Exception {
        clients.get(0).lock("orders").acquire();
        for (String section : List.of("constructor", "__proto__", "toString")) {
            browser.get("about:blank");

            show("section=" + section);

            awaitText("main", "Locks", "orders");
        }
    }

    @Test
    void nextPageOpensAtItsTopOnAPhone() throws Exception {
        for (int i = 100; i < 220; i++) {
            clients.get(0).lock("orders/" + i).acquire();
        }
        resize(390, 640, "light");
        show("section=LOCK");
        awaitText(".pages", "1 to 50 of 120");

        clickWhenShown("//button[. = 'Next']");

        awaitText(".pages", "51 to 100");
        assertThat(browser.executeScript("return scrollY")).isEqualTo(0L);
    }

    @Test
    void resultDoesNotFollowToTheNextPanel() throws Exception {
        clients.get(0).lock("orders").acquire();
        clients.get(1).lock("payments").acquire();
        showToMaria("section=LOCK&item=orders");
        actAsMaria("Ask to let go", "orders");
        awaitText("main", "Done");

        show("section=LOCK&item=payments");

        awaitText("aside", "shop-2");
        assertThat(text()).doesNotContain("Done");
    }

    private void openEditor() throws InterruptedException {
        clients.get(0).configPublisher("prices").publish(ConfigUpdate.create().set("limit", "5"));
        showToMaria("section=JOB");
        show("section=CONFIG&item=prices");
        clickWhenShown("//aside//button[. = 'Edit']");
        awaitElement("fieldset:enabled textarea");
    }

    /** Runs a script that navigates, and returns the page's question. */
    private Alert answerAfter(String script) {
        browser.executeScript("setTimeout(() => " + script + ")");
        return page().until(() -> browser.switchTo().alert(), alert -> true);
    }

    /** Sends the event of a reload, because the driver accepts the browser's own question before a test sees it. */
    private boolean asksBeforeUnload() {
        return Boolean.FALSE.equals(
                browser.executeScript("return dispatchEvent(new Event('beforeunload', { cancelable: true }))"));
    }
}
