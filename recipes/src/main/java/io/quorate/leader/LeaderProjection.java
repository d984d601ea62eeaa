package io.quorate.leader;

import io.quorate.Key;
import io.quorate.lease.Contender;
import io.quorate.recipe.OrderedTickets;
import io.quorate.recipe.Projection;
import io.quorate.spi.WatchBatch;
import java.util.Optional;

/** Computes who leads from the tickets of the candidates. */
final class LeaderProjection implements Projection<Optional<Contender>> {

    private final OrderedTickets<Contender> candidates;
    private Optional<Contender> latest = empty();

    /** Creates a projection of a queue without candidates. */
    LeaderProjection(Key queue) {
        this.candidates = new OrderedTickets<>(queue, Contender::of);
    }

    @Override
    public Optional<Contender> empty() {
        return Optional.empty();
    }

    @Override
    public Optional<Contender> apply(WatchBatch batch) {
        candidates.apply(batch);
        Optional<Contender> first = candidates.first();
        if (!first.equals(latest)) {
            latest = first;
        }
        return latest;
    }
}
