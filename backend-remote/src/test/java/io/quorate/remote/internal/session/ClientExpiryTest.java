package io.quorate.remote.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Fails if an upgrade of ZooKeeper's client removes the private field, or changes its usual value. */
final class ClientExpiryTest {

    private static final String FIELD = "cnxn.expirationTimeout";

    @ParameterizedTest
    @CsvSource({"30000, 40000, 600000", "900000, 1200000, 1200000"})
    void limitRisesToTenMinutesAndCanBeRestored(int timeoutMillis, int usual, int postponed) throws Exception {
        ZooKeeper handle = new ZooKeeper("127.0.0.1:1", timeoutMillis, event -> {});
        try {
            assertThat(handle).extracting(FIELD).isEqualTo(usual);

            ClientExpiry.postpone(handle, Duration.ofMillis(timeoutMillis));
            assertThat(handle).extracting(FIELD).isEqualTo(postponed);

            ClientExpiry.restore(handle, Duration.ofMillis(timeoutMillis));
            assertThat(handle).extracting(FIELD).isEqualTo(usual);
        } finally {
            handle.close();
        }
    }
}
