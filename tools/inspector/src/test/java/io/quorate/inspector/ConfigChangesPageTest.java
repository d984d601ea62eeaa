package io.quorate.inspector;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.Secret;
import io.quorate.config.jackson.Jackson3Codec;
import io.quorate.support.Full;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.Rectangle;
import org.openqa.selenium.WebElement;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Tests that the page loses no change of a configuration, whether it is the operator's or a colleague's. */
@Full
final class ConfigChangesPageTest extends ConfigInBrowser {

    private static final String SECRET = "correct-horse";

    /** Line 5 is {@code item5: 5}. */
    private static final String YAML = IntStream.rangeClosed(2, 30)
            .mapToObj(line -> "  item" + line + ": " + line + "\n")
            .collect(Collectors.joining("", "limits:\n", ""));

    record Limits(Map<String, Integer> limits) {}

    record Prices(int discount, String banner, Secret gateway, Map<String, String> texts) {}

    @Test
    void changesOfDifferentLinesAreMerged() throws Exception {
        openDocument(YAML);
        click("Edit");
        replace("item5: 5", "item5: 500");
        String theirs = YAML.replace("item23: 23", "item23: 2300");
        continueFrom(ConfigUpdate.document(theirs));
        theirs = theirs.replace("item6: 6", "item6: 600");
        continueFrom(ConfigUpdate.document(theirs));

        checkAndPublish();

        assertThat(stored("document")).isEqualTo(theirs.replace("item5: 5", "item5: 500"));
    }

    @Test
    void eachClashOfLinesNeedsADecision() throws Exception {
        openDocument(YAML);
        click("Edit");
        replace("item5: 5", "item5: 501");
        replace("item9: 9", "item9: 901");
        replace("item12: 12", "item12: 1201");
        String theirs = YAML.replace("item5: 5", "item5: 502")
                .replace("item9: 9", "item9: 902")
                .replace("item23: 23", "item23: 2302");
        continueFrom(ConfigUpdate.document(theirs));

        awaitText(".clashes", "document, line 5", "item5: 501", "item5: 502", "line 9", "item9: 901", "item9: 902");
        assertThat(control("Check").isEnabled()).isFalse();
        assertThat(control("Publish").isEnabled()).isFalse();
        assertFits("CONFIG-clash");
        decide("Keep mine");
        assertThat(control("Check").isEnabled()).isFalse();
        decide("Take theirs");
        checkAndPublish();

        assertThat(stored("document"))
                .isEqualTo(theirs.replace("item5: 502", "item5: 501").replace("item12: 12", "item12: 1201"));
    }

    @Test
    void keyThatBothAddInDifferentLinesIsRefused() throws Exception {
        openDocument(YAML);
        click("Edit");
        replace("item5: 5", "item5: 5\n  more: 1");
        continueFrom(ConfigUpdate.document(YAML + "  more: 2\n"));
        click("Check");

        awaitText(".answers", "Refused", "a key occurs twice");
        assertThat(control("Publish").isEnabled()).isFalse();
    }

    @Test
    void documentThatBecameHiddenClashesAsAWhole() throws Exception {
        openDocument(YAML);
        click("Edit");
        replace("item5: 5", "item5: 500");
        continueFrom(ConfigUpdate.document(YAML + "  token: 4711\n"));

        awaitText(".clashes", "document", "Hidden", "replaces the whole value");
        assertThat(browser.getPageSource()).doesNotContain("4711");
    }

    @Test
    void clashOfAHiddenKeyIsShownWithoutItsValues() throws Exception {
        openKeys();
        click("Edit");
        type("Value of gateway", "my-password");
        type("Value of discount", "4");
        continueFrom(ConfigUpdate.create().set("banner", "Spring sale"));
        assertThat(browser.findElements(By.className("clashes"))).isEmpty();

        continueFrom(ConfigUpdate.create().set("gateway", "their-password"));

        awaitText(".clashes", "gateway", "Hidden");
        assertThat(text()).doesNotContain(SECRET, "their-password", "my-password");
        decide("Take theirs");
        checkAndPublish();
        assertThat(List.of(stored("gateway"), stored("discount"), stored("banner")))
                .containsExactly("their-password", "4", "Spring sale");
    }

    @Test
    void hiddenKeyClashesIfItsOldRevisionIsGone() throws Exception {
        openKeys();
        click("Edit");
        type("Value of gateway", "my-password");
        continueFrom(ConfigUpdate.create().set("gateway", "their-password").keepHistory(1));

        decide("Keep mine");
        checkAndPublish();

        assertThat(stored("gateway")).isEqualTo("my-password");
    }

