package io.quorate.embedded.internal.transport.tcp;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;

/** Creates threads, some of which cannot be started, as if the system had none left. Thread-safe. */
public final class RefusingThreads implements ThreadFactory {

    private final String refused;
    private final AtomicInteger left;

    /** Creates a factory that refuses to start some threads whose names contain a text. */
    public RefusingThreads(String refused, int times) {
        this.refused = refused;
        this.left = new AtomicInteger(times);
    }

    /** Returns whether it has refused as many threads as requested. */
    public boolean hasRefused() {
        return left.get() <= 0;
    }

    @Override
    public Thread newThread(Runnable task) {
        return new Thread(task) {
            @Override
            public synchronized void start() {
                if (getName().contains(refused) && left.getAndDecrement() > 0) {
                    throw new OutOfMemoryError("unable to create native thread");
                }
                super.start();
            }
        };
    }
}
