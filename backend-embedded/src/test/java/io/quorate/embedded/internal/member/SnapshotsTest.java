package io.quorate.embedded.internal.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.internal.tree.SnapshotWriter;
import io.quorate.embedded.internal.tree.StateMachine;
import io.quorate.embedded.internal.tree.codec.TxnCodec;
import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.embedded.internal.tree.txn.NodeKind;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.Txn;
import io.quorate.embedded.internal.zab.Event;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.RecordType;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a member takes a snapshot, and what it keeps of its log then. */
class SnapshotsTest {

    private static final long SESSION = 1;

    private final Replica replica = new Replica();
    private final MemberStore store = new InMemoryMemberStore();
    private final List<Event.SnapshotTaken> taken = new ArrayList<>();
    private long index;
    private int parts;

    private final MemberStore.Listener listener = new MemberStore.Listener() {
        @Override
        public void recovered(MemberStore.Recovered recovered) {
            replica.recovered(recovered);
        }

        @Override
        public void completed(Event completion) {
            if (completion instanceof Event.SnapshotTaken snapshot) {
                taken.add(snapshot);
            }
        }

        @Override
        public void failed(Throwable cause) {
            throw new AssertionError(cause);
        }

        @Override
        public void snapshotPartWritten() {
            parts++;
        }

        @Override
        public void snapshotAbandoned() {
            throw new AssertionError("memory has room");
        }

        @Override
        public void closed() {}
    };

    private Snapshots snapshots(int afterRecords, long afterBytes) {
        return snapshots(afterRecords, afterBytes, 1L << 30);
    }

    private Snapshots snapshots(int afterRecords, long afterBytes, long heapBytes) {
        store.open(listener);
        apply(new Txn.OpenSession(new byte[Txn.OpenSession.PASSWORD_BYTES], 1_000, "test", 1));
        return new Snapshots(replica, store, TestSettings.of(1, List.of(1), afterRecords, afterBytes, heapBytes));
    }

    private void apply(Txn txn) {
        append(txn);
        replica.apply(index - 1, index, (applied, at) -> {});
    }

    private void append(Txn txn) {
        index++;
        LogRecord record = new LogRecord(
                1, index, replica.tail().pointAt(index - 1).hash(), RecordType.TXN, new TxnCodec().encode(txn));
        List<LogRecord> batch = List.of(record);
        replica.tail().append(batch);
        store.append(1, batch);
    }

    private void create(int bytes) {
        apply(creation(bytes));
    }

    /** Writes the same node each time, so that the state stays small. */
    private void overwrite(int bytes) {
        apply(index == 1 ? creation(bytes) : write(new NodeChange.Updated("/n1", new byte[bytes])));
    }

    private Txn creation(int bytes) {
        return write(new NodeChange.Created("/n" + index, new byte[bytes], NodeKind.PERSISTENT, 0, false));
    }

    private Txn write(NodeChange change) {
        return new Txn.Write(SESSION, index, index - 1, 1, List.of(change), Result.Done.INSTANCE);
    }

    /** Lets it do all that is to be done, and returns the indexes of the snapshots so far. */
    private List<Long> taken(Snapshots snapshots) {
        while (writePart(snapshots)) {
            snapshots.partWritten();
        }
        taken.forEach(snapshot -> snapshots.stored(snapshot.base()));
        return taken.stream().map(snapshot -> snapshot.snapshot().index()).toList();
    }

    /** Writes as many pieces as possible, and returns whether the store got a part other than the last one. */
    private boolean writePart(Snapshots snapshots) {
        int before = parts;
        while (snapshots.step(true)) {
            // The next piece.
        }
        return parts > before;
    }

    /** Creates a state of three and a half parts, whose snapshot is due. */
    private Snapshots snapshotsOfALargeState() {
        Snapshots snapshots = snapshots(10, Long.MAX_VALUE);
        while (index < 29) {
            create(Snapshots.PART_BYTES / 8);
        }
        return snapshots;
    }

    private long digestInStore(long at) {
        List<byte[]> content = new ArrayList<>();
        LogPoint point = taken.get(taken.size() - 1).snapshot();
        store.readSnapshot(
                point,
                0,
                Long.MAX_VALUE,
                found -> content.addAll(found.orElseThrow().chunks()));
        assertThat(point.index()).isEqualTo(at);
        return Replica.load(content, point).digest();
    }

