package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.transport.Driving;
import io.quorate.embedded.internal.transport.Network;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Holds what a member keeps between its runs, or <em>incarnations</em>, in one process: its id, and its directory or
 * its disk in memory. The host starts each run through it. Confined to the ensemble's loop.
 */
public final class MemberSlot {

    private static final int INCARNATION_BITS = 20;

    private final int id;
    private final @Nullable EnsembleDirectory directory;
    private final long slowDiskNanos;
    private final Driving driving;
    private final MemoryDisk memory = new MemoryDisk();
    private @Nullable Member member;

    /**
     * Creates a slot without a running member.
     *
     * @param directory where the ensemble keeps its data, or {@code null} for in memory
     * @param slowDiskNanos how long making records durable may take before the member warns; a leader steps down at
     *     three times as much
     * @param driving the loop that the storage's thread helps after it has reported durable records
     */
    public MemberSlot(int id, @Nullable EnsembleDirectory directory, long slowDiskNanos, Driving driving) {
        this.id = id;
        this.directory = directory;
        this.slowDiskNanos = slowDiskNanos;
        this.driving = driving;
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
     * @throws IllegalStateException if the member has not ended, or its storage is not released yet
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
                        new StorageThreads(id, driving));
        Member started = new Member(settings, network.endpoint(id), storage.apply(store), wakeUp);
        member = started;
        started.start();
    }

    /**
     * Returns a number for a new disk, which must differ from all other disks of the member. It combines the time with
     * the low bits of the incarnation. Those are random for a member in its own process, so equal clocks do no harm.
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
