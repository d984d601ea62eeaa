package io.quorate.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.discovery.ServiceSnapshot.Instance;
import io.quorate.recipe.StripedRandom;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SelectionTest {

    private static final int CALLS = 100_000;

    private static List<Peer> peers(int... weights) {
        return IntStream.range(0, weights.length)
                .mapToObj(i -> new Peer(
                        new Instance(new Endpoint("pay", i + 1), Optional.empty(), weights[i], false, i + 1, Map.of())))
                .toList();
    }

    /** A round robin that counts in an {@code int} ends with a negative index. Here each random number is valid. */
    @Test
    void pickSurvivesCounterOverflow() {
        long[] extremes = {0, 1, -1, Integer.MAX_VALUE, Integer.MIN_VALUE, Long.MAX_VALUE, Long.MIN_VALUE, 1L << 32};
        for (int size = 1; size < 5; size++) {
            Selection selection =
                    new Selection(peers(new int[] {1, 1_000, 1, 100}).subList(0, size));
            for (long random : extremes) {
                assertThat(selection.choose(random)).isNotNull();
            }
        }
    }

    @Test
    void idleInstancesGetCallsByTheirWeights() {
        Selection selection = new Selection(peers(1, 2, 3, 4));
        StripedRandom random = new StripedRandom(7);
        Map<Peer, Integer> chosen = new HashMap<>();
        for (int i = 0; i < CALLS; i++) {
            chosen.merge(selection.choose(random.next()), 1, Integer::sum);
        }

        chosen.forEach((peer, count) -> assertThat(count)
                .isBetween(peer.instance().weight() * 9_700, peer.instance().weight() * 10_300));
    }

    @Test
    void callsInFlightFollowTheWeights() {
        Selection selection = new Selection(peers(1, 2, 3, 4));
        StripedRandom random = new StripedRandom(7);
        Map<Peer, Integer> chosen = new HashMap<>();
        for (int i = 0; i < CALLS; i++) {
            Peer peer = selection.choose(random.next());
            peer.beginCall();
            chosen.merge(peer, 1, Integer::sum);
        }

        chosen.forEach((peer, count) -> assertThat(count)
                .isBetween(peer.instance().weight() * 9_900, peer.instance().weight() * 10_100));
    }

    /** A canary must not get half of the calls, only because the others have one to do. */
    @Test
    void lightInstanceGetsFewCallsThoughFewAreInFlight() {
        List<Peer> peers = peers(100, 10);
        Selection selection = new Selection(peers);
        StripedRandom random = new StripedRandom(7);
        Deque<Peer> inFlight = new ArrayDeque<>();
        int light = 0;
        for (int i = 0; i < CALLS; i++) {
            Peer peer = selection.choose(random.next());
            peer.beginCall();
            inFlight.add(peer);
            light += peer == peers.get(1) ? 1 : 0;
            if (inFlight.size() == 2) {
                inFlight.remove().endCall();
            }
        }
        assertThat(light).isBetween(CALLS / 20, CALLS / 8);
    }

    @Test
    void busyInstanceYieldsToAllOthersAlike() {
        List<Peer> peers = peers(1, 1, 1, 1, 1, 1, 1, 1, 1, 1);
        peers.get(5).beginCall();
        Selection selection = new Selection(peers);
        StripedRandom random = new StripedRandom(7);
        Map<Peer, Integer> chosen = new HashMap<>();

        for (int i = 0; i < CALLS; i++) {
            chosen.merge(selection.choose(random.next()), 1, Integer::sum);
        }

        assertThat(chosen).doesNotContainKey(peers.get(5));
        assertThat(chosen.values()).allMatch(count -> count > 10_500 && count < 12_500);
    }

    /** Callers of two releases run side by side during a deployment, and must agree. */
    @Test
    void keysKeepTheirInstancesFromReleaseToRelease() {
        Selection selection = new Selection(peers(1, 1, 1, 1));

        assertThat(IntStream.range(0, 12)
                        .map(i ->
                                selection.chooseFor("customer-" + i).endpoint().port()))
                .containsExactly(1, 2, 4, 2, 4, 4, 2, 2, 3, 3, 1, 2);
    }

    @Test
    void keysFollowTheWeights() {
        Selection selection = new Selection(peers(1, 2, 3, 4));
        Map<Peer, Integer> chosen = new HashMap<>();
        for (int i = 0; i < CALLS; i++) {
            chosen.merge(selection.chooseFor("customer-" + i), 1, Integer::sum);
        }

        chosen.forEach((peer, count) -> assertThat(count)
                .isBetween(peer.instance().weight() * 9_700, peer.instance().weight() * 10_300));
    }
}
