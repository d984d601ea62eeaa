package io.quorate.spring.internal.imports;

import static java.util.Objects.requireNonNullElse;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.validation.constraints.NotBlank;
import java.net.URI;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.mybatis.spring.boot.autoconfigure.MybatisAutoConfiguration;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.EnvironmentAware;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolExecutorFactoryBean;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.validation.annotation.Validated;

/**
 * An application with one bean for each way in which ordinary applications read properties, for
 * {@link ImportRestartTest}. Each of its own classes shows its values in {@code toString}.
 */
@Configuration(proxyBeanMethods = false)
@AutoConfigurationPackage
@EnableScheduling
@EnableConfigurationProperties(BeanShapes.Fixed.class)
@ImportAutoConfiguration(MybatisAutoConfiguration.class)
class BeanShapes {

    static class Plain {
        private final Nested nested = new Nested();
        private List<String> zones = new ArrayList<>(List.of("home"));
        private int size = 1;
        private Integer limit = 7;
        private @Nullable Nested optional;

        static class Nested {
            private String name = "none";
            private Integer limit = 8;

            void setLimit(Integer limit) {
                this.limit = limit;
            }

            @Override
            public String toString() {
                return name + limit;
            }

            void setName(String name) {
                this.name = name;
            }
        }

        Nested getNested() {
            return nested;
        }

        @Nullable
        Nested getOptional() {
            return optional;
        }

        void setOptional(Nested optional) {
            this.optional = optional;
        }

        List<String> getZones() {
            return zones;
        }

        void setZones(List<String> zones) {
            this.zones = zones;
        }

        void setSize(int size) {
            this.size = size;
        }

        void setLimit(Integer limit) {
            this.limit = limit;
        }

        @Override
        public String toString() {
            return List.of(nested, zones, size, limit).toString();
        }
    }

    /** Its getters return something else than its setters take. */
    static class Getters {
        static final int RETRIES = 99;

        private int connect = 5;
        private @Nullable Integer read;
        private long seconds = 5;
        private @Nullable String proxy;
        private int retries = 3;
        private long millis = 2_000;
        private Duration pause = Duration.ofSeconds(4);
        private @Nullable String zone;
        private ZoneId parsedZone = ZoneId.of("UTC");

        String getZone() {
            return requireNonNullElse(zone, "UTC");
        }

        void setZone(String zone) {
            this.zone = zone;
            this.parsedZone = ZoneId.of(zone);
        }

        void setConnect(int connect) {
            this.connect = connect;
        }

        int getRead() {
            return read == null ? connect : read;
        }

        void setRead(int read) {
            this.read = read;
        }

        long getSeconds() {
            return seconds * 1_000;
        }

        void setSeconds(long seconds) {
            this.seconds = seconds;
        }

        Optional<String> getProxy() {
            return Optional.ofNullable(proxy);
        }

        void setProxy(String proxy) {
            this.proxy = proxy;
        }

        int getRetries() {
            return retries;
        }

        void setRetries(int retries) {
            this.retries = retries;
        }

        long getMillis() {
            return millis / 1_000;
        }

        void setMillis(long seconds) {
            this.millis = seconds * 1_000;
        }

        long getPause() {
            return pause.toSeconds();
        }

        void setPause(long seconds) {
            this.pause = Duration.ofSeconds(seconds);
        }

        @Override
        public String toString() {
            return List.of(getRead(), getSeconds(), getProxy(), retries, millis, pause, parsedZone)
                    .toString();
        }
    }

    /** Its setters derive or add something that no later call of a setter takes back. */
    static class OneWay {
        private final Map<String, String> headers = new TreeMap<>(Map.of("accept", "all"));
        private List<String> audience = new ArrayList<>();
        private @Nullable String blocked;
        private @Nullable Pattern compiled;
        private @Nullable URI uri;
        private String host = "localhost";
        private int port = 80;

        void setBlocked(@Nullable String blocked) {
            this.blocked = blocked;
            if (blocked != null) {
                compiled = Pattern.compile(blocked);
            }
        }

        Map<String, String> getHeaders() {
            return headers;
        }

        void setHeaders(Map<String, String> headers) {
            this.headers.putAll(headers);
        }

        /** JHipster's {@code security.oauth2.audience} has such a getter and setter. */
        List<String> getAudience() {
            return Collections.unmodifiableList(audience);
        }

        void setAudience(List<String> audience) {
            this.audience.addAll(audience);
        }

        URI getUri() {
            return URI.create("http://" + host + ":" + port);
        }

        void setUri(URI uri) {
            this.uri = uri;
            host = uri.getHost();
            port = uri.getPort();
        }

