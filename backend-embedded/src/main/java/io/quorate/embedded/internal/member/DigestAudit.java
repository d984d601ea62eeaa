package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.transport.PeerMessage;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Detects members whose state has diverged. Each member reports a digest of its state at every log index that is a
 * multiple of {@value #INTERVAL}, and the leader compares the digests here.
 *
 * <p>Members that have applied the same records have the same digest, or one of them is wrong and must stop. The digest
 * of a quorum of voters is right, whether the leader is part of it or not; members that do not vote decide nothing. If
 * members differ and no quorum agrees within {@value #TIMEOUT_TICKS} ticks, because too few members run, the members
 * that differ from the leader stop, and keep their data. Confined to the member's thread.
 */
final class DigestAudit {

    static final int INTERVAL = 1_000;
    static final int TIMEOUT_TICKS = 20;

    /** How many indexes are tracked at a time. The oldest tally is dropped. */
    private static final int REMEMBERED = 16;

    /** The digests at one index. */
    private static final class Tally {
        final Map<Integer, Long> digests = new TreeMap<>();
        int ticks;
    }

    private final int self;
    private final Supplier<Set<Integer>> voters;
    private final BiConsumer<Integer, PeerMessage.Diverged> verdicts;
    private final Map<Long, Tally> tallies = new LinkedHashMap<>();

    /**
     * Creates an audit for one leadership, by the member {@code self}. {@code voters} returns the members that form
     * quorums, and {@code verdicts} gets each member that differs, perhaps the leader itself, with the digest that it
     * should have.
     */
    DigestAudit(int self, Supplier<Set<Integer>> voters, BiConsumer<Integer, PeerMessage.Diverged> verdicts) {
        this.self = self;
        this.voters = voters;
        this.verdicts = verdicts;
    }

    /** Notes what a member has at an index; it may be this one. */
    void report(int member, long index, long digest) {
        Tally tally = tallies.computeIfAbsent(index, unused -> new Tally());
        if (tallies.size() > REMEMBERED) {
            tallies.remove(tallies.keySet().iterator().next());
        }
        tally.digests.put(member, digest);
        for (long candidate : tally.digests.values()) {
            if (isOfQuorum(tally, candidate)) {
                reportDivergence(index, tally, candidate, true);
                return;
            }
        }
    }

    private boolean isOfQuorum(Tally tally, long digest) {
        Set<Integer> quorumsOf = voters.get();
        long count = quorumsOf.stream()
                .map(tally.digests::get)
                .filter(other -> other != null && other == digest)
                .count();
        return count > quorumsOf.size() / 2;
    }

    /** Reports each member that differs, once. */
    private void reportDivergence(long index, Tally tally, long expected, boolean certain) {
        for (Map.Entry<Integer, Long> entry : new TreeMap<>(tally.digests).entrySet()) {
            if (entry.getValue() != expected) {
                tally.digests.remove(entry.getKey());
                verdicts.accept(entry.getKey(), new PeerMessage.Diverged(index, expected, certain));
            }
        }
    }

    void tick() {
        for (Map.Entry<Long, Tally> entry : new TreeMap<>(tallies).entrySet()) {
            Tally tally = entry.getValue();
            Long own = tally.digests.get(self);
            if (own != null && ++tally.ticks == TIMEOUT_TICKS && !isOfQuorum(tally, own)) {
                reportDivergence(entry.getKey(), tally, own, false);
            }
        }
    }
}
