package io.quorate.spring.internal.imports;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.quorate.config.ConfigCheck;
import io.quorate.config.ConfigPublisher.Status.Instance;
import jakarta.validation.constraints.Min;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.util.Assert;
import org.springframework.validation.annotation.Validated;

/** A check gives no value to an object of a library, wherever the application has put that object. */
final class LibraryObjectsTest extends ImportFixture {

    private static final String IMPORT = "quorate:prices?prefix=shop";
    private static final String CREATED = LibraryObjectsTest.class.getName();

    /** Hikari creates an object of the class that its setter gets. */
    public static final class Driver {
        public Driver() {
            System.setProperty(CREATED, "");
        }
    }

    static class Inherited extends HikariConfig {}

    @Validated
    @ConfigurationProperties("shop.own")
    record Own(
            @Nullable HikariConfig pool,
            @Nullable List<HikariConfig> list,
            @Nullable Map<String, HikariConfig> map,
            @Nullable @Min(1) Integer days) {

        Own {
            Assert.isTrue(days == null || days != 7 || pool != null, "a week needs a pool");
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableConfigurationProperties(Own.class)
    static class Shop {
        @Bean
        @ConfigurationProperties("shop.source")
        HikariDataSource source() {
            return new HikariDataSource();
        }

        @Bean
        @ConfigurationProperties("shop.config")
        HikariConfig config() {
            return new HikariConfig();
        }

        @Bean
        @ConfigurationProperties("shop.inherited")
        Inherited inherited() {
            return new Inherited();
        }
    }

    @Test
    void checkCallsNoSetterOfALibrary() throws InterruptedException {
        start(Shop.class, IMPORT);

        for (String object : List.of("source", "config", "inherited", "own.pool", "own.list[0]", "own.map.a")) {
            String driver = object + ".driver-class-name";
            String registry = object + ".metric-registry";
            ConfigCheck check = prices.check(set(driver, Driver.class.getName()).set(registry, "ldap://127.0.0.1:1/x"));

            assertThat(System.clearProperty(CREATED)).as(object).isNull();
            assertThat(check.reasons()).isEmpty();
            assertThat(check.toString()).contains("a typo may pass: " + driver + ", " + registry);
        }
    }

    @ConfigurationProperties("shop.files")
    record Outputs(
            @Nullable FileOutputStream stream, @Nullable List<PrintWriter> writers) {}

    @EnableConfigurationProperties(Outputs.class)
    static class WithFiles {
        @Value("${shop.writer:#{null}}")
        @Nullable
        PrintWriter writer;
    }

    @Test
    void checkCallsNoConstructorOfALibrary(@TempDir Path directory) throws InterruptedException {
        start(WithFiles.class, IMPORT);

        for (String key : List.of("writer", "files.stream", "files.writers", "files.writers[0]")) {
            ConfigCheck check = prices.check(set(key, directory.resolve("new").toString()));

            assertThat(directory).as(key).isEmptyDirectory();
            assertThat(check.uncheckedKeys()).containsExactly(key);
        }
    }

    @Test
    void checkStillFindsTyposTypesAndOwnConstraints() throws InterruptedException {
        start(Shop.class, IMPORT);

        for (String object : List.of("source", "inherited", "own.pool")) {
            assertRefused(set(object + ".maximum-pool-sise", "5"), "unknown key");
            assertRefused(set(object + ".maximum-pool-size", "five"), "not a valid int");
        }
        assertRefused(set("own.days", "0").set("own.pool.maximum-pool-size", "5"), "shop.own.days");
        assertRefused(set("own.days", "7"), "a week needs a pool");
        assertThat(prices.check(set("own.days", "7").set("own.pool.maximum-pool-size", "5"))
                        .reasons())
                .isEmpty();
    }

    @Test
    void statusSaysThatALibraryObjectMayNeedARestart() throws InterruptedException {
        HikariConfig config = start(Shop.class, IMPORT).getBean("config", HikariConfig.class);

        Instance instance = apply(set("config.maximum-pool-size", "3"));

        assertThat(config.getMaximumPoolSize()).isEqualTo(new HikariConfig().getMaximumPoolSize());
        assertThat(instance.runs(1)).isFalse();
        assertThat(prices.status().toString())
                .contains("may need a restart for config.maximum-pool-size", "give it @RefreshScope");
    }

    @Test
    void loggersWithVeryManyPartsAreRefused() throws InterruptedException {
        start(Shop.class, "quorate:prices?allow=logging");
        String parts = ".a".repeat(450);

        assertRefused(
                document("logging.level: {'[a%1$s]': off, '[b%1$s]': off, '[c%1$s]': off}".formatted(parts)),
                "too many parts");
        assertRefused(
                set("logging.group.all", "a" + parts.repeat(10)).set("logging.level.all", "off"), "too many parts");
    }
}
