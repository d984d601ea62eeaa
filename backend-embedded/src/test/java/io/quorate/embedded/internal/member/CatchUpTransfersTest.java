package io.quorate.embedded.internal.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.internal.transport.PeerMessage;
import io.quorate.embedded.internal.transport.Transport;
import io.quorate.embedded.internal.zab.Event;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.Message;
import io.quorate.embedded.internal.zab.RecordType;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;

/** How a snapshot and a history get from the store to a connection, and which messages wait for them. */
class CatchUpTransfersTest {

    private static final long CONNECTION = 3;
    private static final HeapBudget HEAP = new HeapBudget(4 << 20);
    private static final LogPoint SNAPSHOT = new LogPoint(1, 1, 1);
    private static final PeerMessage COMMIT = new PeerMessage.Protocol(new Message.Commit(1, 9));

    private static final int TIMEOUT_TICKS = 40;

    /** Members from this id on are observers. The connection to each has its id. */
    private static final int FIRST_OBSERVER = 10;

    /** A read that the store has not answered, from an index or a position. */
    private record Read(boolean ofSnapshot, long from, long maxBytes, Consumer<Optional<?>> reader) {}

    private final ArrayDeque<Read> reads = new ArrayDeque<>();
    private final List<String> sent = new ArrayList<>();
    private final Map<Long, Long> queued = new TreeMap<>();
    private final PeerLinks links = new PeerLinks(new Recorded());
    private final CatchUpTransfers transfers =
            new CatchUpTransfers(NOPLogger.NOP_LOGGER, links, store(), HEAP, TIMEOUT_TICKS, Runnable::run, new Host());
    private long retained = Long.MAX_VALUE;

    @SuppressWarnings("unchecked")
    private MemberStore store() {
        return (MemberStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {MemberStore.class}, (store, method, arguments) -> {
                    if (method.getName().equals("retainFrom")) {
                        retained = (long) arguments[0];
                        return null;
                    }
                    boolean ofSnapshot = method.getName().equals("readSnapshot");
                    Consumer<Optional<?>> reader = (Consumer<Optional<?>>) arguments[3];
                    return reads.add(
                            new Read(ofSnapshot, (long) arguments[ofSnapshot ? 1 : 0], (long) arguments[2], reader));
                });
    }

    private final class Host implements CatchUpTransfers.Host {
        @Override
        public int id() {
            return 1;
        }

        @Override
        public boolean isObserver(int member) {
            return member >= FIRST_OBSERVER;
        }

        @Override
        public void disconnect(long connection) {
            links.close(connection);
        }

        @Override
        public void add(Event event) {}
    }

    private final class Recorded implements Transport {
        @Override
        public void open(Runnable onArrival) {}

        @Override
        public @Nullable Arrival poll() {
            return null;
        }

        @Override
        public void send(long connection, PeerMessage message) {
            queued.merge(connection, message.weight(), Long::sum);
            Object content = message instanceof PeerMessage.Protocol protocol ? protocol.message() : message;
            sent.add(
                    content instanceof Message.Propose propose
                            ? "records from " + propose.records().get(0).index()
                            : content.getClass().getSimpleName());
        }

        @Override
        public long queuedBytes(long connection) {
            return queued.getOrDefault(connection, 0L);
        }

        @Override
        public void close(long connection) {
            sent.add("closed");
        }

        @Override
        public void reconnect() {}

        @Override
        public void shutdown() {}
    }

    @BeforeEach
    void connect() {
        links.opened(2, CONNECTION);
    }

    private static LogRecord record(long index, long bytes) {
        return new LogRecord(1, index, 0, RecordType.TXN, new byte[(int) bytes]);
    }

    private void readTwoRecords() {
        Read read = reads.remove();
        read.reader().accept(Optional.of(List.of(record(read.from(), 0), record(read.from() + 1, 0))));
    }

    /** Answers the next read of a snapshot with as many bytes as it allows. */
    private void readPart(boolean isLast) {
        Read read = reads.remove();
        assertThat(read.ofSnapshot()).isTrue();
        List<byte[]> chunks = List.of(new byte[(int) read.maxBytes()]);
        read.reader().accept(Optional.of(new MemberStore.SnapshotPart(chunks, read.from() + 1, isLast)));
    }

    /** Answers all reads of snapshots and histories that never end, while no connection writes anything. */
    private void readUntilPaused() {
        for (int parts = 0; !reads.isEmpty(); parts++) {
            assertThat(reads).hasSize(1);
            assertThat(parts).isLessThan(1_000);
            if (reads.element().ofSnapshot()) {
                readPart(false);
            } else {
                Read read = reads.remove();
                read.reader().accept(Optional.of(List.of(record(read.from(), read.maxBytes()))));
            }
        }
    }

