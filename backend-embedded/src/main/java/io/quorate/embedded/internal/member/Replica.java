package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.tree.Prefetcher;
import io.quorate.embedded.internal.tree.SnapshotLoader;
import io.quorate.embedded.internal.tree.StateMachine;
import io.quorate.embedded.internal.tree.codec.TxnCodec;
import io.quorate.embedded.internal.tree.txn.Txn;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.RecordType;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A member's copy of the replicated state, and the records that it has not applied yet. Only the {@link MemberStore}
 * has the older ones. Confined to the member's thread.
 */
final class Replica {

    /**
     * How many applied records keep their decoded transactions. The members of one process share the records, and the
     * others apply them soon after the first one. If a log in memory kept them all, the garbage collector would copy
     * them again and again.
     */
    static final int DECODED_RECORDS = 2_048;

    /** The largest size of the payloads of those records. */
    static final int DECODED_PAYLOAD_BYTES = 2 << 20;

    /** The size of the payloads after which a group of records ends. Decoding copies them. */
    private static final int GROUP_BYTES = 64 * 1024;

    private final Prefetcher prefetcher = new Prefetcher();

    /**
     * The applied records that still carry their decoded transaction (their <i>content</i>), oldest first. Only a
     * record that this process has proposed has one.
     */
    private final ArrayDeque<LogRecord> decoded = new ArrayDeque<>();

    private long decodedBytes;
    private StateMachine state = new StateMachine();
    private LogTail tail = new LogTail(LogPoint.GENESIS, List.of());
    private @Nullable StateMachine installing;

    StateMachine state() {
        return state;
    }

    LogTail tail() {
        return tail;
    }

    void recovered(MemberStore.Recovered recovered) {
        state = recovered.machine();
        tail = new LogTail(recovered.state().snapshot(), recovered.records());
    }

    /**
     * Returns the state that the content of a snapshot describes.
     *
     * @throws IllegalStateException if it is not that of the point
     */
    static StateMachine load(List<byte[]> content, LogPoint point) {
        SnapshotLoader loader = new SnapshotLoader();
        content.forEach(chunk -> loader.accept(ByteBuffer.wrap(chunk)));
        StateMachine loaded = loader.finish();
        if (loaded.appliedIndex() != point.index()) {
            throw new IllegalStateException(
                    "a snapshot at index " + point.index() + " holds the state at index " + loaded.appliedIndex());
        }
        return loaded;
    }

    /** Applies committed records, and reports each transaction with its index right after it was applied. */
    void apply(long applied, long through, ObjLongConsumer<Txn> listener) {
        long index = applied;
        while (index < through) {
            for (Txn txn : nextGroup(index + 1, through)) {
                LogRecord record = tail.get(++index);
                apply(record, txn);
                listener.accept(txn, index);
                if (record.content() != null) {
                    keepDecoded(record);
                }
            }
        }
        tail.compact(through);
    }

    private void keepDecoded(LogRecord applied) {
        decoded.add(applied);
        decodedBytes += applied.payload().length;
        while (decoded.size() > DECODED_RECORDS || decodedBytes > DECODED_PAYLOAD_BYTES) {
            LogRecord oldest = decoded.remove();
            decodedBytes -= oldest.payload().length;
            oldest.forgetContent();
        }
    }

    /** Decodes the first few records of a range, and prefetches the part of the state that they change. */
    private List<Txn> nextGroup(long from, long through) {
        long last = Math.min(through, from + Prefetcher.GROUP - 1);
        List<Txn> group = new ArrayList<>((int) (last - from + 1));
        long bytes = 0;
        for (long index = from; index <= last && bytes < GROUP_BYTES; index++) {
            LogRecord record = tail.get(index);
            group.add(record.type() == RecordType.TXN ? decode(record) : new Txn.NoOp());
            bytes += record.payload().length;
        }
        if (group.size() > 1 && Prefetcher.helps(state)) {
            group.forEach(prefetcher::add);
            prefetcher.load(state);
        }
        return group;
    }

    private void apply(LogRecord record, Txn txn) {
        state.apply(record.index(), txn);
        if (record.type() != RecordType.TXN) {
            state.setMembership(state.membership().after(record));
        }
    }

    private static Txn decode(LogRecord record) {
        return record.content() instanceof Txn proposed ? proposed : TxnCodec.decode(ByteBuffer.wrap(record.payload()));
    }

    /**
     * Prepares to continue from a received snapshot. The log begins after it at once; the state follows with
     * {@link #installed}.
     */
    StateMachine install(LogPoint point, List<byte[]> content) {
        StateMachine loaded = load(content, point);
        installing = loaded;
        tail.restart(point);
        return loaded;
    }

    /** Returns whether a received snapshot is not durable yet. The log is then ahead of the state. */
    boolean isInstalling() {
        return installing != null;
    }

    /** Takes over the state of the snapshot, which is durable now; returns whether there was one. */
    boolean installed() {
        StateMachine restored = installing;
        if (restored == null) {
            return false;
        }
        state = restored;
        installing = null;
        return true;
    }
}
