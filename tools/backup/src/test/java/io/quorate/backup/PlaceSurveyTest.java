package io.quorate.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Admin;
import io.quorate.spi.Place;
import io.quorate.spi.testing.VirtualTime;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The search for the namespaces that applications use. */
final class PlaceSurveyTest {

    private final VirtualTime time = new VirtualTime(1);
    private final Site site = new Site(time, "site");

    private Place placeOf(String namespace, String keys) {
        Stream.of(keys.split(" ")).forEach(key -> site.put(key, ""));
        return time.await(site.client("tool", namespace).admin().placeAsync());
    }

    @ParameterizedTest
    @CsvSource({
        "/shop, /shop/locks, true, []",
        "/shop, /shop/own, true, []",
        "/shop, /shop/own /zoo/locks, true, [/zoo]",
        "/shop, /shop/~audit /other/~generation /other/own, false, []",
        "/shop, /shop/eu/locks, false, [/shop/eu]",
        "/shop, /other/locks/a/config /other/quorate/locks, false, [/other]",
        "/shop, /other/services/cart /zoo/locks, false, '[/other, /zoo]'",
        "/shop, /services/cart/locks, false, [/services/cart]",
        "/shop, /services/config, false, [/]",
        "/shop, /services/~used, false, [/services]",
        "/jobs/shop, /jobs/shop/locks, true, []",
        "/shop, /other/quorate, false, [/other]",
        "/eu/shop, /eu/quorate, false, []",
        "/shop, /a/b/c/d/locks /e/f/g/h/i/locks, false, [/a/b/c/d]",
        "/, /locks /shop/locks, true, [/shop]"
    })
    void keysShowWhichNamespacesAreUsed(String namespace, String keys, boolean isUsed, String others) {
        Place place = placeOf(namespace, keys);

        assertThat(place.isUsed()).isEqualTo(isUsed);
        assertThat(place.otherNamespaces()).hasToString(others);
        assertThat(place.otherSessions()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"/a/~commands /a/locks /a/~audit, true", "/a/~commands /a/config, false", "/a/locks, false"})
    void placeHasOnlyCommandsUntilAnApplicationUsesIt(String keys, boolean hasOnlyCommands) {
        assertThat(placeOf("/a", keys).hasOnlyCommands()).isEqualTo(hasOnlyCommands);
    }

    @Test
    void nodeOfTheAdapterCountsOnlyWithAnotherSession() {
        site.put("/shop/quorate", "");
        Admin admin = site.client("tool", "/", site.withPath("/shop")).admin();
        assertThat(time.await(admin.placeAsync()).isUsed()).isFalse();

        site.client("idle", "/", site.withPath("/shop"));
        assertThat(time.await(admin.placeAsync()).isUsed()).isTrue();
    }

    @Test
    void abandonedSurveyClosesItsSecondSession() {
        Admin admin = site.client("tool", "/shop").admin();

        admin.placeAsync().cancel(false);
        time.advance(Duration.ofSeconds(1));

        assertThat(time.await(admin.placeAsync()).otherSessions()).isZero();
    }

    @Test
    void sessionsOfOtherNamespacesCount() {
        site.client("idle", "/billing");

        assertThat(placeOf("/shop", "/any").otherSessions()).isOne();
    }

    @Test
    void searchEndsAfter256Listings() {
        String keys = IntStream.range(0, 260).mapToObj(i -> "/n" + i + "/locks").collect(Collectors.joining(" "));

        assertThat(placeOf("/n0", keys).otherNamespaces()).hasSize(254);
    }
}