    @Test
    void removedAndAddedKeysClash() throws Exception {
        openKeys();
        click("Edit");
        type("Value of texts/a", "mine");
        browser.findElement(By.xpath("//div[code = 'texts/b']/button")).click();
        click("Add a key");
        type("New key", "texts.c");
        type("Value of texts.c", "<b>mine</b>");
        continueFrom(
                ConfigUpdate.create().remove("texts/a").set("texts/b", "theirs").set("texts/c", "theirs"));

        awaitText(".clashes", "texts/a", "texts/b", "texts/c", "<b>mine</b>");
        for (int i = 0; i < 3; i++) {
            decide("Keep mine");
        }
        checkAndPublish();

        assertThat(publisher().read().entries().keys()).doesNotContain("texts/b");
        assertThat(List.of(stored("texts/a"), stored("texts/c"))).containsExactly("mine", "<b>mine</b>");
    }

    @Test
    void enterAddsNoLineBreakToAPassword() throws Exception {
        openKeys();
        click("Edit");
        type("Value of gateway", " new password " + Keys.ENTER);
        checkAndPublish();
        assertThat(stored("gateway")).isEqualTo(" new password ");

        String pem = "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n";
        awaitText("aside", "accepted 2");
        click("Edit");
        field("Value of gateway").click();
        browser.executeCdpCommand("Input.insertText", Map.of("text", pem));
        field("Value of gateway").sendKeys(Keys.ENTER);
        field("Value of banner").sendKeys(Keys.END, Keys.chord(Keys.SHIFT, Keys.ENTER), "today");
        checkAndPublish();
        assertThat(stored("gateway")).isEqualTo(pem);
        assertThat(stored("banner")).isEqualTo("Winter sale\ntoday");
    }

    @Test
    void documentKeepsItsLineEnds() throws Exception {
        String crlf = YAML.replace("\n", "\r\n");
        openDocument(YAML);
        for (String document : List.of("\uFEFF" + crlf, crlf.strip(), crlf.replace("20\r\n", "20\n"), YAML.strip())) {
            long revision = publisher().publish(ConfigUpdate.document(document)).revision();
            awaitText("aside", "accepted " + revision);
            click("Edit");
            replace("item5: 5", "item5: 500\n  more: 1");
            checkAndPublish();

            String end = document.contains("\r") ? "\r\n" : "\n";
            assertThat(stored("document")).isEqualTo(document.replace("item5: 5", "item5: 500" + end + "  more: 1"));
        }
    }

    @Test
    void hiddenDocumentKeepsItsLineEnds() throws Exception {
        openDocument("\uFEFFlimits:\r\n  tokenTtlSeconds: 1\r\n");
        click("Edit");
        type("Value of document", "limits:\n  tokenTtlSeconds: 2\n");
        checkAndPublish();

        assertThat(stored("document")).isEqualTo("\uFEFFlimits:\r\n  tokenTtlSeconds: 2\r\n");
    }

    @Test
    void keyThatHidesADocumentIsNamed() throws Exception {
        openDocument(YAML + "  tokenTtlSeconds: 4711\n");
        click("Values");

        awaitText(".values", "Hidden", "tokenTtlSeconds");
        assertThat(browser.getPageSource()).doesNotContain("4711");
    }

    @Test
    void differenceHasOneColumnOnAPhone() throws Exception {
        openDocument(YAML);
        publisher().publish(ConfigUpdate.document(YAML.replace("item5: 5", "item5: 500")));
        awaitText("aside", "accepted 2");
        resize(390, 800, "light");
        click("Roll back");
        awaitText(".values del", "item5: 500");

        List<Rectangle> texts = browser.findElements(By.cssSelector(".values pre")).stream()
                .map(WebElement::getRect)
                .toList();
        assertThat(texts).hasSize(2).allMatch(text -> text.width > 250);
        assertThat(texts.get(1).y).isGreaterThanOrEqualTo(texts.get(0).y + texts.get(0).height);
    }

    @Test
    void editThatAColleagueHasMadeIsNotPublishedAgain() throws Exception {
        openKeys();
        click("Edit");
        type("Value of discount", "4");
        continueFrom(ConfigUpdate.create().set("discount", "4"));
        click("Check");

        awaitText(".config .reason", "Nothing would change");
        assertThat(control("Publish").isEnabled()).isFalse();
        assertThat(browser.findElements(By.cssSelector("[data-unsaved]"))).isEmpty();
    }

    @Test
    void rollbackToTheSameValuesIsNotPublished() throws Exception {
        openKeys();
        publisher().publish(ConfigUpdate.rollbackTo(1));
        awaitText("aside", "accepted 2");
        click("Roll back");
        click("Check");

        awaitText(".config .reason", "nothing would change");
        assertThat(control("Roll back").isEnabled()).isFalse();
    }

