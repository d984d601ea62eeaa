package io.quorate.embedded.internal.log.disk;

import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * The owner of some files.
 *
 * @param incarnation the number of the member's disk. It gets a larger number, as far as the clock allows, whenever its
 *     content was lost or replaced.
 */
public record Identity(UUID clusterId, long nodeId, long incarnation) {

    /** Reads an identity as {@link #writeTo} has written it. */
    public static Identity readFrom(ByteBuffer in) {
        return new Identity(new UUID(in.getLong(), in.getLong()), in.getLong(), in.getLong());
    }

    /** Writes this identity at the buffer's position. */
    public void writeTo(ByteBuffer out) {
        out.putLong(clusterId.getMostSignificantBits()).putLong(clusterId.getLeastSignificantBits());
        out.putLong(nodeId).putLong(incarnation);
    }
}
