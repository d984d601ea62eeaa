package io.quorate.embedded.internal.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.internal.tree.txn.Request;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PortRequestsTest {

    private final PortRequests<String> requests = new PortRequests<>(1 << 20);

    @Test
    void sessionsTakeTurnsAndKeepTheirOrder() {
        List.of("a1", "a2", "a3").forEach(request -> requests.add(1, request, 10));
        requests.add(2, "b1", 10);
        assertThat(List.of(requests.remove(), requests.remove(), requests.remove(), requests.remove()))
                .containsExactly("a1", "b1", "a2", "a3");
        assertThat(requests.isEmpty()).isTrue();
    }

    @Test
    void closeDoesNotOvertakeTheWritesOfItsSession() {
        requests.add(1, "write", 10);
        assertThat(requests.isFor(new Request.CloseSession(1, false))).isTrue();
        assertThat(requests.isFor(new Request.CloseSession(2, false))).isFalse();
    }

    @Test
    void batchIsRefusedAfterAnEarlierOneOfItsConnection() {
        requests.add(1, "large", 1 << 20);
        assertThat(requests.refusal(batch(1, 7), 100_000)).isNotNull();
        assertThat(requests.refusal(batch(2, 8), 100))
                .as("a small one of another session")
                .isNull();
        assertThat(requests.remove()).isEqualTo("large");
        assertThat(requests.refusal(batch(1, 7), 100)).isNotNull();
        assertThat(requests.refusal(batch(1, 9), 100_000))
                .as("on the next connection")
                .isNull();
    }

    private static Request batch(long session, long connection) {
        return new Request.Batch(session, connection, List.of(), List.of());
    }
}
