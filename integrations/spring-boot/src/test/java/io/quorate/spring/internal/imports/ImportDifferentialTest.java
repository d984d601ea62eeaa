package io.quorate.spring.internal.imports;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigUpdate;
import io.quorate.internal.PlainText;
import io.quorate.support.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportSelector;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.util.ClassUtils;

/**
 * Starts an application on generated text, once by {@code file:} and once by {@code quorate:}. These differences are
 * intended, and the generator avoids them. The reference of the properties has the same list.
 *
 * <ul>
 *   <li>An import sets only allowed keys, and never the connection, {@code spring.config.*} or
 *       {@code spring.profiles.*}.
 *   <li>It refuses an expression, a random name of a placeholder, and a key in two spellings. It refuses code in a
 *       value for {@code @ConditionalOnExpression}.
 *   <li>Only YAML has sections. A later one hides all spellings of a key, and all elements of a list.
 *   <li>Values are strings. A properties file is UTF-8, where Spring reads ISO 8859-1. A slash in a key counts as a
 *       dot.
 *   <li>A list with {@code {cipher}} keeps its place. Spring Cloud would put it above all other sources.
 *   <li>It has limits of size.
 * </ul>
 */
final class ImportDifferentialTest extends EarlyImportFixture {

    private static final String IMPORT =
            "quorate:prices?allow=shop&allow=spring.datasource&allow=management&allow=logging.level";

    /** A placeholder names only an earlier key, so that each text is valid. */
    private static final List<List<String>> VALUES = List.of(
            List.of("shop.host", "a", "b.example", "${PAY_HOST:localhost}", "${spring.application.name}"),
            List.of("shop.url", "https://${shop.host:none}/x", "${shop.${which}:c}", "", "${shop.none:${which}}"),
            List.of(
                    "shop.password",
                    "k9#{Lp2!",
                    "Hello ${name}",
                    "\\${which}",
                    "a${",
                    cipher("s3cret"),
                    cipher("${which}")),
            List.of("shop.max-days", "1", "${days:7}", cipher("3")),
            List.of("shop.hosts.eu", "${shop.url:}", "1", ", "),
            List.of("shop.gifts", "true", "false", "${gifts:true}"),
            List.of("shop.mode", "fast", "https://slow/x", "${which}"),
            List.of("spring.datasource.url", "jdbc:h2:mem:orders", "jdbc:h2:mem:${shop.host:x}"),
            List.of("management.endpoints.web.exposure.include", "stock", "*", "health"),
            List.of("logging.level.generated", "debug", "${level:error}"));

    @ConfigurationProperties("shop")
    record Settings(
            @DefaultValue("") String url,
            @DefaultValue("") String password,
            @DefaultValue("0") int maxDays,
            @DefaultValue List<String> zones,
            @DefaultValue Map<String, String> hosts) {}

    @Endpoint(id = "stock")
    static class Stock {}

