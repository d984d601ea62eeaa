package io.quorate.embedded.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.transport.PeerMessage;
import io.quorate.embedded.transport.Transport;
import io.quorate.embedded.zab.LogPoint;
import io.quorate.embedded.zab.LogRecord;
import io.quorate.embedded.zab.Message;
import io.quorate.embedded.zab.RecordType;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;

/** How a snapshot and a history get from the store to a connection, and which messages wait for them. */
class TransfersTest {

    private static final long CONNECTION = 3;
    private static final HeapBudget HEAP = new HeapBudget(4 << 20);
    private static final LogPoint SNAPSHOT = new LogPoint(1, 1, 1);
    private static final PeerMessage COMMIT = new PeerMessage.Protocol(new Message.Commit(1, 9));

    /** A read that the store has not answered. A snapshot has no range. */
    private record Read(long from, long maxBytes, Consumer<Optional<?>> reader) {}

    private final ArrayDeque<Read> reads = new ArrayDeque<>();
    private final List<String> sent = new ArrayList<>();
    private final Links links = new Links(new Recorded());
    private final Transfers transfers =
            new Transfers(NOPLogger.NOP_LOGGER, links, store(), HEAP, Runnable::run, links::close);
    private long queuedBytes;

    @SuppressWarnings("unchecked")
    private MemberStore store() {
        return (MemberStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {MemberStore.class}, (store, method, arguments) -> {
                    Consumer<Optional<?>> reader = (Consumer<Optional<?>>) arguments[arguments.length - 1];
                    return reads.add(
                            method.getName().equals("readRecords")
                                    ? new Read((long) arguments[0], (long) arguments[2], reader)
                                    : new Read(0, 0, reader));
                });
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
            Object content = message instanceof PeerMessage.Protocol protocol ? protocol.message() : message;
            sent.add(
                    content instanceof Message.Propose propose
                            ? "records from " + propose.records().get(0).index()
                            : content.getClass().getSimpleName());
        }

        @Override
        public long queuedBytes(long connection) {
            return queuedBytes;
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
        assertThat(links.heldBackConnections()).isEmpty();
    }

    @Test
    void heartbeatsDoNotWaitForTheStore() {
        transfers.sendSnapshot(CONNECTION, 1, SNAPSHOT);
        links.send(CONNECTION, COMMIT);
        links.send(CONNECTION, new PeerMessage.Protocol(new Message.Ping(1, 1)));
        links.send(CONNECTION, new PeerMessage.Protocol(new Message.Pong(1, 1)));
        assertThat(sent).containsExactly("Ping", "Pong");

        reads.remove().reader().accept(Optional.of(List.of()));

        assertThat(sent).containsExactly("Ping", "Pong", "SnapshotContent", "Snapshot", "Commit");
    }

    @Test
    void historyFollowsTheSnapshotEvenIfItIsReadFirst() {
        transfers.sendSnapshot(CONNECTION, 1, SNAPSHOT);
        transfers.sendHistory(CONNECTION, 1, 2, 3);
        Read snapshot = reads.remove();

        readTwoRecords();
        snapshot.reader().accept(Optional.of(List.of()));

        assertThat(sent).containsExactly("SnapshotContent", "Snapshot", "records from 2");
    }

    @Test
    void historyIsReadNoFasterThanTheConnectionTakesIt() {
        transfers.sendHistory(CONNECTION, 1, 2, 9);
        queuedBytes = HEAP.queueBytes();
        readTwoRecords();
        transfers.tick();
        assertThat(reads).isEmpty();

        queuedBytes = 0;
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
        reads.remove().reader().accept(Optional.empty());
        assertThat(sent).containsExactly("closed");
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
