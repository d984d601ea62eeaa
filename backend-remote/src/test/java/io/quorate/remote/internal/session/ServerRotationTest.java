package io.quorate.remote.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.support.Gate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks how long the first connection waits for a server. {@code StalledServerTest} uses a real client. */
@Gate
final class ServerRotationTest {

    private static final int DEFAULT = Connection.millis(ClientOptions.DEFAULT_CONNECTION_TIMEOUT);

    private static int firstWait(String servers, int sessionTimeout, int connectionTimeout) {
        return sessionTimeout / new ServerRotation(servers, sessionTimeout, connectionTimeout).size();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a,b", "a,b,c", "a,b,c,d,e"})
    void waitLeavesTimeForASecondServerAndForASlowWrite(String servers) {
        for (int timeout = 1_000; timeout <= 300_000; timeout += 100) {
            int ofPlainClient = timeout / servers.split(",", -1).length;

            assertThat(firstWait(servers, timeout, DEFAULT))
                    .as("with a session timeout of %d ms", timeout)
                    .isBetween(Math.min(ofPlainClient, 3_300), DEFAULT / 2);
        }
    }

    @Test
    void longConnectionTimeoutAllowsSlowerWrites() {
        assertThat(firstWait("a,b,c", 60_000, 30_000)).isEqualTo(15_000);
    }

    @Test
    void onlyServerKeepsTheWaitOfThePlainClient() {
        assertThat(firstWait("a,a", 60_000, DEFAULT)).isEqualTo(30_000);
    }
}
