package io.quorate.spring.internal.imports;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.ConfigCheck;
import io.quorate.config.Secret;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.util.Assert;

/** A check gives no value to a properties class that could keep it in a static field. */
@SuppressWarnings({"StaticAssignmentInConstructor", "NonFinalStaticField"}) // These mistakes are the subject.
final class StaticStateTest extends ImportFixture {

    private static final String IMPORT = "quorate:prices?prefix=shop";

    record Login(Secret password) {}

    @ConfigurationProperties("shop.direct")
    static class Direct {
        static volatile int live;

        void setLimit(int limit) {
            live = limit;
        }

        void setLogin(Login login) {}
    }

    static class Base {
        static volatile int live;

        void setLimit(int limit) {
            live = limit;
        }
    }

    @ConfigurationProperties("shop.inherited")
    static class Inherited extends Base {}

    @ConfigurationProperties("shop.nested")
    record Nested(Map<String, List<Base>> parts) {}

    @ConfigurationProperties("shop.constructed")
    record Constructed(int limit) {
        static volatile int live;

        Constructed {
            live = limit;
        }
    }

    @ConfigurationProperties("shop.atomic")
    static class InAtomic {
        static final AtomicReference<Integer> LIVE = new AtomicReference<>(0);

        void setLimit(int limit) {
            LIVE.set(limit);
        }
    }

    @ConfigurationProperties("shop.map")
    static class InMap {
        static final Map<String, Integer> LIVE = new ConcurrentHashMap<>();

        void setLimit(int limit) {
            LIVE.put("limit", limit);
        }
    }

    @ConfigurationProperties("shop.wrapped")
    static class InWrappedMap {
        static final Map<String, Integer> LIVE = Collections.synchronizedMap(new HashMap<>());

        void setLimit(int limit) {
            LIVE.put("limit", limit);
        }
    }

    static class Holder {
        volatile int limit;
    }

    @ConfigurationProperties("shop.holder")
    static class InHolder {
        static final Holder LIVE = new Holder();

        void setLimit(int limit) {
            LIVE.limit = limit;
        }
    }

    record Range(int max, List<String> units) {}

    @ConfigurationProperties("shop.ordinary")
    static class Ordinary {
        static final Logger log = LoggerFactory.getLogger(Ordinary.class);
        static Logger audit = LoggerFactory.getLogger("audit");
        static final Duration TIMEOUT = Duration.ofSeconds(1);
        static final Pattern NAME = Pattern.compile("\\w+");
        static final Set<String> ZONES = Set.of("eu");
        static final Map<String, String> HOSTS = Collections.unmodifiableMap(new HashMap<>());
        static final Range RANGE = new Range(5, List.of("kg"));

        void setLimit(int limit) {
            Assert.isTrue(limit <= RANGE.max(), "too many");
        }
    }

    @EnableConfigurationProperties({
        Direct.class,
        Inherited.class,
        Nested.class,
        Constructed.class,
        InAtomic.class,
        InMap.class,
        InWrappedMap.class,
        InHolder.class,
        Ordinary.class
    })
    static class Shop {}

    @Test
    void checkWritesNoStaticField() throws InterruptedException {
        start(Shop.class, IMPORT);

        for (String object : List.of(
                "direct", "inherited", "nested.parts.a[0]", "constructed", "atomic", "map", "wrapped", "holder")) {
            ConfigCheck check = prices.check(set(object + ".limit", "77").set("ordinary.limit", "6"));

            assertThat(check.isAccepted()).isFalse();
            assertThat(List.of(Direct.live, Base.live, Constructed.live, InAtomic.LIVE.get(), InHolder.LIVE.limit))
                    .as(object)
                    .doesNotContain(77);
            assertThat(InMap.LIVE).isEmpty();
            assertThat(InWrappedMap.LIVE).isEmpty();
            assertThat(check.uncheckedKeys()).containsExactly(object + ".limit");
        }
    }

    @Test
    void uncheckedClassKeepsItsNamesTypesAndSecrets() throws InterruptedException {
        start(Shop.class, IMPORT);

        assertRefused(set("direct.limt", "5"), "unknown key");
        assertRefused(set("direct.limit", "five"), "not a valid int");
        assertThat(prices.check(set("direct.login.password", "s3cret").set("direct.limit", "5"))
                        .plainKeys())
                .containsExactly("direct.limit");

        assertThat(apply(set("direct.limit", "5")).restartKeys()).containsExactly("direct.limit");
        assertThat(Direct.live).isZero();
    }

    @Test
    void classWithConstantsAndLoggersIsChecked() throws InterruptedException {
        start(Shop.class, IMPORT);

        assertRefused(set("ordinary.limit", "6"), "too many");
        assertThat(prices.check(set("ordinary.limit", "5")).uncheckedKeys()).isEmpty();
    }
}
