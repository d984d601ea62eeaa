package io.quorate.spring.internal.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariConfig;
import io.quorate.config.ConfigPublisher.Status.Instance;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Rollout;
import io.quorate.support.Gate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.EnvironmentAware;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.core.env.Environment;
import org.springframework.core.io.Resource;

/** A withdrawn value is gone, or the status says that it may remain. {@link ImportRestartTest} generates more cases. */
@Gate
final class WithdrawnValuesTest extends ImportFixture {

    private static final Rollout AT_ONCE = Rollout.inStages("1").bake(Duration.ofMillis(1));
    private static final String OF_A_LIBRARY = "shop.library.data-source-properties.debug";

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    /** Starts the application with a file of its own, which has a lower precedence than the import. */
    private ConfigurableApplicationContext startShop(String... local) throws IOException {
        return startShop(Shop.class, local);
    }

    private ConfigurableApplicationContext startShop(Class<?> application, String... local) throws IOException {
        Path file = Files.write(directory.resolve("local.properties"), List.of(local));
        return start(
                application,
                "file:" + file + ",quorate:prices?allow=shop&allow=info&allow=mybatis",
                "--spring.application.name=shop",
                "--spring.autoconfigure.exclude=",
                "--encrypt.key=" + EarlyImportFixture.KEY,
                "--shop.required.name=a",
                "--shop.database.jdbc-url=jdbc:h2:mem:shapes");
    }

    private Instance remove(String key) throws InterruptedException {
        return apply(ConfigUpdate.create().remove(key));
    }

    private static void assertClean(Instance status) {
        assertThat(status.problem()).isEmpty();
        assertThat(status.restartKeys()).isEmpty();
    }

    /** Asserts that the status names some keys, each with advice. */
    private static void assertNamed(Instance status, String... keys) {
        assertThat(status.problem()).isEmpty();
        assertThat(status.restartKeys()).containsExactly(keys);
        assertThat(status.restartReasons()).isNotEmpty();
    }

    @Import(BeanShapes.class)
    @EnableConfigurationProperties({Injected.class, Containers.class, Aware.class, Days.class})
    static class Shop {}

    @ParameterizedTest
    @CsvSource({
        "shop.one-way.blocked, a+",
        "shop.one-way.headers.trace, on",
        "shop.one-way.audience, 'shop,guest'",
        "shop.one-way.uri, http://other:81"
    })
    void rollbackUndoesWhatASetterCannot(String key, String value) throws IOException, InterruptedException {
        prices.publish(set("shop.one-way.audience", "shop"));
        Object bean = startShop().getBean("oneWay");
        String atStart = "null null {accept=all} [shop] null localhost:80";

        for (int round = 0; round < 2; round++) {
            apply(set(key, value));
            assertThat(bean.toString()).isNotEqualTo(atStart);

            assertClean(apply(ConfigUpdate.rollbackTo(1)));
            assertThat(bean).hasToString(atStart);
        }
    }

    @Test
    void optionalObjectGoesWithItsLastKey() throws IOException, InterruptedException {
        prices.publish(set("info.limit", "1").set("shop.plain.optional.name", "a"));
        BeanShapes.Plain plain =
                startShop("shop.plain.optional.limit=${info.limit:}").getBean("plain", BeanShapes.Plain.class);

        remove("info.limit");
        assertClean(remove("shop.plain.optional.name"));

        assertThat(plain.getOptional()).isNull();
    }

    @ConfigurationProperties("shop.aware")
    static class Aware implements EnvironmentAware {
        final AtomicInteger calls = new AtomicInteger();
        String region = "";

        @Nullable
        String url;

        void setUrl(String url) {
            this.url = url;
        }

        @Override
        public void setEnvironment(Environment environment) {
            calls.incrementAndGet();
            region = environment.getProperty("info.region", "none");
            url = environment.getProperty("info.url");
        }
    }

    @Test
    void statusNamesTheKeyThatSetEnvironmentReads() throws IOException, InterruptedException {
        Aware bean = startShop().getBean(Aware.class);

        assertNamed(apply(set("info.region", "eu")), "info.region");
        assertClean(remove("info.region"));
        assertThat(bean.calls).hasValue(1);
    }

    @ParameterizedTest
    @CsvSource({OF_A_LIBRARY + ", on", "mybatis.configuration-properties.debug, on", "mybatis.executor-type, batch"})
    void statusNamesTheKeyOfALibraryUntilARollback(String key, String value) throws IOException, InterruptedException {
        startShop();

        assertNamed(apply(set(key, value)), key);
        assertClean(remove(key));
        assertThatThrownBy(() -> prices.rollOut(set(key, value), AT_ONCE)).hasMessageContaining("may need a restart");
    }

