package io.quorate.embedded.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.transport.PeerMessage;
import io.quorate.embedded.transport.Transport;
import io.quorate.embedded.zab.LogPoint;
import io.quorate.embedded.zab.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Some messages wait while the store reads a snapshot or a history, and others do not. */
class LinksTest {

    private static final long CONNECTION = 3;

    private final List<PeerMessage> sent = new ArrayList<>();
    private final Links links = new Links(new Recorded());

    private final class Recorded implements Transport {
        @Override
        public void open(Runnable onArrival) {}

        @Override
        public @Nullable Arrival poll() {
            return null;
        }

        @Override
        public void send(long connection, PeerMessage message) {
            sent.add(message);
        }

        @Override
        public void close(long connection) {}

        @Override
        public void reconnect() {}

        @Override
        public void shutdown() {}
    }

    @Test
    void heartbeatsDoNotWaitForASnapshotThatIsBeingRead() {
        PeerMessage ping = new PeerMessage.Protocol(new Message.Ping(1, 1));
        PeerMessage pong = new PeerMessage.Protocol(new Message.Pong(1, 1));
        PeerMessage commit = new PeerMessage.Protocol(new Message.Commit(1, 9));
        PeerMessage content = new PeerMessage.SnapshotContent(new LogPoint(1, 1, 1), List.of());
        Consumer<List<PeerMessage>> place = links.reserve(CONNECTION);
        links.send(CONNECTION, commit);
        links.send(CONNECTION, ping);
        links.send(CONNECTION, pong);
        assertThat(sent).containsExactly(ping, pong);
        place.accept(List.of(content));
        assertThat(sent).containsExactly(ping, pong, content, commit);
    }

    private static PeerMessage commit(long index) {
        return new PeerMessage.Protocol(new Message.Commit(1, index));
    }

    /** The store reads a snapshot and a history for the same connection. */
    @Test
    void messagesKeepTheirOrderIfALaterPlaceIsFilledFirst() {
        Consumer<List<PeerMessage>> first = links.reserve(CONNECTION);
        links.send(CONNECTION, commit(2));
        Consumer<List<PeerMessage>> second = links.reserve(CONNECTION);
        links.send(CONNECTION, commit(4));
        Consumer<List<PeerMessage>> third = links.reserve(CONNECTION);

        second.accept(List.of(commit(3)));
        assertThat(sent).isEmpty();
        first.accept(List.of(commit(1)));
        links.send(CONNECTION, commit(6));
        assertThat(sent).containsExactly(commit(1), commit(2), commit(3), commit(4));
        third.accept(List.of(commit(5)));
        links.send(CONNECTION, commit(7));
        assertThat(sent).endsWith(commit(4), commit(5), commit(6), commit(7));
    }

    @Test
    void closedConnectionGetsNothingThatWasReadForIt() {
        Consumer<List<PeerMessage>> place = links.reserve(CONNECTION);
        links.send(CONNECTION, commit(2));
        links.close(CONNECTION);

        place.accept(List.of(commit(1)));

        assertThat(sent).isEmpty();
    }
}
