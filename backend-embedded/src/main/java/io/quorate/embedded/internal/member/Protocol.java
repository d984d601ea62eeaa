package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.transport.PeerMessage;
import io.quorate.embedded.internal.tree.StateMachine;
import io.quorate.embedded.internal.zab.Effects;
import io.quorate.embedded.internal.zab.EpochPromise;
import io.quorate.embedded.internal.zab.Event;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.MemberList;
import io.quorate.embedded.internal.zab.Message;
import io.quorate.embedded.internal.zab.Phase;
import io.quorate.embedded.internal.zab.RecordType;
import io.quorate.embedded.internal.zab.RoleName;
import io.quorate.embedded.internal.zab.StorageCompletion;
import io.quorate.embedded.internal.zab.ZabPeer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;

/**
 * Connects the ZAB state machine ({@link ZabPeer}), which does no I/O, to the rest of a {@link Member}. It collects
 * events and passes them to the peer in steps. As the peer's {@link Effects}, it then sends messages, writes to the
 * store and applies committed records. Confined to the member's thread.
 *
 * <p>The role number of a storage request rises with each change of role, so that the peer can drop completions of an
 * earlier role. While the store truncates or replaces the log, the peer holds the leader's messages back.
 * {@code receiver.setHolding} marks that time, so that the receiver can limit their heap.
 */
final class Protocol implements Effects, CatchUpTransfers.Host {

    private static final int MAX_LOGGED = 256;

    private final Logger log;
    private final Member member;
    private final PeerLinks links;
    private final MemberStore store;
    private final Replica replica;
    final CatchUpTransfers transfers;
    final SnapshotReceiver receiver;

    /** Protocol violations that were logged, one entry for each kind. Bounded. */
    private final Set<String> logged = new HashSet<>();

    /** The epoch in which this member has led or followed up to now, 0 if there is none. */
    private long established;

    private List<Event> events = new ArrayList<>();
    // The two lists swap at each step, so that effects can add events while the peer iterates over the others.
    private List<Event> handled = new ArrayList<>();
    private ZabPeer peer;
    private boolean running;

    /** Whether the member may have to begin or end serving after the present step. */
    private boolean roleChanged;

    Protocol(Logger log, Member member, PeerLinks links, MemberStore store, Replica replica, Inbox inbox) {
        this.log = log;
        this.member = member;
        this.links = links;
        this.store = store;
        this.replica = replica;
        this.transfers = new CatchUpTransfers(
                log, links, store, member.settings.heap(), member.settings.zab().syncTicks(), inbox::add, this);
        this.receiver = new SnapshotReceiver(log, member, links);
        // A placeholder that answers queries until start() gets the peer for the recovered log.
        this.peer = new ZabPeer(member.settings.zab(), 0);
    }

    // ---- stepping

    boolean isRunning() {
        return running;
    }

    void start(ZabPeer recovered) {
        peer = recovered;
        running = true;
        peer.start(this);
    }

    ZabPeer peer() {
        return peer;
    }

    @Override
    public void add(Event event) {
        if (event instanceof StorageCompletion.SnapshotInstalled || event instanceof StorageCompletion.Truncated) {
            receiver.setHolding(false);
        }
        events.add(event);
    }

    void tick() {
        transfers.tick();
        receiver.tick();
        add(new Event.Tick());
    }

    /** Handles all events in one step, so that they share messages and fsyncs; returns whether there were any. */
    boolean stepAll() {
        if (!running || (events.isEmpty() && !peer.hasProposals())) {
            return false;
        }
        List<Event> all = events;
        events = handled;
        handled = all;
        try {
            peer.step(all, this);
        } finally {
            all.clear();
        }
        if (roleChanged) {
            roleChanged = false;
            member.sessionService().follow(peer);
        }
        return true;
    }

    // ---- connections

    @Override
    public void send(long connection, Message message) {
        if (message instanceof Message.NewLeader end) {
            // The last message of each synchronization.
            log.info(
                    "member {} has sent member {} what it lacked up to index {} in epoch {}",
                    member.id(),
                    links.memberAt(connection),
                    end.lastIndex(),
                    end.epoch());
        }
        links.send(connection, new PeerMessage.Protocol(message));
    }

