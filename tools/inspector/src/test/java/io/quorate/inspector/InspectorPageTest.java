package io.quorate.inspector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.Quorate;
import io.quorate.SessionId;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.Rollout;
import io.quorate.config.jackson.Jackson3Codec;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.lease.LockLease;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.support.Full;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import tools.jackson.databind.json.JsonMapper;

/**
 * Looks at the page in a real browser, and makes the screenshots of the documentation: with
 * {@code -Dscreenshots=docs/images}, from the project's root.
 *
 * <p>Skipped where Chromium and its driver are not on the path.
 */
@Full
final class InspectorPageTest {

    private static final Duration WAIT_LIMIT = Duration.ofMinutes(1);

    private final EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(3);
    private final List<Quorate> clients = new ArrayList<>();

    @SuppressWarnings("NullAway.Init")
    private Inspector inspector;

    @SuppressWarnings("NullAway.Init")
    private ChromeDriver browser;

    record Shop(int limit) {}

    private static Optional<File> onPath(String command) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .map(directory -> new File(directory, command))
                .filter(File::canExecute)
                .findFirst();
    }

    @BeforeEach
    void open() throws Exception {
        Optional<File> driver = onPath("chromedriver");
        Optional<File> chromium = onPath("chromium");
        assumeTrue(driver.isPresent() && chromium.isPresent(), "chromium and chromedriver are not on the path");
        ensemble.start();
        Backend backend = new DescribedBackend(ensemble.backend(), DescribedBackend.degraded());
        for (String name : List.of("shop-1", "shop-2", "billing-1", "inspector")) {
            clients.add(Quorate.builder().ownerName(name).open(backend));
        }
        inspector = Inspector.start(
                clients.get(3),
                InspectorOptions.builder()
                        .actions(true)
                        .configValues(true)
                        .configCheckTimeout(WAIT_LIMIT)
                        .build());
        ChromeOptions options = new ChromeOptions()
                .setBinary(chromium.get())
                .addArguments(
                        "--headless=new",
                        "--disable-gpu",
                        "--disable-quic",
                        "--no-first-run",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--disable-sync");
        if (System.getProperty("user.name").equals("root")) {
            // Chromium does not start as root otherwise.
            options.addArguments("--no-sandbox");
        }
        browser = new ChromeDriver(
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(driver.get())
                        .build(),
                options);
    }

    @AfterEach
    void close() {
        if (browser != null) {
            browser.quit();
        }
        if (inspector != null) {
            inspector.close();
        }
        clients.forEach(Quorate::close);
        ensemble.close();
    }

    private void show(String address) {
        browser.get(inspector.uri().resolve("#" + address).toString());
    }

    private String text() {
        return browser.findElement(By.tagName("body")).getText();
    }

    private void resize(int width, int height, String scheme) {
        browser.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
        browser.executeCdpCommand(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
    }

    private void look(String name, int width, int height, String scheme) throws IOException {
        resize(width, height, scheme);
        Path directory = Files.createDirectories(Path.of(System.getProperty("screenshots", "target/screenshots")));
        Files.write(directory.resolve("inspector-" + name + ".png"), browser.getScreenshotAs(OutputType.BYTES));
    }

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
        look("audit", 1280, 720, "light");
    }

    @Test
    void refusedConfigurationIsShownWithItsReason() throws Exception {
        clients.get(0)
                .configPublisher("shop")
                .publish(ConfigUpdate.create().set("limit", "5").by("maria").because("first version"));
        for (int i = 0; i < 3; i++) {
            clients.get(i).watchConfig("shop", Shop.class).await(WAIT_LIMIT);
        }
        clients.get(0)
                .configPublisher("shop")
                .publish(ConfigUpdate.create()
                        .set("limit", "many")
                        .force()
                        .by("jonas")
                        .because("the sale begins"));

        show("section=CONFIG&item=shop");

        await().atMost(WAIT_LIMIT)
                .until(() -> text().contains("3 refuse it") && text().contains("limit: the value is not an int"));
    }

    @Test
    void twoReleasesCheckTryAndSurviveEdits(@TempDir Path directory) throws Exception {
        ConfigPublisher publisher = clients.get(3).configPublisher("prices");
        try (PriceService service = new PriceService(ensemble.backend(), publisher, directory)) {
            openPrices();
            awaitText("tbody", "3 of 3");
            refuseTypo();
            addKeyOfNewerRelease(service);
            tryAndWithdrawCanary(service);
            surviveForcedValue(service);
            rollBackAndPromote(service);
            assertThat(publisher.current().entries().text("gateway")).contains(PriceService.SECRET);
        }
    }

    private void refuseTypo() throws IOException {
        click("Edit");
        click("Add a key");
        type("New key", "gateway");
        click("Check");
        awaitText(".config .reason", "gateway is there twice");
        type("New key", "discuont");
        type("Value of discuont", "5");
        confirm("the sale begins");
        assertThat(control("Publish").isEnabled()).as("before the check").isFalse();
        click("Check");
        awaitText(".answers", "Refused", "shop-1, shop-2: discuont: unknown key", "shop-3: discuont: unknown key");
        assertThat(control("Publish").isEnabled()).as("after a refusal").isFalse();
        awaitText(".editor", "Hidden: it is a secret");
        assertThat(field("Value of gateway").getDomProperty("value")).isEmpty();
        look("config-check", 1360, 900, "light");
        click("For a later release");
        click("Check");
        awaitText(".answers", "3 of 3 instances accept it");
        click("For a later release");
        assertThat(control("Publish").isEnabled()).as("after a further edit").isFalse();
    }

    private void addKeyOfNewerRelease(PriceService service) throws InterruptedException {
        type("New key", "shipping");
        click("Check");
        awaitText(".answers", "3 of 3 instances accept it", "shop-1 would ignore shipping", "shop-3 accepts");
        submit("Publish");
        service.restart(1);
        awaitText("aside", "ignores shipping", "the sale begins");
        awaitText("tbody", "3 of 3");
    }

    private void tryAndWithdrawCanary(PriceService service) throws IOException {
        editDiscount("20");
        click("As a canary for chosen instances");
        click("shop-2");
        confirm("try a greater discount");
        click("Check");
        awaitText(".answers", "1 of 1 instances accept it");
        submit("Publish");
        await().atMost(WAIT_LIMIT).until(() -> service.discounts().equals(List.of(3, 20, 3)));
        awaitText("tbody", "1 on a canary");
        awaitText("aside", "for shop-2", "canary");
        assertFits("CONFIG-canary");
        withdraw("too expensive");
        await().atMost(WAIT_LIMIT).until(() -> service.discounts().equals(List.of(3, 3, 3)));
        awaitText("main", "withdrew canary", "3 of 3");
    }

    private void surviveForcedValue(PriceService service) throws InterruptedException, IOException {
        editDiscount("<b>half</b>");
        confirm("half the price");
        click("Check");
        awaitText(".answers", "shop-3 refuses discount: the value is not an int");
        click("Force it despite the refusal");
        submit("Publish");
        service.restart(1, 2, 3);
        assertThat(service.discounts()).containsExactly(3, 3, 3);
        awaitText("aside", "3 refuse it", "runs 2 behind", "half the price");
        assertFits("CONFIG-behind");
    }

    private void rollBackAndPromote(PriceService service) throws IOException {
        click("Roll back");
        awaitText(".values del", "<b>half</b>");
        awaitText(".values ins", "3");
        confirm("it was no number");
        click("Check");
        awaitElement(".answers");
        assertFits("CONFIG-rollback");
        submit("Roll back");
        awaitText("aside", "it was no number");

        editDiscount("7");
        click("As a canary for a percentage");
        type("percent", "50");
        confirm("a smaller step");
        click("Check");
        submit("Publish");
        await().atMost(WAIT_LIMIT).until(() -> service.discounts().equals(List.of(7, 7, 3)));
        click("Promote");
        awaitText(".values ins", "7");
        confirm("it works");
        click("Check");
        submit("Promote");
        await().atMost(WAIT_LIMIT).until(() -> service.discounts().equals(List.of(7, 7, 7)));
    }

    @Test
    void rolloutIsFollowedUntilItsOutcome(@TempDir Path directory) throws Exception {
        ConfigPublisher publisher = clients.get(3).configPublisher("prices");
        try (PriceService service = new PriceService(ensemble.backend(), publisher, directory)) {
            openPrices();
            awaitText("tbody", "3 of 3");
            editDiscount("5");
            beginRollout("0s", "a small step");
            awaitText(".rollout", "running on shop-1, shop-2", "revision 2 was published");

            click("Roll back");
            beginRollout("1h", "the sale is over");
            awaitText(".rollout", "running", "the sale is over", "running on shop-1");
            assertThat(service.discounts()).containsExactly(3, 5, 5);
            assertFits("CONFIG-rollout");
            withdraw("not yet");
            awaitText(".rollout", "revision 3 was withdrawn by an operator: not yet");

            editDiscount("90");
            beginRollout("1h", "the clearance sale");
            awaitText(".rollout .reason", "withdrawn: shop-1 is unhealthy: the breaker 'payments' is open");
            awaitText("tbody", "3 of 3");
            assertThat(service.discounts()).containsExactly(5, 5, 5);
            look("config-rollout", 1360, 800, "light");

            publisher.rollOutAsync(
                    ConfigUpdate.create().set("discount", "6").by("pipeline"),
                    Rollout.inSteps("1").bake(Duration.ofHours(1)));
            awaitText("aside", "for shop-1 · pipeline");
            assertThat(browser.findElement(By.tagName("aside")).getText()).doesNotContain("Promote");
        }
    }

    private void editDiscount(String value) {
        click("Edit");
        type("Value of discount", value);
    }

    private void beginRollout(String bake, String reason) throws IOException {
        click("In steps");
        type("steps", "1,50%");
        type("bake", bake);
        confirm(reason);
        click("Check");
        awaitText(".answers", "3 of 3 instances accept it");
        assertFits("CONFIG-steps");
        click("Begin the rollout");
        awaitText("main", "Done: began a rollout");
    }

    private void withdraw(String reason) {
        click("Withdraw");
        confirm(reason);
        field("confirmed").sendKeys(Keys.ENTER);
    }

    @Test
    void instancesOfOneNameAreToldApart() throws Exception {
        ConfigPublisher publisher = clients.get(3).configPublisher("prices");
        publisher.publish(ConfigUpdate.create().set("limit", "5"));
        for (int i = 0; i < 2; i++) {
            Quorate client = Quorate.builder().ownerName("pid-1").open(ensemble.backend());
            clients.add(client);
            ConfigWatcher.builder("prices", new RestartingCodec(Map.of("limit", "5")))
                    .healthCheck(() -> List.of("the pool is empty"))
                    .start(client);
        }
        openPrices();
        awaitText("tbody", "2 of 2");
        SessionId second = publisher.status().instances().get(1).session();
        click("Edit");
        type("Value of limit", "6");
        click("As a canary for chosen instances");
        click("pid-1 (" + second + ")");
        confirm("a greater limit");
        click("Check");
        awaitText(".answers", "1 of 1 instances accept it", "needs a restart for limit");
        submit("Publish");

        awaitText(
                "aside", "for pid-1 (" + second + ")", "only a restart is certain to apply limit", "the pool is empty");
        assertFits("CONFIG-restart");
    }

    @Test
    void editOfADocumentSurvivesRefreshesAndAnotherPublish() throws Exception {
        ConfigPublisher publisher = clients.get(3).configPublisher("prices");
        publisher.publish(ConfigUpdate.document("{\n\"limit\": 1\n}"));
        ConfigWatcher.builder("prices", Jackson3Codec.of(JsonMapper.shared(), Shop.class))
                .start(clients.get(0))
                .await(WAIT_LIMIT);
        openPrices();
        awaitText("tbody", "1 of 1");
        click("Edit");
        String edited = "{\n\"limit\": 3,\n\"url\": \"a/b\"\n}";
        type("Value of document", edited);
        type("paths", "url");
        field("paths").sendKeys(Keys.ESCAPE);

        publisher.publish(ConfigUpdate.document("{\n\"limit\": 2\n}"));
        click("Continue from it");
        awaitText(".editor del", "\"limit\": 2");
        confirm("a greater limit");
        assertFits("CONFIG-document");
        click("Check");
        submit("Publish");

        assertThat(publisher.current().entries().text("document")).contains(edited);
        awaitText("aside", "a greater limit");
        click("Changes");
        awaitText(".values", "document changed", "\"limit\": 2", "Hidden");
        click("Close");
        click("Values");
        awaitText(".values.single", "document", "Hidden");
    }

    private void openPrices() {
        resize(1360, 900, "light");
        browser.get(inspector.operatorUri() + "&section=CONFIG&item=prices");
    }

    /** Finds a control by its text: in the open dialog, or else in the drawer. */
    private WebElement control(String text) {
        return browser.findElement(By.xpath("(//dialog[@open] | //aside[not(//dialog[@open])])"
                + "//*[self::button or self::label or self::option][normalize-space() = '" + text + "']"));
    }

    private void click(String text) {
        page().until(() -> control(text).isEnabled());
        control(text).click();
    }

    private void submit(String button) {
        click(button);
        awaitText("main", "Done: published");
    }

    private WebElement field(String name) {
        String selector = "dialog[open] :is([aria-label='" + name + "'], [name='" + name + "']):enabled";
        awaitElement(selector);
        return browser.findElement(By.cssSelector(selector));
    }

    private void type(String name, String text) {
        field(name).sendKeys(Keys.chord(Keys.CONTROL, "a"), text);
    }

    private void confirm(String reason) {
        type("reason", reason);
        type("confirmed", "prices");
    }

    private void awaitText(String selector, String... parts) {
        page().untilAsserted(() -> assertThat(
                        browser.findElement(By.cssSelector(selector)).getText())
                .contains(parts));
    }

    private static ConditionFactory page() {
        return await().atMost(WAIT_LIMIT)
                .pollInterval(Duration.ofMillis(20))
                .ignoreExceptionsInstanceOf(WebDriverException.class);
    }

    /** With {@code -Dscreenshots}, leaves a screenshot of each page in {@code target/pages}. */
    @Test
    void everyPageFitsWithAndWithoutItsDrawer() throws Exception {
        try (BusyShop shop = new BusyShop(ensemble.backend());
                Quorate pod = Quorate.builder()
                        .ownerName("app@checkout-service-7d9f8b6c5d-x2x4z.production:4711")
                        .open(ensemble.backend())) {
            shop.failDeliveries();
            var exports = pod.semaphore("exports/3f2b8c1e9a7d4e6fb5c0a1d2e3f4a5b6c7d8e9f0");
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

    private void awaitElement(String selector) {
        await().atMost(WAIT_LIMIT)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> !browser.findElements(By.cssSelector(selector)).isEmpty());
    }

    private void assertFits(String page) throws IOException {
        if (System.getProperty("screenshots") != null) {
            Path directory = Files.createDirectories(Path.of("target/pages"));
            Files.write(directory.resolve(page + ".png"), browser.getScreenshotAs(OutputType.BYTES));
        }
        Object faults = browser.executeScript("""
                const edge = (selector, side) => document.querySelector(selector)?.getBoundingClientRect()[side];
                const faults = [...document.querySelectorAll('html, .top, .sections, main, aside, dialog, td, .badge')]
                    .filter((each) => each.scrollWidth > each.clientWidth + 1)
                    .map((each) => each.tagName + ' overflows');
                if (edge('table', 'right') > edge('aside', 'left')) faults.push('the drawer covers the table');
                return faults.join();
                """);
        assertThat(faults).as(page).isEqualTo("");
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
            look("locks", 1360, 720, "light");
            show("section=CIRCUIT_BREAKER&item=payments");
            await().atMost(WAIT_LIMIT)
                    .ignoreException(StaleElementReferenceException.class)
                    .until(() -> hasChart(40) && text().contains("deliveries"));
            look("breakers", 1360, 720, "dark");
            show("section=CIRCUIT_BREAKER&item=deliveries");
            awaitText("tbody", "open on 4 of 4 instances");
            awaitText("aside", "rejects calls");
            resize(390, 640, "light");
            show("section=JOB");
            await().atMost(WAIT_LIMIT).until(() -> text().contains("the supplier does not answer"));
            // Jobs, task queues, circuit breakers, configurations and members need attention.
            await().atMost(WAIT_LIMIT)
                    .until(() ->
                            browser.findElements(By.cssSelector(".problems")).size() == 5);
            look("phone", 390, 640, "light");
            show("section=CONFIG&item=shop%2Flimits");
            await().atMost(WAIT_LIMIT).until(() -> text().contains("limit: the value is not an int"));
            look("configurations", 1360, 720, "light");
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
