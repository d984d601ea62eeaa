package io.quorate.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.QuorateListener;
import io.quorate.spi.SessionEvent;
import io.quorate.spi.SessionState;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the guide's example of a listener for the connection. */
@Timeout(60)
final class ConnectionGuideTest {

    private final BlockingQueue<SessionState> states = new LinkedBlockingQueue<>();

    @Test
    void listenerReceivesTheFirstConnection() throws InterruptedException {
        String uri = "embedded:";

        QuorateListener listener = event -> {
            if (event instanceof SessionEvent.Changed changed) {
                showConnectionState(changed.state());
            }
        };
        Quorate quorate = Quorate.builder().listener(listener).open(uri);

        try (quorate) {
            assertThat(states.take()).isEqualTo(SessionState.CONNECTED);
        }
    }

    private void showConnectionState(SessionState state) {
        states.add(state);
    }
}
