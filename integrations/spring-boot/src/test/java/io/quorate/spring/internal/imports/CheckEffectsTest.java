package io.quorate.spring.internal.imports;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.ConfigCheck;
import io.quorate.support.Gate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TimeZone;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.context.annotation.Import;
import org.springframework.util.Assert;

/** A check runs no code that may change anything outside its new object, but it does run code that only validates. */
@Gate
@SuppressWarnings({"NonFinalStaticField", "ImmutableEnumChecker"}) // Such fields are the subject.
final class CheckEffectsTest extends ImportFixture {

    private static final String IMPORT = "quorate:prices?prefix=shop";
    private static final String NAME = "check-effects";

    enum Mode {
        FAST;

        int limit;
    }

    static final class Limit {
        int size;
    }

    static final class Shared {
        static final Map<String, String> ENTRIES = new ConcurrentHashMap<>();
        static final Set<String> ZONES = new HashSet<>(Set.of("eu", "us"));
        static final List<String> HOSTS = new ArrayList<>(List.of("home"));
        static final int[] SLOT = {0};
        static final List<Limit> LIMITS = List.of(new Limit());
        static volatile ExecutorService pool = Executors.newSingleThreadExecutor();

        static Map<String, String> entries() {
            return ENTRIES;
        }

        static void check(String zone) {
            Assert.isTrue(ZONES.contains(zone), "unknown zone");
        }

        static List<Object> inUse() {
            return List.of(
                    Map.copyOf(ENTRIES),
                    List.copyOf(HOSTS),
                    SLOT[0],
                    LIMITS.get(0).size,
                    pool,
                    pool.isShutdown(),
                    Mode.FAST.limit,
                    TimeZone.getDefault().getID(),
                    System.getProperty(NAME, ""));
        }

        private Shared() {}
    }

    @ConfigurationProperties("shop.map")
    static class IntoAMap {
        void setValue(String value) {
            Shared.entries().put(NAME, value);
        }
    }

    @RefreshScope
    @ConfigurationProperties("shop.scoped")
    static class Scoped extends IntoAMap {}

    @ConfigurationProperties("shop.outer")
    static class Outer {
        final IntoAMap inner = new IntoAMap();

        IntoAMap getInner() {
            return inner;
        }
    }

    @ConfigurationProperties("shop.record")
    record Constructed(List<String> value) {
        Constructed {
            if (value != null) {
                value.forEach(Shared.HOSTS::add);
            }
        }
    }

    @ConfigurationProperties("shop.pool")
    static class ReplacesAPool {
        void setValue(int value) {
            Shared.pool.shutdown();
            Shared.pool = Executors.newFixedThreadPool(value);
        }
    }

    @ConfigurationProperties("shop.zone")
    static class SetsTheZone {
        void setValue(int value) {
            TimeZone.setDefault(TimeZone.getTimeZone("GMT+" + value));
        }
    }

    @ConfigurationProperties("shop.enum")
    static class IntoAnEnum {
        void setValue(int value) {
            Mode.valueOf("FAST").limit = value;
        }
    }

    @ConfigurationProperties("shop.array")
    static class IntoAnArray {
        void setValue(int value) {
            Shared.SLOT[0] = value;
        }
    }

    @ConfigurationProperties("shop.each")
    static class IntoEachElement {
        void setValue(int value) {
            Shared.LIMITS.forEach(limit -> limit.size = value);
        }
    }

    @ConfigurationProperties("shop.system")
    static class IntoTheSystem {
        void setValue(String value) {
            System.getProperties().put(NAME, value);
        }
    }

    @ConfigurationProperties("shop.default")
    static class WithASharedDefault {
        final List<String> value = Shared.HOSTS;

        List<String> getValue() {
            return value;
        }
    }

    @ConfigurationProperties("shop.file")
    static class CreatesADirectory {
        void setValue(String value) throws IOException {
            Files.createDirectories(Path.of(value));
        }
    }

    @ConfigurationProperties("shop.valid")
    static class Validates {
        final List<String> zones = new ArrayList<>();

        void setZones(List<String> zones) {
            zones.forEach(Shared::check);
            this.zones.addAll(zones);
        }

        void setHome(String home) {
            Assert.isTrue(Shared.ZONES.contains(home), "unknown home");
        }
    }

    @Import({
        IntoAMap.class,
        Scoped.class,
        Outer.class,
        ReplacesAPool.class,
        SetsTheZone.class,
        IntoAnEnum.class,
        IntoAnArray.class,
        IntoEachElement.class,
        IntoTheSystem.class,
        WithASharedDefault.class,
        CreatesADirectory.class,
        Validates.class
    })
    @EnableConfigurationProperties(Constructed.class)
    static class Shop {}

    @Test
    void checkChangesNothingAndReportsTheKeyAsUnchecked(@TempDir Path directory) throws InterruptedException {
        start(Shop.class, IMPORT);
        List<Object> before = Shared.inUse();

        for (String object : "map scoped outer.inner record pool zone enum array each system default".split(" ", -1)) {
            ConfigCheck check = prices.check(set(object + ".value", "7"));

            assertThat(Shared.inUse()).as(object).isEqualTo(before);
            assertThat(check.uncheckedKeys()).containsExactly(object + ".value");
        }
        assertThat(prices.check(set("file.value", directory.resolve("new").toString()))
                        .uncheckedKeys())
                .containsExactly("file.value");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void changeOfAnotherKeyCallsNoSuchSetter() throws InterruptedException {
        prices.publish(set("pool.value", "2").set("map.value", "a"));
        start(Shop.class, IMPORT);
        Shared.ENTRIES.put(NAME, "by a request");
        List<Object> before = Shared.inUse();

        apply(set("valid.zones", "eu"));

        assertThat(Shared.inUse()).isEqualTo(before);
    }

    @Test
    void setterThatOnlyReadsAStaticCollectionIsChecked() throws InterruptedException {
        Validates bean = start(Shop.class, IMPORT).getBean(Validates.class);

        assertRefused(set("valid.zones", "eu,moon"), "unknown zone");
        assertRefused(set("valid.home", "moon"), "unknown home");
        assertThat(apply(set("valid.zones", "us")).restartKeys()).isEmpty();
        assertThat(bean.zones).containsExactly("us");
    }
}
