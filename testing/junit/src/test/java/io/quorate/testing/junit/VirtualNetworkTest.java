package io.quorate.testing.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.internal.transport.PeerMessage;
import io.quorate.embedded.internal.transport.Transport.Arrival;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class VirtualNetworkTest {

    @Test
    void messagesKeepTheirOrderAcrossAPartition() {
        VirtualClock clock = new VirtualClock();
        VirtualNetwork network = new VirtualNetwork(clock, 2, () -> 1_000);
        VirtualNetwork.Endpoint sender = network.endpoint(1);
        VirtualNetwork.Endpoint receiver = network.endpoint(2);
        sender.open(() -> {});
        receiver.open(() -> {});
        clock.advance(Duration.ofSeconds(1));
        PeerMessage inTransit = new PeerMessage.ReadAt(1, 0);
        PeerMessage later = new PeerMessage.ReadAt(2, 0);

        sender.send(1, inTransit);
        network.block(1, 2, true);
        sender.send(1, later);
        clock.advance(Duration.ofSeconds(1));
        network.block(1, 2, false);
        clock.advance(Duration.ofSeconds(1));

        assertThat(Stream.generate(receiver::poll).takeWhile(Objects::nonNull))
                .containsExactly(
                        new Arrival.Connected(1, 1),
                        new Arrival.Received(1, 1, inTransit),
                        new Arrival.Received(1, 1, later));
    }
}
