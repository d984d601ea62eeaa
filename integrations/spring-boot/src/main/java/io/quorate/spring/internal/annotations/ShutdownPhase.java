package io.quorate.spring.internal.annotations;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.springframework.context.SmartLifecycle;

/** Runs actions when Spring's shutdown reaches a phase, on the thread that stops the context. Thread-safe. */
class ShutdownPhase implements SmartLifecycle {

    private final int phase;
    private final Queue<Runnable> actions = new ConcurrentLinkedQueue<>();
    private volatile boolean running;

    ShutdownPhase(int phase) {
        this.phase = phase;
    }

    /** Adds an action for the next stop. */
    final void add(Runnable action) {
        actions.add(action);
    }

    @Override
    public void start() {
        running = true;
    }

    @Override
    public void stop() {
        running = false;
        for (Runnable action = actions.poll(); action != null; action = actions.poll()) {
            action.run();
        }
    }

    @Override
    public int getPhase() {
        return phase;
    }

    @Override
    public boolean isRunning() {
        return running;
    }
}
