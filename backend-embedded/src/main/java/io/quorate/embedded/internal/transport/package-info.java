/**
 * Connections between members. They preserve the order of messages, and their ids are unique.
 *
 * <p>The member's thread calls {@link io.quorate.embedded.internal.transport.Transport#poll} when it has time, and all
 * other methods. Only the listener that reports new events runs on other threads. Each implementation limits its own
 * buffers: unread messages stay in the transport, and it closes a connection whose receiver is too slow.
 *
 * <p>A connection delivers the messages in order and without gaps up to some point, and then reports once that it is
 * closed. Both ends give a new connection a new id, so they never confuse its messages with those of an old one.
 *
 * <p>{@link io.quorate.embedded.internal.transport.InMemoryNetwork} connects the members of one process. Members in
 * different processes use {@code transport.tcp}, which builds on {@code transport.wire} and {@code transport.security}.
 */
@NullMarked
package io.quorate.embedded.internal.transport;

import org.jspecify.annotations.NullMarked;
