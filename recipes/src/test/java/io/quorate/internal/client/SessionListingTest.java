package io.quorate.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.spi.OpenSession;
import io.quorate.spi.TicketName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class SessionListingTest {

    private static final Key TICKET = Key.of("/locks/a").child(new TicketName("x", "0".repeat(32), 1).toString());
    private static final Key OWNED = Key.of("/owned");
    private static final Optional<Duration> TIMEOUT = Optional.of(Duration.ofSeconds(5));

    @Test
    void onlyATicketNamesTheOwnerOfASession() {
        SessionId holder = new SessionId(1);
        SessionId unknown = new SessionId(2);
        OpenSession idle = new OpenSession(new SessionId(3), Optional.of("10.0.0.3"), TIMEOUT, List.of());
        List<Entry> entries = List.of(
                entry(TICKET, "orders-1", holder),
                entry(OWNED, "a secret", unknown),
                entry(Key.of("/plain"), "", null));

        List<OpenSession> all = SessionListing.of(
                List.of(idle, new OpenSession(holder, Optional.of("10.0.0.1"), TIMEOUT, List.of())), entries);

        assertThat(all)
                .containsExactly(
                        idle,
                        new OpenSession(holder, Optional.of("orders-1"), TIMEOUT, List.of(TICKET)),
                        new OpenSession(unknown, Optional.empty(), Optional.empty(), List.of(OWNED)));
    }

    private static Entry entry(Key key, String value, @Nullable SessionId owner) {
        return new Entry(key, Bytes.utf8(value), 1, 1, owner, Instant.EPOCH);
    }
}
