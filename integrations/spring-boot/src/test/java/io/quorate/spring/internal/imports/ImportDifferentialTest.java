package io.quorate.spring.internal.imports;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigUpdate;
import io.quorate.internal.PropertiesFile;
import io.quorate.support.Full;
import io.quorate.support.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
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
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportSelector;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.util.ClassUtils;

/**
 * Starts an application on generated text, once by {@code file:} and once by {@code quorate:}. These differences are
 * intended, and the generator avoids them. The reference of the properties has the same list.
 *
 * <ul>
 *   <li>An import sets only allowed keys, and never the connection, {@code spring.config.*} or
 *       {@code spring.profiles.*}.
 *   <li>Without {@code placeholders=true}, a placeholder may refer only to what the import allows.
 *   <li>It refuses an expression, a random name of a placeholder, and a key in two spellings. It refuses code in a
 *       value for {@code @ConditionalOnExpression}.
 *   <li>Only YAML has sections. A later one hides all spellings of a key, and all elements of a list.
 *   <li>Values are strings. A properties file is UTF-8, where Spring reads ISO 8859-1. A slash in a key counts as a
 *       dot.
 *   <li>A list with {@code {cipher}} keeps its place. Spring Cloud would put it above all other sources.
 *   <li>It has limits of size.
 * </ul>
 *
 * <p>Then the text changes, and the control calls Spring Cloud's {@link ContextRefresher}. The guide has the same list
 * of intended differences.
 *
 * <ul>
 *   <li>An import skips the classes that a change does not concern, and the beans that could not open again.
 *       {@link ImportRestartTest} checks that.
 *   <li>An import creates the beans of the refresh scope again at once, not at their next use.
 *   <li>Removing a key or a section undoes its values, within the limits that {@link ImportRestartTest} lists. Spring
 *       Cloud may keep them.
 *   <li>The {@code EnvironmentChangeEvent} names each changed key of the import, also if another source hides the
 *       change. Its source is not the context. A revision that changes neither a key nor the order of the keys causes
 *       no refresh.
 * </ul>
 */
@Full
final class ImportDifferentialTest extends EarlyImportFixture {

    private static final String IMPORT =
            "quorate:prices?allow=shop&allow=spring.datasource&allow=management&allow=logging.level&placeholders=true";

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

    private static final List<String> PROFILES =
            List.of("prod", "dev,eu", "prod & !eu", "default", "!prod", "${stage:prod}", "!${stage:dev}");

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

    @ConfigurationProperties("shop")
    static class WithSetters {
        volatile String url = "";
        volatile String mode = "";

        void setUrl(String url) {
            this.url = url;
        }

        void setMode(String mode) {
            this.mode = mode;
        }
    }

    /** Has a bean in the refresh scope for each way to get a value, and records what a change does. */
    @Configuration(proxyBeanMethods = false)
    @EnableConfigurationProperties(WithSetters.class)
    static class Refreshed {
        final List<String> events = new CopyOnWriteArrayList<>();
        final Set<String> keys = new ConcurrentSkipListSet<>();
        final Set<String> destroyed = new ConcurrentSkipListSet<>();

        @Bean
        @RefreshScope
        Copy byValue(@Value("${shop.url:none}") String url) {
            return new Copy("byValue", url, destroyed);
        }

        @Bean
        @RefreshScope
        Copy byEnvironment(Environment environment) {
            return new Copy("byEnvironment", environment.getProperty("shop.mode", ""), destroyed);
        }

        @Bean
        @RefreshScope
        Copy byProvider(ObjectProvider<WithSetters> settings, Environment environment) {
            // Spring Cloud keeps the value of a removed key.
            String mode = environment.containsProperty("shop.mode") ? settings.getObject().mode : "";
            return new Copy("byProvider", mode, destroyed);
        }

        @Bean
        @RefreshScope
        Copy unrelated() {
            return new Copy("unrelated", "", destroyed);
        }

        @EventListener({EnvironmentChangeEvent.class, RefreshScopeRefreshedEvent.class})
        void on(ApplicationEvent event) {
            events.add(event.getClass().getSimpleName() + " after destroying " + destroyed);
            if (event instanceof EnvironmentChangeEvent change) {
                keys.addAll(change.getKeys());
            }
        }
    }

    static class Copy implements DisposableBean {
        private final String name;
        private final String value;
        private final Set<String> destroyed;

        Copy(String name, String value, Set<String> destroyed) {
            this.name = name;
            this.value = value;
            this.destroyed = destroyed;
        }

        String value() {
            return value;
        }

