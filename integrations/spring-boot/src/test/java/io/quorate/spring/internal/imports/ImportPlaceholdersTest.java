package io.quorate.spring.internal.imports;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.ConfigUpdate;
import io.quorate.spring.internal.trial.RecordingSource;
import io.quorate.support.Gate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.io.Resource;

/** Published text reaches Spring's resolver only within the import's limits and options. */
@Gate
final class ImportPlaceholdersTest extends ImportFixture {

    private static final String TRUST = "&placeholders=true";
    private static final String FORBID = "&placeholders=false";
    private static final String PASSWORD = "hunter2 & a | b";

    @ConfigurationProperties("shop")
    record Settings(@DefaultValue Map<String, List<Resource>> pages) {}

    @Configuration(proxyBeanMethods = false)
    @EnableConfigurationProperties(Settings.class)
    static class Shop {
        @Value("${shop.host:}:${shop.port:}")
        String address = "";
    }

    private final AtomicInteger passwordReads = new AtomicInteger();

    @Test
    void profileConditionResolvesOrdinaryPlaceholders() throws InterruptedException {
        ConfigurableEnvironment environment = startShop(TRUST);

        for (String condition : List.of("${stage}", "${none:dev}", "${none:${stage}} & !prod", "${none:a,dev}")) {
            apply(onProfile(condition));
            assertThat(environment.getProperty("shop.host")).as(condition).isEqualTo("active");
        }
        for (String condition : List.of("!${stage}", "${none:prod}")) {
            apply(onProfile(condition));
            assertThat(environment.getProperty("shop.host")).as(condition).isNull();
        }
        assertRefused(onProfile("${circle}"), "the check failed");
        for (String condition : List.of("${password}", "${random.int(${password})}")) {
            assertThat(prices.check(onProfile(condition)).reasons())
                    .singleElement()
                    .asString()
                    .doesNotContain("hunter2");
        }
    }

    @Test
    void profileConditionsShareTheLimits() throws InterruptedException {
        startShop(TRUST);
        apply(set("shop.port", "x".repeat(90_000)));

        assertRefused(onProfile("${shop.port}".repeat(80)), "on-profile: the values are too long");
        assertRefused(
                document("spring.config.activate.on-profile: [" + "'${shop.port}',".repeat(80) + "]"),
                "the values are too long");
    }

    @Test
    void optionForbidsPlaceholdersInAProfileCondition() throws InterruptedException {
        startShop(FORBID);

        assertRefused(onProfile("${password}"), "on-profile: the import forbids placeholders");
        assertThat(prices.check(onProfile("dev")).reasons()).isEmpty();
        assertThat(passwordReads).hasValue(0);
    }

    @Test
    void forbiddenValueIsRefusedBeforeItIsResolved() throws InterruptedException {
        startShop(FORBID);

        // If the reason depended on the resolved value, it would reveal the password's length.
        assertRefused(set("shop.host", "${password}" + "x".repeat(99_989)), "the import forbids placeholders");
        assertThat(passwordReads).hasValue(0);
    }

    @Test
    void optionForbidsPlaceholdersInAKey() throws InterruptedException {
        startShop(FORBID);

        assertRefused(set("shop.pages[${password}]", "file:a.txt"), "the import forbids placeholders");
    }

    @Test
    void placeholderInAKeyIsNotResolved() throws InterruptedException {
        startShop(TRUST);

        assertThat(prices.check(set("shop.pages[${password}]", "file:a.txt")).reasons())
                .isEmpty();
        assertThat(passwordReads).hasValue(0);
        assertRefused(set("shop.pages[a:b]", "file:none/**"), "cannot set a pattern of resources");
    }

    @Test
    void joinedValuesAreRefusedWithoutBeingExpanded() throws InterruptedException {
        startShop(TRUST);

        // Alone, the second value ends at the circular placeholder. After the first, that is an unused default.
        ConfigUpdate update =
                set("shop.host", "${none:$}{stage").set("shop.port", "${none:$}{circle}}${none:$}{alias}");

        assertRefused(update, "would run it as code");
        assertRefused(
                set("shop.host", "${none:$}{none.${none:$}{stage").set("shop.port", "}}"), "would run it as code");
        assertThat(passwordReads).hasValue(0);
    }

    private ConfigurableEnvironment startShop(String options) {
        ConfigurableEnvironment environment = start(
                        Shop.class, "quorate:prices?allow=shop" + options, "--spring.profiles.active=dev")
                .getEnvironment();
        Map<String, Object> own =
                Map.of("password", PASSWORD, "alias", "${password}", "stage", "dev", "circle", "${circle}");
        environment.getPropertySources().addLast(new RecordingSource("own", own, name -> {
            if (name.equals("password")) {
                passwordReads.incrementAndGet();
            }
        }));
        return environment;
    }

    private static ConfigUpdate onProfile(String condition) {
        return document("spring.config.activate.on-profile: '" + condition + "'\nshop.host: active");
    }
}
