package io.quorate.discovery;

import io.quorate.recipe.StripedRandom;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Picks the service instance for a call, among those that a balancer may use at the moment. It compares the load of two
 * instances drawn by weight ("power of two choices"), or hashes a key. {@link Peers} builds a new selection whenever
 * the usable instances change. Immutable.
 */
final class Selection {

    static final Selection NONE = new Selection(List.of());

    /** How many more calls in flight a preferred instance takes than one in another zone. */
    private static final int ZONE_PREFERENCE = 16;

    private final Peer[] peers;
    private final @Nullable Selection otherZones;

    /** For each instance the sum of the weights up to and including its own. */
    private final int[] sums;

    Selection(List<Peer> peers) {
        this(peers, List.of());
    }

    /** Creates a selection that uses the instances of other zones only while the preferred ones are much busier. */
    Selection(List<Peer> peers, List<Peer> otherZones) {
        this.otherZones = otherZones.isEmpty() ? null : new Selection(otherZones);
        this.peers = peers.toArray(Peer[]::new);
        this.sums = new int[this.peers.length];
        int sum = 0;
        for (int i = 0; i < sums.length; i++) {
            sum = Math.addExact(sum, peers.get(i).instance().weight());
            sums[i] = sum;
        }
    }

    boolean isEmpty() {
        return peers.length == 0;
    }

    /** Returns the instance for the next call. Calls that hang eject no instance, so only the load shows them. */
    Peer choose(long random) {
        int near = lessBusyOfTwo(random);
        long excess = (long) peers[near].calls() - ZONE_PREFERENCE;
        if (otherZones == null || excess < 0) {
            return peers[near];
        }
        int far = otherZones.lessBusyOfTwo(StripedRandom.mixed(random));
        Peer other = otherZones.peers[far];
        return (long) other.calls() * weight(near) <= excess * otherZones.weight(far) ? other : peers[near];
    }

    /**
     * Returns the index of the first of two instances that are drawn by their weights, unless the second one has no
     * more to do for its weight even with this call.
     *
     * @param random a random number, each half of which draws one instance
     */
    private int lessBusyOfTwo(long random) {
        int first = drawn((int) random);
        int second = drawn((int) (random >>> Integer.SIZE));
        if (second == first) {
            second = first + 1 < peers.length ? first + 1 : 0;
        }
        long loadOfFirst = (long) peers[first].calls() * weight(second);
        long loadOfSecond = (peers[second].calls() + 1L) * weight(first);
        return loadOfSecond <= loadOfFirst ? second : first;
    }

    private int drawn(int random) {
        int weight = (int) ((Integer.toUnsignedLong(random) * sums[sums.length - 1]) >>> Integer.SIZE);
        int found = Arrays.binarySearch(sums, weight);
        return found < 0 ? -found - 1 : found + 1;
    }

    private int weight(int index) {
        return index == 0 ? sums[0] : sums[index] - sums[index - 1];
    }

    /**
     * Returns the instance of a key, by weighted rendezvous hashing: each instance has a score for the key, and the
     * highest one wins. So a key moves only if its instance leaves, or a new one has a higher score.
     */
    Peer chooseFor(String key) {
        long hash = hashOf(key);
        int best = 0;
        double bestScore = Double.NEGATIVE_INFINITY;
        for (int i = 0; i < peers.length; i++) {
            long mixed = StripedRandom.mixed(hash ^ peers[i].hash());
            // Between 0 and 1, both exclusive.
            double uniform = ((mixed >>> 12) + 0.5) * 0x1p-52;
            double score = Math.log(uniform) / weight(i);
            if (score > bestScore) {
                best = i;
                bestScore = score;
            }
        }
        return peers[best];
    }

    /** Returns the FNV-1a hash of a text, the same in every process. */
    static long hashOf(String text) {
        long hash = 0xcbf2_9ce4_8422_2325L;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x100_0000_01b3L;
        }
        return hash;
    }
}
