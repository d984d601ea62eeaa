package io.quorate.shard;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the next {@link Plan}, the assignment of shards to members, from the present members and the previous plan.
 * The same arguments always give the same plan. A plan has one slot for each member, which lists its shards. The slot
 * of an absent member is <i>reserved</i> for its return: its shards stay in it, and take no part in the balancing. A
 * member is identified by the revision at which it joined. Weight 0 means that it takes no shards, for example because
 * it is leaving.
 *
 * <p>Members get shards in proportion to their weights, and the fewest possible shards move. Shards without an owner
 * are assigned at once, and so are those that their member declines because they fail there. The number of other moves
 * is limited. If the shards do not divide evenly, the remainder goes to the members that have the fewest shards of
 * other services.
 */
final class Balance {

    /** A shard that this many members decline moves only to a member that declines nothing. */
    private static final int MAX_DECLINES = 3;

    private final int shards;
    private final List<Share> shares = new ArrayList<>();
    private final Deque<Integer> unassigned = new ArrayDeque<>();

    /** The shards that one member has, and how many it should have. */
    private static final class Share {

        private final Plan.Slot slot;
        private final boolean isPresent;
        private final int weight;
        private final Set<Integer> declined;
        private final int loadElsewhere;
        private final TreeSet<Integer> owned;

        /**
         * Its shards that several members decline, or that it declines itself and must keep. They may fail everywhere.
         * They are not in {@code owned} and do not count towards the target, so that their moves cause no other moves.
         */
        private final List<Integer> uncounted = new ArrayList<>();

        /** Whether it declines a shard that no other member declines. Further shards would probably fail too. */
        private boolean isSuspect;

        /** Its share, rounded down. */
        private int floor;

        private int target;

        /** Creates the share of a present member, or a reserved one. */
        private Share(Plan.Slot slot, @Nullable ShardMember member, int loadElsewhere) {
            this.slot = slot;
            this.isPresent = member != null;
            this.weight = member == null ? 0 : member.weight();
            this.declined = member == null ? Set.of() : member.declined();
            this.loadElsewhere = loadElsewhere;
            this.owned = new TreeSet<>(slot.owned());
            this.target = owned.size();
        }

        private int missing() {
            return target - owned.size();
        }

        /** Returns its shards per weight if it took one more. */
        private double load() {
            return (owned.size() + uncounted.size() + 1.0) / weight;
        }

        /** Takes one shard from another member. Returns false if it declines them all. */
        private boolean takeFrom(Share other) {
            Optional<Integer> shard = other.owned.descendingSet().stream()
                    .filter(each -> !declined.contains(each))
                    .findFirst();
            shard.ifPresent(other.owned::remove);
            shard.ifPresent(owned::add);
            return shard.isPresent();
        }

        private Plan.Slot toSlot() {
            List<Integer> all =
                    Stream.concat(owned.stream(), uncounted.stream()).sorted().toList();
            return new Plan.Slot(slot.name(), slot.member(), slot.returnGrace(), all, slot.restarts());
        }
    }

    private Balance(int shards) {
        this.shards = shards;
    }

    /**
     * Returns the next plan.
     *
     * @param present the present members, in the order in which they joined
     * @param expired the absent members whose shards are no longer reserved
     * @param maxMoves how many shards may move from one present member to another
     * @param loadElsewhere returns how many shards of other services a member has
     */
    static Plan next(
            Plan before,
            List<ShardMember> present,
            Set<Long> expired,
            int maxMoves,
            ToIntFunction<ShardMember> loadElsewhere) {
        Balance balance = new Balance(before.shards());
        balance.assign(before, present, expired, loadElsewhere);
        balance.move(maxMoves);
        return balance.toPlan();
    }

    /**
     * Returns a plan in which one shard of the remainder has moved to a member with fewer shards of other services, or
     * the same plan if there is no such member.
     *
     * @param balanced a plan that {@link #next} does not change
     */
    static Plan spread(Plan balanced, List<ShardMember> present, ToIntFunction<ShardMember> loadElsewhere) {
        Balance balance = new Balance(balanced.shards());
        balance.assign(balanced, present, Set.of(), loadElsewhere);
        balance.spreadOne();
        return balance.toPlan();
    }

    private Plan toPlan() {
        return new Plan(shards, shares.stream().map(Share::toSlot).toList());
    }

    /** Gives each member the shards that it or its predecessor had, and then those that need an owner. */
    private void assign(
            Plan before, List<ShardMember> present, Set<Long> expired, ToIntFunction<ShardMember> loadElsewhere) {
        Map<Long, ShardMember> members = new HashMap<>();
        present.forEach(member -> members.put(member.joined(), member));
        BitSet assigned = new BitSet();
        for (Plan.Slot slot : Succession.slots(before, present, expired)) {
            ShardMember member = members.get(slot.member());
            shares.add(new Share(slot, member, member == null ? 0 : loadElsewhere.applyAsInt(member)));
            slot.owned().forEach(assigned::set);
        }
        for (int shard = assigned.nextClearBit(0); shard < shards; shard = assigned.nextClearBit(shard + 1)) {
            unassigned.add(shard);
        }
        handOnDeclined();
        setTargets();
        assignUnassigned();
    }