        @Override
        public String toString() {
            return blocked + " " + compiled + " " + headers + " " + audience + " " + uri + " " + host + ":" + port;
        }
    }

    /** A plain class whose setters add to its collections. */
    static class Adding {
        final Map<String, String> headers = new LinkedHashMap<>(Map.of("accept", "all"));
        private final List<String> audience = new ArrayList<>();

        void setHeaders(Map<String, String> headers) {
            this.headers.putAll(headers);
        }

        void setAudience(List<String> audience) {
            this.audience.addAll(audience);
        }

        @Override
        public String toString() {
            return audience.toString();
        }
    }

    /** Its callback derives a default value. */
    static class Filling extends Named {
        private @Nullable String label;

        @PostConstruct
        void fill() {
            label = requireNonNullElse(label, name);
        }

        void setLabel(String label) {
            this.label = label;
        }

        @Override
        public String toString() {
            return name + " " + label;
        }
    }

    /** No call of its setter resets its flag. */
    static class Flagging extends Named {
        private boolean isCustom;

        @Override
        void setName(String name) {
            super.setName(name);
            isCustom = true;
        }

        @Override
        public String toString() {
            return name + " " + isCustom;
        }
    }

    /** The first matching entry of such a map counts, so their order matters. */
    static class Routes {
        private final Map<String, String> fixed = new LinkedHashMap<>(Map.of("health", "open"));
        private final Map<Locale, String> sorted = new TreeMap<>(Comparator.comparing(Locale::toString));
        private @Nullable Map<String, String> settable;

        Routes() {
            sorted.put(Locale.ENGLISH, "hello");
        }

        Map<String, String> getFixed() {
            return fixed;
        }

        @Nullable
        Map<String, String> getSettable() {
            return settable;
        }

        void setSettable(Map<String, String> settable) {
            this.settable = settable;
        }

        Map<Locale, String> getSorted() {
            return sorted;
        }

        @Override
        public String toString() {
            return sorted + " " + settable;
        }
    }

    @ConfigurationProperties("shop.fixed")
    record Fixed(@DefaultValue("0") int size, @DefaultValue Map<String, String> routes) {}

    /** The base of the classes that have one property. */
    static class Named {
        String name = "none";

        String getName() {
            return name;
        }

        void setName(String name) {
            this.name = name;
        }

        @Override
        public String toString() {
            return name;
        }
    }

    @Validated
    static class Required {
        @NotBlank
        private @Nullable String name;

        void setName(String name) {
            this.name = name;
        }

        @Override
        public String toString() {
            return String.valueOf(name);
        }
    }

    @Validated
    static class WithValue extends Named {
        @Value("${spring.application.name}")
        @NotBlank
        @Nullable
        String application;
    }

    /** Its setter reads another bean. */
    static class FromBean extends Named {
        private final Supplier<String> other;

        FromBean(Supplier<String> other) {
            this.other = other;
        }

        @Override
        void setName(String name) {
            super.setName(name + other.get());
        }
    }

    static class FromEnvironment extends Named {
        @Autowired
        Environment environment = new StandardEnvironment();

        @Override
        void setName(String name) {
            super.setName(name + environment.getProperty("info.region", ""));
        }
    }

    static class FromAware extends FromEnvironment implements EnvironmentAware {
        @Override
        public void setEnvironment(Environment environment) {
            this.environment = environment;
        }
    }

    /** Reads a key before Spring binds the bean. */
    static class InSetEnvironment extends Named implements EnvironmentAware {
        private String region = "";

        @Override
        public void setEnvironment(Environment environment) {
            region = environment.getProperty("info.region", "none");
        }

        @Override
        public String toString() {
            return name + " " + region;
        }
    }

    static class Derived extends Named {
        String upper = "";

        void derive() {
            upper = name + "!";
        }

        @Override
        public String toString() {
            return upper;
        }
    }

    static class Initialized extends Derived {
        @PostConstruct
        void initialize() {
            derive();
        }
    }

    /** Has a pool that does not open again. */
    static class Service extends Named {
        ExecutorService pool = Executors.newSingleThreadExecutor();

        @PreDestroy
        public void close() {
            pool.shutdown();
        }
    }

    static class Reopening extends Service implements AutoCloseable {
        @PostConstruct
        void open() {
            pool = Executors.newSingleThreadExecutor();
        }
    }

    /** Spring gives the subclass of such a class access to all beans. */
    @Configuration
    @ConfigurationProperties("shop.with-bean")
    static class WithBeanMethod extends Named {
        @Bean
        Character initial() {
            return 'a';
        }
    }

