package io.quorate.embedded.internal.zab;

import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One member's part in the ZAB protocol: a state machine that turns events into effects.
 *
 * <p>It has no thread, clock, randomness or I/O. Equal sequences of events and proposals always cause equal sequences
 * of effects. Not thread-safe.
 *
 * <p>This class owns the transitions between roles:
 *
 * <pre>
 * from       to          when
 * LOOKING    LEADING     a quorum votes for this member
 * LOOKING    FOLLOWING   a quorum votes for another member, or another member credibly says that it leads
 * FOLLOWING  LOOKING     the leader is silent, disconnected or hands over; it offers an old epoch or breaks the protocol;
 *                        the synchronization makes no progress; this member stands aside
 * LEADING    LOOKING     no contact with a quorum; a follower in the quorum is more recent; a member has accepted a later
 *                        epoch; no quorum follows in time; the storage does not respond; the leader has handed over
 * any        HALTED      the storage failed, or an invariant is violated
 * </pre>
 *
 * <p>The {@linkplain Phase phase} is ELECTION while looking. A follower or leader passes through DISCOVERY,
 * SYNCHRONIZATION and BROADCAST in this order. Each transition raises the <em>role number</em>. Storage requests carry
 * it, so that completions for an earlier role are ignored.
 *
 * <p>Events, effects and public methods name a member by its id. The {@code member} parameters and the arrays of this
 * class use its position, the id minus one.
 */
public final class ZabPeer {

    final ZabConfig config;
    final IntUnaryOperator oracle;

    /** The number of positions. A member with id n has position n - 1, whether or not it takes part. */
    static final int POSITIONS = ZabConfig.MAX_MEMBERS;

    /** The position of this member. */
    final int self;

    /** The members that count according to this member's log. */
    private Quorum quorum;

    /** The id of the connection to each member, or 0. */
    final long[] connections = new long[POSITIONS];

    /** The tick of the last message from each member. */
    final long[] heardAt = new long[POSITIONS];

    private final long[] avoidedUntil = new long[POSITIONS];

    /** The FOLLOWERINFO that each connected member sent while this one was looking. */
    final Message.@Nullable FollowerInfo[] waiting = new Message.FollowerInfo[POSITIONS];

    private @Nullable Effects effects;
    private Role role;
    /** The number of the current role. */
    long roleNumber;

    // The number of ticks so far, which is the only clock.
    long now;

    long electionRound;
    private long commitIndex;
    private long applied;

    /** Whether this member was asked not to follow a leader that is in broadcast. It still helps to elect one. */
    boolean standsAside;

    /**
     * Creates a peer, which does nothing until {@link #start}.
     *
     * @param applied the last index in the recovered state machine
     */
    public ZabPeer(ZabConfig config, long applied) {
        this(config, applied, elected -> elected);
    }

    /**
     * Creates a peer whose elections can be overruled. The history is safe, whichever member leads.
     *
     * @param oracle maps the elected member, or 0, to the member that leads, or 0
     */
    public ZabPeer(ZabConfig config, long applied, IntUnaryOperator oracle) {
        this.config = config;
        this.oracle = oracle;
        this.self = positionOf(config.self());
        this.quorum = new Quorum(config.members());
        this.applied = applied;
        this.commitIndex = applied;
        this.role = new Looking(this, 0);
    }

    /**
     * Starts the peer: it asks for the content of the disk and looks for a leader. Call this once, before the first
     * step.
     */
    public void start(Effects out) {
        run(out, this::enterRole);
    }

    /**
     * Handles some events. The peer logs and sends all new proposals together, and acknowledges and commits once. If an
     * invariant of the protocol is violated, it {@linkplain Effects#halt halts}.
     *
     * @throws RuntimeException if this class or its caller has a bug; the member must stop
     */
    public void step(Iterable<? extends Event> events, Effects out) {
        run(out, () -> events.forEach(this::handle));
    }

    /**
     * Adds a transaction to the leader's log, at {@link #nextIndex}. The next step stores and sends it, together with
     * all others since the last step. {@link Effects#apply} reports that it is committed. If the role ends first, its
     * outcome is unknown.
     *
     * @param content the decoded payload, see {@link LogRecord#content}
     * @throws IllegalStateException if this member does not accept proposals now
     */
    public void propose(byte[] payload, Object content) {
        if (!(role instanceof Leading leading) || leading.nextIndex() == 0) {
            throw new IllegalStateException("member " + config.self() + " does not accept proposals now");
        }
        leading.propose(payload, content);
    }

