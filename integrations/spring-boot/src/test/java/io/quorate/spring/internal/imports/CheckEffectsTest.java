package io.quorate.spring.internal.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.config.ConfigRefusedException;
import io.quorate.support.Gate;
import java.net.URLConnection;
import java.util.Map;
import java.util.Scanner;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.annotation.Import;
import org.springframework.util.Assert;

/** After a check, the application uses the values from before it, wherever a setter has put them. */
@Gate
@SuppressWarnings("NonFinalStaticField") // Such fields are the subject.
final class CheckEffectsTest extends ImportFixture {

    private static final String IMPORT = "quorate:prices?prefix=shop";
    private static final String PROPERTY = "quorate.test.check-effects";
    private static final String PROTOCOL = "check-effects";

    /** Its defaults differ from those of the properties classes. */
    static final class Client {
        static final Client SHARED = new Client();
        static final AtomicInteger ATOMIC = new AtomicInteger();
        static final Map<String, String> HEADERS = new TreeMap<>();
        static volatile int timeout;

        volatile int limit;

        static void configure(int value) {
            timeout = value;
            ATOMIC.set(value);
            SHARED.limit = value;
            HEADERS.put("v" + value, "");
            System.setProperty(PROPERTY, "" + value);
        }

        static String inUse() {
            return timeout + " " + ATOMIC + " " + SHARED.limit + " " + HEADERS + " " + System.getProperty(PROPERTY);
        }
    }

    @ConfigurationProperties("shop.plain")
    static class Forwarding {
        int timeout = 10;

        void setTimeout(int timeout) {
            Client.configure(timeout);
            Assert.isTrue(timeout > 0, "must be positive");
            this.timeout = timeout;
        }
    }

    @RefreshScope
    @ConfigurationProperties("shop.scoped")
    static class Scoped extends Forwarding {}

    @ConfigurationProperties("shop.outer")
    static class Outer {
        final Forwarding inner = new Forwarding();

        Forwarding getInner() {
            return inner;
        }
    }

    @ConfigurationProperties("shop.record")
    record Constructed(Integer timeout) {
        Constructed {
            if (timeout != null) {
                Client.configure(timeout);
                Assert.isTrue(timeout > 0, "must be positive");
            }
        }
    }

    /** Quorate cannot read the field in which the JDK keeps this value. */
    @ConfigurationProperties("shop.jdk")
    static class OfTheJdk {
        boolean caches = true;

        void setCaches(boolean caches) {
            this.caches = caches;
            URLConnection.setDefaultUseCaches(PROTOCOL, caches);
        }
    }

    @Import({Forwarding.class, Scoped.class, Outer.class, OfTheJdk.class})
    @EnableConfigurationProperties(Constructed.class)
    static class Shop {}

    @BeforeEach
    @AfterEach
    void reset() {
        Client.configure(5);
        Client.HEADERS.clear();
        System.clearProperty(PROPERTY);
        URLConnection.setDefaultUseCaches(PROTOCOL, true);
    }

