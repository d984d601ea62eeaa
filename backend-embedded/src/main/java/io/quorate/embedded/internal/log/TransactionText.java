package io.quorate.embedded.internal.log;

import io.quorate.embedded.internal.tree.codec.TxnCodec;
import io.quorate.embedded.internal.tree.txn.MalformedDataException;
import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.embedded.internal.tree.txn.Txn;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Describes a transaction: which session, when, and which keys. Values are left out, because they may be secrets. */
final class TransactionText {

    private TransactionText() {}

    /** Returns one line for the transaction and one for each key. */
    @SuppressWarnings("MixedMutabilityReturnType")
    static List<String> lines(byte[] payload) {
        Txn txn;
        try {
            txn = TxnCodec.decode(ByteBuffer.wrap(payload));
        } catch (MalformedDataException e) {
            return List.of("unreadable: " + e.getMessage());
        }
        List<String> lines = new ArrayList<>();
        if (txn instanceof Txn.OpenSession open) {
            lines.add(Instant.ofEpochMilli(open.timeMillis()) + " " + open.ownerName()
                    + " opened this session, timeout " + open.timeoutMillis() + " ms");
        } else if (txn instanceof Txn.CloseSession close) {
            lines.add(Instant.ofEpochMilli(close.timeMillis()) + " session " + Long.toHexString(close.session())
                    + (close.expired() ? " expired" : " was closed"));
        } else if (txn instanceof Txn.Write write) {
            lines.add(Instant.ofEpochMilli(write.timeMillis()) + " session " + Long.toHexString(write.session())
                    + (write.changes().isEmpty() ? " changed nothing" : ""));
        } else if (txn instanceof Txn.Reap reap) {
            lines.add(Instant.ofEpochMilli(reap.timeMillis()) + " removal of unused nodes");
        }
        for (NodeChange change : txn.changes()) {
            lines.add("  " + verb(change) + " " + change.path());
        }
        return lines;
    }

    private static String verb(NodeChange change) {
        if (change instanceof NodeChange.Created) {
            return "created";
        }
        return change instanceof NodeChange.Deleted ? "deleted" : "updated";
    }
}
