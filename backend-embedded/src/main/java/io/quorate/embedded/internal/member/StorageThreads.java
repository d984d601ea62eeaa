package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.transport.LoopDriver;
import io.quorate.internal.EscapingLogger;
import io.quorate.spi.kit.IsolatedThread;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;

/**
 * Runs the {@link DurableStore} of a member on real threads. The storage thread performs the store's tasks in a loop. A
 * short-lived thread is started for each piece of slow work, such as writing a part of a snapshot or verifying one.
 *
 * <p>After reporting an fsync, an idle storage thread runs the member's loop for a moment (it <i>helps</i>), which
 * saves waking another thread.
 */
final class StorageThreads implements DurableStore.Runner {

    private static final Logger log = EscapingLogger.of(StorageThreads.class);

    private final int member;
    private final LoopDriver loopDriver;

    // Confined to the storage's thread.
    private final List<Thread> snapshots = new ArrayList<>();
    private boolean promised;

    StorageThreads(int member, LoopDriver loopDriver) {
        this.member = member;
        this.loopDriver = loopDriver;
    }

    @Override
    public void begin(DurableStore opened) {
        start("quorate-storage-", () -> run(opened));
    }

    private Thread start(String name, Runnable work) {
        Thread thread = new IsolatedThread(work, name + member);
        thread.start();
        return thread;
    }

    private void run(DurableStore opened) {
        while (!opened.hasEnded()) {
            try {
                opened.take(opened.pauseMillis());
                opened.perform();
                if (promised) {
                    promised = false;
                    loopDriver.helpBriefly();
                }
            } catch (InterruptedException e) {
                log.warn("the storage of member {} was interrupted and continues", member);
            } catch (RuntimeException | Error e) {
                // The store reports its failure in the next iteration, and still has to release the directory.
            }
        }
    }

    /** Promises to run the member's loop after the report, unless more tasks wait. The report then wakes no thread. */
    @Override
    public void beforeReporting(boolean idle) {
        if (idle) {
            loopDriver.promiseHelp();
        }
        promised = idle;
    }

    @Override
    public void beside(Runnable work) {
        snapshots.removeIf(old -> !old.isAlive());
        snapshots.add(start("quorate-snapshot-", work));
    }

    @Override
    public void awaitBeside() throws InterruptedException {
        for (Thread thread : snapshots) {
            thread.join();
        }
    }
}
