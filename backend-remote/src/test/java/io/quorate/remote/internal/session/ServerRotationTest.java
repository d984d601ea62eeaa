package io.quorate.remote.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.support.Gate;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks how long a connection waits for a server. {@code StalledServerTest} uses a real client. */
@Gate
final class ServerRotationTest {

    private static final int DEFAULT = Connection.millis(ClientOptions.DEFAULT_CONNECTION_TIMEOUT);

    private long nanos = -7;

    private static InetAddress[] twoAddresses(String name) throws UnknownHostException {
        return new InetAddress[] {
            InetAddress.getByAddress(name, new byte[] {10, 0, 0, 1}),
            InetAddress.getByAddress(name, new byte[] {10, 0, 0, 2})
        };
    }

    private ServerRotation rotation(String servers, int sessionTimeout, int connectionTimeout) {
        return new ServerRotation(
                servers, () -> sessionTimeout, connectionTimeout, ServerRotationTest::twoAddresses, () -> nanos);
    }

    private int waitAfterConnectingIn(int millis, ServerRotation rotation) {
        rotation.next(0);
        nanos += millis * 1_000_000L;
        return 30_000 / rotation.size();
    }

    private int firstWait(String servers, int sessionTimeout, int connectionTimeout) {
        return sessionTimeout
                / rotation(servers, sessionTimeout, connectionTimeout).size();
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

    @Test
    void onlyServerGetsFiveSecondsUnlessItWasSlow() {
        ServerRotation rotation = rotation("a,a", 30_000, DEFAULT);

        for (int needed = 100; needed < 15_000; needed += 100) {
            assertThat(waitAfterConnectingIn(needed, rotation)).isGreaterThan(needed);
            assertThat(waitAfterConnectingIn(1_000, rotation)).isEqualTo(5_000);
        }
    }

    @Test
    void nextAttemptAndProbeUseAnotherAddressOfTheName() {
        ServerRotation rotation = rotation("a,a", 30_000, DEFAULT);

        for (int i = 0; i < 50; i++) {
            InetSocketAddress silent = rotation.next(0);
            assertThat(rotation.forProbe(15_000).next(0)).isNotEqualTo(silent);
            assertThat(rotation.next(0)).isNotEqualTo(silent);
        }
    }
}