    private long allQueued() {
        return queued.values().stream().mapToLong(Long::longValue).sum();
    }

    private void sendSnapshotTo(int member) {
        links.opened(member, member);
        transfers.sendSnapshot(member, 1, SNAPSHOT);
    }

    private void propose(long bytes) {
        links.send(CONNECTION, new PeerMessage.Protocol(new Message.Propose(1, List.of(record(100, bytes)), 0, 0)));
    }

    @Test
    void eachPartLeavesAtOnceAndLaterMessagesFollowTheLastOne() {
        transfers.sendHistory(CONNECTION, 1, 2, 5);
        links.send(CONNECTION, COMMIT);

        readTwoRecords();
        assertThat(sent).containsExactly("records from 2");
        readTwoRecords();
        links.send(CONNECTION, COMMIT);

        assertThat(sent).containsExactly("records from 2", "records from 4", "Commit", "Commit");
        assertThat(reads).isEmpty();
        assertThat(links.isHeldBack(CONNECTION)).isFalse();
    }

    @Test
    void heartbeatsDoNotWaitForTheStore() {
        transfers.sendSnapshot(CONNECTION, 1, SNAPSHOT);
        links.send(CONNECTION, COMMIT);
        links.send(CONNECTION, new PeerMessage.Protocol(new Message.Ping(1, 1)));
        links.send(CONNECTION, new PeerMessage.Protocol(new Message.Pong(1, 1)));
        assertThat(sent).containsExactly("Ping", "Pong");

        readPart(true);

        assertThat(sent).containsExactly("Ping", "Pong", "SnapshotChunk", "SnapshotEnd", "Snapshot", "Commit");
    }

    @Test
    void historyIsReadAfterTheLastPartOfTheSnapshot() {
        transfers.sendSnapshot(CONNECTION, 1, SNAPSHOT);
        transfers.sendHistory(CONNECTION, 1, 2, 3);

        readPart(false);
        assertThat(reads).extracting(Read::from).containsExactly(1L);
        readPart(true);
        readTwoRecords();

        assertThat(sent).containsExactly("SnapshotChunk", "SnapshotChunk", "SnapshotEnd", "Snapshot", "records from 2");
    }

