package io.quorate.embedded.internal.log.disk;

import java.util.Optional;

/**
 * The last measured free space of a member's directory.
 *
 * <p>The space is low when less than the reserve is free. It stays low until one and a half times the reserve is free,
 * so that a member does not change its behaviour with every write. If the member has deleted files of its own, the
 * reserve is enough: a small volume may never have more.
 *
 * @param freeBytes the space that the member can still use
 * @param reserveBytes the space that must stay free for deletions, repairs and restarts
 * @param isLow whether the member should refuse writes that need space
 * @param failure why the last measurement failed. The space then counts as unlimited
 */
public record FreeSpace(String directory, long freeBytes, long reserveBytes, boolean isLow, Optional<String> failure) {

    /** Returns the state before the first measurement. */
    public static FreeSpace unmeasured(String directory, long reserveBytes) {
        return new FreeSpace(directory, Long.MAX_VALUE, reserveBytes, false, Optional.empty());
    }

    /** Returns the state after a measurement. A disk that was low stays low until it has more than the reserve. */
    public FreeSpace measured(long bytes) {
        return new FreeSpace(
                directory, bytes, reserveBytes, bytes < (isLow ? enoughBytes() : reserveBytes), Optional.empty());
    }

    /** Returns the state after old files were deleted. The reserve alone is then enough. */
    public FreeSpace measuredAfterPurge(long bytes) {
        return new FreeSpace(directory, bytes, reserveBytes, bytes < reserveBytes, Optional.empty());
    }

    /** Forgets the last figure, because a low one would refuse writes for as long as the query fails. */
    public FreeSpace unknown(Exception cause) {
        return new FreeSpace(directory, Long.MAX_VALUE, reserveBytes, false, Optional.of(cause.toString()));
    }

    /**
     * Returns whether another snapshot of this size could leave the member without enough space. A second reserve
     * stands for the log that fast clients write until that snapshot is verified.
     */
    public boolean isTight(long snapshotBytes) {
        return reserveBytes > 0 && freeBytes - snapshotBytes - reserveBytes < enoughBytes();
    }

    /**
     * Returns whether only the last eighth of the reserve is left, which the member keeps for the time when a quorum
     * needs it.
     */
    public boolean isExhausted() {
        return freeBytes < reserveBytes / 8;
    }

    /** Returns whether a member whose reserve was exhausted has enough space to follow a leader again. */
    public boolean isReplenished() {
        return freeBytes >= reserveBytes / 4;
    }

    /** Returns whether so many bytes fit, with a margin for the framing and for the next step of a segment. */
    public boolean fits(long bytes) {
        return bytes <= freeBytes - reserveBytes / 32;
    }

    private long enoughBytes() {
        return reserveBytes + reserveBytes / 2;
    }

    /** Returns the free space and the required one for an operator. */
    public String advice() {
        if (failure.isPresent()) {
            return "the free space of " + directory + " is unknown (" + failure.get() + "). Check that it has room";
        }
        long missing = Math.max(0, enoughBytes() - freeBytes);
        return directory + " has " + (freeBytes >> 20) + " MiB free, and the reserve is " + (reserveBytes >> 20)
                + " MiB. Free at least " + ((missing + (1 << 20) - 1) >> 20) + " MiB there";
    }
}
