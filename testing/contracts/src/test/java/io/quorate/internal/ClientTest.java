package io.quorate.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Subscription;
import io.quorate.spi.testing.ModelFixture;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClientTest {

    @Test
    void delayMayBeForEver() {
        ModelFixture model = new ModelFixture(1, Duration.ZERO);
        SessionSource sessions = new SessionSource(model.backend(), model.options("a"), Events.NONE, null);
        Client client = TestClient.on(sessions);
        model.await(sessions.current());
        List<String> told = new ArrayList<>();

        Subscription timer = client.after(ChronoUnit.FOREVER.getDuration(), () -> told.add("it has passed"));

        model.time().advance(Duration.ofHours(1));
        assertThat(told).isEmpty();
        timer.close();
        model.await(sessions.close());
        model.close();
    }
}
