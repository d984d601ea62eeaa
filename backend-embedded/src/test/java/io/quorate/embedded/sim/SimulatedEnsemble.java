package io.quorate.embedded.sim;

import io.quorate.embedded.internal.zab.Event;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.Message;
import io.quorate.embedded.internal.zab.Phase;
import io.quorate.embedded.internal.zab.RecordType;
import io.quorate.embedded.internal.zab.RoleName;
import io.quorate.embedded.internal.zab.ZabConfig;
import io.quorate.embedded.internal.zab.ZabPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;

/** An ensemble of protocol cores on simulated disks and connections. */
final class SimulatedEnsemble extends ObservedEnsemble<SimNode> {

    /** Creates the protocol core of a starting member. */
    interface PeerFactory {
        ZabPeer create(ZabConfig config, long applied);
    }

    private final SimNetwork network;
    private final SimClients clients;
    private final PeerFactory factory;
    private final Sightings<Rare> rare = new Sightings<>(Rare.class);
    private final RoleName[] roles;
    private final Phase[] phases;
    private Consumer<SimNode> onReplaced = node -> {};
    private ToIntFunction<SimNode> formats = node -> ZabConfig.OLDEST_FORMAT;
    private boolean storageMayFail;
    private int voters;

    SimulatedEnsemble(int members, Times times, Pace pace, DiskFlaw flaw, PeerFactory factory) {
        this(members, members, times, pace, flaw, factory);
    }

    /** Creates an ensemble that begins with {@code initial} members. The others can be added later. */
    SimulatedEnsemble(int initial, int members, Times times, Pace pace, DiskFlaw flaw, PeerFactory factory) {
        super(new SimNode[members], initial, times);
        this.factory = factory;
        this.voters = initial;
        this.roles = new RoleName[members];
        this.phases = new Phase[members];
        for (int i = 0; i < members; i++) {
            nodes()[i] = new SimNode(this, i, i + 1, new SimDisk(timeline(), pace, flaw));
            if (i >= initial) {
                nodes()[i].disk().beginEmpty();
            }
            roles[i] = RoleName.HALTED;
            phases[i] = Phase.ELECTION;
        }
        this.network = new SimNetwork(timeline(), pace, nodes(), () -> count(Rare.OLD_CONNECTION_BYTES));
        this.clients = new SimClients(this, committed(), members);
    }

    ZabPeer newPeer(SimNode node, long applied) {
        return factory.create(config(node, 64), applied);
    }

    /** Sets what decides which release a member starts with: it is described by the newest format that it knows. */
    void formats(ToIntFunction<SimNode> newFormats) {
        formats = newFormats;
    }

    int formatOf(SimNode node) {
        return formats.applyAsInt(node);
    }

    /** Starts all members and their clocks, with different times between ticks. */
    void start(LongSupplier tick) {
        for (SimNode node : nodes()) {
            node.start();
            tickLater(node, tick.getAsLong());
        }
    }

    private void tickLater(SimNode node, long interval) {
        timeline().after(interval, () -> {
            tickLater(node, interval);
            if (node.isUp() && !node.isPaused()) {
                node.deliver(new Event.Tick());
            }
        });
    }

    SimNetwork network() {
        return network;
    }

    SimClients clients() {
        return clients;
    }

    Sightings<Rare> rare() {
        return rare;
    }

    void count(Rare event) {
        rare.add(event);
    }

    /** Allows members to halt because their storage fails in this run. */
    void storageMayFail() {
        storageMayFail = true;
    }

    // Reports of nodes.

    void happened(SimNode node, Event event) {
        countEvent(node.id());
        if (isTracing()) {
            trace(node, String.valueOf(event));
        }
    }

    void sending(SimNode node, Message message) {
        if (message instanceof Message.Diff) {
            count(Rare.SYNC_BY_DIFF);
        } else if (message instanceof Message.Excluded m && m.reason().contains("format")) {
            count(Rare.EARLIER_RELEASE_REFUSED);
        } else if (message instanceof Message.Admitted) {
            count(Rare.MEMBER_ADMITTED_AGAIN);
        } else if (message instanceof Message.AckEpoch m
                && !m.counted()
                && node.disk().promise().voter()) {
            count(Rare.EPOCH_NOT_COUNTED);
        }
        if (message instanceof Message.Propose m
                && m.commitIndex() == 0
                && m.records().get(m.records().size() - 1).index()
                        > node.disk().end().index()) {
            count(Rare.SYNC_WITH_UNDURABLE_PROPOSALS);
        }
        if (isTracing()) {
            trace(node, "  send " + message);
        }
        sent(node, message);
    }

    void sendingHistory(SimNode node, long from, long to) {
        if (to > node.disk().end().index()) {
            throw new PropertyViolated("HistoryIsDurable", node.id() + " serves " + from + ".." + to);
        }
    }