    private Stream<Share> takers() {
        return shares.stream().filter(share -> share.weight > 0);
    }

    private void handOnDeclined() {
        Map<Integer, Integer> declines = new TreeMap<>();
        takers().flatMap(share -> share.declined.stream())
                .filter(shard -> shard < shards)
                .forEach(shard -> declines.merge(shard, 1, Integer::sum));
        takers().forEach(share ->
                share.isSuspect = share.declined.stream().anyMatch(shard -> declines.getOrDefault(shard, 0) == 1));
        declines.forEach(this::handOn);
    }

    /** Finds a member for a declined shard. If there is no better one, it stays and is tried again where it is. */
    private void handOn(int shard, int declines) {
        Share from = shares.stream()
                .filter(share -> share.owned.contains(shard))
                .findFirst()
                .orElse(null);
        if (from != null && !from.isPresent) {
            return;
        }
        Share best = takers().min(Comparator.comparing((Share share) -> share.declined.contains(shard))
                        .thenComparing(share -> !share.declined.isEmpty())
                        .thenComparingDouble(Share::load))
                .orElseThrow();
        // A move is promising if the best member declines nothing, or at least not this shard. A shard that many
        // decline needs the former.
        boolean isPromising = best.declined.isEmpty() || (!best.declined.contains(shard) && declines < MAX_DECLINES);
        // The shard moves if it has no member, if its member takes no shards, or if that one declines it and a move is
        // promising.
        Share to = from == null || from.weight == 0 || (from.declined.contains(shard) && isPromising) ? best : from;
        (from == null ? unassigned : from.owned).remove(shard);
        (declines > 1 || to.declined.contains(shard) ? to.uncounted : to.owned).add(shard);
    }

    /** Sets how many shards each member should have. If no member takes shards, all keep what they have. */
    private void setTargets() {
        if (takers().findAny().isEmpty()) {
            return;
        }
        List<Share> sharing =
                new ArrayList<>(shares.stream().filter(share -> share.isPresent).toList());
        boolean hasHealthy = takers().anyMatch(share -> !share.isSuspect);
        // A suspect member gets no further shards while a healthy one exists. Fix its target at the shards that it has,
        // and divide the rest again among the others.
        List<Share> capped;
        do {
            divideAmong(sharing);
            capped = sharing.stream()
                    .filter(share -> hasHealthy && share.isSuspect && share.missing() > 0)
                    .toList();
            capped.forEach(share -> share.target = share.owned.size());
        } while (sharing.removeAll(capped));
    }

    /**
     * Sets the targets by the largest remainder method. A tie goes to a member that has the extra shard already, which
     * saves a move, and then to the one with fewer shards of other services.
     */
    private void divideAmong(List<Share> sharing) {
        long weights = sharing.stream().mapToLong(share -> share.weight).sum();
        long toShare = unassigned.size()
                + sharing.stream().mapToLong(share -> share.owned.size()).sum();
        long rest = toShare;
        for (Share share : sharing) {
            share.floor = (int) (toShare * share.weight / weights);
            share.target = share.floor;
            rest -= share.floor;
        }
        sharing.stream()
                .sorted(Comparator.comparingLong((Share share) -> toShare * share.weight % weights)
                        .thenComparing(share -> share.owned.size() > share.floor)
                        .thenComparingInt(share -> -share.loadElsewhere)
                        .thenComparingInt(share -> share.owned.size())
                        .reversed())
                .limit(rest)
                .forEach(share -> share.target++);
    }

    private void assignUnassigned() {
        for (Share share : shares) {
            while (share.missing() > 0 && !unassigned.isEmpty()) {
                share.owned.add(unassigned.remove());
            }
        }
    }

    private void move(int maxMoves) {
        int moves = maxMoves;
        for (Share to : shares) {
            for (Share from : shares) {
                while (moves > 0 && to.missing() > 0 && from.missing() < 0 && to.takeFrom(from)) {
                    moves--;
                }
            }
        }
    }

    private void spreadOne() {
        List<Share> byLoad = takers().filter(share -> !share.isSuspect)
                .sorted(Comparator.comparingInt(share -> share.loadElsewhere))
                .toList();
        for (Share to : byLoad) {
            for (int i = byLoad.size() - 1; byLoad.get(i).loadElsewhere > to.loadElsewhere; i--) {
                Share from = byLoad.get(i);
                if (from.weight == to.weight && from.owned.size() > to.owned.size() && to.takeFrom(from)) {
                    return;
                }
            }
        }
    }
}
