package io.quorate.embedded.sim;

import io.quorate.embedded.internal.zab.AdmissionRecord;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.Message;
import io.quorate.embedded.internal.zab.RecordType;
import io.quorate.embedded.internal.zab.RoleName;
import io.quorate.embedded.internal.zab.ZabConfig;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** An ensemble in virtual time with its committed history, the properties to check after every event, and the trace. */
abstract class ObservedEnsemble<N extends ObservedMember> {

    static final long TICK = 10_000;

    /** The times of the protocol, in ticks. */
    record Times(int heartbeat, int election, int sync, int finalizeWait, int stall) {
        static final Times USUAL = new Times(2, 6, 20, 1, 40);
    }

    private final Timeline timeline = new Timeline();
    private final N[] nodes;
    private final Times times;
    private final List<Integer> initial;
    private final CommittedHistory committed = new CommittedHistory();
    private final Holders holders;
    private Property[] properties;
    private final Map<Integer, Long> admissions = new HashMap<>();

    /** The last index that the leader of each epoch has acknowledged. */
    private final Map<Long, Long> leaderAcks = new HashMap<>();

    private @Nullable Consumer<String> tracer;
    private long events;
    private long traceHash;

    /**
     * Creates an ensemble. The subclass adds the members.
     *
     * @param initial how many of them the ensemble begins with; the others can be added later
     */
    ObservedEnsemble(N[] nodes, int initial, Times times) {
        this.nodes = nodes;
        this.times = times;
        this.initial = IntStream.rangeClosed(1, initial).boxed().toList();
        int members = nodes.length;
        this.holders = new Holders(committed, nodes, this.initial);
        this.properties = new Property[] {
            new OneLeaderPerEpoch(),
            new TotalOrder(committed),
            new Integrity(),
            new LocalPrimaryOrder(members),
            new GlobalPrimaryOrder(members),
            new GaplessHistory(members),
            new PrimaryIntegrity(committed),
            new Durability(committed, holders),
            new CommittedByQuorum(holders),
            new EpochsOnDisk(members),
            new SnapshotIsCommitted(committed),
            new AcknowledgedIsDurable(),
            new AmnesiacSilence(),
            new CommitsByOwnEpoch(),
            new ProposalsInBroadcast(),
            new OneChangeAtATime(committed, holders),
        };
    }

    final Timeline timeline() {
        return timeline;
    }

    final N[] nodes() {
        return nodes;
    }

    /** Returns the number of members with which the ensemble began. The nodes after them can be added. */
    final int initialMembers() {
        return initial.size();
    }

    final CommittedHistory committed() {
        return committed;
    }

    final Holders holders() {
        return holders;
    }

    final long events() {
        return events;
    }

    final long traceHash() {
        return traceHash;
    }

    final ZabConfig config(N node, int maxUncommitted) {
        return new ZabConfig(
                node.id(),
                node.incarnation(),
                initial,
                times.heartbeat(),
                times.election(),
                times.sync(),
                times.finalizeWait(),
                times.stall(),
                maxUncommitted,
                node.format(),
                node.format());
    }

    /** Returns the established leader with the highest epoch, or null. */
    final @Nullable N leader() {
        N leader = null;
        for (N node : nodes) {
            if (node.isEstablishedLeader()
                    && (leader == null || node.peer().epoch() > leader.peer().epoch())) {
                leader = node;
            }
        }
        return leader;
    }

    // The members that count.

    /** Returns the lists of voters that count now in some log, and that of all members. */
    final Set<Set<Integer>> listsInUse() {
        Set<Set<Integer>> lists = new HashSet<>();
        lists.add(holders.voters());
        lists.add(Set.copyOf(holders.members()));
        for (N node : nodes) {
            lists.add(holders.votersIn(node, Long.MAX_VALUE));
            lists.add(holders.votersOnDisk(node));
        }
        return lists;
    }

    /** Returns whether a member gets the committed history: it is on the list, as a voter or not. */
    final boolean isMember(N node) {
        return holders.members().contains(node.id());
    }

