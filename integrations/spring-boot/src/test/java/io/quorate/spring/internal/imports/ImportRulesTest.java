package io.quorate.spring.internal.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Secret;
import io.quorate.spring.internal.trial.RecordingSource;
import io.quorate.support.Gate;
import jakarta.validation.constraints.Size;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.core.io.Resource;
import org.springframework.validation.annotation.Validated;

/** A publisher is less trusted than the application: an import sets allowed keys to data, within limits. */
@Gate
final class ImportRulesTest extends ImportFixture {

    private static final String ALLOW = "quorate:prices?allow=shop&allow=server.tomcat.threads";

    /** The rules hold even if a placeholder may refer to any property. */
    static final String IMPORT = ALLOW + "&placeholders=true";

    static final String PASSWORD = "hunter2hunter2";
    static final String TRAP = "quorate.test.trap";
    static final String CODE = "T(java.lang.System).setProperty('" + TRAP + "','x')";
    static final String[] ARGUMENTS = {
        "--DB_PASSWORD=" + PASSWORD, "--REGION=north", "--shop.password=" + PASSWORD, "--joined=${shop.a:}${shop.b:}"
    };

    @Validated
    @ConfigurationProperties("shop")
    record Settings(
            @DefaultValue("1") int limit,
            @DefaultValue("none") Secret pin,
            @DefaultValue("") String password,

            @DefaultValue("") @Size(max = 20, message = "${validatedValue} is too long")
            String name,

            @DefaultValue("") String url,
            @DefaultValue Map<String, Integer> hosts,
            @DefaultValue List<String> zones,
            @DefaultValue Map<String, Object> any) {

        Settings {
            if (url.equals("bad")) {
                throw new IllegalArgumentException("cannot log in with " + password.substring(1));
            }
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableConfigurationProperties(Settings.class)
    static class Shop {
        @Value("${server.tomcat.threads.max:1}")
        int threads;

        @Value("${shop.a:}${shop.b:}")
        String joined = "";

        @Value("#{${shop.map:{:}}}")
        Map<String, String> map = Map.of();

        @Value("#{'${shop.c:}' + T(java.lang.String).valueOf('own') + '${shop.d:}'}")
        String quoted = "";

        @Bean
        static PropertySourcesPlaceholderConfigurer placeholders() {
            return new PropertySourcesPlaceholderConfigurer();
        }
    }

    @AfterEach
    void noCodeHasRun() {
        assertThat(System.clearProperty(TRAP)).isNull();
    }

    /** Resolves a string as Spring does for an annotation such as {@code @RequestParam}. */
    static String resolve(ConfigurableApplicationContext context, String text) {
        return String.valueOf(new EmbeddedValueResolver(context.getBeanFactory()).resolveStringValue(text));
    }

    @Test
    void importSetsOnlyAllowedKeysInAnySpelling() throws InterruptedException {
        List<String> keys = List.of(
                "error.path",
                "spring.web.resources.static-locations",
                "SPRING.web.resources.static_locations",
                "[spring].web.resources.staticLocations",
                "spring/web/resources/static-locations[0]",
                "server.tomcat.threads-x",
                ".server.port",
                "shopping");
        ConfigurableApplicationContext first = start(Shop.class, IMPORT, ARGUMENTS);
        ConfigUpdate forced = set("Server.tomcat.threads.MAX", "7").force();
        for (String key : keys) {
            assertRefused(set(key, "file:/etc/"), "does not allow its import to set this key");
            forced = forced.set(key, "file:/etc/");
        }

        assertThat(apply(forced).ignoredKeys()).containsExactlyInAnyOrderElementsOf(keys);

        for (ConfigurableApplicationContext shop : List.of(first, start(Shop.class, IMPORT, ARGUMENTS))) {
            assertThat(shop.getEnvironment().getPropertySources().stream().map(RecordingSource::imported))
                    .filteredOn(names -> !names.isEmpty())
                    .containsExactly(Set.of("Server.tomcat.threads.MAX"));
        }
    }

    @ConfigurationProperties("shop")
    @SuppressWarnings("ArrayRecordComponent") // Spring expands patterns for an array.
    record Pages(
            @DefaultValue Resource[] array, @DefaultValue List<Resource> list) {}

    @Configuration(proxyBeanMethods = false)
    @EnableConfigurationProperties(Pages.class)
    static class WithResources {
        @Value("${shop.value:classpath*:none/*.txt}")
        Resource[] resources = {};
    }

    @Test
    void checkNeverSearchesTheFileSystem() throws InterruptedException {
        start(WithResources.class, IMPORT);

        for (String key : List.of("shop.array", "shop.list", "shop.value")) {
            assertRefused(set(key, "file:none/**"), key + ": an import cannot set a pattern of resources");
            assertThat(prices.check(set(key, "file:none/a.txt")).reasons()).isEmpty();
        }
    }

    @Test
    void valueIsNeverCode() throws InterruptedException {
        start(Shop.class, IMPORT, ARGUMENTS);

        assertRefused(set("shop.url", "#{" + CODE + "}"), "shop.url: the value contains #{");
        assertRefused(set("shop.url", "${shop.x}{" + CODE + "}").set("shop.x", "#"), "shop.url: the value contains #{");
        assertRefused(set("shop.url", "${".repeat(33_000) + "a" + "}".repeat(33_000)), "nested more than 16");
        assertRefused(set("shop.url", "${none:#}{" + CODE + "}"), "shop.url: the value contains #{");
        assertRefused(set("shop.url", "\\${shop.x}{" + CODE + "}").set("shop.x", "#"), "the value contains #{");
        assertRefused(set("shop.url", "${shop.x${random.int(9)}:}{1}").set("shop.x0", "#"), "shop.url: ");
        assertRefused(document("shop.url: \"\\x23{1}\""), "shop.url: the value contains #{");
        assertRefused(set("shop.a", "#").set("shop.b", "{" + CODE + "}"), "would run it as code (Shop.joined)");
        assertRefused(set("shop.a", "$").set("shop.b", "{DB_PASSWORD}"), "would run it as code (Shop.joined)");
        assertRefused(set("shop.map", CODE), "would run it as code (Shop.map)");
        assertRefused(set("shop.map", "{a: " + CODE + "}"), "would run it as code (Shop.map)");
        assertRefused(set("shop.c", "' + " + CODE + " + '"), "would run it as code (Shop.quoted)");
        // The expression keeps its form, but the application's part of it has become a string.
        assertRefused(
                set("shop.c", "' + T(java.lang.String).valueOf(\"").set("shop.d", "\") + '"),
                "would run it as code (Shop.quoted)");

        ConfigUpdate data = set("shop.map", "{a: 'b'}").set("shop.c", "f(x)").set("shop.a", "{\"json\": \"#\"}");
        assertThat(prices.check(data).reasons()).isEmpty();
    }

    @Test
    void codeDoesNotRunInAStringThatNoCheckKnew() throws InterruptedException {
        ConfigurableApplicationContext shop = start(Shop.class, IMPORT, ARGUMENTS);
        apply(set("shop.url", CODE));

        assertThatThrownBy(() -> resolve(shop, "#{${shop.url}}")).hasMessageContaining("would run it as code");

        assertRefused(set("shop.limit", "2"), "shop.url: the value is no literal");
        apply(set("shop.url", "42"));
        assertThat(resolve(shop, "#{${shop.url}}")).isEqualTo("42");
    }

    @Test
    void rulesHoldForForcedRevisionsAndTheFile(@TempDir Path directory) throws InterruptedException {
        String file = "&last-good-file=" + directory.resolve("prices");
        prices.publish(set("shop.url", "${DB_PASSWORD}"));
        // An earlier release allowed more, and has written the file.
        start(Shop.class, IMPORT + file, ARGUMENTS).close();
        prices.publish(set("shop.url", "#{" + CODE + "}"));
        assertThatThrownBy(() ->
                        start(Shop.class, ALLOW + "&placeholders=false" + file, with("--quorate.operation-timeout=1s")))
                .hasMessageContaining("no valid revision")
                .hasMessageNotContaining(PASSWORD);

        prices.publish(set("shop.url", "good"));
        prices.publish(set("shop.map", CODE));
        ApplicationContext shop = start(Shop.class, IMPORT + file, ARGUMENTS);
        assertThat(apply(set("shop.url", "#{" + CODE + "}").remove("shop.map").force())
                        .refusal())
                .isPresent();
        assertThat(shop.getEnvironment().getProperty("shop.url")).isEqualTo("good");
    }

    @Test
    void optionForbidsPlaceholders() throws InterruptedException {
        start(Shop.class, ALLOW + "&placeholders=false", ARGUMENTS);

        assertRefused(set("shop.url", "${DB_PASSWORD}"), "shop.url: the import forbids placeholders");
        assertRefused(set("shop.a", "$").set("shop.b", "{DB_PASSWORD}"), "would run it as code (Shop.joined)");
    }

    @Test
    void reasonRepeatsNoMessageThatMayContainAValue() throws InterruptedException {
        start(Shop.class, IMPORT, ARGUMENTS);

        assertThat(prices.check(set("shop.url", "bad")).toString())
                .contains("refused with java.lang.IllegalArgumentException")
                .doesNotContain(PASSWORD.substring(1));
        assertThat(prices.check(set("shop.name", "${REGION} is a very long name"))
                        .toString())
                .contains("shop.name: violates the constraint Size")
                .doesNotContain("north");
    }

    @Test
    void checkIsBounded() throws InterruptedException {
        start(Shop.class, IMPORT, ARGUMENTS);

        assertRefused(document(HostileInput.aliases(9, 10)), "too large once its keys and aliases are expanded");
        assertRefused(document("a: &a [*a]"), "levels deep");
        assertRefused(document("a: " + "[".repeat(30) + "]".repeat(30)), "levels deep");
        assertRefused(document("a: [" + "1,".repeat(100_000) + "]"), "too many keys");
        assertRefused(document("a: [" + "1,".repeat(2_001) + "]"), "more than 2000 keys");
        assertRefused(set("shop.any" + ".a".repeat(20), "1"), "16 levels");
        assertRefused(document("a.b.c.d.e.f: [" + "1,".repeat(1_500) + "]"), "10000 levels in total");
        assertRefused(set("shop.url", "${shop.x9}").setAll(HostileInput.placeholders(9, 10)), "too long");
    }

    /** The time that Spring needs to parse a name grows with the square of its levels. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "? spring.config.activate.%s\n: 1",
                "spring.config.activate.on-profile: other\n? %s\n: 1",
                "spring.config.activate.on-profile: other\n? %1$s\n: {? %1$s : 1}"
            })
    void lengthOfAKeyIsCheckedFirst(String document) throws InterruptedException {
        start(Shop.class, IMPORT, ARGUMENTS);

        assertRefused(document(document.formatted("a.".repeat(document.contains("{") ? 300 : 600))), "1024 characters");
    }

    @Test
    void levelsInTheNamesOfPlaceholdersAreLimited() throws InterruptedException {
        start(Shop.class, IMPORT, ARGUMENTS);
        String name = "a.".repeat(20_000) + "a";

        assertRefused(set("shop.url", "${" + name + "}"), "too long");
        assertRefused(set("shop.url", "${a" + "[0]".repeat(20_000) + "}"), "too long");
        assertRefused(set("shop.url", "${${shop.x}}").set("shop.x", name), "too long");
        assertRefused(set("shop.url", ("${" + "a.".repeat(4_000) + "a}").repeat(12)), "too long");
        // Spring also looks up a placeholder together with its default.
        assertThat(prices.check(set("shop.url", "${hosts:" + "10.0.0.1,".repeat(1_000) + "}"))
                        .reasons())
                .isEmpty();
    }

    @Test
    void singleKeysOverrideTheSectionsOfADocument() throws InterruptedException {
        prices.publish(document("""
                        shop.hosts: {"[https://example.org]": 1, "[https://example.com/a.b]": 1}
                        ---
                        spring: {config: {activate: {on-profile: [dev]}}}
                        shop.limit: 3
                        """).set("shop/hosts[https://example.com/a.b]", "2"));

        Settings settings = start(Shop.class, IMPORT, ARGUMENTS).getBean(Settings.class);

        assertThat(settings.hosts()).isEqualTo(Map.of("https://example.org", 1, "https://example.com/a.b", 2));
        assertThat(prices.check(set("shop.limit", "4")).plainKeys()).doesNotContain(ConfigEntries.DOCUMENT);
        assertRefused(document("shop.limit: 1\n---\nspring.profiles: dev\nshop.limit: 2"), "only the condition");
        assertRefused(document("spring.config.activate.on-profile: 'a & b | c'"), "not a valid expression");
    }

    private static String[] with(String argument) {
        return Stream.concat(Stream.of(ARGUMENTS), Stream.of(argument)).toArray(String[]::new);
    }
}