    /** Returns whether proposals wait for the next step. */
    public boolean hasProposals() {
        return role instanceof Leading leading && leading.hasProposals();
    }

    private void handle(Event event) {
        if (role.name == RoleName.HALTED) {
            return;
        }
        if (event instanceof Event.Received e) {
            int member = positionOf(e.member());
            // A message from an earlier connection may contradict those of the current one.
            if (e.connection() == connections[member]) {
                heardAt[member] = now;
                role.receive(member, e.message());
            }
        } else if (event instanceof StorageCompletion e) {
            // The storage may complete an operation of an earlier role. This must not affect the current one.
            if (e.roleNumber() == roleNumber) {
                role.complete(e);
            }
        } else if (event instanceof Event.BeginRound e) {
            role.beginRound(e.ticket());
        } else if (event instanceof Event.Tick) {
            now++;
            role.tick();
        } else if (event instanceof Event.ConnectionUp e) {
            onConnectionUp(e);
        } else if (event instanceof Event.ConnectionDown e) {
            int member = known(e.member());
            if (connections[member] == e.connection()) {
                connections[member] = 0;
                waiting[member] = null;
                role.onConnectionDown(member);
            }
        } else if (event instanceof Event.SnapshotTaken e) {
            InvariantViolation.require(
                    e.snapshot().index() <= applied,
                    "the snapshot at " + e.snapshot() + " is newer than the applied index " + applied);
            role.onSnapshotTaken(e);
        } else if (event instanceof Event.StandAside e) {
            standsAside = e.aside();
            if (standsAside && role.name == RoleName.FOLLOWING) {
                startElection(0);
            }
        } else if (event instanceof Event.HandOver e) {
            role.handOver(e.unsuited());
        } else if (event instanceof Event.TransferProgress e) {
            role.onTransferProgress(known(e.member()));
        } else if (event instanceof Event.ChangeMembers e) {
            role.changeMembers(e);
        } else if (event instanceof Event.StorageFailed e) {
            halt("storage failed: " + e.reason());
        }
    }

    private void onConnectionUp(Event.ConnectionUp e) {
        int member = known(e.member());
        if (connections[member] != 0) {
            disconnect(member, "replaced");
            role.onConnectionDown(member);
        }
        connections[member] = e.connection();
        heardAt[member] = now;
        role.onConnectionUp(member);
    }

    private void run(Effects out, Runnable handling) {
        effects = out;
        try {
            handling.run();
            role.flush();
            if (role instanceof Leading leading) {
                // This step may have applied the last proposal, for which a hand-over waits.
                leading.considerHandOver();
            }
        } catch (InvariantViolation violation) {
            halt(String.valueOf(violation.getMessage()));
        } finally {
            effects = null;
        }
    }

    // The state of this member.

    /** Returns the current role. */
    public RoleName role() {
        return role.name;
    }

    /** Returns the phase of that role. */
    public Phase phase() {
        return role.phase;
    }

    /** Returns the epoch in which this member takes part, or 0. */
    public long epoch() {
        return role.epoch();
    }

    /** Returns the leader that this member knows, or 0. */
    public int leader() {
        return role.leader();
    }

    /** Returns the last index that this member knows to be committed. */
    public long commitIndex() {
        return commitIndex;
    }

    /**
     * Returns the index that a linearizable read must reflect, if a later round confirms that this member leads. It can
     * be after the commit index, because a follower may commit a record before its leader.
     */
    public long readIndex() {
        return role instanceof Leading leading ? leading.readIndex() : commitIndex;
    }

    /** Returns the last index that this member has applied. */
    public long applied() {
        return applied;
    }

    /** Returns the index of the next proposal, or 0 if this member does not accept proposals now. */
    public long nextIndex() {
        return role instanceof Leading leading ? leading.nextIndex() : 0;
    }

    /**
     * Returns the number of unacknowledged records of each follower by member id; empty if this member does not lead.
     */
    public Map<Integer, Long> behind() {
        return role instanceof Leading leading ? leading.behind() : Map.of();
    }

