package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.value.IdGenerator;
import org.junit.jupiter.api.Test;

/** The backend of {@code embedded:} loses its data when its client closes. */
final class IdsAfterRestartTest {

    @Test
    void idsRiseAfterAQuickRestart() throws InterruptedException {
        long highest = 0;
        for (int count : new int[] {1, 3_000_000, 1}) {
            try (Quorate quorate = Quorate.open("embedded:")) {
                IdGenerator generator = quorate.idGenerator("orders");
                assertThat(generator.next()).isGreaterThan(highest);
                for (int i = 0; i < count; i++) {
                    highest = generator.next();
                }
            }
        }
    }
}
