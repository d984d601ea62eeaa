package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.config.ConfigSnapshot;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The stored form of a start, which other releases read. */
final class StartRecordTest {

    @Test
    void recordHasTheFormOfTheFirstRelease() throws InterruptedException {
        try (Quorate quorate = Quorate.open("embedded:")) {
            StartRecord start = new StartRecord(quorate, "prices", "shop");
            ConfigSnapshot<Map<String, String>> snapshot = new ConfigSnapshot<>(
                    Map.of(), 7, ConfigSnapshot.Origin.BACKEND, Set.of(), Set.of(), Set.of(), Instant.EPOCH);
            start.choose(snapshot, entries -> Map.of());
            start.end(true);

            assertThat(quorate.get(Key.of("/config-starts/prices/fb54f3c5992b96d001bb16e8e92d968d"))
                            .flatMap(Entry::optionalValue)
                            .map(Bytes::utf8))
                    .contains("quorate configuration start 1\nworked=7\nfailed=-1\n");
        }
    }
}
