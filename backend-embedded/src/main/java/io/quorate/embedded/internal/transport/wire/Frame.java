package io.quorate.embedded.internal.transport.wire;

import java.nio.ByteBuffer;

/**
 * A frame with the right length, checksum, version and identity.
 *
 * @param epoch the epoch of the message, or 0
 * @param read the number of frames that the sender had read when it sent this one
 * @param body the content, which the next frame overwrites
 */
record Frame(int type, long epoch, long read, ByteBuffer body) {}