    @Test
    void ofALargeStateGoesToTheStoreInParts() {
        Snapshots snapshots = snapshotsOfALargeState();
        long digest = replica.state().digest();

        assertThat(writePart(snapshots)).isTrue();
        apply(write(new NodeChange.Updated("/n28", new byte[1])));
        for (int i = 0; i < 100; i++) {
            assertThat(snapshots.step(true)).isFalse();
        }
        assertThat(parts).as("parts before the store has written the first one").isEqualTo(1);
        snapshots.partWritten();

        assertThat(taken(snapshots)).containsExactly(29L);
        assertThat(parts).isEqualTo(3);
        assertThat(digestInStore(29)).isEqualTo(digest);
    }

    @Test
    void hasNoPartsOfTheOneBefore() {
        Snapshots snapshots = snapshotsOfALargeState();
        assertThat(taken(snapshots)).containsExactly(29L);
        while (index < 60) {
            overwrite(0);
        }

        assertThat(taken(snapshots)).containsExactly(29L, 60L);
        assertThat(digestInStore(60)).isEqualTo(replica.state().digest());
    }

    @Test
    void hasNoPartsOfAnEarlierRun() {
        store.open(listener);
        store.addToSnapshot(new LogPoint(1, 1, 1), 77, List.of(new byte[100]));
        store.close();

        assertThat(taken(snapshotsOfALargeState())).containsExactly(29L);
        assertThat(digestInStore(29)).isEqualTo(replica.state().digest());
    }

