package io.quorate.embedded.internal.transport.tcp;

import io.quorate.embedded.internal.transport.PeerAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;

/** The connected ports of the two members of a cluster. */
final class TcpPair implements AutoCloseable {

    final Map<Integer, PeerAddress> members;
    final TcpNode one;
    final TcpNode two;

    /** The id of the connection at member 1. */
    final long forth;

    /** The id of the connection at member 2. */
    final long back;

    TcpPair(Duration silence) throws IOException {
        this(silence, UnaryOperator.identity());
    }

    TcpPair(Duration silence, UnaryOperator<TcpSettings> change) throws IOException {
        members = TcpNode.addresses("127.0.0.1", 2);
        one = new TcpNode(change.apply(TcpNode.settings(1, 1, members, silence)), TransportThreads::plain);
        TcpNode other = null;
        boolean connected = false;
        try {
            other = new TcpNode(change.apply(TcpNode.settings(2, 1, members, silence)), TransportThreads::plain);
            forth = one.awaitConnected();
            back = other.awaitConnected();
            two = other;
            connected = true;
        } finally {
            if (!connected) {
                one.end();
                if (other != null) {
                    other.end();
                }
            }
        }
    }

    /** Returns the address of a member. */
    PeerAddress address(int id) {
        return Objects.requireNonNull(members.get(id));
    }

    @Override
    public void close() {
        two.end();
        one.end();
    }
}
