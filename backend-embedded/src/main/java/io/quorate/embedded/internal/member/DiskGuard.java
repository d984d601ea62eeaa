package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.transport.PeerMessage;
import io.quorate.embedded.internal.zab.Event;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.RoleName;
import io.quorate.embedded.internal.zab.StorageCompletion;
import io.quorate.internal.EscapingLogger;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;

/**
 * Protects the ensemble from a member whose disk is nearly full, full, stalls or is too slow.
 *
 * <p>A follower with little space reports that to its leader at each tick. If a quorum of the members that follow the
 * leader has room, writes continue, and the leader allows the others to <i>stand aside</i>, that is, to leave the
 * ensemble for a while. They keep serving their sessions, which may have no other member, until their reserve of disk
 * space is exhausted. Then they leave, and return when they have room or are needed. A leader with little space hands
 * over to a follower with room. If no quorum has room, all stay, and the leader announces that writes which need space
 * are refused. Reads and deletions continue, and {@link Retention} turns the deletions into free space.
 *
 * <p>Each announcement holds for a few ticks and is repeated, so that writes resume soon after an operator has freed
 * space. A member whose disk is full or stalls closes its connections, because it can acknowledge nothing. Its
 * followers notice at once and elect another leader.
 *
 * <p>A follower whose disk is slower than the writes of the ensemble also leaves when too many records wait for it. It
 * then gets no more records before its storage has settled, and receives the missing ones in one piece. If it stopped
 * reading instead, it would also miss the heartbeats. A leader proposes nothing while too many records wait for its own
 * disk.
 *
 * <p>Confined to the member's thread.
 */
final class DiskGuard {

    private static final Logger log = EscapingLogger.of(DiskGuard.class);

    /** Ticks until a notice expires. */
    private static final int NOTICE_TICKS = 5;

    /**
     * The records that the storage is to append and that are not durable yet. They take memory, which a slow disk would
     * let grow without a limit.
     */
    static final class Backlog {

        /** The estimated memory of a record besides its payload. */
        private static final long RECORD_BYTES = 64;

        /** One append. The role number rises with each change of role, after which a truncation may reuse indexes. */
        private record Appending(long roleNumber, long lastIndex, long bytes) {}

        private final ArrayDeque<Appending> appending = new ArrayDeque<>();
        private final long maxBytes;
        private long bytes;

        Backlog(long maxBytes) {
            this.maxBytes = maxBytes;
        }

        void add(long roleNumber, List<LogRecord> records) {
            long weight = 0;
            for (LogRecord record : records) {
                weight += RECORD_BYTES + record.payload().length;
            }
            bytes += weight;
            appending.add(
                    new Appending(roleNumber, records.get(records.size() - 1).index(), weight));
        }

        /** Removes the durable records. The store keeps its order, so those of earlier roles are durable, too. */
        void appended(StorageCompletion.Appended done) {
            while (!appending.isEmpty() && isCovered(appending.element(), done)) {
                bytes -= appending.remove().bytes();
            }
        }

        private static boolean isCovered(Appending waiting, StorageCompletion.Appended done) {
            return waiting.roleNumber() < done.roleNumber()
                    || (waiting.roleNumber() == done.roleNumber() && waiting.lastIndex() <= done.lastIndex());
        }

        long bytes() {
            return bytes;
        }

        boolean isFull() {
            return bytes > maxBytes;
        }
    }

    private final Member member;
    private final MemberStore store;
    final Backlog backlog;

    /** The followers that have reported low disk space, each with the ticks until its report expires. */
    private final Map<Integer, Integer> lowFollowers = new TreeMap<>();

    /** The ticks for which this member has led without room on its own disk. */
    private int lowTicks;

    /** The ticks for which a snapshot may still take space that it is about to free. */
    private int compactingTicks;

    /** The ticks until the last announcement that writes are refused expires. */
    private int refusalTicks;

    private boolean aside;

    /** Whether this follower has left because of its backlog, and has not caught up yet. */
    private boolean behind;

    DiskGuard(Member member, MemberStore store) {
        this.member = member;
        this.store = store;
        this.backlog = new Backlog(member.settings.heap().backlogBytes());
    }

    /** Returns whether the leader has recently announced that there is no room for writes. */
    boolean refusesWrites() {
        return refusalTicks > 0;
    }

    /** Returns whether this member leaves the ensemble to the others until its disk has room. */
    boolean standsAside() {
        return aside;
    }