    @Test
    void isGivenUpIfTheStoreAbandonsAPart() {
        Snapshots snapshots = snapshotsOfALargeState();
        assertThat(writePart(snapshots)).isTrue();

        snapshots.abandoned();

        assertThat(snapshots.isUnderWay()).isFalse();
        assertThat(taken(snapshots)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void beginsAgainAfterAReceivedOneHasOvertakenAPart(boolean partIsReportedFirst) {
        Snapshots snapshots = snapshotsOfALargeState();
        List<byte[]> content = content();
        assertThat(writePart(snapshots)).isTrue();
        if (partIsReportedFirst) {
            snapshots.partWritten();
        }
        LogPoint received = replica.tail().base();
        StateMachine state = replica.install(received, content);
        store.install(1, new MemberStore.Received(received, state.digest(), state.membership(), content));
        assertThat(replica.installed()).isTrue();
        snapshots.restartFrom(received);
        if (!partIsReportedFirst) {
            snapshots.partWritten();
        }
        while (index < 60) {
            overwrite(0);
        }

        assertThat(taken(snapshots)).containsExactly(60L);
        assertThat(snapshots.logBase()).isEqualTo(50);
        assertThat(digestInStore(60)).isEqualTo(replica.state().digest());
    }

    @Test
    void isTakenAfterSoManyRecordsAndTheLogKeepsThoseSinceTheOneBefore() {
        Snapshots snapshots = snapshots(10, Long.MAX_VALUE);
        for (int i = 2; i <= 39; i++) {
            overwrite(0);
            taken(snapshots);
        }
        assertThat(taken(snapshots)).containsExactly(10L, 20L, 30L);
        assertThat(snapshots.logBase()).isEqualTo(20);
    }

    @Test
    void ofALargeStateIsTakenAfterAboutOneRecordForEachNode() {
        Snapshots snapshots = snapshotOfAThousandNodes();
        while (index < 1_989) {
            overwrite(0);
        }
        assertThat(taken(snapshots)).containsExactly(1_000L);
        overwrite(0);
        assertThat(taken(snapshots)).containsExactly(1_000L, 1_990L);
    }

    @Test
    void ofALargeStateLeavesAQuarterOfTheLog() {
        Snapshots snapshots = snapshotOfAThousandNodes();
        assertThat(snapshots.logBase()).isEqualTo(750);
    }

    private Snapshots snapshotOfAThousandNodes() {
        Snapshots snapshots = snapshots(10, Long.MAX_VALUE);
        while (index < 1_000) {
            create(0);
        }
        assertThat(taken(snapshots)).containsExactly(1_000L);
        return snapshots;
    }

    private List<byte[]> content() {
        try (SnapshotWriter writer = replica.state().beginSnapshot()) {
            while (!writer.isEnded()) {
                writer.advance(1_000);
            }
            return writer.take();
        }
    }

    /** Receives a snapshot of the present state while another one is being written. */
    private LogPoint receive(Snapshots snapshots) {
        for (int i = 2; i <= 10; i++) {
            create(1_000);
        }
        List<byte[]> content = content();
        assertThat(snapshots.step(true)).as("there is more to write").isTrue();
        LogPoint received = replica.tail().pointAt(10);
        replica.install(received, content);
        return received;
    }

    @Test
    void isGivenUpWhileAReceivedOneIsStored() {
        Snapshots snapshots = snapshots(10, Long.MAX_VALUE);
        receive(snapshots);
        assertThat(taken(snapshots)).isEmpty();
    }

    @Test
    void isGivenUpOnceAReceivedOneWasStored() {
        Snapshots snapshots = snapshots(10, Long.MAX_VALUE);
        LogPoint received = receive(snapshots);
        assertThat(replica.installed()).isTrue();
        snapshots.restartFrom(received);
        assertThat(taken(snapshots)).isEmpty();
    }

    /** The store reports the member's own snapshot after the protocol has replaced the log. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void isIgnoredIfAReceivedOneHasOvertakenIt(boolean receivedIsDurable) {
        Snapshots snapshots = snapshots(10, Long.MAX_VALUE);
        while (index < 10) {
            create(0);
        }
        while (snapshots.step(true)) {
            // The next piece.
        }
        create(0);
        LogPoint received = replica.tail().base();
        replica.install(received, content());
        if (receivedIsDurable) {
            assertThat(replica.installed()).isTrue();
            snapshots.restartFrom(received);
        }

        assertThat(snapshots.stored(taken.get(0).base())).isFalse();
    }

    /** The log may take 4 MiB between two snapshots. */
    @Test
    void leaderWaitsForItOnceTheLogHasTwiceItsShare() {
        Snapshots snapshots = snapshots(Integer.MAX_VALUE, Long.MAX_VALUE, 64 << 20);
        for (int round = 0; round < 2; round++) {
            for (int i = 0; i < 5; i++) {
                overwrite(1_000_000);
            }
            assertThat(snapshots.step(true)).as("there is more to write").isTrue();
            assertThat(snapshots.isLogFull()).isFalse();
            if (round == 0) {
                assertThat(taken(snapshots)).hasSize(1);
            }
        }
        for (int i = 0; i < 4; i++) {
            overwrite(1_000_000);
        }
        assertThat(snapshots.isLogFull()).isTrue();
        assertThat(taken(snapshots)).isNotEmpty();
        assertThat(snapshots.isLogFull()).isFalse();
    }

    @Test
    void isTakenAfterSoManyBytesEachTime() {
        Snapshots snapshots = snapshots(1_000, 10_000);
        for (int i = 2; i <= 40; i++) {
            overwrite(1_000);
            taken(snapshots);
        }
        assertThat(taken(snapshots)).containsExactly(11L, 21L, 31L);
    }

    /** The log may take 16 MiB. A record of 25 bytes takes about 110, and about 400 if it is decoded as well. */
    @Test
    void isTakenWhenALongLogFillsItsShareOfTheHeap() {
        Snapshots snapshots = snapshots(Integer.MAX_VALUE, Long.MAX_VALUE, 256 << 20);
        while (index < 90_000) {
            overwrite(0);
        }
        assertThat(taken(snapshots)).isEmpty();
        while (index < 120_000) {
            overwrite(0);
        }
        assertThat(taken(snapshots)).containsExactly(120_000L);
    }

    /** A second snapshot at the same index would replace nothing, and the storage refuses it. */
    @Test
    void isNotTakenAgainForRecordsThatAreNotCommitted() {
        Snapshots snapshots = snapshots(10, Long.MAX_VALUE, 1 << 20);
        while (index < 10) {
            create(0);
        }
        assertThat(taken(snapshots)).containsExactly(10L);
        append(creation(200_000));
        assertThat(taken(snapshots)).containsExactly(10L);
        replica.apply(10, 11, (applied, at) -> {});
        assertThat(taken(snapshots)).containsExactly(10L, 11L);
    }
}
