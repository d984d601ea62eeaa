package io.quorate.embedded.internal.transport.wire;

import java.util.UUID;

/**
 * The sender and the connection of a frame. Every frame contains them, so that a member never accepts frames of another
 * cluster, member, run or connection.
 *
 * @param incarnation identifies the run of the sender
 * @param connection the number of the connection, which both ends have agreed on
 */
public record LinkIdentity(UUID cluster, int sender, long incarnation, long connection) {}
