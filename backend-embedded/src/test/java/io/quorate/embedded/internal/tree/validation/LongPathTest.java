package io.quorate.embedded.internal.tree.validation;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.internal.tree.SnapshotLoader;
import io.quorate.embedded.internal.tree.SnapshotWriter;
import io.quorate.embedded.internal.tree.StateMachine;
import io.quorate.embedded.internal.tree.codec.TxnCodec;
import io.quorate.embedded.internal.tree.txn.AccessList;
import io.quorate.embedded.internal.tree.txn.CreateMode;
import io.quorate.embedded.internal.tree.txn.Request;
import io.quorate.embedded.internal.tree.txn.TreeLimits;
import io.quorate.embedded.internal.tree.txn.TreeOp;
import io.quorate.embedded.internal.tree.txn.Txn;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Long paths pass the codecs, count towards the size of the state, and keep transactions within their limit. */
final class LongPathTest {

    private static final String PARENT = "/" + "p".repeat(30_000);
    private static final int CHILDREN = 200;

    private final StateMachine state = new StateMachine();
    private final Validator validator = new Validator(state, TreeLimits.DEFAULT);

    @Test
    void sizeOfTheStateCoversItsSnapshot() {
        createChildren();
        SnapshotLoader loader = new SnapshotLoader();
        long bytes = 0;
        try (SnapshotWriter writer = state.beginSnapshot()) {
            while (!writer.isEnded()) {
                bytes += writer.advance(1 << 16);
                writer.take().forEach(chunk -> loader.accept(ByteBuffer.wrap(chunk)));
            }
        }

        assertThat(loader.finish().totalBytes()).isEqualTo(state.totalBytes()).isGreaterThan(bytes);
        assertThat(validator.pending.totalBytes).isEqualTo(state.totalBytes());
    }

    @Test
    void reapingOfManyLongPathsTakesSeveralTransactions() {
        createChildren();
        while (state.nodes() > 2) {
            run(new Request.Reap(state.reapable(Long.MAX_VALUE, 1_000, 256)), 1_000);
        }

        assertThat(state.appliedIndex()).isGreaterThan(CHILDREN + 3);
    }

    private void createChildren() {
        run(new Request.OpenSession(new byte[Txn.OpenSession.PASSWORD_BYTES], 1_000, "test"), 0);
        run(create(PARENT, CreateMode.PERSISTENT, 0));
        IntStream.range(0, CHILDREN).forEach(i -> run(create(PARENT + "/" + i, CreateMode.TTL, 1)));
    }

    private static TreeOp create(String path, CreateMode mode, long ttlMillis) {
        return new TreeOp.Create(path, null, mode, ttlMillis, AccessList.OPEN);
    }

    private void run(TreeOp op) {
        run(new Request.Batch(1, 1, List.of(), List.of(op)), 0);
    }

    private void run(Request request, long nowMillis) {
        long index = state.appliedIndex() + 1;
        Txn txn = (Txn) validator.validate(request, index, nowMillis);
        state.apply(index, TxnCodec.decode(ByteBuffer.wrap(new TxnCodec().encode(txn))));
    }
}