        @Override
        public void destroy() {
            destroyed.add(name);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import({Shop.class, Refreshed.class, DataSourceOfBoot.class})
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

        List<String> sections = Stream.generate(() -> oneOf(random, PROFILES))
                .limit(random.nextInt(3))
                .toList();
        compare("seed " + seed, text(random, isYaml, sections), text(random, isYaml, sections), file, arguments);
    }

    private void compare(String seed, String first, String second, Path file, List<String> arguments)
            throws IOException, InterruptedException {
        String input = seed + ":\n" + first + "\nand then:\n" + second;
        publish(first, file);
        Map<String, Object> atStart;
        Map<String, Object> refreshed;
        Set<String> keys;
        try (ConfigurableApplicationContext control = startWith("file:" + file, arguments)) {
            atStart = everything(control);
            Files.writeString(file, second);
            keys = new HashSet<>(control.getBean(ContextRefresher.class).refresh());
            // Spring Cloud also names the elements of a list that a later section hides.
            keys.removeIf(key -> key.startsWith("shop.zones[") && second.contains("---"));
            refreshed = beansAndEvents(control);
        }
        ConfigurableApplicationContext shop = startWith(IMPORT, arguments);
        assertThat(everything(shop)).as(input).isEqualTo(atStart);
        Map<String, ?> before = imported(shop);

        publish(second, file);
        assertThat(awaitRevision(2).refusal()).as(input).isEmpty();
        assertThat(awaitRevision(2).problem()).as(input).isEmpty();
        assertThat(beansAndEvents(shop)).as(input).containsExactlyInAnyOrderEntriesOf(refreshed);
        assertThat(shop.getBean(Refreshed.class).keys)
                .as(input)
                .containsAll(keys)
                .isEqualTo(ImportCodec.differences(before, imported(shop)));
        try (ConfigurableApplicationContext restarted = startWith("file:" + file, arguments)) {
            assertThat(properties(shop)).as(input).isEqualTo(properties(restarted));
            shop.getBean(ContextRefresher.class).refresh();
            assertThat(properties(shop)).as("refreshed, %s", input).isEqualTo(properties(restarted));
        }
    }

    private static Map<String, ?> imported(ConfigurableApplicationContext shop) {
        return shop.getEnvironment().getPropertySources().stream()
                .filter(source -> source.getName().startsWith("quorate:"))
                .map(source -> Map.copyOf(((MapPropertySource) source).getSource()))
                .findFirst()
                .orElseThrow();
    }

    private static Map<String, Object> beansAndEvents(ConfigurableApplicationContext shop) {
        Map<String, Object> seen = new TreeMap<>();
        seen.put("events", List.copyOf(shop.getBean(Refreshed.class).events));
        List.of("byValue", "byEnvironment", "byProvider", "unrelated")
                .forEach(bean -> seen.put(bean, shop.getBean(bean, Copy.class).value()));
        seen.put("bound", shop.getBean(Settings.class));
        seen.put("@Value", shop.getBean(Shop.class).text);
        List.of("gifts", "fast", "stock").forEach(bean -> seen.put(bean, shop.containsBean(bean)));
        return seen;
    }

    private ConfigurableApplicationContext startWith(String location, List<String> arguments) {
        List<String> all = new ArrayList<>(arguments);
        all.add("--imported=" + location);
        LoggingSystem.get(getClass().getClassLoader()).setLogLevel("generated", null);
        return start(WithDatabase.class, "", all.toArray(String[]::new));
    }

    private void publish(String text, Path file) throws IOException, InterruptedException {
        Files.writeString(file, text);
        ConfigEntries entries = ConfigEntries.ofText(
                file.toString().endsWith(".yml")
                        ? Map.of(ConfigEntries.DOCUMENT, text)
                        : PropertiesFile.read(text.getBytes(UTF_8)).uncheckedValues());
        prices.publish(ConfigUpdate.replaceAll(entries).force());
    }

    private static Map<String, Object> everything(ConfigurableApplicationContext shop) {
        Map<String, Object> seen = properties(shop);
        seen.putAll(beansAndEvents(shop));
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
        WithSetters bean = shop.getBean(WithSetters.class);
        seen.put("setters", List.of(bean.url, bean.mode));
        for (List<String> row : VALUES) {
            try {
                seen.put(row.get(0), String.valueOf(shop.getEnvironment().getProperty(row.get(0))));
            } catch (IllegalArgumentException e) {
                seen.put(row.get(0), "an open placeholder");
            }
        }
        return seen;
    }

    /** Both texts have the same sections, and none is empty, because Spring Cloud would keep one that disappears. */
    private static String text(SplittableRandom random, boolean isYaml, List<String> sections) {
        StringBuilder text = new StringBuilder(section(random, isYaml, 70)).append("shop.hosts.us: us\n");
        for (String profiles : sections) {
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