    @Test
    void doneDoesNotFollowToTheNextConfiguration() throws Exception {
        clients.get(3).configPublisher("stock").publish(ConfigUpdate.create().set("limit", "1"));
        openKeys();
        click("Edit");
        type("Value of discount", "4");
        checkAndPublish();

        browser.findElement(By.cssSelector("[data-name=stock]")).click();

        awaitText("aside h2", "stock");
        assertThat(text()).doesNotContain("Done");
    }

    @Test
    void rollbackAsksAgainIfACanaryHasBegun() throws Exception {
        openKeys();
        publisher().publish(ConfigUpdate.create().set("discount", "4"));
        awaitText("aside", "accepted 2");
        click("Roll back");
        confirm("too expensive");
        click("Check");
        awaitElement(".answers");

        publisher().publish(canary().by("jonas").because("do not end this"));

        awaitText(".config", "The canary has changed since the check", "do not end this", "jonas");
        assertThat(control("Roll back").isEnabled()).isFalse();
        click("Check");
        submit("Roll back");
        assertThat(publisher().status().canary()).isEmpty();
    }

    @Test
    void withdrawalIsRefusedIfTheCanaryHasGrown() throws Exception {
        openKeys();
        ConfigWatcher.builder("prices", Prices.class).start(clients.get(1)).await(WAIT_LIMIT);
        awaitText("tbody", "2 of 2");
        long revision = publisher().publish(canary()).revision();
        click("Withdraw");
        confirm("only shop-1 has it");
        publisher().publish(ConfigUpdate.promote(revision).asCanaryFor(List.of("shop-1", "shop-2")));

        field("confirmed").sendKeys(Keys.ENTER);

        awaitText("dialog[open]", "in the meantime");
        assertThat(publisher().status().canary()).isPresent();
    }

    @Test
    void editorAsksBeforeBackAndStillSeesNewRevisions() throws Exception {
        openKeys();
        show("section=LOCK");
        awaitText("h1", "Locks");
        show("section=CONFIG&item=prices");
        click("Edit");
        type("Value of discount", "4");
        awaitElement("dialog[data-unsaved]");
        type("Value of discount", "3");
        page().until(() ->
                browser.findElements(By.cssSelector("[data-unsaved]")).isEmpty());
        type("Value of discount", "5");
        awaitElement("dialog[data-unsaved]");

        browser.executeScript("history.back()");
        page().untilAsserted(() -> browser.switchTo().alert().dismiss());
        continueFrom(ConfigUpdate.create().set("banner", "Spring sale"));
        checkAndPublish();

        assertThat(List.of(stored("discount"), stored("banner"))).containsExactly("5", "Spring sale");
        assertThat(browser.findElements(By.cssSelector("[data-unsaved]"))).isEmpty();
    }

    private ConfigPublisher publisher() {
        return clients.get(3).configPublisher("prices");
    }

    private String stored(String key) throws InterruptedException {
        return publisher()
                .read()
                .entries()
                .asMap()
                .getOrDefault(key, Bytes.utf8("not set"))
                .utf8();
    }

    private static ConfigUpdate canary() {
        return ConfigUpdate.create().set("discount", "9").asCanaryFor(List.of("shop-1"));
    }

    private void openDocument(String document) throws InterruptedException {
        publisher().publish(ConfigUpdate.document(document));
        openWith(ConfigWatcher.builder("prices", Jackson3Codec.of(YAMLMapper.shared(), Limits.class)));
    }

    private void openKeys() throws InterruptedException {
        publisher()
                .publish(ConfigUpdate.create()
                        .setAll(Map.of("discount", "3", "banner", "Winter sale", "gateway", SECRET))
                        .setAll(Map.of("texts/a", "first", "texts/b", "second")));
        openWith(ConfigWatcher.builder("prices", Prices.class));
    }

    private void openWith(ConfigWatcher.Builder<?> instance) throws InterruptedException {
        instance.start(clients.get(0)).await(WAIT_LIMIT);
        openPrices();
        awaitText("tbody", "1 of 1");
    }

    /** Selects a part of the document, and types over it. */
    private void replace(String part, String text) {
        browser.executeScript("""
                const [field, part] = arguments;
                field.focus();
                field.setSelectionRange(field.value.indexOf(part), field.value.indexOf(part) + part.length);
                """, field("Value of document"), part);
        browser.switchTo().activeElement().sendKeys(text);
    }

    private void continueFrom(ConfigUpdate ofAColleague) throws InterruptedException {
        awaitText(".config", "Publish");
        awaitText(".config", "Revision " + publisher().publish(ofAColleague).revision() + " was published");
        click("Continue from it");
        awaitElement(".config fieldset:enabled");
    }

    /** Decides the first clash. */
    private void decide(String button) {
        awaitElement(".clashes");
        int open = browser.findElements(By.className("clash")).size();
        click(button);
        page().until(() -> browser.findElements(By.className("clash")).size() < open);
    }

    private void checkAndPublish() {
        confirm("a test");
        click("Check");
        submit("Publish");
    }
}
