package io.quorate.spring.internal.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.config.ConfigRefusedException;
import io.quorate.support.Gate;
import java.net.URLConnection;
import java.util.Map;
import java.util.TreeMap;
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
}
