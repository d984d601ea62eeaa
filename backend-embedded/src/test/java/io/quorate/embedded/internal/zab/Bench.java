package io.quorate.embedded.internal.zab;

import java.util.List;
import java.util.function.IntUnaryOperator;

/** One peer of an ensemble of three. The test plays the other members, the disk and the clock. */
final class Bench {

    /** The format that all members know. */
    static final int FORMAT = ZabConfig.OLDEST_FORMAT;

    /** The disk of a new member. */
    static final DurableState BLANK = state(EpochPromise.NONE, History.EMPTY, LogPoint.GENESIS);

    final RecordingEffects effects = new RecordingEffects();
    final ZabPeer peer;

    Bench(int self, DurableState disk) {
        this(self, disk, elected -> elected);
    }

    private Bench(int self, DurableState disk, IntUnaryOperator oracle) {
        peer = new ZabPeer(
                new ZabConfig(self, 7, List.of(1, 2, 3), 2, 6, 20, 2, 40, 100, FORMAT, FORMAT),
                disk.snapshot().index(),
                oracle);
        peer.start(effects);
        step(new StorageCompletion.Settled(effects.roleNumber, disk));
        effects.clear();
    }

    static LogRecord record(long epoch, long index, long prevHash, RecordType type) {
        return new LogRecord(epoch, index, prevHash, type, new byte[] {(byte) epoch, (byte) index});
    }

    static DurableState state(EpochPromise promise, History history, LogPoint snapshot) {
        return new DurableState(promise, history, snapshot, 0, MembershipState.EMPTY);
    }

    /** Returns a disk with a promise and a log of one epoch, from index 1 to {@code lastIndex}. */
    static DurableState disk(long promised, int leader, long incarnation, long epoch, int lastIndex) {
        LogPoint start = LogPoint.GENESIS;
        LogPoint end = LogPoint.GENESIS;
        for (int i = 1; i <= lastIndex; i++) {
            end = record(epoch, i, end.hash(), i == 1 ? RecordType.NEWLEADER : RecordType.TXN)
                    .point();
            start = i == 1 ? end : start;
        }
        List<LogPoint> starts = lastIndex == 0 ? List.of() : List.of(start);
        return state(
                new EpochPromise(promised, leader, incarnation, true),
                new History(LogPoint.GENESIS, starts, end),
                LogPoint.GENESIS);
    }

    Bench step(Event event) {
        peer.step(List.of(event), effects);
        return this;
    }

    /** Proposes some transactions in one step. */
    Bench propose(int count) {
        for (int i = 0; i < count; i++) {
            peer.propose(new byte[] {1}, "content");
        }
        peer.step(List.of(), effects);
        return this;
    }

    /** Opens a connection whose id is that of the member. */
    Bench connect(int member) {
        return step(new Event.ConnectionUp(member, member));
    }

    Bench receive(int member, Message message) {
        return step(new Event.Received(member, member, message));
    }

    Bench ticks(int count) {
        for (int i = 0; i < count; i++) {
            step(new Event.Tick());
        }
        return this;
    }

    Bench clear() {
        effects.clear();
        return this;
    }

    /** Returns the notification of a looking member. */
    static Message.Notification looking(long round, int vote, LogPoint own, long heard, boolean candidate) {
        return new Message.Notification(
                RoleName.LOOKING,
                round,
                new Vote(own.epoch(), own.index(), vote),
                own.epoch(),
                own.index(),
                heard,
                true,
                candidate,
                false);
    }

    /** Returns a bench whose peer, member 3, was elected unanimously and has only sent votes. */
    static Bench leader(DurableState disk) {
        LogPoint end = disk.history().end();
        Bench bench = new Bench(3, disk).connect(1).connect(2);
        bench.receive(1, looking(1, 3, end, 0b110, false)).receive(2, looking(1, 3, end, 0b101, false));
        return bench.clear();
    }

    /** Returns a bench whose peer, member 3, wins each election without any votes. */
    static Bench electedByOracle(DurableState disk) {
        return new Bench(3, disk, elected -> 3);
    }

    /** Returns a bench whose peer, member 1, has decided to follow member 3. */
    static Bench follower(DurableState disk) {
        LogPoint end = disk.history().end();
        Bench bench = new Bench(1, disk).connect(2).connect(3);
        bench.receive(2, looking(1, 3, end, 0b101, false)).receive(3, looking(1, 3, end, 0b011, true));
        return bench.clear();
    }

    /** Completes the last promise. */
    Bench promiseDurable(long epoch, int leader, long incarnation) {
        return step(new StorageCompletion.PromisePersisted(
                effects.roleNumber, new EpochPromise(epoch, leader, incarnation, true)));
    }

    Bench durableThrough(long index) {
        return step(new StorageCompletion.Appended(effects.roleNumber, index));
    }

    /** Returns the established leader of epoch 1, followed by member 2. Member 1 is connected but does not follow. */
    static Bench establishedLeader() {
        return leader(Bench.BLANK)
                .receive(2, new Message.FollowerInfo(0, true, 0, FORMAT))
                .promiseDurable(1, 3, 7)
                .receive(2, new Message.AckEpoch(1, true, History.EMPTY))
                .durableThrough(1)
                .receive(2, new Message.Ack(1, 1))
                .clear();
    }

    /** Returns an up-to-date follower of member 3 in epoch 1, whose NEWLEADER record is committed. */
    static Bench establishedFollower() {
        LogRecord first = record(1, 1, 0, RecordType.NEWLEADER);
        return follower(Bench.BLANK)
                .receive(3, new Message.LeaderInfo(1, 9))
                .promiseDurable(1, 3, 9)
                .receive(3, new Message.Diff(1, 0))
                .receive(3, proposal(first, 0))
                .receive(3, new Message.NewLeader(1, 1, first.hash()))
                .durableThrough(1)
                .receive(3, new Message.UpToDate(1, 1))
                .clear();
    }

    static Message.Propose proposal(LogRecord record, long commitIndex) {
        return new Message.Propose(record.epoch(), List.of(record), commitIndex, 0);
    }
}
