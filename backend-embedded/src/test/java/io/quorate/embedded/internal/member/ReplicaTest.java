package io.quorate.embedded.internal.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.internal.tree.codec.TxnCodec;
import io.quorate.embedded.internal.tree.txn.Txn;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.ProposedRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** How a replica applies its log, and how long it keeps decoded transactions. */
class ReplicaTest {

    private static final int RECORDS = 2 * Replica.DECODED_RECORDS;

    private final List<LogRecord> log = proposals();

    private static List<LogRecord> proposals() {
        List<LogRecord> records = new ArrayList<>();
        LogPoint end = LogPoint.GENESIS;
        while (records.size() < RECORDS) {
            Txn txn = new Txn.OpenSession(new byte[Txn.OpenSession.PASSWORD_BYTES], 1_000, "test", records.size());
            LogRecord record = ProposedRecords.after(end, new TxnCodec().encode(txn), txn);
            records.add(record);
            end = record.point();
        }
        return records;
    }

    private Replica applyAll() {
        Replica replica = new Replica();
        replica.tail().append(log);
        replica.apply(0, RECORDS, (txn, index) -> {});
        return replica;
    }

    @Test
    void onlyTheNewestRecordsStayDecoded() {
        applyAll();

        assertThat(log)
                .filteredOn(record -> record.content() != null)
                .isEqualTo(log.subList(RECORDS - Replica.DECODED_RECORDS, RECORDS));
    }

    @Test
    void appliedRecordsLeaveTheHeap() {
        Replica replica = new Replica();
        replica.tail().append(log);

        replica.apply(0, 1_000, (txn, index) -> {});

        assertThat(replica.tail().base()).isEqualTo(log.get(999).point());
        assertThat(replica.tail().end()).isEqualTo(RECORDS);
    }

    @Test
    void fewLargeRecordsStayDecoded() {
        List<LogRecord> large = new ArrayList<>();
        LogPoint end = LogPoint.GENESIS;
        while (large.size() < 10) {
            large.add(ProposedRecords.after(end, new byte[Replica.DECODED_PAYLOAD_BYTES / 4], new Txn.NoOp()));
            end = large.get(large.size() - 1).point();
        }
        Replica replica = new Replica();
        replica.tail().append(large);

        replica.apply(0, large.size(), (txn, index) -> {});

        assertThat(large).filteredOn(record -> record.content() != null).isEqualTo(large.subList(6, 10));
    }

    /** The replica decodes records in groups, and must neither apply one early nor pass the commit index. */
    @Test
    void listenerSeesTheStateRightAfterEachRecord() {
        Replica replica = new Replica();
        replica.tail().append(log);
        List<Long> seen = new ArrayList<>();

        replica.apply(0, 1_000, (txn, index) -> {
            assertThat(txn).isSameAs(log.get((int) index - 1).content());
            seen.add(replica.state().appliedIndex());
        });

        assertThat(seen).isEqualTo(LongStream.rangeClosed(1, 1_000).boxed().toList());
    }

    @Test
    void memberThatLagsFarReachesTheSameState() {
        Replica first = applyAll();
        Replica lagging = applyAll();

        assertThat(lagging.state().sessions()).hasSize(RECORDS);
        assertThat(lagging.state().digest()).isEqualTo(first.state().digest());
    }
}
