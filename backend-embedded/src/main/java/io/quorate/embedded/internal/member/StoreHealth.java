package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.log.disk.FreeSpace;
import java.util.Optional;

/**
 * The health of a storage that has not failed.
 *
 * @param space the free space as measured last
 * @param full whether an operation waits because it does not fit on the disk
 * @param stalled whether the disk takes so long that this member should not lead
 * @param slow whether a recent operation took longer than it should
 * @param metrics how long it takes to make records durable, if it is a disk
 */
public record StoreHealth(FreeSpace space, boolean full, boolean stalled, boolean slow, Optional<DiskMetrics> metrics) {

    /** The state of a storage without problems. */
    public static final StoreHealth GOOD =
            new StoreHealth(FreeSpace.unmeasured("a directory", 0), false, false, false, Optional.empty());

    /** Returns whether writes that need space should go to other members, or be refused. */
    boolean spaceLow() {
        return full || space.isLow();
    }

    /** Returns whether nothing becomes durable now, so that the others should not wait for this member. */
    boolean isBlocked() {
        return full || stalled;
    }

    /** Returns the problems that need an operator. */
    Optional<String> alert(int member) {
        if (full) {
            return Optional.of(
                    "member " + member + " waits, since the disk is full, and continues by itself: " + space.advice());
        }
        if (space.isLow()) {
            return Optional.of("member " + member
                    + " has little disk space left, and writes are refused unless enough other members have more: "
                    + space.advice());
        }
        if (stalled) {
            return Optional.of("member " + member
                    + " cannot store writes in time, since the disk stalls: check the disk and its other users");
        }
        return slow
                ? Optional.of("member " + member
                        + " stores writes too slowly, since the disk is slow: check the disk and its other users")
                : space.failure()
                        .map(cause ->
                                "member " + member + " continues without a reserve on its disk: " + space.advice());
    }
}
