package io.quorate.breaker;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.breaker.BreakerSnapshot.Window;
import io.quorate.breaker.CircuitBreaker.CallCounts;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.recipe.Projection;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchBatch.Change;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Shows operators what the entries of circuit breakers say. */
final class BreakerProjectionTest {

    private static final String STATE = "/breakers/shop~/payments/state";
    private static final PublishedWindow ANA =
            new PublishedWindow(4, new RecentCalls(new CallCounts(9, 5, 1), 2), 1, "ana\n", false);
    private static final PublishedWindow BEN =
            new PublishedWindow(3, new RecentCalls(new CallCounts(2, 0, 0), 0), 8, "ben", false);

    private final Projection<SortedMap<String, BreakerSnapshot>> projection =
            Projection.byName(CircuitBreaker.ROOT, BreakerProjection::new);
    private long revision;

    @Test
    void windowsOfAllInstancesAreShown() {
        SortedMap<String, BreakerSnapshot> seen = apply(
                true,
                put("/breakers/shop~", null),
                put("/breakers/shop~/payments", null),
                put("/breakers/shop~/payments/windows/0x2", BEN.encode()),
                put("/breakers/shop~/payments/windows/0x1", ANA.encode()),
                put("/breakers/mail/windows/0x1", ANA.encode()));

        assertThat(seen).containsOnlyKeys("shop/payments", "mail");
        assertThat(seen.get("shop/payments"))
                .isEqualTo(new BreakerSnapshot(
                        State.CLOSED,
                        0,
                        Optional.empty(),
                        Optional.empty(),
                        List.of(
                                new Window("ana\\u000a", 4, new CallCounts(9, 5, 1), false),
                                new Window("ben", 3, new CallCounts(2, 0, 0), false))));

        assertThat(apply(false, new Change.Removed(Key.of("/breakers/mail/windows/0x1"))))
                .containsOnlyKeys("shop/payments");
        assertThat(apply(true)).isEmpty();
    }

    @Test
    void sharedStateIsShownUnlessItIsOfAnotherVersion() {
        ManualOverride override = ManualOverride.forcedOpen("maintenance", Duration.ofMinutes(1));
        SharedState open = new SharedState(new CircuitState(State.OPEN, 7, 1), 1, override, 0);

        assertThat(apply(true, put(STATE, open.encode())))
                .containsEntry(
                        "shop/payments",
                        new BreakerSnapshot(
                                State.OPEN,
                                7,
                                Optional.of(override),
                                Optional.of(Instant.ofEpochSecond(60)),
                                List.of()));

        assertThat(apply(false, put(STATE, Bytes.utf8("quorate breaker 2")))).isEmpty();
        assertThat(apply(false, put("/breakers/shop~/payments/windows/0x1", ANA.encode())))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"calls=4", "failures=-1", "slow=10", "epoch=four", "calls=1000000000000000"})
    void windowWithAnImpossibleNumberIsIgnored(String lastLine) {
        Bytes value = Bytes.utf8(ANA.encode().utf8() + lastLine);

        assertThat(apply(true, put("/breakers/mail/windows/0x1", value))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"CLOSED, 4, true", "CLOSED, 7, false", "OPEN, 4, false"})
    void instanceIsOpenAloneOnlyInItsClosedEpoch(State state, long epoch, boolean isListed) {
        SortedMap<String, BreakerSnapshot> seen = apply(
                true,
                put(STATE, new SharedState(new CircuitState(state, epoch, 0), 0, null, 0).encode()),
                put("/breakers/shop~/payments/windows/0x1", ANA.encode()),
                put(
                        "/breakers/shop~/payments/windows/0x2",
                        new PublishedWindow(4, ANA.calls(), 1, "cy", true).encode()));

        assertThat(seen.values()).flatMap(BreakerSnapshot::openAlone).isEqualTo(isListed ? List.of("cy") : List.of());
    }

    @Test
    void expiredOverrideIsNotShown() {
        ManualOverride override = ManualOverride.forcedOpen("maintenance", Duration.ofMinutes(1));
        BreakerSnapshot seen = requireNonNull(apply(
                        true,
                        put(
                                STATE,
                                SharedState.INITIAL
                                        .overriddenBy(override, 5_000)
                                        .encode()))
                .get("shop/payments"));

        assertThat(seen.overrideAt(Instant.ofEpochSecond(64))).contains(override);
        assertThat(seen.overrideAt(Instant.ofEpochSecond(65))).isEmpty();
    }

    private SortedMap<String, BreakerSnapshot> apply(boolean initial, Change... changes) {
        return projection.apply(new WatchBatch(++revision, initial, false, List.of(changes)));
    }

    private Change put(String key, @Nullable Bytes value) {
        return new Change.Put(new Entry(Key.of(key), value, 1, revision + 1, new SessionId(1), Instant.EPOCH));
    }
}
