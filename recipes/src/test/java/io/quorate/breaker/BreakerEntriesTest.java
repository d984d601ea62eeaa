package io.quorate.breaker;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.SessionId;
import io.quorate.breaker.CircuitBreaker.CallCounts;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.spi.WatchBatch;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The conclusions that an instance draws from the entries of a breaker. */
final class BreakerEntriesTest {

    private static final Key ROOT = BreakerEntries.rootOf("payments");
    private static final Key STATE = BreakerEntries.stateKey(ROOT);
    private static final SharedState OPEN = SharedState.INITIAL.to(State.OPEN);
    private static final ManualOverride OVERRIDE = ManualOverride.forcedOpen("repair", Duration.ofMinutes(1));
    private static final RecentCalls BAD = new RecentCalls(new CallCounts(20, 20, 0), 20);
    private static final RecentCalls GOOD = new RecentCalls(new CallCounts(20, 0, 0), 0);
    private static final long SECOND = 1_000_000_000;

    private final BreakerEntries entries = new BreakerEntries(ROOT);
    private final Map<Key, Long> createRevisions = new HashMap<>();
    private long revision;

    @Test
    void instanceThatRestartsOnOtherHostsHasOneVote() {
        for (int session = 1; session <= 3; session++) {
            publish(session, "shop@pod-" + session + ":1", BAD, 1);
        }
        assertThat(activeCalls()).containsExactly(BAD);

        publish(4, "mail@pod-3:1", BAD, 1);

        assertThat(activeCalls()).containsExactly(BAD, BAD);
    }

    /** In a large cluster with rare calls, several instances become active in each second. */
    @Test
    void newWindowSuspendsOneVoteUntilItsNextWrite() {
        for (int session : new int[] {1, 2, 3, 1, 2, 3}) {
            publish(session, "shop", BAD, 1);
        }

        publish(4, "shop", GOOD, 1);

        assertThat(activeCalls()).containsExactlyInAnyOrder(BAD, BAD, GOOD);
        for (int session = 1; session <= 3; session++) {
            assertThat(entries.seemsReplaced(windowKey(session))).isTrue();
            publish(session, "shop", BAD, 1);
            assertThat(entries.seemsReplaced(windowKey(session))).isFalse();
        }
        assertThat(activeCalls()).hasSize(4);
    }

    @ParameterizedTest
    @CsvSource({"1, 2", "2, 1"})
    void newWindowReplacesTheVoteWithTheOldestWrite(int killed, int living) {
        RecentCalls other = new RecentCalls(new CallCounts(30, 30, 0), 30);
        publish(living, "shop", BAD, 1);
        publish(killed, "shop", BAD, 1);
        publish(living, "shop", other, 1);
        publish(3, "shop", GOOD, 1);

        assertThat(entries.callsOfActiveInstances(0, calls -> calls.streak() > 0))
                .containsExactlyInAnyOrder(other, GOOD);
    }

    @Test
    void healthyWindowCountsBesideANewOneWithoutAWrite() {
        publish(1, "shop", GOOD, 1);
        publish(2, "shop", new RecentCalls(new CallCounts(20, 0, 1), 0), 1);
        publish(3, "shop", BAD, 1);

        assertThat(activeCalls()).hasSize(3);
        assertThat(entries.seemsReplaced(windowKey(1))).isFalse();
        assertThat(entries.seemsReplaced(windowKey(2)))
                .as("a vote under other options")
                .isTrue();
        assertThat(entries.seemsReplaced(windowKey(3))).isFalse();
    }

    @Test
    void onlyActiveInstancesOfTheEpochVote() {
        publish(1, "a", BAD, 1);
        publish(2, "b", BAD, CallPace.INACTIVE);
        publish(3, "c", BAD, 1);
        apply(false, 0, put(windowKey(3), Bytes.utf8("quorate breaker window 2"), 3));

        assertThat(activeCalls()).containsExactly(BAD);
        assertThat(entries.callsOfActiveInstances(3, BAD::equals)).containsExactly(RecentCalls.NONE);
    }

    @Test
    void newWatchDropsTheEntriesThatHaveGone() {
        publish(1, "a", BAD, 1);
        apply(false, 0, state(OPEN), permit(1));

        apply(true, 0, put(ROOT, null, 1));

        assertThat(entries.isEmpty()).isTrue();
        assertThat(entries.sharedState()).isEqualTo(SharedState.INITIAL);
        assertThat(entries.permit(0)).isNull();
    }

