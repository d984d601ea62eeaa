package io.quorate.inspector;

import io.quorate.Quorate;
import org.openqa.selenium.By;

/** Adds the steps of an operator named Maria, who has the access token, to the page in a browser. */
abstract class OperatorInBrowser extends PageInBrowser {

    /** Replaces the inspector by one on another client. */
    void inspect(Quorate client) throws Exception {
        inspector.close();
        inspector =
                Inspector.start(client, InspectorOptions.builder().actions(true).build());
    }

    void showToMaria(String address) {
        browser.get(inspector.operatorUri().toString());
        page().until(() -> !String.valueOf(browser.getCurrentUrl()).contains("token"));
        show(address);
    }

    void clickWhenShown(String xpath) {
        page().untilAsserted(() -> browser.findElement(By.xpath(xpath)).click());
    }

    /** Presses the first button of the panel with this label, and confirms its dialog. */
    void actAsMaria(String button, String name) {
        openDialog(button);
        confirm(name);
        awaitNoDialog();
    }

    /** Presses the first button of the panel with this label, and enters a name and a reason. */
    void openDialog(String button) {
        clickWhenShown("//aside//button[contains(., '" + button + "')]");
        enterNameAndReason();
    }

    void enterNameAndReason() {
        awaitElement("dialog[open]");
        browser.findElement(By.name("operator")).clear();
        browser.findElement(By.name("operator")).sendKeys("Maria");
        browser.findElement(By.name("reason")).sendKeys("incident 17");
    }

    void confirm(String name) {
        browser.findElement(By.name("confirmed")).sendKeys(name + "\n");
    }

    void awaitNoDialog() {
        page().until(() -> browser.findElements(By.cssSelector("dialog[open]")).isEmpty());
    }
}
