package io.quorate.breaker.internal.sharing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Watcher;
import io.quorate.breaker.BreakerSnapshot;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreaker.CallCounts;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.breaker.internal.circuit.RecentCalls;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Data of other programs and of newer versions below a breaker neither stops it nor opens it. */
final class ForeignBreakerDataTest extends BreakerModel {

    private static final Report OPEN = new Report("peer", State.OPEN, new RecentCalls(new CallCounts(9, 9, 0), 9), 3);

    /** Damages each line of each format in turn, and gives each number extreme values. */
    static Stream<String> values() {
        List<String> extremes = List.of("=", "=-1", "=999999999999999", "=9223372036854775807", "=1" + "0".repeat(20));
        Stream<String> reports = variants(OPEN.encode().utf8(), extremes);
        Stream<String> overrides = variants(
                        new StoredOverride(REPAIR, 0).encode().utf8(), extremes)
                .map(text -> text.replace("FORCED_OPEN", "MELTED"));
        return Stream.concat(
                Stream.of("", "quorate breaker override 2\nmode=FORCED_OPEN"), Stream.concat(reports, overrides));
    }

    private static Stream<String> variants(String valid, List<String> extremes) {
        return valid.lines()
                .flatMap(line -> extremes.stream().map(value -> valid.replace(line, line.split("=", -1)[0] + value)))
                .distinct();
    }

    @ParameterizedTest
    @MethodSource("values")
    void breakerWorksBesideForeignEntries(String value) {
        CircuitBreaker breaker = breaker();
        for (String place : List.of("override", "instances/x", "instances/y", "instances/x/y", "state")) {
            write(ROOT.resolve(place), Bytes.utf8(value));
        }
        pass(100);
        assertThat(call(breaker, 20, true)).isEqualTo(20);
        assertThat(call(breaker, 20, false)).isEqualTo(10);
        for (int second = 0; second < 40; second++) {
            call(breaker, 1, second >= 15);
            pass(1);
        }

        assertThat(breaker.state()).isEqualTo(State.CLOSED);
        assertThat(instances()).anyMatch(seen -> seen.name().equals("a") && seen.state() == State.CLOSED);
        assertThat(valueOf(peer(), OVERRIDE)).as("left for its version").hasValue(Bytes.utf8(value));
        await(breaker.overrideAsync(REPAIR));
        eventually(() -> breaker.state() == State.OPEN, "an operator can replace it");
    }

    @Test
    void instanceRepairsItsOwnReport() {
        call(breaker(), 20, false);
        settle();
        Key own = reports().get(0);

        await(peer().commitAsync(
                        Commit.builder().update(own, Bytes.utf8("hello")).build()));
        pass(2);

        assertThat(instances()).map(BreakerSnapshot.Instance::state).containsExactly(State.OPEN);
    }

    @Test
    void operatorSeesForeignNamesEscaped() {
        write(ROOT.resolve("instances/x"), new Report("a\nb", State.OPEN, OPEN.calls(), 0).encode());

        assertThat(instances())
                .containsExactly(new BreakerSnapshot.Instance(
                        "a\\u000ab", State.OPEN, OPEN.calls().counts()));
    }

    private List<BreakerSnapshot.Instance> instances() {
        Watcher<SortedMap<String, BreakerSnapshot>> all = peer().admin().watchCircuitBreakers();
        eventually(all::isConnected, "the operator has the entries");
        return all.current().values().stream()
                .flatMap(snapshot -> snapshot.instances().stream())
                .toList();
    }
}
