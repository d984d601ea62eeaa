/**
 * The bytes on one connection between two members.
 *
 * <p>A connection carries frames, whose layout is in {@code FrameFormat}. It begins with the
 * {@link io.quorate.embedded.internal.transport.wire.Handshake}. Then the
 * {@link io.quorate.embedded.internal.transport.wire.LinkWriter} encodes messages and cuts long ones into several
 * frames, and the {@link io.quorate.embedded.internal.transport.wire.MessageReader} at the other end assembles them.
 */
@NullMarked
package io.quorate.embedded.internal.transport.wire;

import org.jspecify.annotations.NullMarked;
