package io.quorate.spring.internal.imports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.config.ConfigUpdate;
import io.quorate.config.Rollout;
import io.quorate.support.Gate;
import jakarta.annotation.PostConstruct;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.util.Assert;

/** The status is clean only for a class whose refresh equals a restart. */
@Gate
@SuppressWarnings("NonFinalStaticField") // Such fields are the subject.
final class CleanStatusTest extends ImportFixture {

    private static final String IMPORT = "quorate:prices?prefix=shop";
    private static final Rollout AT_ONCE = Rollout.inStages("1").bake(Duration.ofMillis(1));

    static class Timeout {
        int timeout = 10;

        int getTimeout() {
            return timeout;
        }

        void setTimeout(int timeout) {
            this.timeout = timeout;
        }
    }

    static class TwoTimeouts extends Timeout {
        @Nullable
        Integer readTimeout;

        void setReadTimeout(Integer readTimeout) {
            this.readTimeout = readTimeout;
        }
    }

    @ConfigurationProperties("shop.filled")
    static class Filled extends TwoTimeouts {
        @PostConstruct
        void fill() {
            if (readTimeout == null) {
                readTimeout = timeout;
            }
        }
    }

    @ConfigurationProperties("shop.lazy")
    static class FilledByGetter extends TwoTimeouts {
        int getReadTimeout() {
            if (readTimeout == null) {
                readTimeout = timeout;
            }
            return readTimeout;
        }
    }

    @ConfigurationProperties("shop.flag")
    static class Flag extends Timeout {
        boolean custom;

        @Override
        void setTimeout(int timeout) {
            super.setTimeout(timeout);
            custom = true;
        }
    }

    /** Lombok gives each field a setter, so the flag looks like a property. */
    @ConfigurationProperties("shop.settable-flag")
    static class SettableFlag extends Timeout {
        boolean custom;

        @Override
        void setTimeout(int timeout) {
            super.setTimeout(timeout);
            setCustom(true);
        }

        void setCustom(boolean custom) {
            this.custom = custom;
        }
    }

    @ConfigurationProperties("shop.collected")
    static class Collected extends Timeout {
        final List<Integer> all = new ArrayList<>();

        List<Integer> getAll() {
            return all;
        }

        @Override
        void setTimeout(int timeout) {
            all.add(timeout);
        }
    }

    @ConfigurationProperties("shop.outer")
    static class Outer {
        final Flag inner = new Flag();

        Flag getInner() {
            return inner;
        }
    }

    @ConfigurationProperties("shop.static")
    static class WithStatic {
        static volatile int live;

        void setTimeout(int timeout) {
            live = timeout;
        }
    }

    @RefreshScope
    @ConfigurationProperties("shop.scoped-static")
    static class ScopedWithStatic extends WithStatic {}

    @RefreshScope
    static class ValueWithStatic {
        static volatile int live;

        @Value("${shop.value-static.timeout:0}")
        void setTimeout(int timeout) {
            live = Math.max(live, timeout);
        }
    }

    static final class Client {
        static volatile int timeout;

        static void configure(int value) {
            timeout = value;
        }

        private Client() {}
    }

    @ConfigurationProperties("shop.forwarding")
    static class Forwarding extends Timeout {
        @Override
        void setTimeout(int timeout) {
            super.setTimeout(timeout);
            Client.configure(timeout);
        }
    }

    @ConfigurationProperties("shop.adding")
    static class Adding {
        final List<Integer> timeout = new ArrayList<>();

        Adding(Environment environment) {}

        void setTimeout(List<Integer> more) {
            if (timeout != null) {
                timeout.addAll(more);
            }
        }
    }

    @Import({
        Adding.class,
        Filled.class,
        FilledByGetter.class,
        Flag.class,
        SettableFlag.class,
        Collected.class,
        Outer.class,
        WithStatic.class,
        ScopedWithStatic.class,
        ValueWithStatic.class,
        Forwarding.class
    })
    static class Doubtful {}

