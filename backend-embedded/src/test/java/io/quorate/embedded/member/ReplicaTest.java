package io.quorate.embedded.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.tree.Txn;
import io.quorate.embedded.tree.TxnCodec;
import io.quorate.embedded.zab.LogPoint;
import io.quorate.embedded.zab.LogRecord;
import io.quorate.embedded.zab.ProposedRecords;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How long the log keeps decoded transactions. */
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
    void memberThatLagsFarReachesTheSameState() {
        Replica first = applyAll();
        Replica lagging = applyAll();

        assertThat(lagging.state().sessions()).hasSize(RECORDS);
        assertThat(lagging.state().digest()).isEqualTo(first.state().digest());
    }
}