    @Test
    void valueThatIsWithdrawnAtOnceIsGoneOrNamed() throws IOException, InterruptedException {
        HikariConfig library = startShop().getBean("library", HikariConfig.class);

        // The instance may decode the second revision before it has applied the first.
        prices.publish(set(OF_A_LIBRARY, "on").force());
        Instance status = apply(ConfigUpdate.create().remove(OF_A_LIBRARY).force());

        assertThat(status.problem()).isEmpty();
        assertThat(library.getDataSourceProperties().isEmpty()
                        || status.restartKeys().contains(OF_A_LIBRARY))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop.database.maximum-pool-size", "shop.fixed.size"})
    void rollbackClearsTheStatusIfNoLibraryWasBound(String key) throws IOException, InterruptedException {
        startShop();

        assertThat(apply(set(key, "3")).restartKeys()).containsExactly(key);

        assertClean(remove(key));
    }

    /** Spring gives it values that the check's new object lacks. */
    @ConfigurationProperties("shop.injected")
    static class Injected {
        @Value("${spring.application.name}")
        @Nullable
        String name;

        @Value("10")
        int maxSize = 100;

        int size;

        @Nullable
        String format;

        @Nullable
        DateTimeFormatter formatter;

        void setName(String name) {
            this.name = name;
        }

        void setSize(int size) {
            this.size = Math.min(size, maxSize);
        }

        void setFormat(String format) {
            this.formatter = DateTimeFormatter.ofPattern(format);
            this.format = format;
        }
    }

    @Test
    void injectedValuesStayWhileADerivedOneGoes() throws IOException, InterruptedException {
        prices.publish(set("shop.injected.name", "shop").set("shop.injected.size", "10"));
        Injected bean = startShop().getBean(Injected.class);

        apply(set("shop.injected.format", "yyyy"));
        apply(set("shop.injected.size", "20").remove("shop.injected.name"));
        assertThat(bean.size).isEqualTo(10);
        assertThat(bean.name).isEqualTo("shop");
        assertThat(bean.formatter).isNotNull();

        remove("shop.injected.format");
        assertThat(bean.formatter).isNull();
    }

    static class Store {
        String name = "";

        @Nullable
        Resource location;

        void setName(String name) {
            this.name = name;
        }

        void setLocation(Resource location) {
            this.location = location;
        }
    }

    @ConfigurationProperties("shop.containers")
    static class Containers {
        final Map<String, Store> stores = new TreeMap<>();
        Map<String, String> headers = new TreeMap<>();

        Map<String, Store> getStores() {
            return stores;
        }

        void setHeaders(Map<String, String> headers) {
            this.headers.putAll(headers);
        }
    }

    @Test
    void mapThatAServiceHoldsKeepsFollowing() throws IOException, InterruptedException {
        prices.publish(set("shop.containers.headers.a", "1").set("shop.containers.headers.b", "2"));
        Containers bean = startShop().getBean(Containers.class);
        Map<String, String> held = bean.headers;

        assertClean(remove("shop.containers.headers.a"));
        apply(set("shop.containers.headers.c", "3"));

        assertThat(held).hasToString("{b=2, c=3}");
    }

    @Test
    void entryStaysIfTheCheckCannotTryItsRemainingKey() throws IOException, InterruptedException {
        prices.publish(set("shop.containers.stores.a.name", "a").set("shop.containers.stores.a.location", "file:a"));
        Containers bean = startShop().getBean(Containers.class);

        remove("shop.containers.stores.a.name");

        assertThat(bean.stores).containsOnlyKeys("a");
    }

    @Import(Shop.class)
    static class WithConfigurer {
        @Bean
        static PropertySourcesPlaceholderConfigurer placeholders() {
            Properties local = new Properties();
            local.setProperty("shop.containers.headers.a", "local");
            PropertySourcesPlaceholderConfigurer configurer = new PropertySourcesPlaceholderConfigurer();
            configurer.setProperties(local);
            return configurer;
        }
    }

    @Test
    void valueOfAPlaceholderConfigurerReturns() throws IOException, InterruptedException {
        prices.publish(set("shop.containers.headers.a", "published"));
        Containers bean = startShop(WithConfigurer.class).getBean(Containers.class);

        remove("shop.containers.headers.a");

        assertThat(bean.headers).hasToString("{a=local}");
    }

    @ConfigurationProperties("shop.days")
    record Days(int max) {}

    /** Spring Cloud puts the decrypted value before all other sources, until an import overrides its key. */
    @Test
    void checkSeesAValueThatOverridesAnEncryptedOne() throws IOException, InterruptedException {
        startShop("shop.days.max=" + EarlyImportFixture.cipher("3"));

        assertRefused(set("shop.days.max", "many"), "not a valid int");
        Instance status = apply(set("shop.days.max", "4"));
        assertThat(status.problem()).isEmpty();
        assertThat(status.restartKeys()).containsExactly("shop.days.max");

        assertClean(remove("shop.days.max"));
    }
}