    @Test
    void keysOfOtherClassesAreNamedUntilARollback() throws InterruptedException {
        prices.publish(set("unused", "1"));
        ApplicationContext shop = start(Doubtful.class, IMPORT, "--spring.main.sources=" + Resizing.class.getName());
        List<String> plain = List.of("adding", "collected", "flag", "outer.inner", "settable-flag");
        List<String> named =
                List.of("filled", "forwarding", "lazy", "resizing", "scoped-static", "static", "value-static");
        ConfigUpdate update = ConfigUpdate.create().checkWithin(LIMIT);
        for (String object : Stream.concat(plain.stream(), named.stream()).toList()) {
            update = update.set(object + ".timeout", "30");
        }

        assertThat(apply(update).restartKeys())
                .isEqualTo(named.stream().map(object -> object + ".timeout").toList());
        assertThat(shop.getBean(Filled.class).timeout).isEqualTo(10);
        assertThat(shop.getBean(Pool.class).size).isZero();
        assertThat(shop.getBean(Flag.class).custom).isTrue();
        assertThat(shop.getBean(Adding.class).timeout).containsExactly(30);
        assertThat(prices.status().toString())
                .contains(
                        "(Filled has a callback; give it @RefreshScope)",
                        "(FilledByGetter keeps state in TwoTimeouts.readTimeout; give it @RefreshScope)",
                        "(Resizing keeps state in Resizing.pool; give it @RefreshScope)",
                        "(WithStatic has or changes static state; keep its values in instance fields)");

        // The replaced beans have written the withdrawn value to their static fields.
        assertThat(apply(ConfigUpdate.rollbackTo(1)).restartKeys())
                .containsExactly("scoped-static.timeout", "value-static.timeout");
        assertThat(shop.getBean(Flag.class).custom).isFalse();
        assertThat(shop.getBean(Outer.class).inner.custom).isFalse();
        assertThat(shop.getBean(SettableFlag.class).custom).isFalse();
        assertThat(shop.getBean(Collected.class).all).isEmpty();
        assertThat(shop.getBean(Adding.class).timeout).isEmpty();
        assertThatThrownBy(() -> prices.rollOut(set("filled.timeout", "40"), AT_ONCE))
                .hasMessageContaining("filled.timeout: it may need a restart");
    }

    @Import(Pool.class)
    @ConfigurationProperties("shop.resizing")
    static class Resizing {
        final Pool pool;

        Resizing(Pool pool) {
            this.pool = pool;
        }

        void setTimeout(int timeout) {
            if (pool != null) {
                pool.resize(timeout);
            }
        }
    }

    /** Its static state is no concern of the classes that it is injected into. */
    static class Pool {
        static int created;

        int size;

        void resize(int size) {
            this.size = size;
        }
    }

    static final class Zones {
        static final Set<String> KNOWN = new HashSet<>(Set.of("eu"));

        static void check(String zone) {
            Assert.isTrue(KNOWN.contains(zone), "unknown zone");
        }

        private Zones() {}
    }

    record Range(int min, int max) {}

    @ConfigurationProperties("shop.plain")
    static class Plain extends Timeout {
        static final int MAX = 99;

        final Logger log = LoggerFactory.getLogger(getClass());
        final Pattern word = Pattern.compile("\\w+");
        final Timeout nested = new Timeout();
        final Map<String, Flag> flags = new HashMap<>();
        final Pool pool;
        String zone = "eu";
        Range range = new Range(0, 1);

        @Autowired
        @Nullable
        Environment environment;

        Plain(Pool pool) {
            this.pool = pool;
        }

        @Override
        void setTimeout(int timeout) {
            Assert.isTrue(timeout < MAX, "too long");
            super.setTimeout(timeout);
            if (log != null) {
                log.debug("the timeout changes");
            }
        }

