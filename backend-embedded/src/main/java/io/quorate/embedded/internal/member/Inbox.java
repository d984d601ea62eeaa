package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.zab.Event;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Passes tasks from other threads to the thread that runs a {@link Member}, in order. Most are results of storage
 * operations, which this class receives as the listener of the store. Any thread adds tasks, and the member runs them
 * in each step.
 */
final class Inbox implements MemberStore.Listener {

    private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final Member member;
    private final Runnable wakeUp;
    private final Runnable release;

    Inbox(Member member, Runnable wakeUp) {
        this.member = member;
        this.wakeUp = wakeUp;
        this.release = member::onStoreClosed;
    }

    /**
     * Runs all tasks; returns whether there were any. A member that has halted only waits for the release of its
     * storage.
     */
    @SuppressWarnings("ReferenceEquality")
    boolean drain() {
        boolean worked = false;
        for (Runnable next = tasks.poll(); next != null; next = tasks.poll()) {
            worked = true;
            if (member.lifecycle() != Lifecycle.HALTED || next == release) {
                next.run();
            }
        }
        return worked;
    }

    void add(Runnable task) {
        tasks.add(task);
        wakeUp.run();
    }

    @Override
    public void recovered(MemberStore.Recovered recovered) {
        add(() -> member.onRecovered(recovered));
    }

    @Override
    public void completed(Event completion) {
        add(() -> member.onStorageEvent(completion));
    }

    @Override
    public void failed(Throwable cause) {
        add(() -> member.onStoreFailure(cause));
    }

    @Override
    public void snapshotPartWritten() {
        add(member.snapshots::partWritten);
    }

    @Override
    public void snapshotAbandoned() {
        add(member.snapshots::abandoned);
    }

    @Override
    public void closed() {
        add(release);
    }
}
