package io.quorate.barrier;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.recipe.OrderedTickets;
import io.quorate.recipe.Projection;
import io.quorate.spi.WatchBatch;
import java.util.List;
import java.util.function.Function;

/**
 * Computes the {@link BarrierState} from a watch on the barrier's key. The value of that key is the latest round, and
 * its children are the tickets, one entry for each party that has arrived. Used by one thread at a time.
 */
final class BarrierProjection implements Projection<BarrierState> {

    private final Key queue;
    private final OrderedTickets<Entry> tickets;
    private BarrierState latest = empty();

    BarrierProjection(Key queue) {
        this.queue = queue;
        this.tickets = new OrderedTickets<>(queue, Function.identity());
    }

    @Override
    public BarrierState empty() {
        return new BarrierState(0, 0, Round.NONE, List.of());
    }

    @Override
    public BarrierState apply(WatchBatch batch) {
        Round round = batch.initial() ? Round.NONE : latest.round();
        long roundRevision = batch.initial() ? 0 : latest.roundRevision();
        tickets.apply(batch);
        for (WatchBatch.Change change : batch.changes()) {
            if (change instanceof WatchBatch.Change.Put put && put.key().equals(queue)) {
                round = Round.parse(put.entry().value());
                roundRevision = put.entry().modRevision();
            } else if (change.key().equals(queue)) {
                round = Round.NONE;
            }
        }
        latest = new BarrierState(batch.revision(), roundRevision, round, tickets.list());
        return latest;
    }
}
