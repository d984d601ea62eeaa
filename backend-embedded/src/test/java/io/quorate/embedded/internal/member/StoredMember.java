package io.quorate.embedded.internal.member;

import io.quorate.Bytes;
import io.quorate.embedded.internal.log.MemberStorage;
import io.quorate.embedded.internal.tree.codec.TxnCodec;
import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.embedded.internal.tree.txn.NodeKind;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.Txn;
import io.quorate.embedded.internal.zab.EpochPromise;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.RecordType;
import io.quorate.embedded.internal.zab.ZabConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Writes the files of a member without running it, so that a test chooses each record and its time. */
public final class StoredMember implements AutoCloseable {

    final DurableRecovery recovery;
    final DurableRecovery.Found found;
    final MemberStorage storage;
    private long operations;

    /** Opens the files as a start does. */
    public StoredMember(EnsembleDirectory directory, int id) throws IOException {
        recovery = new DurableRecovery(directory, id, () -> 1, ZabConfig.NEWEST_FORMAT);
        found = recovery.open();
        storage = found.storage();
    }

    /** Begins an epoch. In an empty log, it also opens the session 2. */
    public StoredMember lead(long epoch) {
        storage.accept(new EpochPromise(epoch, 1, 1, true));
        if (append(RecordType.NEWLEADER, new byte[0]).index() == 1) {
            append(
                    RecordType.TXN,
                    new TxnCodec()
                            .encode(new Txn.OpenSession(new byte[Txn.OpenSession.PASSWORD_BYTES], 10_000, "test", 0)));
        }
        return this;
    }

    /** Logs the creation of a persistent node. */
    public StoredMember create(String path, Bytes value, long millis) {
        return write(new NodeChange.Created(path, value.toByteArray(), NodeKind.PERSISTENT, 0, true), millis);
    }

    /** Logs a change. */
    public StoredMember write(NodeChange change, long millis) {
        operations++;
        append(
                RecordType.TXN,
                new TxnCodec()
                        .encode(new Txn.Write(
                                2, operations, operations - 1, millis, List.of(change), Result.Done.INSTANCE)));
        return this;
    }

    LogRecord list(String members) {
        return append(RecordType.MEMBERS, members.getBytes(StandardCharsets.UTF_16BE));
    }

    LogRecord append(RecordType type, byte[] payload) {
        LogPoint end = storage.log().end();
        LogRecord record = new LogRecord(storage.meta().acceptedEpoch(), end.index() + 1, end.hash(), type, payload);
        storage.log().append(List.of(record));
        storage.log().sync();
        return record;
    }

    MemberStore.Recovered read() throws IOException {
        return recovery.read(found);
    }

    @Override
    public void close() {
        storage.close();
    }
}
