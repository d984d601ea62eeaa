package io.quorate.embedded.internal.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.internal.transport.PeerMessage;
import io.quorate.embedded.internal.transport.Transport;
import io.quorate.embedded.internal.tree.txn.Request;
import io.quorate.embedded.internal.tree.txn.Txn;
import io.quorate.embedded.internal.zab.MemberChange;
import io.quorate.support.Full;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The heap and the time that another member can take, and the way back from each limit. */
@Full
final class PeerLimitsTest {

    private static final int VALUE_BYTES = 256 << 10;
    private static final int ENTRIES = 24;
    private static final long SMALL_HEAP = 16 << 20;

    private final SteppedEnsemble ensemble = new SteppedEnsemble(3).start();

    private void letTheFirstNeedASnapshot() {
        ensemble.stop(1);
        ensemble.writeAll(2, ENTRIES, VALUE_BYTES);
        ensemble.writeAll(2, ENTRIES, VALUE_BYTES);
    }

    private static List<Transport.Arrival> arrivals(Transport peer) {
        List<Transport.Arrival> all = new ArrayList<>();
        for (Transport.Arrival next = peer.poll(); next != null; next = peer.poll()) {
            all.add(next);
        }
        return all;
    }

    private static long connectionTo(int member, Transport peer) {
        return arrivals(peer).stream()
                .filter(Transport.Arrival.Connected.class::isInstance)
                .map(Transport.Arrival.Connected.class::cast)
                .filter(connected -> connected.member() == member)
                .findFirst()
                .orElseThrow()
                .connection();
    }

    /** If the receiver is needed for the quorum, its leader must wait, too. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void snapshotMayTakeLongerThanTheTimeoutWhileItProgresses(boolean isNeeded) {
        letTheFirstNeedASnapshot();
        // A leader with this heap reads one chunk at a time.
        ensemble.node(3).heapBytes = 64 << 20;
        ensemble.stop(2);
        ensemble.restart(3);
        if (!isNeeded) {
            ensemble.start(2);
            ensemble.until(ensemble.member(3)::takesWrites);
        }
        ensemble.start(1);

        int ticks = 0;
        for (; !ensemble.member(1).isServing(); ticks++) {
            assertThat(ticks).isLessThan(500);
            ensemble.node(3).iterationsPerTick = ticks % 4 == 0 ? 1 : 0;
            ensemble.tick();
        }

        assertThat(ticks).isGreaterThan(ensemble.member(1).settings.zab().syncTicks());
        assertThat(ensemble.member(1).state().digest())
                .isEqualTo(ensemble.member(3).state().digest());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void memberWithTooSmallAHeapWaitsAndJoinsLater(boolean getsMoreHeap) {
        letTheFirstNeedASnapshot();
        ensemble.node(1).heapBytes = SMALL_HEAP;
        ensemble.start(1);
        ensemble.ticks(3 * SnapshotReceiver.PAUSE_TICKS);
        assertThat(ensemble.member(1).isServing()).isFalse();
        assertThat(ensemble.member(1).alerts().all()).singleElement().asString().contains("larger heap");

        if (getsMoreHeap) {
            ensemble.node(1).heapBytes = 1L << 30;
            ensemble.restart(1);
        } else {
            ensemble.deleteAll(2, ENTRIES);
        }

        ensemble.until(() -> ensemble.member(1).isServing()
                && ensemble.member(1).alerts().all().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stateAboveTheLimitOfARestartedMemberHasAWayBack(boolean getsMoreHeap) {
        ensemble.writeAll(2, ENTRIES, VALUE_BYTES);
        ensemble.node(1).heapBytes = SMALL_HEAP;
        ensemble.restart(1);
        Member leader = ensemble.member(3);
        ensemble.until(() -> leader.stateLimit() < leader.state().totalBytes());

        if (getsMoreHeap) {
            ensemble.node(1).heapBytes = 1L << 30;
            ensemble.restart(1);
            ensemble.until(ensemble.member(1)::isServing);
        } else {
            ensemble.deleteAll(1, ENTRIES);
        }

        ensemble.write(1, ENTRIES, VALUE_BYTES);
    }

    @Test
    void followerLeavesIfTooMuchArrivesDuringAnInstallation() {
        ensemble.stop(1);
        ensemble.writeAll(2, 5, VALUE_BYTES);
        ensemble.node(1).heapBytes = SMALL_HEAP;
        ensemble.node(3).iterationsPerTick = 0;
        ensemble.start(1);
        Member first = ensemble.member(1);
        ensemble.until(() -> first.epoch() != 0);
        ensemble.node(1).iterationsPerTick = 0;
        ensemble.node(3).iterationsPerTick = Integer.MAX_VALUE;

        for (int i = 0; i < 20; i++) {
            ensemble.write(2, 0, VALUE_BYTES);
        }

        assertThat(first.logEnd())
                .as("the log begins after the received snapshot")
                .isGreaterThan(first.applied());
        assertThat(first.leader()).isZero();
        ensemble.node(1).iterationsPerTick = Integer.MAX_VALUE;
        ensemble.until(first::isServing);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void snapshotThatNoMemberAskedForEndsItsConnection(int target) {
        ensemble.stop(1);
        Transport peer = ensemble.impersonate(1);
        long connection = connectionTo(target, peer);

        peer.send(connection, new PeerMessage.SnapshotChunk(new byte[100]));
        ensemble.tick();

        assertThat(arrivals(peer)).contains(new Transport.Arrival.Disconnected(target, connection));
        ensemble.write(2, 0, 1);
    }

    @Test
    void leaderDropsTheRequestsOfAMemberThatFloodsIt() {
        ensemble.stop(1);
        ensemble.node(3).heapBytes = SMALL_HEAP;
        ensemble.restart(3);
        Member leader = ensemble.member(3);
        ensemble.until(leader::takesWrites);
        Transport peer = ensemble.impersonate(1);
        long connection = connectionTo(3, peer);
        PeerMessage request = new PeerMessage.ChangeMembers(1, new MemberChange(MemberChange.Kind.REMOVE, 9, "", ""));

        for (int i = 1; i <= 2 * leader.settings.heap().waitingRequests(); i++) {
            peer.send(connection, request);
            if (i % 4_000 == 0) {
                leader.runOnce();
            }
        }
        leader.tick();

        assertThat(arrivals(peer)).contains(new Transport.Arrival.Disconnected(3, connection));
        ensemble.write(2, 0, 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leaderIgnoresTheWritesOfABannedMember(boolean isBanned) {
        Member leader = ensemble.member(3);
        ensemble.stop(1);
        if (isBanned) {
            leader.requireServing().changeMembers(new MemberChange(MemberChange.Kind.BAN, 1, "", ""), reason -> {});
            ensemble.until(() -> leader.members().banned().contains(1));
        }
        Transport peer = ensemble.impersonate(1);
        long before = leader.applied();
        byte[] password = new byte[Txn.OpenSession.PASSWORD_BYTES];
        password[0] = 77;

        peer.send(connectionTo(3, peer), new PeerMessage.Control(1, new Request.OpenSession(password, 10_000, "x")));
        ensemble.tick();
        ensemble.write(2, 0, 1);

        assertThat(leader.applied() - before).isEqualTo(isBanned ? 1 : 2);
    }
}
