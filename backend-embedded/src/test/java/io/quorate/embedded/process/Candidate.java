package io.quorate.embedded.process;

import io.quorate.Quorate;
import io.quorate.leader.LeaderLatch;
import io.quorate.leader.Leadership;
import io.quorate.support.RealTime;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A candidate for a single leadership that all processes contend for. Reports when it leads. */
final class Candidate {

    static final String NAME = "leadership";

    private static final long LOOK_NANOS = 20_000_000;

    private final Quorate quorate;
    private final Consumer<String> output;
    private volatile @Nullable LeaderLatch latch;

    Candidate(Quorate quorate, Consumer<String> output) {
        this.quorate = quorate;
        this.output = output;
    }

    void stand() {
        LeaderLatch made = LeaderLatch.builder(NAME)
                .retryDelay(Duration.ofMillis(50), Duration.ofSeconds(1))
                .build(quorate);
        made.onElected(this::elected);
        made.onFailed(cause -> output.accept("! failed " + cause));
        latch = made;
        made.start();
    }

    /** Gives up the leadership or the place in the queue, and becomes a candidate again. */
    void resign() {
        LeaderLatch present = latch;
        latch = null;
        if (present != null) {
            present.closeAsync().whenComplete((closed, failure) -> stand());
        }
    }

    private void elected(Leadership leadership) {
        output.accept("! acquired " + leadership.term());
        leadership.onStop(() -> output.accept("! lost " + leadership.term() + " " + leadership.state()));
        Thread thread = new Thread(() -> lookAt(leadership), "looks at term " + leadership.term());
        thread.setDaemon(true);
        thread.start();
    }

    /** Reports the term repeatedly while it lasts, because a killed process cannot report its end. */
    private void lookAt(Leadership leadership) {
        HeldTime held = new HeldTime();
        while (held.look(leadership)) {
            output.accept("! led " + leadership.term() + " " + held);
            RealTime.sleep(Duration.ofNanos(LOOK_NANOS), "paces the samples");
        }
    }
}
