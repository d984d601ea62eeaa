package io.quorate.embedded.internal.transport;

import io.quorate.embedded.internal.zab.MemberList;
import org.jspecify.annotations.Nullable;

/**
 * One member's connections to the others.
 *
 * <p>There is at most one connection between two members. It delivers messages in order and without gaps until it is
 * closed. Each connection has a new id. Confined to the member's thread. No method blocks.
 */
public interface Transport {

    /** An event on a connection. */
    sealed interface Arrival {

        /** A connection to a member is open. Its id is positive and unique. */
        record Connected(int member, long connection) implements Arrival {}

        /** The other end has closed a connection. No more messages arrive on it. */
        record Disconnected(int member, long connection) implements Arrival {}

        /** A message from a member arrived on a connection. */
        record Received(int member, long connection, PeerMessage message) implements Arrival {}
    }

    /**
     * Begins to connect and to accept connections. Any thread may call {@code onArrival}, which reports that
     * {@link #poll} has a result.
     */
    void open(Runnable onArrival);

    /** Returns the next event, or {@code null}. */
    @Nullable
    Arrival poll();

    /** Sends a message. If the connection is closed, the message is lost. */
    void send(long connection, PeerMessage message);

    /**
     * Allows later messages to wait until {@link #flush}, so that several of them are sent together. Without this call,
     * each message is sent at once.
     */
    default void gather() {}

    /** Sends all messages that wait since {@link #gather}. */
    default void flush() {}

    /** Returns the size of the messages that wait to be written to a connection, also if it is being closed. */
    default long queuedBytes(long connection) {
        return 0;
    }

    /** Closes a connection after the messages that were sent on it. */
    void close(long connection);

    /** Lets the transport try again to connect to missing members. The member calls this regularly. */
    void reconnect();

    /** Learns where members are reached that the log has added, committed or not. */
    default void learn(MemberList members) {}

    /** Closes all connections and accepts no more. Idempotent. */
    void shutdown();
}
