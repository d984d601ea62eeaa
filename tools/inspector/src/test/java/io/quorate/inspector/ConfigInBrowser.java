package io.quorate.inspector;

import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;

/** Adds the steps of an operator who changes the configuration {@code prices} to the page in a browser. */
abstract class ConfigInBrowser extends PageInBrowser {

    void openPrices() {
        resize(1360, 900, "light");
        browser.get(inspector.operatorUri() + "&section=CONFIG&item=prices");
    }

    /** Finds a control by its text: in the open dialog, or else in the drawer. */
    WebElement control(String text) {
        return browser.findElement(By.xpath("(//dialog[@open] | //aside[not(//dialog[@open])])"
                + "//*[self::button or self::label or self::option][normalize-space() = '" + text + "']"));
    }

    void click(String text) {
        page().until(() -> control(text).isEnabled());
        control(text).click();
    }

    void submit(String button) {
        click(button);
        awaitText("main", "Done: published");
    }

    WebElement field(String name) {
        String selector = "dialog[open] :is([aria-label='" + name + "'], [name='" + name + "']):enabled";
        awaitElement(selector);
        return browser.findElement(By.cssSelector(selector));
    }

    void type(String name, String text) {
        field(name).sendKeys(Keys.chord(Keys.CONTROL, "a"), text);
    }

    void confirm(String reason) {
        type("reason", reason);
        type("confirmed", "prices");
    }
}