    @Test
    void writeRequiresTheStateAsLastSeen() {
        assertThat(entries.write(OPEN)).isEqualTo(new Op.Create(STATE, OPEN.encode(), Op.Lifetime.PERSISTENT));
        apply(true, 0, state(OPEN));
        apply(false, 0, state(OPEN.to(State.HALF_OPEN)));
        publish(1, "a", BAD, 1);

        assertThat(entries.write(OPEN)).isEqualTo(new Op.Update(STATE, OPEN.encode(), 2));
    }

    @Test
    void knownStateAndOverrideKeepTheirTimesInANewWatch() {
        SharedState overridden = OPEN.overriddenBy(OVERRIDE, 1_000);
        apply(false, SECOND, state(OPEN));
        apply(false, 2 * SECOND, state(overridden));

        apply(true, 30 * SECOND, state(overridden));
        entries.backdateOverride(30 * SECOND, 50_000);

        assertThat(entries.stateSeenNanos()).isEqualTo(SECOND);
        assertThat(entries.overrideEndsNanos()).isEqualTo(62 * SECOND);
        assertThat(entries.changedNanos()).isEqualTo(30 * SECOND);
    }

    @Test
    void equalStateInANewEntryStartsItsTimesAgain() {
        SharedState overridden = OPEN.overriddenBy(OVERRIDE, 1_000);
        apply(false, SECOND, state(overridden));
        createRevisions.remove(STATE);

        apply(false, 30 * SECOND, state(overridden));

        assertThat(entries.stateSeenNanos()).isEqualTo(30 * SECOND);
        assertThat(entries.overrideEndsNanos()).isEqualTo(90 * SECOND);
    }

    @Test
    void stateIsAbandonedOnlyWithoutAnySignOfUse() {
        apply(true, 0, state(OPEN));
        assertThat(entries.isAbandoned()).isTrue();
        apply(false, 0, state(OPEN));
        assertThat(entries.isAbandoned()).as("newer than the watch").isFalse();
        apply(true, 0, state(OPEN), permit(1));
        assertThat(entries.isAbandoned()).as("with a permit").isFalse();
        apply(true, 0, state(OPEN.overriddenBy(OVERRIDE, 0)));
        assertThat(entries.isAbandoned()).as("with an override").isFalse();
        apply(true, 0, state(OPEN.to(State.CLOSED)));
        assertThat(entries.isAbandoned()).as("closed").isFalse();
        apply(false, 0, state(OPEN.to(State.HALF_OPEN)));
        assertThat(entries.isAbandoned()).as("half-open").isTrue();
        publish(1, "a", BAD, 1);
        assertThat(entries.isAbandoned()).as("with a window").isFalse();
    }

    @Test
    void onlyOtherInstancesWithoutAPermitCompeteForOne() {
        for (int session = 1; session <= 4; session++) {
            publish(session, "shop", BAD, 1 << session);
        }
        apply(false, 0, permit(2));

        assertThat(entries.shortestPauseWithoutPermit(windowKey(1))).isEqualTo(8);
    }

    private List<RecentCalls> activeCalls() {
        return entries.callsOfActiveInstances(0, BAD::equals);
    }

    private void publish(int session, String owner, RecentCalls calls, int pause) {
        apply(false, 0, put(windowKey(session), new PublishedWindow(0, calls, pause, owner, false).encode(), session));
    }

    private Key windowKey(int session) {
        return entries.windowKey(new SessionId(session).toString());
    }

    private WatchBatch.Change state(SharedState state) {
        return put(STATE, state.encode(), 1);
    }

    private WatchBatch.Change permit(int session) {
        return put(entries.permitKey(0), null, session);
    }

    private WatchBatch.Change put(Key key, @Nullable Bytes value, int session) {
        long created = createRevisions.computeIfAbsent(key, absent -> revision + 1);
        return new WatchBatch.Change.Put(
                new Entry(key, value, created, revision + 1, new SessionId(session), Instant.EPOCH));
    }

    private void apply(boolean initial, long now, WatchBatch.Change... changes) {
        entries.apply(new WatchBatch(++revision, initial, false, List.of(changes)), now);
    }
}
