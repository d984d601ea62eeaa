package io.quorate.leader;

import io.quorate.QuorateException;
import io.quorate.QuorateListener;
import io.quorate.lease.Lease.LossCause;
import io.quorate.recipe.RecipeContext;
import io.quorate.spi.Ticker;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Emits the {@link LeadershipEvent}s of one candidate to the user's listener, and measures how long it waited and led.
 * Confined to the candidate's serial executor.
 */
final class LeadershipObservation {

    private final String family;
    private final RecipeContext events;
    private @Nullable Ticker ticker;
    private long sinceNanos;

    LeadershipObservation(String name, RecipeContext events) {
        this.family = QuorateListener.Event.familyOf(name);
        this.events = events;
    }

    void queued(Ticker clock, long nanos) {
        ticker = clock;
        sinceNanos = nanos;
    }

    void acquired(long term) {
        events.emit(new LeadershipEvent.Acquired(family, term, elapsed()));
    }

    void ended(long term, LossCause cause) {
        events.emit(new LeadershipEvent.Ended(family, term, elapsed(), cause));
    }

    void retrying(QuorateException failure, Duration delay) {
        events.emit(new LeadershipEvent.Retrying(family, failure, delay));
    }

    void failed(QuorateException cause) {
        events.emit(new LeadershipEvent.Failed(family, cause));
    }

    /** Returns the time since the last call, or since the candidate joined the queue. */
    private Duration elapsed() {
        Ticker clock = ticker;
        if (clock == null) {
            return Duration.ZERO;
        }
        long now = clock.nanos();
        Duration elapsed = Duration.ofNanos(Math.max(0, now - sinceNanos));
        sinceNanos = now;
        return elapsed;
    }
}
