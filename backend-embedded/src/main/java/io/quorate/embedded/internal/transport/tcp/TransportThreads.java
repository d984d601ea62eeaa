package io.quorate.embedded.internal.transport.tcp;

import io.quorate.spi.kit.IsolatedThread;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;

/** The threads of a member's connections: daemons with the member's id in their names. Thread-safe. */
final class TransportThreads {

    private final String prefix;
    private final ThreadFactory factory;
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

    TransportThreads(int member, ThreadFactory factory) {
        this.prefix = "quorate-member-" + member + "-";
        this.factory = factory;
    }

    static Thread plain(Runnable task) {
        return new IsolatedThread(task, "quorate-transport");
    }

    /**
     * Starts a thread for a task.
     *
     * @throws IllegalStateException if the system has no thread left
     */
    void start(String name, Runnable task) {
        Thread thread = factory.newThread(() -> {
            try {
                task.run();
            } finally {
                threads.remove(Thread.currentThread());
            }
        });
        thread.setName(prefix + name);
        thread.setDaemon(true);
        threads.add(thread);
        try {
            thread.start();
        } catch (OutOfMemoryError e) {
            // The system has no thread left, although the error says that it has no memory.
            threads.remove(thread);
            throw new IllegalStateException("no thread can be started for " + thread.getName(), e);
        }
    }

    /**
     * Starts a thread for a task, if there are fewer than {@code max} threads with its name. Only one thread may call
     * this.
     *
     * @throws IllegalStateException if there are not, or the system has no thread left
     */
    void startBounded(String name, int max, Runnable task) {
        if (count(name) >= max) {
            throw new IllegalStateException("there are " + max + " such threads already");
        }
        start(name, task);
    }

    void join(long millis) throws InterruptedException {
        for (Thread thread : threads) {
            thread.join(millis);
        }
    }

    /** Returns the number of running threads whose names begin with a text. */
    long count(String name) {
        return threads.stream()
                .filter(thread -> thread.getName().startsWith(prefix + name))
                .count();
    }
}