    private void assertChecksChangeNothing(String key) throws InterruptedException {
        String before = Client.inUse();

        assertThat(prices.check(set(key, "77")).isAccepted()).isTrue();
        assertThat(Client.inUse()).isEqualTo(before);

        assertThatThrownBy(() -> prices.publish(set(key, "0")))
                .isInstanceOf(ConfigRefusedException.class)
                .hasMessageContaining("must be positive");
        assertThat(Client.inUse()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain.timeout", "scoped.timeout", "outer.inner.timeout", "record.timeout"})
    void checkLeavesTheValuesInUse(String key) throws InterruptedException {
        start(Shop.class, IMPORT);
        assertChecksChangeNothing(key);

        apply(set(key, "20"));
        assertThat(Client.timeout).isEqualTo(key.startsWith("record") ? 5 : 20);
        assertChecksChangeNothing(key);
    }

    @Test
    void refusedRevisionLeavesNoValueAtStartup() throws InterruptedException {
        prices.publish(set("unused", "1"));
        prices.publish(set("plain.timeout", "0").force());

        start(Shop.class, IMPORT);

        assertThat(Client.inUse()).isEqualTo("5 5 5 {} null");
    }

    @Test
    void libraryGetsThePresentValueAgain() throws InterruptedException {
        start(Shop.class, IMPORT);

        prices.check(set("jdk.caches", "false"));
        assertThat(URLConnection.getDefaultUseCaches(PROTOCOL)).isTrue();

        apply(set("jdk.caches", "false"));
        prices.check(set("jdk.caches", "true"));
        assertThat(URLConnection.getDefaultUseCaches(PROTOCOL)).isFalse();
    }

    @Test
    void libraryKeepsTheValueOfABeanThatNeedsARestart() throws InterruptedException {
        prices.publish(set("jdk.caches", "false"));
        start(Shop.class, IMPORT, "--spring.cloud.refresh.enabled=false");

        apply(set("jdk.caches", "true"));
        prices.check(set("unused", "1"));

        assertThat(URLConnection.getDefaultUseCaches(PROTOCOL)).isFalse();
    }

    static final class Workers {
        static volatile ThreadPoolExecutor pool = create(3);

        static ThreadPoolExecutor create(int threads) {
            return (ThreadPoolExecutor) Executors.newFixedThreadPool(threads);
        }

        static void configure(int threads) {
            pool.shutdown();
            pool = create(threads);
        }

        static String inUse() {
            return pool.isShutdown() ? "closed" : pool.getCorePoolSize() + " threads";
        }

        private Workers() {}
    }

    @ConfigurationProperties("shop.workers")
    static class Replacing {
        int threads = 3;

        void setThreads(int threads) {
            this.threads = threads;
            Workers.configure(threads);
        }
    }

    @Test
    void checkDoesNotBringBackWhatASetterHasClosed() throws InterruptedException {
        Workers.configure(3);
        start(Replacing.class, IMPORT);

        prices.check(set("workers.threads", "77"));
        assertThat(Workers.inUse()).isEqualTo("3 threads");

        apply(set("workers.threads", "4"));
        apply(set("unused", "1"));
        assertThat(Workers.inUse()).isEqualTo("4 threads");

        assertThat(prices.check(set("workers.threads", "0")).isAccepted()).isFalse();
        assertThat(Workers.inUse()).isEqualTo("4 threads");
    }

    static final class Words {
        static volatile StringBuilder first = new StringBuilder("old");

        static void load(String text) {
            try (Scanner scanner = new Scanner(text)) {
                first = new StringBuilder(scanner.next());
            }
        }

        private Words() {}
    }

    @ConfigurationProperties("shop.words")
    static class Loading {
        void setText(String text) {
            Words.load(text);
        }
    }

    @Test
    void setterThatClosesOnlyItsOwnResourceIsTakenBack() throws InterruptedException {
        start(Loading.class, IMPORT);

        prices.check(set("words.text", "new"));

        assertThat(Words.first).hasToString("old");
    }

    static final class Counters {
        static final AtomicInteger IDS = new AtomicInteger();
        static final Map<String, Integer> EVENTS = new ConcurrentHashMap<>();

        static int nextId() {
            return IDS.incrementAndGet();
        }

        static void count(String event) {
            EVENTS.merge(event, 1, Integer::sum);
        }

        private Counters() {}
    }

    @ConfigurationProperties("shop.counting")
    static class Counting {
        /** Stands for the other threads of the application. The check does not follow an interface. */
        static final Runnable MEANWHILE = new Runnable() {
            @Override
            public void run() {
                Counters.count("order " + Counters.nextId());
            }
        };

        void setTimeout(int timeout) {
            Counters.nextId();
            Counters.count("changes");
            MEANWHILE.run();
        }
    }

    @Test
    void checkDoesNotTakeBackWhatOthersHaveCounted() throws InterruptedException {
        start(Counting.class, IMPORT);
        int before = Counters.nextId();

        prices.check(set("counting.timeout", "77"));

        assertThat(Counters.nextId()).isGreaterThan(before + 2);
        assertThat(Counters.EVENTS).containsEntry("order " + (before + 2), 1);
    }
}