    static class Database extends HikariDataSource {}

    static class Report {
        @Scheduled(cron = "0 0 0 1 1 *")
        void print() {}
    }

    @Bean
    @ConfigurationProperties("shop.plain")
    Plain plain() {
        return new Plain();
    }

    /** Its prefix lies above those of the other beans. */
    @Bean
    @ConfigurationProperties("shop")
    Named outer() {
        return new Named();
    }

    @Bean
    @ConfigurationProperties("shop.getters")
    Getters getters() {
        return new Getters();
    }

    @Bean
    @ConfigurationProperties("shop.one-way")
    OneWay oneWay() {
        return new OneWay();
    }

    @Bean
    @ConfigurationProperties("shop.adding")
    Adding adding() {
        return new Adding();
    }

    @Bean
    @ConfigurationProperties("shop.filling")
    Filling filling() {
        return new Filling();
    }

    @Bean
    @ConfigurationProperties("shop.flagging")
    Flagging flagging() {
        return new Flagging();
    }

    @Bean
    @ConfigurationProperties("shop.routes")
    Routes routes() {
        return new Routes();
    }

    @Bean
    @ConfigurationProperties("shop.required")
    Required required() {
        return new Required();
    }

    @Bean
    @ConfigurationProperties("shop.with-value")
    WithValue withValue() {
        return new WithValue();
    }

    @Bean
    @ConfigurationProperties("shop.from-bean")
    FromBean fromBean(Getters getters) {
        return new FromBean(() -> String.valueOf(getters.getRetries()));
    }

    @Bean
    Supplier<String> retries(Getters getters) {
        return () -> String.valueOf(getters.getRetries());
    }

    @Bean
    @ConfigurationProperties("shop.from-chain")
    FromBean fromChain(Supplier<String> retries) {
        return new FromBean(retries);
    }

    @Bean
    @ConfigurationProperties("shop.from-environment")
    FromEnvironment fromEnvironment() {
        return new FromEnvironment();
    }

    @Bean
    @ConfigurationProperties("shop.from-aware")
    FromAware fromAware() {
        return new FromAware();
    }

    @Bean
    @ConfigurationProperties("shop.in-set-environment")
    InSetEnvironment inSetEnvironment() {
        return new InSetEnvironment();
    }

    @Bean
    @ConfigurationProperties("shop.initialized")
    Initialized initialized() {
        return new Initialized();
    }

    @Bean(initMethod = "derive")
    @ConfigurationProperties("shop.init-method")
    Derived initMethod() {
        return new Derived();
    }

    @Bean
    @ConfigurationProperties("shop.reopening")
    Reopening reopening(Initialized initialized) {
        return new Reopening();
    }

    @Bean
    @ConfigurationProperties("shop.service")
    Service service() {
        return new Service();
    }

    /** Its declared class cannot be closed. */
    @Bean
    @ConfigurationProperties("shop.subclass")
    Named subclass() {
        return new Service();
    }

    @Bean
    @RefreshScope
    @ConfigurationProperties("shop.scoped")
    Named scoped() {
        return new Service();
    }

    @Bean
    @ConfigurationProperties("shop.scheduler")
    ThreadPoolTaskScheduler taskScheduler() {
        return new ThreadPoolTaskScheduler();
    }

    /** Makes Spring ask the factory for its product at startup. */
    @Bean
    Report report(ExecutorService factory) {
        return new Report();
    }

    @Bean
    @ConfigurationProperties("shop.executor")
    ThreadPoolTaskExecutor executor() {
        return new ThreadPoolTaskExecutor();
    }

    @Bean
    @ConfigurationProperties("shop.factory")
    ThreadPoolExecutorFactoryBean factory() {
        return new ThreadPoolExecutorFactoryBean();
    }

    @Bean
    @ConfigurationProperties("shop.database")
    Database database() {
        return new Database();
    }

    /** Its {@code setDataSourceProperties} uses {@code putAll}. */
    @Bean
    @ConfigurationProperties("shop.library")
    HikariConfig library() {
        return new HikariConfig();
    }

    @Bean
    @Lazy
    StringBuilder lazyValue(@Value("${shop.greeting:#{null}}") @Nullable String greeting) {
        return new StringBuilder(requireNonNullElse(greeting, "none"));
    }

    @Bean
    @Lazy
    @ConfigurationProperties("shop.lazy-plain")
    Plain lazyPlain() {
        return new Plain();
    }

    @Bean
    @Lazy
    @ConfigurationProperties("shop.lazy-service")
    Service lazyService() {
        return new Service();
    }
}
