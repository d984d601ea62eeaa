package io.quorate.suite.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The requests of one lock cycle on a real backend. A subclass states those that differ between the backends. */
public abstract class LockCostContract extends RecipeContract {

    private static final Duration WORK = Duration.ofMillis(25);

    /** Returns the requests for a free lock that is held for 25 ms. */
    protected abstract List<String> requestsOfShortHold();

    /** Returns the requests for one handover among 16 clients, each of which holds the lock for 25 ms. */
    protected abstract List<String> requestsOfHandover();

    @Test
    final void lockThatIsReleasedAtOnceTakesTwoRequests() {
        assertRequests(1, Duration.ZERO, List.of("enqueue", "dequeue"));
    }

    @Test
    final void shortHoldTakesTheStatedRequests() {
        assertRequests(1, WORK, requestsOfShortHold());
    }

    @Test
    final void holderWatchesItsTicketAfter250Milliseconds() {
        assertRequests(1, Duration.ofMillis(250), List.of("enqueue", "watch", "dequeue"));
    }

    @Test
    final void handoverTakesTheStatedRequests() {
        assertRequests(16, WORK, requestsOfHandover());
    }

    private void assertRequests(int clients, Duration work, List<String> expected) {
        LockCycles cycles = new LockCycles();
        for (int i = 0; i < clients; i++) {
            cycles.add(open(
                    cycles.recording(fixture().backend()),
                    options("client-" + i).sessionTimeout(Duration.ofSeconds(30))));
        }
        // The first round differs, because all clients have asked at the same time.
        for (int i = 0; i < clients; i++) {
            cycles.cycle(work);
        }

        for (int i = 0; i < 32; i++) {
            assertThat(cycles.cycle(work)).as("cycle %d", i).containsExactlyInAnyOrderElementsOf(expected);
        }
    }
}
