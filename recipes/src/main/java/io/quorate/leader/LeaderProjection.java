package io.quorate.leader;

import io.quorate.Key;
import io.quorate.lease.Contender;
import io.quorate.recipe.OrderedTickets;
import io.quorate.recipe.Projection;
import io.quorate.spi.WatchBatch;
import java.util.Optional;

/**
 * Computes the leader of one election from the batches of a watch, for {@link Candidate#watchLeader}. Each candidate
 * has an entry (a ticket) in the election's queue, and the oldest one leads.
 */
final class LeaderProjection implements Projection<Optional<Contender>> {

    private final OrderedTickets<Contender> candidates;
    private Optional<Contender> latest = empty();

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
