package io.quorate.spi.testing;

import io.quorate.ForAuthors;
import io.quorate.spi.kit.IsolatedThread;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A user's callback executor with one thread, so that nothing else runs on it while a callback blocks. The thread ends
 * by itself when it is idle.
 */
@ForAuthors
public final class OneThread implements Executor {

    private static final long WAIT_LIMIT_SECONDS = 30;

    private final ThreadPoolExecutor pool;

    /** Creates an executor. Its thread begins with the first task. */
    public OneThread() {
        this.pool = new ThreadPoolExecutor(
                1,
                1,
                100,
                TimeUnit.MILLISECONDS,
                new LinkedBlockingQueue<>(),
                task -> new IsolatedThread(task, "the only callback thread"));
        pool.allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(task);
    }

    /** Makes a call on the thread and returns its result, or throws what it throws. */
    public <T> T call(Callable<T> call) throws Exception {
        FutureTask<T> task = new FutureTask<>(call);
        pool.execute(task);
        try {
            return task.get(WAIT_LIMIT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }
}