    static class DataSourceOfBoot implements ImportSelector {
        @Override
        public String[] selectImports(AnnotationMetadata metadata) {
            String boot4 = "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration";
            String boot3 = "org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration";
            return new String[] {ClassUtils.isPresent(boot4, null) ? boot4 : boot3};
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableConfigurationProperties(Settings.class)
    static class Shop {
        @Value("${shop.url:none} #{${shop.max-days:0} + 1}")
        String text = "";

        @Bean
        @ConditionalOnProperty("shop.gifts")
        String gifts() {
            return "";
        }

        @Bean
        @ConditionalOnExpression("'${shop.mode:}' == 'fast'")
        String fast() {
            return "";
        }

        @Bean
        @ConditionalOnAvailableEndpoint
        Stock stock() {
            return new Stock();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import({Shop.class, DataSourceOfBoot.class})
    static class WithDatabase {}

    static LongStream seeds() {
        return Seeds.stream(32);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void importBehavesAsAFile(long seed, @TempDir Path directory) throws IOException, InterruptedException {
        SplittableRandom random = new SplittableRandom(seed);
        boolean isYaml = random.nextBoolean();
        Path file = directory.resolve(isYaml ? "shop.yml" : "shop.properties");
        Path before = Files.writeString(directory.resolve("before.properties"), section(random, false, 20));
        Path after = Files.writeString(directory.resolve("after.properties"), section(random, false, 10));
        Files.writeString(directory.resolve("application-prod.properties"), section(random, false, 10));
        Files.writeString(
                directory.resolve("application.properties"),
                section(random, false, 30) + """
                spring.application.name=shop
                spring.config.import=file:%s,${imported},file:%s
                encrypt.key=%s
                which=host
                """.formatted(before, after, KEY));
        List<String> arguments = new ArrayList<>(List.of(
                "--spring.config.location=file:" + directory + "/",
                "--spring.profiles.active=" + oneOf(random, List.of("", "prod", "dev", "prod,eu")),
                oneOf(random, List.of("--shop.host=b", "--PAY_HOST=pay", "--shop.zones=x,y", "--name=Ann"))));

        String first = publish(text(random, isYaml), file);
        Map<String, Object> expected;
        try (ConfigurableApplicationContext control = startWith("file:" + file, arguments)) {
            expected = everything(control);
        }
        ConfigurableApplicationContext shop = startWith(IMPORT, arguments);
        assertThat(everything(shop)).as("seed %d:%n%s", seed, first).isEqualTo(expected);

        String second = publish(text(random, isYaml), file);
        assertThat(awaitRevision(2).refusal()).as("seed %d:%n%s", seed, second).isEmpty();
        try (ConfigurableApplicationContext control = startWith("file:" + file, arguments)) {
            assertThat(properties(shop)).as("seed %d:%n%s", seed, second).isEqualTo(properties(control));
            shop.getBean(ContextRefresher.class).refresh();
            assertThat(properties(shop)).as("seed %d, refreshed", seed).isEqualTo(properties(control));
        }
    }

    private ConfigurableApplicationContext startWith(String location, List<String> arguments) {
        List<String> all = new ArrayList<>(arguments);
        all.add("--imported=" + location);
        LoggingSystem.get(getClass().getClassLoader()).setLogLevel("generated", null);
        return start(WithDatabase.class, "", all.toArray(String[]::new));
    }

    private String publish(String text, Path file) throws IOException, InterruptedException {
        Files.writeString(file, text);
        ConfigEntries entries = ConfigEntries.ofText(
                file.toString().endsWith(".yml")
                        ? Map.of(ConfigEntries.DOCUMENT, text)
                        : PlainText.parsePropertiesAsSpring(text.getBytes(UTF_8)));
        prices.publish(ConfigUpdate.replaceAll(entries).force());
        return text;
    }

    private static Map<String, Object> everything(ConfigurableApplicationContext shop) {
        Map<String, Object> seen = properties(shop);
        seen.put("bound", shop.getBean(Settings.class));
        seen.put("@Value", shop.getBean(Shop.class).text);
        List.of("gifts", "fast", "stock").forEach(bean -> seen.put(bean, shop.containsBean(bean)));
        // The name of Spring Boot's default database is random.
        seen.put("database", shop.getBean(HikariDataSource.class).getJdbcUrl().replaceAll("[-0-9a-f]{36}", ""));
        // A logger without a level may have been garbage collected.
        LoggerConfiguration logger = shop.getBean(LoggingSystem.class).getLoggerConfiguration("generated");
        seen.put("level", Optional.ofNullable(logger).map(LoggerConfiguration::getConfiguredLevel));
        return seen;
    }

    private static Map<String, Object> properties(ConfigurableApplicationContext shop) {
        Map<String, Object> seen = new TreeMap<>();
        seen.put("binder", Binder.get(shop.getEnvironment()).bindOrCreate("shop", Settings.class));
        for (List<String> row : VALUES) {
            try {
                seen.put(row.get(0), String.valueOf(shop.getEnvironment().getProperty(row.get(0))));
            } catch (IllegalArgumentException e) {
                seen.put(row.get(0), "an open placeholder");
            }
        }
        return seen;
    }

    private static String text(SplittableRandom random, boolean isYaml) {
        StringBuilder text = new StringBuilder(section(random, isYaml, 70));
        for (int more = random.nextInt(3); more > 0; more--) {
            String profiles = oneOf(
                    random,
                    List.of("prod", "dev,eu", "prod & !eu", "default", "!prod", "${stage:prod}", "!${stage:dev}"));
            // In a properties file, this repeats keys.
            text.append(isYaml ? "---\nspring.config.activate.on-profile: '" + profiles + "'\n" : "")
                    .append(section(random, isYaml, 40));
        }
        return text.toString();
    }

    private static String section(SplittableRandom random, boolean isYaml, int percent) {
        StringBuilder text = new StringBuilder();
        for (List<String> row : VALUES) {
            String value = oneOf(random, row.subList(1, row.size()));
            if (random.nextInt(100) < percent) {
                text.append(row.get(0) + (isYaml ? ": '" + value + "'" : "=" + value.replace("\\", "\\\\")) + "\n");
            }
        }
        int zones = random.nextInt(100) < percent ? random.nextInt(1, 4) : 0;
        text.append(isYaml && zones > 0 ? "shop.zones:\n" : "");
        for (int i = 0; i < zones; i++) {
            String zone = oneOf(random, List.of("eu", "${shop.host:us}", "asia"));
            text.append(isYaml ? "  - '" + zone + "'\n" : "shop.zones[" + i + "]=" + zone + "\n");
        }
        return text.toString();
    }

    private static String oneOf(SplittableRandom random, List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