    /**
     * Returns whether another disk may lose its data. Only a minority of the voters may have lost theirs at a time.
     *
     * @param forgetful returns whether a member has lost its data
     */
    final boolean mayForget(Predicate<N> forgetful) {
        for (Set<Integer> voters : listsInUse()) {
            if (count(voters, forgetful) >= (voters.size() - 1) / 2) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns whether the members that count are a majority of each list. They may not be if a member lost its disk
     * just before its leader, which did not know that yet, removed another one.
     */
    final boolean mayWork(Predicate<N> forgetful) {
        return listsInUse().stream().allMatch(voters -> voters.size() - count(voters, forgetful) > voters.size() / 2);
    }

    private int count(Set<Integer> voters, Predicate<N> condition) {
        int found = 0;
        for (N node : nodes) {
            found += voters.contains(node.id()) && condition.test(node) ? 1 : 0;
        }
        return found;
    }

    /**
     * Returns random members that are a majority of each list that counts somewhere, or will after a member has joined.
     *
     * @param forgetful returns whether a member does not count
     */
    final boolean[] majorityOfEachList(SimRandom random, Predicate<N> forgetful) {
        boolean[] core = new boolean[nodes.length];
        Set<Set<Integer>> lists = listsInUse();
        int offset = random.below(nodes.length);
        for (int i = 0; i < nodes.length; i++) {
            int next = (i + offset) % nodes.length;
            boolean enough = true;
            for (Set<Integer> voters : lists) {
                enough &= count(voters, node -> core[node.position()] && !forgetful.test(node)) > voters.size() / 2;
            }
            core[next] = random.chance(0.3) || !enough;
        }
        return core;
    }

    // The trace.

    /** Sets the receiver of the trace, or null. */
    final void trace(@Nullable Consumer<String> newTracer) {
        tracer = newTracer;
    }

    final boolean isTracing() {
        return tracer != null;
    }

    final void trace(N node, String line) {
        trace(node.id(), line);
    }

    final void trace(Object who, String line) {
        if (tracer != null) {
            tracer.accept(String.format("%9d %s %s", timeline.now(), who, line));
        }
    }

    final void mixTrace(long value) {
        traceHash = SimRandom.mix(traceHash ^ value) + 0x9E3779B97F4A7C15L;
    }

    /** Counts an event of a participant with a unique number. */
    final void countEvent(int who) {
        events++;
        mixTrace(timeline.now() * 64 + who);
    }

    // The properties.

    /** Checks only one property, to prove that it detects a mistake without the others. */
    final void checkOnly(String property) {
        properties = Arrays.stream(properties)
                .filter(p -> p.getClass().getSimpleName().equals(property))
                .toArray(Property[]::new);
        if (properties.length == 0) {
            throw new IllegalArgumentException("no such property: " + property);
        }
    }

    final void checkAll(Consumer<Property> check) {
        try {
            for (Property property : properties) {
                check.accept(property);
            }
        } catch (PropertyViolated violation) {
            violated(violation);
            throw violation;
        }
    }

    /** Called before a violation is thrown, because other code may swallow the exception. */
    void violated(PropertyViolated violation) {}

    final void checkAfter(N node) {
        checkAll(property -> property.afterEvent(node));
    }

    final void diskChanged(N node) {
        checkAll(property -> property.onDiskChanged(node));
    }

    final void sent(N node, Message message) {
        if (message instanceof Message.Ack ack && node.peer().role() == RoleName.LEADING) {
            leaderAcks.put(ack.epoch(), ack.index());
        }
        checkAll(property -> property.onSend(node, message));
    }

    // The history.

    final void proposed(N leader, List<LogRecord> records) {
        for (int i = 0; i < records.size(); i++) {
            if (records.get(i).type() == RecordType.ADMISSION) {
                AdmissionRecord admission = AdmissionRecord.of(records.get(i).payload());
                admissions.put(admission.member(), admission.disk());
            } else if (records.get(i).type() == RecordType.MEMBERS) {
                holders.membersChanged();
            }
        }
        checkAll(property -> property.onProposed(leader, records));
    }

    /**
     * Returns whether a leader has ever proposed another disk of this member, so that the current one may be refused.
     */
    final boolean isInDoubt(N node) {
        Long admitted = admissions.get(node.id());
        return admitted != null && admitted != node.disk().disk();
    }

    /**
     * Adds the records that a follower has committed before its leader, and checks them like a leader's commits. Only
     * records that the leader has acknowledged count: a follower that applies any other is ahead of the history.
     */
    final void noteFollowerCommit(N node) {
        LogPoint end = node.written().end();
        long index = Math.min(node.peer().commitIndex(), leaderAcks.getOrDefault(end.epoch(), 0L));
        if (index > committed.lastIndex() && index <= end.index() && !node.isEstablishedLeader()) {
            onFollowerCommitted();
            leaderCommitted(node, index, end.epoch());
        }
    }

    /** Called when a follower is the first to commit some records. */
    abstract void onFollowerCommitted();

    /** Called when a leader has committed everything up to an index. Earlier commits must be part of that. */
    final void leaderCommitted(N leader, long index, long epoch) {
        long last = committed.lastIndex();
        long common = Math.min(index, last);
        if (common > leader.written().base().index()
                && leader.written().record(common).hash() != committed.hashAt(common)) {
            PropertyViolated violation = new PropertyViolated(
                    "TotalOrder", "member " + leader.id() + " commits another history at " + common);
            violated(violation);
            throw violation;
        }
        for (long i = last + 1; i <= index; i++) {
            LogRecord record = leader.written().record(i);
            committed.add(record, epoch);
            onCommitted(record, epoch);
        }
        // The protocol of a halted leader no longer exists.
        if (index > last && leader.hasPeer()) {
            checkAll(property -> property.onCommitted(leader, committed.at(index)));
        }
    }

    /** Called when a leader commits a record for the first time. */
    abstract void onCommitted(LogRecord record, long epoch);
}
