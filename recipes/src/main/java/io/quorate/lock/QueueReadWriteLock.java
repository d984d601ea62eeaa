package io.quorate.lock;

import io.quorate.Key;
import io.quorate.lease.Acquirable;
import io.quorate.lease.LockLease;
import io.quorate.lease.WaitQueue;
import io.quorate.recipe.RecipeContext;

/** A lock for reading and writing, whose readers and writers are tickets of one queue. */
public final class QueueReadWriteLock extends WaitQueue implements DistributedReadWriteLock {

    private final Acquirable<LockLease> readLock;
    private final Acquirable<WriteLease> writeLock;

    /** Creates the lock of the given name, whose tickets are in the given queue. */
    public QueueReadWriteLock(RecipeContext context, String name, Key queue, LockOptions options) {
        super(
                WaitQueue.builder(name, queue)
                        .description(describe(name))
                        .rule(new ReadWriteRule())
                        .label(ReadWriteRule.WRITE)
                        .suspensionPolicy(options.suspensionPolicy()),
                context);
        this.readLock = withLabel(ReadWriteRule.READ);
        this.writeLock = wrapping(ticket -> new QueueWriteLease(context, describe(name), ticket));
    }

    private static String describe(String name) {
        return "read-write lock '" + name + "'";
    }

    @Override
    public Acquirable<LockLease> readLock() {
        return readLock;
    }

    @Override
    public Acquirable<WriteLease> writeLock() {
        return writeLock;
    }
}
