package io.quorate.embedded.internal.tree;

import io.quorate.embedded.internal.tree.codec.AnswerCodec;
import io.quorate.embedded.internal.tree.codec.BinaryInput;
import io.quorate.embedded.internal.tree.codec.BinaryOutput;
import io.quorate.embedded.internal.tree.codec.RequestCodec;
import io.quorate.embedded.internal.tree.codec.TxnCodec;
import io.quorate.embedded.internal.tree.txn.MalformedDataException;
import io.quorate.embedded.internal.tree.txn.Request;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.Txn;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Feeds arbitrary bytes to the decoders of this package. They must return a value or throw
 * {@link MalformedDataException}.
 */
public final class TreeInputs {

    private TreeInputs() {}

    /** Reads a transaction. A valid one must survive another round trip. */
    public static void txn(byte[] input) {
        try {
            Txn read = TxnCodec.decode(ByteBuffer.wrap(input));
            byte[] written = new TxnCodec().encode(read);
            Txn again = TxnCodec.decode(ByteBuffer.wrap(written));
            require(Arrays.equals(new TxnCodec().encode(again), written), read, again);
        } catch (MalformedDataException e) {
            // Refused.
        }
    }

    /** Reads a request, with the same check. */
    public static void request(byte[] input) {
        try {
            Request read = RequestCodec.read(new BinaryInput(ByteBuffer.wrap(input)));
            BinaryOutput output = new BinaryOutput(64);
            RequestCodec.write(output, read);
            Request again = RequestCodec.read(new BinaryInput(ByteBuffer.wrap(output.toByteArray())));
            require(again.toString().equals(read.toString()), read, again);
        } catch (MalformedDataException e) {
            // Refused.
        }
    }

    /** Reads an answer, with the same check. */
    public static void answer(byte[] input) {
        try {
            Result read = AnswerCodec.read(new BinaryInput(ByteBuffer.wrap(input)));
            BinaryOutput output = new BinaryOutput(64);
            AnswerCodec.write(output, read);
            Result again = AnswerCodec.read(new BinaryInput(ByteBuffer.wrap(output.toByteArray())));
            require(again.toString().equals(read.toString()), read, again);
        } catch (MalformedDataException e) {
            // Refused.
        }
    }

    /** Reads a snapshot in two chunks. The first byte says where to split it. */
    public static void snapshot(byte[] input) {
        if (input.length == 0) {
            return;
        }
        int cut = Math.min(input.length, 1 + (input[0] & 0xFF));
        try {
            SnapshotLoader loader = new SnapshotLoader();
            loader.accept(ByteBuffer.wrap(input, 1, cut - 1).slice());
            loader.accept(ByteBuffer.wrap(input, cut, input.length - cut).slice());
            loader.finish().checkInvariants();
        } catch (MalformedDataException e) {
            // Refused.
        }
    }

    private static void require(boolean same, Object read, Object again) {
        if (!same) {
            throw new IllegalStateException(read + " changed to " + again);
        }
    }
}
