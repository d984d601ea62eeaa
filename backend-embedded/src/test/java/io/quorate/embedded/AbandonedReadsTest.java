package io.quorate.embedded;

import io.quorate.Key;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.SessionState;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/**
 * Callers that give their reads up while no member serves, and try again, do not use up what a session may have in
 * flight.
 */
class AbandonedReadsTest {

    private static final Key KEY = Key.of("/a");

    /** More reads than a session may have in flight. */
    private static final int MORE_THAN_ADMITTED = 40_000;

    @Test
    void readsThatWereGivenUpMakeRoomForOthers() {
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1)) {
            ensemble.start();
            Session session = ensemble.backend()
                    .open(SessionOptions.builder("reader")
                            .timeout(Duration.ofSeconds(2))
                            .build())
                    .join();
            ensemble.kill(1);
            Awaitility.await("the session is suspended")
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> session.state() == SessionState.SUSPENDED);

            for (int i = 0; i < MORE_THAN_ADMITTED; i++) {
                isAdmittedAndGivenUp(session);
            }

            Awaitility.await("there is room again")
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> isAdmittedAndGivenUp(session));
        }
    }

    /** Returns whether the session took a read, which is given up at once. */
    private static boolean isAdmittedAndGivenUp(Session session) {
        return session.get(KEY, Read.SYNCED).cancel(false);
    }
}