    /**
     * Returns the ids of the members that have this leader's history and follow it; empty if this member does not lead.
     */
    public Set<Integer> synced() {
        return role instanceof Leading leading ? leading.synced() : Set.of();
    }

    /** Returns whether this member leads an established epoch, followed by a quorum without the given members. */
    public boolean isFollowedWithout(Set<Integer> ids) {
        return role instanceof Leading leading && leading.isFollowedWithout(ids);
    }

    // Transitions.

    /** Returns to the election, in which the member that the last leader named is preferred. 0 stands for none. */
    void startElection(int successor) {
        transition(new Looking(this, successor));
    }

    /** Halts because the member's disk was replaced and may lack acknowledged records. */
    void replaced(long disk, long admitted) {
        halt("the disk of member " + config.self() + " was replaced: the ensemble has admitted disk " + admitted
                + " since disk " + disk + " was last used, so this one may lack acknowledged records. Start the member"
                + " with an empty data directory, and it copies everything from the others");
    }

    private void halt(String reason) {
        if (role.name != RoleName.HALTED) {
            role = new Role(this, RoleName.HALTED, Phase.ELECTION);
            roleNumber++;
            out().halt(reason);
        }
    }

    void transition(Role next) {
        if (role.name == RoleName.HALTED || (role.name == RoleName.LOOKING) == (next.name == RoleName.LOOKING)) {
            throw new IllegalStateException("no member goes from " + role.name + " to " + next.name);
        }
        role.flush();
        role.leave();
        role = next;
        roleNumber++;
        enterRole();
    }

    private void enterRole() {
        announceRole();
        role.enter();
    }

    void announceRole() {
        out().roleChanged(role.name, role.phase, role.epoch(), role.leader());
    }

    /** Returns whether a role is still the current one. Handlers check this after a call that may have ended it. */
    boolean isCurrent(Role asking) {
        return role == asking;
    }

    // Services for the roles.

    Effects out() {
        return Objects.requireNonNull(effects, "effects are only possible during a step");
    }

    Quorum quorum() {
        return quorum;
    }

    /** Replaces the quorum by the voters that this member's log names. */
    void count(MembershipState membership) {
        quorum = new Quorum(membership.members(config.members()).voters());
    }

    static int idOf(int member) {
        return member + 1;
    }

    static int positionOf(int id) {
        return id - 1;
    }

    private int known(int id) {
        int member = positionOf(id);
        if (member < 0 || member >= POSITIONS || member == self) {
            throw new IllegalArgumentException("there is no other member " + id + ": the handshake must refuse it");
        }
        return member;
    }

    boolean hasHeardOf(int member) {
        return connections[member] != 0 && now - heardAt[member] <= config.electionTicks();
    }

    /** Returns the members from which this one has heard recently, one bit each. */
    long heard() {
        long bits = 0;
        for (int member = 0; member < POSITIONS; member++) {
            if (hasHeardOf(member)) {
                bits |= 1L << member;
            }
        }
        return bits;
    }

    /** Avoids a member in elections for a while, because it was elected and did not reach broadcast. */
    void avoid(int member) {
        avoidedUntil[member] = now + 2L * config.electionTicks();
    }

    boolean isAvoided(int member) {
        return now < avoidedUntil[member];
    }

    void send(int member, Message message) {
        if (connections[member] != 0) {
            out().send(connections[member], message);
        }
    }

    void disconnect(int member, String reason) {
        long connection = connections[member];
        if (connection != 0) {
            connections[member] = 0;
            waiting[member] = null;
            out().close(connection, reason);
        }
    }

    /** Closes the connection to a member that broke the protocol. For the role, this is a lost connection. */
    void protocolError(int member, String reason) {
        out().protocolBroken(idOf(member), reason);
        disconnect(member, "protocol error: " + reason);
        role.onConnectionDown(member);
    }

    void committed(long index) {
        commitIndex = Math.max(commitIndex, index);
    }

    /** Applies the records that are committed and written to this member's log. */
    void applyThrough(long written) {
        long through = Math.min(commitIndex, written);
        if (through > applied) {
            long from = applied;
            applied = through;
            out().apply(from, through);
        }
    }

    /** Continues after a snapshot that replaced the state machine. */
    void restored(long index) {
        applied = index;
        committed(index);
    }
}
