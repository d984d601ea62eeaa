package io.quorate.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.support.Seeds;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Compares the map with the JDK's {@link TreeMap}. */
final class PersistentMapTest {

    private static final int KEYS = 60;

    @Test
    void agreesWithTreeMapAndLeavesEarlierVersionsAlone() {
        Seeds.stream(5).forEach(seed -> {
            Random random = new Random(seed);
            PersistentMap<Integer, Integer> map = PersistentMap.empty();
            TreeMap<Integer, Integer> expected = new TreeMap<>();
            for (int step = 0; step < 200; step++) {
                SortedMap<Integer, Integer> earlier = map;
                SortedMap<Integer, Integer> expectedEarlier = new TreeMap<>(expected);
                int key = random.nextInt(KEYS);
                if (random.nextInt(3) == 0) {
                    map = map.without(key);
                    expected.remove(key);
                } else {
                    map = map.with(key, step);
                    expected.put(key, step);
                }
                int end = key + random.nextInt(KEYS);
                assertAgrees(seed, expectedEarlier, earlier);
                assertAgrees(seed, expected, map);
                assertAgrees(seed, expected.subMap(key, end), map.subMap(key, end));
                assertAgrees(seed, expected.tailMap(key), map.tailMap(key));
                assertAgrees(
                        seed,
                        expected.headMap(end + 1).tailMap(key),
                        map.headMap(end + 1).tailMap(key));
            }
        });
    }

    @Test
    void staysShallowIfKeysArriveInOrder() {
        // The recursion in an unbalanced tree of this size would overflow the stack.
        PersistentMap<Integer, Integer> map = PersistentMap.empty();
        for (int i = 1; i <= 50_000; i++) {
            map = map.with(i, i).with(-i, i);
        }
        for (int i = 1; i <= 50_000; i++) {
            map = map.without(i);
        }
        assertThat(map.size()).isEqualTo(50_000);
        assertThat(map.lastKey()).isEqualTo(-1);
    }

    @Test
    void valuesCannotBeChanged() {
        List<String> values =
                PersistentMap.<Integer, String>empty().with(1, "one").values();

        assertThatThrownBy(() -> values.set(0, "two")).isInstanceOf(UnsupportedOperationException.class);
        assertThatThrownBy(values::clear).isInstanceOf(UnsupportedOperationException.class);
    }

    private static void assertAgrees(long seed, SortedMap<Integer, Integer> expected, SortedMap<Integer, Integer> map) {
        String reason = "seed " + seed;
        assertThat(List.copyOf(map.entrySet())).as(reason).isEqualTo(List.copyOf(expected.entrySet()));
        assertThat(List.copyOf(map.keySet())).as(reason).isEqualTo(List.copyOf(expected.keySet()));
        assertThat(List.copyOf(map.values())).as(reason).isEqualTo(List.copyOf(expected.values()));
        assertThat(expected.equals(map) && map.equals(expected)).as(reason).isTrue();
        assertThat(map.hashCode()).as(reason).isEqualTo(expected.hashCode());
        for (int key = 0; key < KEYS; key += 7) {
            assertThat(map.get(key)).as(reason).isEqualTo(expected.get(key));
        }
        if (expected.isEmpty()) {
            assertThatThrownBy(() -> map.firstKey()).isInstanceOf(NoSuchElementException.class);
        } else {
            assertThat(map.firstKey()).as(reason).isEqualTo(expected.firstKey());
            assertThat(map.lastKey()).as(reason).isEqualTo(expected.lastKey());
        }
    }
}
