package io.quorate.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.internal.client.ScriptedSession;
import io.quorate.spi.Ticket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** {@link io.quorate.spi.Session#enqueue}, which all backends share. */
final class EnqueueTest {

    private static final Key QUEUE = Key.of("/locks/orders");

    @Test
    void cancellingItCancelsTheRequest() {
        ScriptedSession session = new ScriptedSession();
        CompletableFuture<Ticket> ticket = session.enqueue(QUEUE, "x", null);

        ticket.cancel(false);

        assertThat(session.enqueued).singleElement().matches(CompletableFuture::isCancelled);
        assertThat(session.dequeued).isEmpty();
    }

    @Test
    void ticketThatArrivesDuringTheCancellationIsReleased() {
        Ticket arriving = new Ticket(QUEUE, ScriptedSession.place(QUEUE, 1), 1, ScriptedSession.ID, List.of());
        CompletableFuture<List<Ticket>> request = new CompletableFuture<>() {
            @Override
            public boolean completeExceptionally(Throwable cause) {
                complete(List.of(arriving));
                return false;
            }
        };
        ScriptedSession session = new ScriptedSession() {
            @Override
            public CompletableFuture<List<Ticket>> enqueueAll(
                    List<Key> queues, String label, @Nullable Bytes value, boolean listsAhead) {
                return request;
            }
        };

        session.enqueue(QUEUE, "x", null).cancel(false);

        assertThat(session.dequeued).containsExactly(arriving.key());
    }
}
