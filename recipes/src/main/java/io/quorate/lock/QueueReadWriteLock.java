package io.quorate.lock;

import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.lease.Acquirable;
import io.quorate.lease.Claim;
import io.quorate.lease.GrantRule;
import io.quorate.lease.LockLease;
import io.quorate.recipe.RecipeContext;
import java.util.List;

/** A lock for reading and writing, whose readers and writers are tickets of one queue. */
public final class QueueReadWriteLock extends QueueContended implements DistributedReadWriteLock {

    private final Acquirable<LockLease> readLock;
    private final Acquirable<WriteLease> writeLock;

    /** Creates the lock of the given name, whose tickets are in the given queue. */
    public QueueReadWriteLock(RecipeContext context, String name, Key queue, LockOptions options) {
        this(
                context,
                new Claim(
                        name,
                        "read-write lock '" + name + "'",
                        List.of(queue),
                        ReadWriteRules.WRITE,
                        Bytes.utf8(context.ownerName()),
                        GrantRule.FIRST_ONLY,
                        null,
                        options.suspensionPolicy()));
    }

    private QueueReadWriteLock(RecipeContext context, Claim writing) {
        super(context, writing, ReadWriteRules::claimed);
        Claim reading = writing.with(ReadWriteRules.READ, ReadWriteRules.READER);
        this.readLock = new QueueAcquirable<>(context, reading, ReadWriteRules::claimed, QueueAcquirable::only);
        this.writeLock = new QueueAcquirable<>(
                context,
                writing,
                ReadWriteRules::claimed,
                all -> new QueueWriteLease(context, writing.what(), all.get(0)));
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
