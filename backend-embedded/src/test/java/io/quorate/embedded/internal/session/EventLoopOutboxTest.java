package io.quorate.embedded.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.internal.member.HeapBudget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The loop hands its results to an event loop in order, and many at a time. */
class EventLoopOutboxTest {

    private final SteppedEventLoops eventLoops = new SteppedEventLoops(() -> 0, () -> {}, () -> {});
    private final AtomicInteger wakeUps = new AtomicInteger();
    private final FrontEnd frontEnd = new FrontEnd(
            List::of,
            wakeUps::incrementAndGet,
            new Timers(() -> 0, due -> {}),
            eventLoops,
            new Random(1),
            Duration.ofSeconds(1),
            new HeapBudget(1L << 30));
    private final AdmissionControl.Share share = frontEnd.admission.newShare();
    private final EventLoopOutbox outbox = new EventLoopOutbox(frontEnd, eventLoops.open("event loop"), share);
    private final List<Integer> seen = new ArrayList<>();

    @Test
    void fewTasksWaitForTheLoopToComeRound() {
        offer(3);
        assertThat(run()).isEmpty();
        frontEnd.runOnce();
        assertThat(run()).containsExactly(0, 1, 2);
        assertThat(wakeUps).hasValue(1);
    }

    @Test
    void manyTasksAreHandedOverAtOnce() {
        offer(EventLoopOutbox.MANY + 1);
        assertThat(run()).hasSize(EventLoopOutbox.MANY);
        frontEnd.runOnce();
        assertThat(run()).hasSize(EventLoopOutbox.MANY + 1).isSorted();
    }

    @Test
    void tasksOfACommandAreHandedOverInTheSameIteration() {
        frontEnd.submit(() -> offer(1));
        frontEnd.runOnce();
        assertThat(run()).containsExactly(0);
    }

    @Test
    void admissionIsReleasedBeforeTheAnswerIsKnown() {
        share.admit(8);
        outbox.release(8);
        List<Long> inFlight = new ArrayList<>();
        outbox.offer(() -> inFlight.add(frontEnd.admission.operations.taken.get()));
        frontEnd.runOnce();
        assertThat(run()).isEmpty();
        assertThat(inFlight).containsExactly(0L);
    }

    @Test
    void admissionIsReleasedWithoutAnyAnswer() {
        share.admit(8);
        outbox.release(8);
        frontEnd.runOnce();
        assertThat(frontEnd.admission.operations.taken.get()).isZero();
    }

    private void offer(int count) {
        for (int i = 0; i < count; i++) {
            int number = i;
            outbox.offer(() -> seen.add(number));
        }
    }

    private List<Integer> run() {
        while (eventLoops.runNext()) {
            // Everything that was handed over.
        }
        return seen;
    }
}
