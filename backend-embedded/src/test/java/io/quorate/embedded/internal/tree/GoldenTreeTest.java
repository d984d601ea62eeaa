package io.quorate.embedded.internal.tree;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.embedded.GoldenFile;
import io.quorate.embedded.internal.tree.codec.TxnCodec;
import io.quorate.embedded.internal.tree.txn.AccessList;
import io.quorate.embedded.internal.tree.txn.CreateMode;
import io.quorate.embedded.internal.tree.txn.Request;
import io.quorate.embedded.internal.tree.txn.TreeOp;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Transactions and snapshots have the frozen bytes of their format, and are read from them.
 *
 * <p>The resource has one transaction a line, the snapshot behind them, and the digest of the state.
 */
final class GoldenTreeTest {

    private static final HexFormat HEX = HexFormat.of();

    private final Fixture leader = new Fixture();
    private final StringBuilder written = new StringBuilder();

    private final TxnCodec codec = new TxnCodec();

    private void run(Request request) {
        leader.judge(request);
        leader.proposals.forEach(
                txn -> written.append(HEX.formatHex(codec.encode(txn))).append('\n'));
        leader.applyAll();
    }

    private void write() {
        long session = leader.nextIndex();
        run(leader.openRequest());
        run(leader.openRequest());
        run(leader.enqueue(session, "/q", "/deep/er/q"));
        run(leader.write(session, Fixture.commit().create(Fixture.key("/a/\u00e9t\u00e9"), Bytes.utf8("value"))));
        run(new Request.Batch(
                session + 1,
                7,
                List.of(),
                List.of(
                        new TreeOp.Create("/t", null, CreateMode.TTL, 60_000, AccessList.OPEN),
                        new TreeOp.Create("/a/b-", null, CreateMode.EPHEMERAL_SEQUENTIAL, 0, AccessList.OPEN),
                        new TreeOp.Update("/", Bytes.utf8("root"), 0),
                        new TreeOp.Delete("/a/\u00e9t\u00e9", 0))));
        run(new Request.Batch(
                session + 1,
                7,
                List.of(),
                List.of(
                        new TreeOp.Create("/own", null, CreateMode.PERSISTENT, 0, AccessList.READ_ONLY),
                        new TreeOp.Permit("/a", AccessList.READ_ONLY, 0))));
        run(new Request.CloseSession(session, true));
        run(new Request.Reap(List.of("/q")));
        try (SnapshotWriter snapshot = leader.state.beginSnapshot()) {
            snapshot.advance(1 << 20);
            written.append(HEX.formatHex(snapshot.take().get(0))).append('\n');
        }
        written.append(leader.state.digest()).append('\n');
    }

    @Test
    void stateIsWrittenAsBeforeAndRead() throws IOException {
        write();
        String golden = GoldenFile.text("tree/written.txt", written.toString());
        assertThat(written).hasToString(golden);

        List<String> lines = golden.lines().toList();
        int txns = lines.size() - 2;
        long digest = Long.parseLong(lines.get(txns + 1));
        StateMachine state = new StateMachine();
        for (int i = 0; i < txns; i++) {
            state.apply(i + 1, TxnCodec.decode(bytes(lines.get(i))));
        }
        assertThat(state.digest()).isEqualTo(digest);
        SnapshotLoader loader = new SnapshotLoader();
        loader.accept(bytes(lines.get(txns)));
        assertThat(loader.finish().digest()).isEqualTo(digest);
    }

    private static ByteBuffer bytes(String line) {
        return ByteBuffer.wrap(HEX.parseHex(line));
    }
}