    @Test
    void storeRetainsTheDataThatIsNotSentYet() {
        transfers.sendSnapshot(CONNECTION, 1, SNAPSHOT);
        transfers.sendHistory(CONNECTION, 1, 2, 5);
        assertThat(retained).isEqualTo(1);

        readPart(true);
        readTwoRecords();
        assertThat(retained).isEqualTo(3);

        readTwoRecords();
        assertThat(retained).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void allReceiversAndAttemptsShareOneBudget() {
        for (long attempt = 100; attempt < 400; attempt++) {
            int member = 4 + (int) attempt % 59;
            links.close(links.to(member));
            links.opened(member, attempt);
            if (attempt % 2 == 0) {
                transfers.sendSnapshot(attempt, 1, SNAPSHOT);
            }
            transfers.sendHistory(attempt, 1, 2, Long.MAX_VALUE);
            readUntilPaused();
        }

        assertThat(allQueued()).isBetween(HEAP.transferBytes() / 2, HEAP.transferBytes() + 2 * HEAP.batchBytes());
    }

    @Test
    void attemptsDoNotPileUpAtAStalledDisk() {
        for (int member = 4; member < 30; member++) {
            sendSnapshotTo(member);
            links.close(member);
            transfers.tick();
        }

        assertThat(reads).hasSize(1);
    }

    @Test
    void voterIsServedWhileObserversHoldTheirWholeShare() {
        for (int member = FIRST_OBSERVER; member <= 63; member++) {
            links.opened(member, member);
            transfers.sendHistory(member, 1, 2, Long.MAX_VALUE);
            readUntilPaused();
        }
        assertThat(allQueued()).isGreaterThanOrEqualTo(HEAP.transferBytes() / 2);

        transfers.sendSnapshot(CONNECTION, 1, SNAPSHOT);
        readPart(true);

        assertThat(links.isHeldBack(CONNECTION)).isFalse();
    }

    @Test
    void observersGetTheirSnapshotsOneAfterAnother() {
        sendSnapshotTo(10);
        sendSnapshotTo(11);
        readUntilPaused();
        assertThat(queued).containsOnlyKeys(10L);

        queued.clear();
        transfers.proceed();
        readPart(true);
        assertThat(reads).as("while the last part is in the queue").isEmpty();
        queued.clear();
        transfers.proceed();
        readUntilPaused();

        assertThat(links.isHeldBack(10)).isFalse();
        assertThat(queued).containsOnlyKeys(11L);
    }

    @Test
    void slowObserverDelaysOthersForOneTimeoutOnly() {
        sendSnapshotTo(10);
        sendSnapshotTo(11);
        readUntilPaused();

        for (int tick = 0; tick <= TIMEOUT_TICKS; tick++) {
            assertThat(queued).containsOnlyKeys(10L);
            queued.merge(10L, -1L, Long::sum);
            transfers.tick();
            readUntilPaused();
        }

        assertThat(queued).containsOnlyKeys(10L, 11L);
        assertThat(sent).doesNotContain("closed");
    }

    @Test
    void historyOfAnObserverDoesNotWaitForSnapshots() {
        sendSnapshotTo(10);
        readUntilPaused();
        links.opened(11, 11);

        transfers.sendHistory(11, 1, 2, 3);
        readTwoRecords();

        assertThat(links.isHeldBack(11)).isFalse();
    }

    @Test
    void connectionEndsIfItsReceiverReadsNothing() {
        sendSnapshotTo(10);
        readUntilPaused();

        for (int tick = 0; tick <= TIMEOUT_TICKS; tick++) {
            assertThat(sent).doesNotContain("closed");
            transfers.tick();
        }

        assertThat(sent).endsWith("closed");
    }

    @Test
    void observersGiveWayIfTooManySmallMessagesWait() {
        for (int member : new int[] {10, 11, 12, 4}) {
            sendSnapshotTo(member);
            for (long bytes = 0; bytes < HEAP.heldBackBytes() * 0.4; bytes += COMMIT.weight()) {
                links.send(member, COMMIT);
            }
        }

        transfers.tick();

        assertThat(links.members()).containsExactly(2, 4, 10);
    }

    @Test
    void historyIsReadNoFasterThanTheConnectionTakesIt() {
        transfers.sendHistory(CONNECTION, 1, 2, 9);
        queued.put(CONNECTION, HEAP.queueBytes());
        readTwoRecords();
        transfers.tick();
        assertThat(reads).isEmpty();

        queued.clear();
        transfers.tick();
        transfers.tick();

        assertThat(reads).extracting(Read::from).containsExactly(4L);
    }

    @Test
    void partsGrowWithTheProposalsThatWaitUpToALimit() {
        transfers.sendHistory(CONNECTION, 1, 2, 9);
        long first = reads.element().maxBytes();

        propose(2 * first);
        readTwoRecords();
        assertThat(reads.element().maxBytes()).isGreaterThan(3 * first);

        propose(HEAP.heldBackBytes() / 2);
        readTwoRecords();
        assertThat(reads.element().maxBytes()).isLessThan(HEAP.heldBackBytes() / 4);
    }

    @Test
    void connectionEndsIfTooManyProposalsWait() {
        transfers.sendHistory(CONNECTION, 1, 2, 9);
        propose(HEAP.heldBackBytes() / 2);
        transfers.tick();
        assertThat(sent).isEmpty();

        propose(HEAP.heldBackBytes() / 2);
        transfers.tick();

        assertThat(sent).containsExactly("closed");
    }

    @Test
    void connectionEndsOnceIfTheStoreHasNeitherSnapshotNorHistory() {
        transfers.sendSnapshot(CONNECTION, 1, SNAPSHOT);
        transfers.sendHistory(CONNECTION, 1, 2, 9);

        reads.remove().reader().accept(Optional.empty());

        assertThat(sent).containsExactly("closed");
        assertThat(reads).isEmpty();
    }

    @Test
    void connectionEndsIfALaterPartIsGone() {
        transfers.sendHistory(CONNECTION, 1, 2, 9);
        readTwoRecords();

        reads.remove().reader().accept(Optional.empty());

        assertThat(sent).containsExactly("records from 2", "closed");
    }

    @Test
    void nothingIsReadOrSentForAClosedConnection() {
        transfers.sendHistory(CONNECTION, 1, 2, 9);
        links.close(CONNECTION);

        readTwoRecords();
        transfers.sendHistory(CONNECTION, 1, 2, 9);

        assertThat(sent).containsExactly("closed");
        assertThat(reads).isEmpty();
    }
}
