package io.quorate.embedded.internal.log;

import io.quorate.embedded.internal.zab.ZabConfig;
import java.util.UUID;
import java.util.function.LongSupplier;

/**
 * The configuration of a member's storage.
 *
 * @param singleMember whether there is no other member. The storage then refuses to start with damaged files, because
 *     no member has a copy.
 * @param bootstrap whether an empty directory is expected. Otherwise a disk was lost: a member of a cluster then starts
 *     {@linkplain VotingStatus#AMNESIAC without a vote}, and a single member refuses to start.
 * @param newIncarnation returns a number for a new disk that is larger than all earlier ones, such as the time in
 *     milliseconds
 * @param newestFormat the newest format that the member knows. The storage refuses a directory with a newer one.
 */
public record StorageConfig(
        UUID clusterId,
        long nodeId,
        boolean singleMember,
        boolean bootstrap,
        LongSupplier newIncarnation,
        LogLimits limits,
        int newestFormat) {

    /** Creates a configuration for the formats of this release. */
    public StorageConfig(
            UUID clusterId,
            long nodeId,
            boolean singleMember,
            boolean bootstrap,
            LongSupplier newIncarnation,
            LogLimits limits) {
        this(clusterId, nodeId, singleMember, bootstrap, newIncarnation, limits, ZabConfig.NEWEST_FORMAT);
    }
}