    @Override
    void onCommitted(LogRecord record, long epoch) {
        if (record.epoch() < epoch) {
            count(Rare.UNCOMMITTED_RECORD_SURVIVED);
        }
        if (record.type() == RecordType.FORMAT) {
            count(Rare.FORMAT_RAISED);
        } else if (record.type() == RecordType.MEMBERS) {
            int now = holders().voters().size();
            if (now != voters) {
                count(now > voters ? Rare.VOTER_ADDED : Rare.VOTER_REMOVED);
            }
            voters = now;
        }
    }

    @Override
    void onFollowerCommitted() {
        count(Rare.FOLLOWER_COMMITTED_FIRST);
    }

    void applying(SimNode node, long from, long through) {
        if (node.isEstablishedLeader()) {
            ZabPeer peer = node.peer();
            leaderCommitted(
                    node, Math.min(peer.commitIndex(), node.written().end().index()), peer.epoch());
        }
        noteFollowerCommit(node);
        checkAll(property -> property.onApply(node, from, through));
    }

    void applied(SimNode node, long from, long through) {
        clients.applied(node, from, through);
    }

    void restored(SimNode node, long index) {
        checkAll(property -> property.onRestored(node, index));
    }

    void roleChanged(SimNode node, RoleName role, Phase phase) {
        RoleName before = roles[node.position()];
        boolean wasEstablished = phases[node.position()] == Phase.BROADCAST;
        if (before == RoleName.LEADING && role != RoleName.LEADING) {
            clients.outcomeUnknown(node);
            count(wasEstablished ? Rare.LEADER_STEPPED_DOWN : Rare.LEADER_NOT_ESTABLISHED);
        }
        if (before == RoleName.FOLLOWING
                && role == RoleName.LOOKING
                && phases[node.position()] == Phase.SYNCHRONIZATION) {
            count(Rare.SYNC_INTERRUPTED);
        }
        roles[node.position()] = role;
        phases[node.position()] = phase;
        if (role == RoleName.LEADING && phase == Phase.BROADCAST) {
            established(node);
        }
    }

    private void established(SimNode node) {
        count(Rare.LEADER_ESTABLISHED);
        for (SimNode other : nodes()) {
            if (other != node && other.isEstablishedLeader()) {
                count(Rare.TWO_LEADERS_AT_ONCE);
            }
        }
        checkAll(property -> property.onEstablished(node));
    }

    /**
     * Returns a violation. All members follow the protocol, and connections preserve the order, so no member may report
     * an error.
     */
    PropertyViolated protocolError(SimNode node, String reason) {
        return new PropertyViolated("PeersKeepTheProtocol", "member " + node.id() + " closes a connection: " + reason);
    }

    void died(SimNode node) {
        count(Rare.CRASH);
        if (node.isEstablishedLeader()) {
            count(Rare.CRASH_OF_LEADER);
        }
        if (node.disk().isBusy()) {
            count(node.disk().isRewriting() ? Rare.CRASH_DURING_TRUNCATE_OR_SNAPSHOT : Rare.CRASH_DURING_WRITE);
        }
        clients.outcomeUnknown(node);
        roles[node.position()] = RoleName.HALTED;
    }

    /** Checks that a member halted because its storage failed. */
    void halted(SimNode node) {
        String reason = String.valueOf(node.haltReason());
        if (isInDoubt(node) && reason.contains("was replaced")) {
            count(Rare.REPLACED_DISK_REFUSED);
            node.crash(true);
            onReplaced.accept(node);
            return;
        }
        if (!storageMayFail || !reason.startsWith("storage failed")) {
            throw new PropertyViolated("NobodyHalts", "member " + node.id() + " halts: " + reason);
        }
        count(Rare.STORAGE_FAILED);
        node.crash(true);
    }

    void wipe(SimNode node) {
        count(Rare.DISK_WIPED);
        checkAll(property -> property.onWiped(node));
        node.disk().wipe();
    }

    /** Returns an earlier disk to a member whose disk was wiped. */
    void exchange(SimNode node, int which) {
        count(Rare.OLD_DISK_RETURNED);
        checkAll(property -> property.onWiped(node));
        node.disk().exchange(which);
    }

    void onReplaced(Consumer<SimNode> listener) {
        onReplaced = listener;
    }

    List<String> describe() {
        List<String> lines = new ArrayList<>();
        for (SimNode node : nodes()) {
            LogPoint end = node.disk().end();
            String role = node.isUp()
                    ? node.peer().role() + "/" + node.peer().phase() + " epoch="
                            + node.peer().epoch() + " leader=" + node.peer().leader() + " commit="
                            + node.peer().commitIndex()
                    : "DOWN";
            lines.add(node.id() + " " + role + " accepted="
                    + node.disk().promise().epoch() + " durable=" + end + " applied=" + node.applied());
        }
        return lines;
    }
}
