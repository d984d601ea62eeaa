package io.quorate.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.recipe.ModelClients;
import io.quorate.spi.Session;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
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
    void leaseThatATimeoutHasDroppedIsLogged() {
        Quorate client = open("a");
        CompletableFuture<LockLease> dropped = client.lock("dropped").acquireAsync();
        CompletableFuture<LockLease> used = client.lock("used").acquireAsync();
        settle();

        dropped.cancel(true);
        used.cancel(true);
        await(used).close();
        time().advance(MINUTE);

        assertThat(log.toString(StandardCharsets.UTF_8))
                .contains("still holds lock 'dropped'")
                .doesNotContain("'used'");
    }
}
