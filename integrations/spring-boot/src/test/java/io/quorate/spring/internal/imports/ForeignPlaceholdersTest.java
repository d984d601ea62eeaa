package io.quorate.spring.internal.imports;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.ConfigUpdate;
import io.quorate.support.Gate;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** By default, a published placeholder names only what its import allows. */
@Gate
final class ForeignPlaceholdersTest extends ImportFixture {

    private static final String IMPORT = "quorate:prices?allow=shop&allow=server.port";
    private static final String REASON = "a placeholder refers to a property that the import does not allow";
    private static final String PASSWORD = "hunter2";

    static class Shop {
        @Value("${shop.banner:}")
        String banner = "";
    }

    @Test
    void placeholderCannotCopyAnotherProperty() throws InterruptedException {
        startShop(IMPORT);

        for (String value : List.of(
                "${db.password}",
                "${DB.pass-word}",
                "${API_KEY}",
                "${api.key}",
                "${shopping.key}",
                "${random.seed}",
                "${db.password:none}",
                "${not.yet.set:none}",
                "${shop.none:${db.password}}",
                "${shop.host:${db.password}}",
                "${shop.${db.password}:}",
                "${${shop.none:db}.password}",
                "${${shop.pointer}}",
                "${random.int(${db.password})}",
                "\\${db.password}",
                "${shop.none:$}{db.password}",
                "${shop.database-url}",
                "${shop.databaseUrl:none}${shop.database-url:none}")) {
            assertThat(prices.check(set("shop.banner", value)).reasons())
                    .as(value)
                    .singleElement()
                    .asString()
                    .contains("shop.banner: " + REASON, "placeholders=true")
                    .doesNotContain(PASSWORD);
        }
        assertRefused(document("shop: {zones: [a, '${db.password}']}"), "shop.zones[1]: " + REASON);
        assertRefused(set("shop.banner", EarlyImportFixture.cipher("${db.password}")), REASON);
        assertRefused(set("shop.pages[${db.password}]", "a"), REASON);
        assertRefused(set("shop.pages[${shop.database-url}]", "a"), REASON);
        for (String condition : List.of("${db.password}", "${shop.database-url}")) {
            assertRefused(
                    document("spring.config.activate.on-profile: '" + condition + "'\nshop.banner: a"),
                    "on-profile: " + REASON);
        }
    }

    @Test
    void placeholderMayNameWhatTheImportAllows() throws InterruptedException {
        ConfigurableEnvironment environment = startShop(IMPORT);

        Map.of(
                        "${shop.host}", "local",
                        "${shop.max-days}", "7",
                        "${shop.zone}", "north",
                        "${SHOP_ZONE}", "north",
                        "${server.port:80}", "80",
                        "${shop.none:${shop.host}}", "local",
                        "${shop.none:https://a.b/c}", "https://a.b/c",
                        "${shop.${shop.none:host}}", "local",
                        "${random.int[4,5]}", "4",
                        "k9${Lp:2", "k9${Lp:2")
                .forEach((value, resolved) -> {
                    awaitRevision(prices.publishAsync(set("shop.banner", value).set("shop.maxDays", "7"))
                            .join()
                            .revision());
                    assertThat(environment.getProperty("shop.banner")).isEqualTo(resolved);
                });
        apply(document("spring.config.activate.on-profile: '!${shop.host}'\nshop.banner: a"));
        assertThat(environment.getProperty("shop.banner")).isEqualTo("a");
    }

    @Test
    void optionPermitsEveryProperty() throws InterruptedException {
        ConfigurableEnvironment environment = startShop(IMPORT + "&placeholders=true");

        apply(set("shop.banner", "${db.password} ${API_KEY}"));

        assertThat(environment.getProperty("shop.banner")).isEqualTo(PASSWORD + " " + PASSWORD);
    }

    @Test
    void runningInstanceKeepsItsValuesAndReportsAForcedRevision() throws InterruptedException {
        ConfigurableEnvironment environment = startShop(IMPORT);
        apply(set("shop.banner", "good"));

        assertThat(apply(set("shop.banner", "${db.password}").force()).refusal().orElseThrow())
                .asString()
                .contains("shop.banner: " + REASON);
        assertThat(environment.getProperty("shop.banner")).isEqualTo("good");

        apply(set("shop.banner", "better"));
        assertThat(environment.getProperty("shop.banner")).isEqualTo("better");
    }

    @Test
    void optionOfOneImportDoesNotOpenAnother() throws InterruptedException {
        operator.configPublisher("trusted").publish(set("shop.link", "harmless"));
        prices.publish(set("shop.banner", "${shop.link}"));
        startShop(IMPORT + ",quorate:trusted?allow=shop&placeholders=true");

        ConfigUpdate throughTheLink = set("shop.link", "${db.password}");

        assertThat(operator.configPublisher("trusted").check(throughTheLink).reasons())
                .singleElement()
                .asString()
                .contains("shop.banner: " + REASON);
    }

    private ConfigurableEnvironment startShop(String imports) {
        ConfigurableEnvironment environment = start(
                        Shop.class,
                        imports,
                        "--encrypt.key=" + EarlyImportFixture.KEY,
                        "--db.password=" + PASSWORD,
                        "--shopping.key=" + PASSWORD,
                        "--random.seed=" + PASSWORD,
                        "--shop.host=local",
                        "--shop.pointer=db.password",
                        "--shop.database-url=jdbc:h2:mem:a;password=${db.password}")
                .getEnvironment();
        environment
                .getPropertySources()
                .addLast(new SystemEnvironmentPropertySource(
                        "variables", Map.of("API_KEY", PASSWORD, "SHOP_ZONE", "north")));
        return environment;
    }
}
