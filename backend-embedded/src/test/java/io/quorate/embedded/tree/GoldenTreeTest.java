package io.quorate.embedded.tree;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.embedded.zab.ZabConfig;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares this release with transactions and snapshots that an earlier one wrote: it reads them, and it writes the
 * same bytes as long as the version of the format is the same.
 *
 * <p>Each resource has one transaction a line, the snapshot behind them, and the digest of the state.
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

    private static String golden(int version) throws IOException {
        String name = "/tree/format-" + version + ".txt";
        try (InputStream in = GoldenTreeTest.class.getResourceAsStream(name)) {
            return new String(Objects.requireNonNull(in, name).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {TxnCodec.VERSION, TxnCodec.SHORT_VERSION})
    void presentFormatsAreWrittenAsBefore(int version) throws IOException {
        codec.use(version == TxnCodec.VERSION ? ZabConfig.OLDEST_FORMAT : ZabConfig.NEWEST_FORMAT);
        write();
        assertThat(written).hasToString(golden(version));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void everyFormatIsRead(int version) throws IOException {
        List<String> lines = golden(version).lines().toList();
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
