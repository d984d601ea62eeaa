package io.quorate.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.spi.TicketName;
import io.quorate.spi.WatchBatch;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class QueuesProjectionTest {

    @Test
    void newSessionForgetsASettingThatWasDeletedMeanwhile() {
        Key queues = Key.of("/queues");
        Key settings = Key.of("/settings");
        QueuesProjection projection = new QueuesProjection(
                queues,
                settings,
                queue -> queue.setting().isPresent()
                        ? GrantRule.Decision.granted()
                        : GrantRule.Decision.blockedBy(List.of()));
        Key ticket = queues.child("a").child(new TicketName("x", "0".repeat(32), 1).toString());

        assertThat(projection.apply(state(settings.child("a"), ticket)).values())
                .flatMap(QueueView::holders)
                .hasSize(1);
        assertThat(projection.apply(state(ticket)).values())
                .flatMap(QueueView::waiters)
                .hasSize(1);
    }

    private static WatchBatch state(Key... keys) {
        return new WatchBatch(
                1,
                true,
                false,
                Stream.of(keys)
                        .<WatchBatch.Change>map(key ->
                                new WatchBatch.Change.Put(new Entry(key, Bytes.EMPTY, 1, 1, null, Instant.EPOCH)))
                        .toList());
    }
}