    /** Returns the problems that need an operator. */
    Optional<String> alert() {
        StoreHealth health = store.health();
        if (aside && !member.isServing() && !health.full()) {
            return Optional.of("member " + member.id()
                    + " is suspended, since it has almost no disk space left, and returns by itself: "
                    + health.space().advice());
        }
        return behind
                ? Optional.of("member " + member.id()
                        + " has left the others until its disk has stored what waited for it: the disk is slower than"
                        + " the writes of all members; check the disk and its other users")
                : health.alert(member.id());
    }

    /** Handles the leader's notice that the ensemble has no room. */
    void ensembleIsFull() {
        refusalTicks = NOTICE_TICKS;
    }

    /** As a follower, reports to the leader whether the disk space is low, and how much state the heap can hold. */
    void reportRoom() {
        boolean low = store.health().spaceLow();
        member.sessionService().sendToLeader(new PeerMessage.Room(low, member.heap.own));
    }

    void followerReports(int id, PeerMessage.Room room) {
        if (room.diskLow()) {
            lowFollowers.put(id, NOTICE_TICKS);
        }
        member.heap.followerReports(id, room.stateBytes());
    }

    /**
     * Handles the leader's notice that the others form a quorum without this member. The member stands aside only if
     * its disk is full, or its reserve is <i>exhausted</i> (less than an eighth is left) and no snapshot is about to
     * free space. It returns when a quarter of the reserve is free (<i>replenished</i>).
     */
    void standAside() {
        StoreHealth health = store.health();
        if (health.full() || (health.space().isExhausted() && compactingTicks == 0)) {
            aside = true;
            log.warn(
                    "member {} is suspended, since others have more disk space: {}",
                    member.id(),
                    store.health().space().advice());
            member.reviewStandingAside();
        }
    }

    void tick() {
        refusalTicks = Math.max(0, refusalTicks - 1);
        compactingTicks = member.snapshots.isUnderWay() ? 2 * NOTICE_TICKS : Math.max(0, compactingTicks - 1);
        lowFollowers.replaceAll((id, ticks) -> ticks - 1);
        lowFollowers.values().removeIf(ticks -> ticks <= 0);
        StoreHealth health = store.health();
        if (aside && !health.full() && health.space().isReplenished()) {
            aside = false;
            member.reviewStandingAside();
        }
        if (member.takesWrites()) {
            lead(health.spaceLow());
        } else if (member.isServing() && health.spaceLow()) {
            reportRoom();
        }
        if (health.isBlocked()) {
            stepBack(health.full() ? "its disk is full" : "its disk stalls");
        }
    }

    private void stepBack(String reason) {
        if (member.isServing()) {
            member.leave(reason);
        } else if (member.lifecycle() == Lifecycle.RUNNING && member.role() == RoleName.LEADING && member.size() > 1) {
            // Its followers would never get the records that they lack.
            log.warn("member {} was elected, but does not lead: {}", member.id(), reason);
            member.add(new Event.HandOver());
        }
    }

    /** Leaves the leader if more records wait for the disk than memory allows. */
    void limitBacklog() {
        if (behind) {
            // The member has left because of its backlog. It has caught up when that is empty and it serves again.
            behind = backlog.bytes() > 0 || !member.isServing();
        } else if (backlog.isFull() && member.isServing() && member.role() == RoleName.FOLLOWING) {
            behind = true;
            member.leave("too much waits for its disk: " + backlog.bytes() + " bytes");
        }
    }

    private void lead(boolean low) {
        lowTicks = low ? lowTicks + 1 : 0;
        Set<Integer> withoutRoom = new TreeSet<>(lowFollowers.keySet());
        if (low) {
            withoutRoom.add(member.id());
        }
        if (withoutRoom.isEmpty()) {
            return;
        }
        boolean othersSuffice = member.peer().isFollowedWithout(withoutRoom);
        if (low || !othersSuffice) {
            ensembleIsFull();
            member.sessionService().sendToAll(new PeerMessage.StorageFull());
        }
        if (othersSuffice) {
            lowFollowers.keySet().forEach(id -> member.sessionService().sendTo(id, new PeerMessage.StandAside()));
            // Wait until every follower with little space has reported, so that none of them takes over.
            if (lowTicks > NOTICE_TICKS) {
                member.add(new Event.HandOver(withoutRoom));
            }
        }
    }
}
