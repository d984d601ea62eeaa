package io.quorate.embedded.sim;

import io.quorate.embedded.internal.member.RuntimeFlaw;
import io.quorate.embedded.internal.session.ClosableEventLoop;
import io.quorate.embedded.internal.session.SteppedEventLoops;
import io.quorate.spi.Ticker;
import java.util.Deque;
import java.util.function.IntUnaryOperator;

/** The event loops of a simulated client, with mutants. */
final class SimEventLoops extends SteppedEventLoops {

    private final RuntimeFlaw flaw;
    private IntUnaryOperator choice = waiting -> 0;
    private long tasksRun;

    /**
     * Creates the event loops. {@code onTask} runs after each new task, {@code onTimer} when the next timer changes.
     */
    SimEventLoops(RuntimeFlaw flaw, Ticker clock, Runnable onTask, Runnable onTimer) {
        super(clock, onTask, onTimer);
        this.flaw = flaw;
    }

    /**
     * Runs the event loops concurrently, like threads. The function selects one of the ready tasks, given their number.
     */
    void interleave(IntUnaryOperator next) {
        choice = next;
    }

    @Override
    protected int choose(int waiting) {
        return choice.applyAsInt(waiting);
    }

    @Override
    protected void run(ClosableEventLoop eventLoop, Deque<Runnable> tasks) {
        boolean strikes = ++tasksRun % 20 == 0;
        Runnable task =
                strikes && flaw == RuntimeFlaw.EVENT_LOOP_OUT_OF_ORDER ? tasks.removeLast() : tasks.removeFirst();
        if (!strikes || flaw != RuntimeFlaw.EVENT_LOOP_LOSES_TASK) {
            task.run();
        }
    }
}
