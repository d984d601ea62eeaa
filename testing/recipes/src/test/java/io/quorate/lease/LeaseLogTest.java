package io.quorate.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.recipe.ModelClients;
import io.quorate.spi.Session;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the warnings that tell an operator about a lost or forgotten lease. */
final class LeaseLogTest extends ModelClients {

    private final PrintStream standardError = System.err;
    private final ByteArrayOutputStream log = new ByteArrayOutputStream();

    @BeforeEach
    void captureLog() {
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
    }

    @AfterEach
    void restoreLog() {
        System.setErr(standardError);
    }

    @Test
    void onlyAnUnwantedLossIsLogged() throws InterruptedException {
        Quorate client = open("a");
        client.lock("released").acquire().close();
        LockLease lost = client.lock("expired").acquire();
        Session session = session(client);
        fixture().expire(session);
        time().advance(MINUTE);
        client.lock("closed").acquire();
        await(client.closeAsync());

        assertThat(log.toString(StandardCharsets.UTF_8))
                .contains("Lost lock 'expired' under token " + lost.token(), "Session " + session.id() + " has expired")
                .containsOnlyOnce("has expired")
                .doesNotContain("'released'", "'closed'");
    }

    @Test
    void threadThatWaitsForItsOwnLeaseIsLoggedOnce() throws InterruptedException {
        Quorate client = open("a");
        client.lock("own").acquire();
        await(client.lock("foreign").acquireAsync());
        LockLease passedOn = client.lock("passed-on").acquire();
        time().after(Duration.ofSeconds(2), passedOn::closeAsync);

        for (String name : List.of("passed-on", "own", "own", "foreign")) {
            client.lock(name).tryAcquire(MINUTE).ifPresent(LockLease::close);
        }

        assertThat(log.toString(StandardCharsets.UTF_8))
                .containsOnlyOnce("has waited 3 s for lock 'own': this thread has acquired it before")
                .doesNotContain("'foreign'", "'passed-on'");
    }
}
