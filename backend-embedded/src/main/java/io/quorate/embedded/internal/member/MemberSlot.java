package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.transport.LoopDriver;
import io.quorate.embedded.internal.transport.Network;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Starts and restarts one member of an ensemble within a process.
 *
 * <p>Each start creates a new {@link Member} object, called an <em>incarnation</em>. The slot keeps the things that
 * survive a restart: the member's id, and its data directory or in-memory storage.
 *
 * <p>Not thread-safe: only the ensemble's loop may use it.
 */
public final class MemberSlot {

    private static final int INCARNATION_BITS = 20;

    private final int id;
    private final @Nullable EnsembleDirectory directory;
    private final long slowDiskNanos;
    private final LoopDriver loopDriver;
    private final InMemoryMemberStore memory = new InMemoryMemberStore();
    private @Nullable Member member;

    /**
     * Creates a slot without a running member.
     *
     * @param directory the ensemble's data directory, or {@code null} to keep the data in memory
     * @param slowDiskNanos how long a sync to disk may take before the member warns; a leader steps down if it takes
     *     three times as long
     * @param loopDriver lets the storage thread run the ensemble's loop after a sync, instead of waking another thread
     */
    public MemberSlot(int id, @Nullable EnsembleDirectory directory, long slowDiskNanos, LoopDriver loopDriver) {
        this.id = id;
        this.directory = directory;
        this.slowDiskNanos = slowDiskNanos;
        this.loopDriver = loopDriver;
    }

    /** Returns the id of the member. */
    public int id() {
        return id;
    }

    /** Returns the current incarnation of the member. */
    public Optional<Member> member() {
        return Optional.ofNullable(member);
    }

    /**
     * Starts a new incarnation of the member.
     *
     * @param network connects the member to the others
     * @param storage wraps the member's storage
     * @throws IllegalStateException if the previous incarnation is still running or has not yet released its storage
     */
    public void start(MemberSettings settings, Network network, UnaryOperator<MemberStore> storage, Runnable wakeUp) {
        Member present = member;
        if (present != null && !present.isReleased()) {
            throw new IllegalStateException("member " + id + " runs already");
        }
        MemberStore store = directory == null
                ? memory
                : new DurableStore(
                        new DurableRecovery(
                                directory,
                                id,
                                () -> newDisk(settings),
                                settings.zab().format()),
                        new DiskWatch(id, slowDiskNanos, settings.monotonicNanos()),
                        new StorageThreads(id, loopDriver));
        Member started = new Member(settings, network.endpoint(id), storage.apply(store), wakeUp);
        member = started;
        started.start();
    }

    /**
     * Returns an id for a new, empty disk. It must differ from the ids of the member's earlier disks, so that the
     * ensemble notices the loss of their data. The id combines the current time with the low bits of the incarnation
     * number. For a member in its own process these bits are random, which protects against a clock that repeats a
     * time.
     */
    private static long newDisk(MemberSettings settings) {
        long incarnation = settings.zab().incarnation() & ((1L << INCARNATION_BITS) - 1);
        return (settings.wallMillis().getAsLong() << INCARNATION_BITS) | incarnation;
    }

    /** Forgets a member that has stopped. */
    public void clear() {
        member = null;
    }
}
