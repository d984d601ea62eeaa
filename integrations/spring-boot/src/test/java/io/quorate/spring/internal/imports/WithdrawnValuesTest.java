package io.quorate.spring.internal.imports;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariConfig;
import io.quorate.config.ConfigPublisher.Status.Instance;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Rollout;
import io.quorate.support.Gate;
import jakarta.annotation.PostConstruct;
import jakarta.validation.constraints.Size;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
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
import org.springframework.util.Assert;
import org.springframework.validation.annotation.Validated;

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

    /** The class is not plain, so the status names its keys although it has the right values. */
    private static void assertNamed(Instance status, String... keys) {
        assertThat(status.problem()).isEmpty();
        assertThat(status.restartKeys()).containsExactly(keys);
    }

    @Import(BeanShapes.class)
    @EnableConfigurationProperties({
        Injected.class,
        Containers.class,
        Checked.class,
        Aware.class,
        Days.class,
        Stateful.class
    })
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

            assertNamed(apply(ConfigUpdate.rollbackTo(1)), key);
            assertThat(bean).hasToString(atStart);
        }
    }

    /** A restart gives null, but the object may stay. */
    @Test
    void optionalObjectThatStaysHasNoWithdrawnValue() throws IOException, InterruptedException {
        prices.publish(set("info.limit", "1").set("shop.plain.optional.name", "a"));
        BeanShapes.Plain plain =
                startShop("shop.plain.optional.limit=${info.limit:}").getBean("plain", BeanShapes.Plain.class);

        remove("info.limit");
        assertNamed(remove("shop.plain.optional.name"), "shop.plain.optional.name");

        assertThat(String.valueOf(plain.getOptional())).isIn("null", "none8");
    }

    @Test
    void statusNamesAnEntryThatIsInTheWrongPlace() throws IOException, InterruptedException {
        startShop();

        assertClean(apply(set("shop.routes.fixed.b", "x")));
        assertClean(apply(set("shop.routes.fixed.c", "x")));

        assertNamed(apply(set("shop.routes.fixed.a", "x")), "shop.routes.fixed.a");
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
    void beanFollowsTheKeyThatSetEnvironmentReads() throws IOException, InterruptedException {
        Aware bean = startShop().getBean(Aware.class);
        apply(set("shop.name", "unrelated"));
        assertThat(bean.calls).hasValue(1);

        for (String region : List.of("eu", "us")) {
            assertClean(apply(set("info.region", region)));
            assertThat(bean.region).isEqualTo(region);
        }
        assertThat(bean.calls).hasValue(3);
    }

    @Test
    void valueFromSetEnvironmentOutlastsAKeyWithThatValue() throws IOException, InterruptedException {
        prices.publish(set("shop.aware.url", "a"));
        Aware bean = startShop().getBean(Aware.class);

        apply(set("info.url", "a").remove("shop.aware.url"));

        assertThat(bean.url).isEqualTo("a");
    }

    @ParameterizedTest
    @CsvSource({OF_A_LIBRARY + ", on", "mybatis.configuration-properties.debug, on", "mybatis.executor-type, batch"})
    void statusNamesTheKeyOfALibraryUntilARestart(String key, String value) throws IOException, InterruptedException {
        ConfigurableApplicationContext shop = startShop();
        // A check binds nothing.
        prices.check(set(key, value));
        assertClean(apply(set("shop.name", "a")));

        apply(set(key, value));
        assertThat(remove(key).restartKeys()).containsExactly(key);

        assertThat(prices.rollOut(set("shop.name", "b"), AT_ONCE).revision()).isEqualTo(4);
        assertThat(awaitRevision(4).restartKeys()).containsExactly(key);
        assertThatThrownBy(() -> prices.rollOut(set(key, value), AT_ONCE)).hasMessageContaining("may need a restart");

        shop.close();
        startShop();
        await().atMost(LIMIT).until(() -> prices.status().instances().size() == 1);
        assertClean(apply(set("shop.name", "c")));
    }

    @Test
    void withdrawnPathOfALibraryBlocksNoRolloutOfADocument() throws IOException, InterruptedException {
        startShop();
        apply(document("shop.name: a\n" + OF_A_LIBRARY + ": 'on'"));
        assertThat(apply(document("shop.name: a")).restartKeys()).containsExactly(OF_A_LIBRARY);

        assertThat(prices.rollOut(document("shop.name: b"), AT_ONCE).revision()).isEqualTo(3);
    }

    @Test
    void withdrawnKeysHideNoKeyThatNeedsARestart() throws IOException, InterruptedException {
        prices.publish(set("shop.name", "a"));
        startShop();
        apply(ConfigUpdate.create()
                .setAll(IntStream.range(0, 120).boxed().collect(toMap(each -> OF_A_LIBRARY + each, any -> "on"))));
        assertThat(apply(ConfigUpdate.rollbackTo(1)).restartKeys()).hasSize(50);

        assertThatThrownBy(() -> prices.rollOut(set("shop.service.name", "b"), AT_ONCE))
                .hasMessageContaining("shop.service.name: it may need a restart");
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

    static class Limit {
        static final Limit LOW = new Limit(1);
        static final Limit HIGH = new Limit(2);

        final int value;

        Limit(int value) {
            this.value = value;
        }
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
        Map<String, String> view;
        Map<String, String> headers = new TreeMap<>();
        List<String> hosts = List.of("localhost");
        Limit limit = Limit.LOW;

        @Nullable
        String hostList;

        @Nullable
        String level;

        Containers() {
            view = Collections.unmodifiableMap(headers);
        }

        Map<String, Store> getStores() {
            return stores;
        }

        void setHeaders(Map<String, String> headers) {
            this.headers.putAll(headers);
        }

        void setHostList(String hostList) {
            this.hosts = List.of(hostList.split(" "));
            this.hostList = hostList;
        }

        void setLevel(String level) {
            this.limit = level.equals("high") ? Limit.HIGH : Limit.LOW;
            this.level = level;
        }
    }

    @Test
    void mapThatAServiceHoldsKeepsFollowing() throws IOException, InterruptedException {
        prices.publish(set("shop.containers.headers.a", "1").set("shop.containers.headers.b", "2"));
        Containers bean = startShop().getBean(Containers.class);
        Map<String, String> held = bean.headers;

        assertNamed(remove("shop.containers.headers.a"), "shop.containers.headers.a");
        apply(set("shop.containers.headers.c", "3"));

        assertThat(held).hasToString("{b=2, c=3}");
        assertThat(bean.view).hasToString("{b=2, c=3}");
    }

    @Test
    void immutableValuesAreReplaced() throws IOException, InterruptedException {
        prices.publish(set("shop.name", "a"));
        Containers bean = startShop().getBean(Containers.class);
        apply(set("shop.containers.host-list", "localhost other").set("shop.containers.level", "high"));

        assertNamed(apply(ConfigUpdate.rollbackTo(1)), "shop.containers.host-list", "shop.containers.level");

        assertThat(bean.hosts).containsExactly("localhost");
        assertThat(bean.limit).isSameAs(Limit.LOW);
    }

    @Test
    void entryStaysIfTheCheckCannotTryItsRemainingKey() throws IOException, InterruptedException {
        prices.publish(set("shop.containers.stores.a.name", "a").set("shop.containers.stores.a.location", "file:a"));
        Containers bean = startShop().getBean(Containers.class);

        remove("shop.containers.stores.a.name");

        assertThat(bean.stores).containsOnlyKeys("a");
    }

    static class Connection implements AutoCloseable {
        boolean isClosed;

        @Override
        public void close() {
            isClosed = true;
        }
    }

    /** Its setters keep state that a new object cannot replace. */
    @ConfigurationProperties("shop.stateful")
    static class Stateful {
        String host = "none";
        boolean isCacheOutdated;

        @Nullable
        Connection connection;

        void setHost(String host) {
            this.host = host;
            isCacheOutdated = true;
            if (!host.equals("none")) {
                if (connection != null) {
                    connection.close();
                }
                connection = new Connection();
            }
        }
    }

    @Test
    void beanStillRebuildsItsCacheAndClosesItsResource() throws IOException, InterruptedException {
        prices.publish(set("shop.stateful.host", "a"));
        Stateful bean = startShop().getBean(Stateful.class);
        Connection first = requireNonNull(bean.connection);

        remove("shop.stateful.host");
        assertThat(bean.isCacheOutdated).isTrue();

        apply(set("shop.stateful.host", "b"));
        assertThat(first.isClosed).isTrue();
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

    @Validated
    @ConfigurationProperties("shop.checked")
    static class Checked {
        @Size(max = 2)
        final List<String> zones = new ArrayList<>();

        void setZones(List<String> zones) {
            this.zones.addAll(zones);
        }

        @PostConstruct
        void check() {
            Assert.state(!zones.contains("moon"), "too far");
        }
    }

    @Test
    void constraintsAndInitCallbacksSeeNoStaleValue() throws IOException, InterruptedException {
        prices.publish(set("shop.checked.zones", "eu,us"));
        Checked bean = startShop().getBean(Checked.class);
        assertThat(apply(set("shop.checked.zones", "eu,moon")).problem()).isPresent();

        assertNamed(apply(ConfigUpdate.rollbackTo(1)), "shop.checked.zones");

        assertThat(bean.zones).containsExactly("eu", "us");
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