    @Override
    public void sendHistory(long connection, long epoch, long from, long to) {
        transfers.sendHistory(connection, epoch, from, to);
    }

    @Override
    public void sendSnapshot(long connection, long epoch, LogPoint point) {
        transfers.sendSnapshot(connection, epoch, point);
    }

    @Override
    public int id() {
        return member.id();
    }

    @Override
    public boolean isObserver(int other) {
        return member.members().has(other, MemberList.Part.OBSERVER);
    }

    @Override
    public void disconnect(long connection) {
        int other = links.memberAt(connection);
        if (other != 0) {
            links.close(connection);
            add(new Event.ConnectionDown(other, connection));
        }
    }

    @Override
    public void protocolBroken(int other, String reason) {
        // Ignore the numbers: after each reconnection the same violation recurs with other ones.
        String kind = other + reason.replaceAll("[0-9]+", "");
        if (logged.size() < MAX_LOGGED && logged.add(kind)) {
            log.warn(
                    "member {} closes its connection to member {}, which broke the protocol: {}",
                    member.id(),
                    other,
                    reason);
        }
    }

    @Override
    public void close(long connection, String reason) {
        log.debug("member {} closes a connection: {}", member.id(), reason);
        links.close(connection);
    }

    // ---- storage

    @Override
    public void settle(long roleNumber) {
        store.settle(roleNumber);
    }

    @Override
    public void append(long roleNumber, List<LogRecord> records) {
        replica.tail().append(records);
        for (LogRecord record : records) {
            if (record.type() == RecordType.MEMBERS) {
                member.learn(MemberList.of(record.payload()));
            }
        }
        member.disk.backlog.add(roleNumber, records);
        store.append(roleNumber, records);
    }

    @Override
    public void truncate(long roleNumber, long lastIndex) {
        log.info("member {} drops what was not committed behind index {}", member.id(), lastIndex);
        replica.tail().truncate(lastIndex);
        receiver.setHolding(true);
        store.truncate(roleNumber, lastIndex);
    }

    @Override
    public void installSnapshot(long roleNumber, LogPoint point) {
        List<byte[]> content = receiver.take(links.to(peer.leader()));
        if (content == null) {
            throw new IllegalStateException("no content arrived for the snapshot at " + point);
        }
        receiver.setHolding(true);
        StateMachine state = replica.install(point, content);
        member.learn(state.membership().members());
        store.install(roleNumber, new MemberStore.Received(point, state.digest(), state.membership(), content));
    }

    @Override
    public void persistPromise(long roleNumber, EpochPromise promise) {
        store.persistPromise(roleNumber, promise);
    }

    // ---- what is committed, and who leads

    @Override
    public void apply(long applied, long through) {
        replica.apply(applied, through, member.sessionService()::applied);
    }

    @Override
    public void changeRefused(long ticket, String reason) {
        member.sessionService().changeRefused(reason);
    }

    @Override
    public void excluded(String reason) {
        member.exclude(reason);
    }

    @Override
    public void roundConfirmed(long ticket, long readIndex) {
        member.sessionService().roundConfirmed(ticket);
    }

    @Override
    public void roleChanged(RoleName role, Phase phase, long epoch, int leader) {
        roleChanged = true;
        if (role == RoleName.LOOKING) {
            receiver.setHolding(false);
        }
        long end = replica.tail().end();
        if (phase == Phase.BROADCAST) {
            established = epoch;
            if (role == RoleName.LEADING) {
                log.info("member {} leads epoch {}, its log ends at index {}", member.id(), epoch, end);
            } else {
                log.info(
                        "member {} follows member {} in epoch {}, its log ends at index {}",
                        member.id(),
                        leader,
                        epoch,
                        end);
            }
        } else if (role == RoleName.LOOKING && established != 0) {
            log.info(
                    "member {} looks for a leader after epoch {}, its log ends at index {}",
                    member.id(),
                    established,
                    end);
            established = 0;
        } else {
            log.debug("member {} is {} in {}, epoch {}, leader {}", member.id(), role, phase, epoch, leader);
        }
    }

    @Override
    public void handedOver(int successor) {
        member.handedOver(successor);
    }

    @Override
    public void halt(String reason) {
        member.halt(reason);
    }
}