        void setZone(String zone) {
            Zones.check(zone);
            this.zone = zone;
        }

        void setRange(Range range) {
            this.range = range;
        }

        Plain zone(String zone) {
            this.zone = zone;
            return this;
        }

        Timeout getNested() {
            return nested;
        }

        Map<String, Flag> getFlags() {
            return flags;
        }
    }

    @RefreshScope
    @ConfigurationProperties("shop.scoped")
    static class Scoped extends Filled {}

    @Import({Pool.class, Plain.class, Scoped.class})
    static class Known {}

    @Test
    void plainAndScopedClassesStayCleanAndRollOut() throws InterruptedException {
        ApplicationContext shop = start(Known.class, IMPORT);

        prices.rollOut(set("plain.timeout", "30").set("scoped.timeout", "30"), AT_ONCE);

        assertThat(awaitRevision(1).runs(1)).isTrue();
        assertThat(shop.getBean(Plain.class).timeout).isEqualTo(30);
    }

    static final class Hosts {
        static final Set<String> LOCAL = Set.of("localhost");

        static List<String> withLocal(List<String> hosts) {
            List<String> all = new ArrayList<>(hosts);
            all.addAll(LOCAL);
            return all;
        }

        private Hosts() {}
    }

    @ConfigurationProperties("shop.copying")
    static class Copying {
        final List<String> schemes = List.of("https");
        List<String> hosts = List.of();

        void setHosts(List<String> hosts) {
            this.hosts = Hosts.withLocal(hosts);
        }
    }

    @Test
    void unmodifiableCollectionsAreNoState() throws InterruptedException {
        start(Copying.class, IMPORT);

        assertThat(apply(set("copying.hosts", "a,b")).restartKeys()).isEmpty();
    }

    @RefreshScope
    @ConfigurationProperties("shop.injected")
    static class ScopedWithConstructor extends Timeout {
        ScopedWithConstructor(Environment environment) {}
    }

    @Test
    void scopedBeanWithAConstructorGetsItsFirstKey() throws InterruptedException {
        Timeout bean = start(ScopedWithConstructor.class, IMPORT).getBean(ScopedWithConstructor.class);
        assertThat(bean.getTimeout()).isEqualTo(10);

        assertThat(apply(set("injected.timeout", "30")).runs(1)).isTrue();

        assertThat(bean.getTimeout()).isEqualTo(30);
    }

    @ConfigurationProperties("shop.reader")
    static class Reader {
        @Autowired
        Scoped scoped = new Scoped();

        int seen;

        @PostConstruct
        void read() {
            seen = scoped.getTimeout();
        }
    }

    @ConfigurationProperties("shop.finder")
    static class Finder {
        final ApplicationContext context;
        int seen;

        Finder(ApplicationContext context) {
            this.context = context;
        }

        @PostConstruct
        void read() {
            seen = context.getBean(Scoped.class).getTimeout();
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Reader.class, Finder.class})
    void keyOfAScopedBeanThatACallbackCopiesIsNamed(Class<?> copier) throws InterruptedException {
        start(copier, IMPORT, "--spring.main.sources=" + Scoped.class.getName());

        assertThat(apply(set("scoped.timeout", "1")).restartKeys()).containsExactly("scoped.timeout");
    }

    @Import(Reader.class)
    static class Chain {
        @Bean
        @ConfigurationProperties("shop.later")
        Timeout later() {
            return new Timeout();
        }

        @Bean
        @RefreshScope
        Scoped copy(Timeout later) {
            Scoped copy = new Scoped();
            copy.setTimeout(later.getTimeout());
            return copy;
        }
    }

    @Test
    void keyThatACallbackCopiesThroughTheScopeIsNamed() throws InterruptedException {
        start(Chain.class, IMPORT);

        assertThat(apply(set("later.timeout", "1")).restartKeys()).containsExactly("later.timeout");
    }
}
