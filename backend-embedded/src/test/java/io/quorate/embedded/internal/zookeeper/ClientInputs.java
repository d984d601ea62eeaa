package io.quorate.embedded.internal.zookeeper;

import io.quorate.embedded.internal.tree.codec.BinaryInput;
import io.quorate.embedded.internal.tree.codec.BinaryOutput;
import io.quorate.embedded.internal.tree.codec.RequestCodec;
import io.quorate.embedded.internal.tree.txn.MalformedDataException;
import io.quorate.embedded.internal.tree.txn.Request;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Feeds what a ZooKeeper client may send to the port. It must accept the bytes or throw a
 * {@link MalformedDataException}.
 */
public final class ClientInputs {

    private static final Identities CLIENT = new Identities(List.of())
            .with(Identities.digest("ann:secret".getBytes(StandardCharsets.UTF_8)))
            .orElseThrow();

    private ClientInputs() {}

    /** Cuts the bytes into frames, however they arrive. The first byte says in which pieces. */
    public static void frames(byte[] input) {
        ClientFrameReader reader = new ClientFrameReader(PortSettings.MAX_REQUEST_BYTES);
        int piece = input.length == 0 ? 1 : 1 + (input[0] & 0xFF);
        try {
            for (int from = 1; from < input.length; from += piece) {
                ByteBuffer bytes = ByteBuffer.wrap(input, from, Math.min(piece, input.length - from));
                for (ByteBuffer frame : reader.read(bytes)) {
                    request(frame);
                }
            }
        } catch (MalformedDataException e) {
            // The connection ends.
        }
    }

    /**
     * Reads a write. If the port accepts it, the leader must accept it, too: members that do not understand each other
     * part.
     */
    private static void request(ByteBuffer frame) {
        RecordInput input = new RecordInput(frame);
        int type = input.int32();
        if (ClientWrite.isWrite(type)) {
            Request request = new Request.Batch(
                    1, 2, CLIENT.all(), ClientWrite.read(type, input, CLIENT).ops());
            BinaryOutput output = new BinaryOutput(64);
            RequestCodec.write(output, request);
            Request read = readByTheLeader(output);
            if (!read.equals(request)) {
                throw new IllegalStateException(request + " changed to " + read);
            }
        }
    }

    private static Request readByTheLeader(BinaryOutput output) {
        try {
            return RequestCodec.read(new BinaryInput(ByteBuffer.wrap(output.toByteArray())));
        } catch (MalformedDataException e) {
            throw new IllegalStateException("the port accepts what the leader refuses", e);
        }
    }
}
