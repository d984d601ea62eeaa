package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.support.Allocations;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Builds updates call by call. */
final class ConfigUpdateTest {

    private interface Call extends BiFunction<ConfigUpdate, String, ConfigUpdate> {}

    static Stream<Named<Call>> calls() {
        return Stream.of(
                Named.<Call>of("set", (update, key) -> update.set(key, "1")),
                Named.<Call>of("setAll", (update, key) -> update.setAll(Map.of(key, "1"))),
                Named.<Call>of("remove", (update, key) -> update.set(key, "1").remove(key)),
                Named.<Call>of(
                        "removeIfPresent",
                        (update, key) -> update.set("other" + key, "1").removeIfPresent(key)),
                Named.<Call>of("forLaterRelease", ConfigUpdate::forLaterRelease),
                Named.<Call>of("because", (update, key) -> update.set(key, "1").because(key)));
    }

    @ParameterizedTest
    @MethodSource("calls")
    void allocationIsLinearInTheCalls(Call call) {
        long few = allocated(call, 200);

        assertThat(allocated(call, 2000)).isLessThan(20 * few);
    }

    private static long allocated(Call call, int count) {
        long before = Allocations.ofThisThread();
        ConfigUpdate update = ConfigUpdate.create();
        for (int i = 0; i < count; i++) {
            update = call.apply(update, "key" + i);
        }
        assertThat(UpdateParts.of(update).applyTo(ConfigEntries.EMPTY).size()).isLessThanOrEqualTo(count);
        return Allocations.ofThisThread() - before;
    }

    @Test
    void updatesThatShareAnOriginStayIndependent() {
        Random random = new Random(1);
        List<ConfigUpdate> updates = new ArrayList<>(List.of(ConfigUpdate.create()));
        List<Map<String, Optional<Bytes>>> expected = new ArrayList<>(List.of(Map.of()));
        for (int i = 0; i < 500; i++) {
            int origin = Math.max(0, i - random.nextInt(3));
            String key = "key" + random.nextInt(30);
            Optional<Bytes> value = random.nextBoolean() ? Optional.of(Bytes.utf8("" + i)) : Optional.empty();
            ConfigUpdate from = updates.get(origin);
            updates.add(value.map(bytes -> from.set(key, bytes)).orElseGet(() -> from.remove(key)));
            Map<String, Optional<Bytes>> changes = new LinkedHashMap<>(expected.get(origin));
            changes.remove(key);
            changes.put(key, value);
            expected.add(changes);
        }

        for (int i = 0; i < updates.size(); i++) {
            assertThat(List.copyOf(UpdateParts.of(updates.get(i)).changes().entrySet()))
                    .isEqualTo(List.copyOf(expected.get(i).entrySet()));
        }
    }

    @Test
    void setAllCopiesItsArgument() {
        Map<String, String> values = new HashMap<>(Map.of("size", "8"));
        ConfigUpdate update = ConfigUpdate.create().setAll(values);

        values.clear();

        assertThat(UpdateParts.of(update).changes()).containsOnlyKeys("size");
    }

    @Test
    void removalComparesSpellingsWithTheKeysOfThatMoment() {
        ConfigEntries current = ConfigEntries.ofText(Map.of("maxSize", "8"));
        ConfigUpdate start = ConfigUpdate.create().removeIfPresent("unknown");
        UpdateParts removed = UpdateParts.of(start.remove("maxSize").removeIfPresent("max-size"));
        UpdateParts added = UpdateParts.of(start.set("minSize", "1").removeIfPresent("min-size"));

        assertThat(removed.applyTo(current).keys()).isEmpty();
        assertThatThrownBy(() -> added.applyTo(current)).hasMessageContaining("if you mean 'minSize'");
    }
}
