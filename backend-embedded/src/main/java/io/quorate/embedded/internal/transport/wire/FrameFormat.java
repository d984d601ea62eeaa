package io.quorate.embedded.internal.transport.wire;

import java.nio.ByteBuffer;

/**
 * The format of all frames between members.
 *
 * <pre>
 * offset  bytes
 *      0      4  length of everything after the checksum
 *      4      4  CRC-32C of everything after it
 *      8      1  version of the protocol
 *      9     16  cluster
 *     25      4  sender
 *     29      8  incarnation of the sender
 *     37      8  connection
 *     45      8  epoch of the message, or 0
 *     53      8  number of frames that the sender has read from this connection since the handshake
 *     61      1  type
 *     62      …  body
 * </pre>
 *
 * <p>All frames after the handshake leave out the fields from the cluster to the connection, which never change. The
 * checksum still covers them.
 *
 * <p>A message longer than {@link #PART_BYTES} is sent as several frames: {@link #PART}s, and a last one of its own
 * type. {@linkplain #isUrgent Urgent} frames may come between them.
 */
final class FrameFormat {

    /**
     * The version of the frames and of the handshake. Do not change it: members with different versions refuse each
     * other. To change what members send, add a {@linkplain #NEWEST format}.
     */
    static final int VERSION = 3;

    /** The oldest format of a connection that this release knows. */
    static final int OLDEST = 6;

    /** The newest format of a connection that this release knows. It is independent of the format of the log. */
    static final int NEWEST = OLDEST;

    static final int PREFIX_BYTES = 8;

    /** The position and the length of the fields that say who sends a frame. */
    static final int IDENTITY_AT = 9;

    static final int IDENTITY_BYTES = 36;
    static final int HEADER_BYTES = 62;
    static final int MIN_LENGTH = HEADER_BYTES - PREFIX_BYTES;

    /** The longest body of a frame. */
    static final int PART_BYTES = 256 << 10;

    /** The longest body of a frame during the handshake. */
    static final int HANDSHAKE_BYTES = 4 << 10;

    /** The longest message: slightly more than all unanswered operations of a process. */
    static final int MAX_MESSAGE_BYTES = 96 << 20;

    // Types of frames. Those of the handshake are in Handshake, those of messages in PeerMessageCodec.

    /** A part of a message, but not the last one. */
    static final int PART = 1;

    static final int KEEP_ALIVE = 2;

    /** A part of a snapshot's content, before {@link PeerMessageCodec#SNAPSHOT_END}. */
    static final int SNAPSHOT_CHUNK = 3;

    private FrameFormat() {}

    static void writeIdentity(ByteBuffer fields, LinkIdentity identity) {
        fields.putLong(identity.cluster().getMostSignificantBits());
        fields.putLong(identity.cluster().getLeastSignificantBits());
        fields.putInt(identity.sender()).putLong(identity.incarnation()).putLong(identity.connection());
    }

    /** Returns whether messages of a type may overtake the content of a snapshot. Each of them fits into one frame. */
    static boolean isUrgent(int type) {
        return type == KEEP_ALIVE
                || type == PeerMessageCodec.NOTIFICATION
                || type == PeerMessageCodec.PING
                || type == PeerMessageCodec.PONG
                || type == PeerMessageCodec.REPORT;
    }
}
