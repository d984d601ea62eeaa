package io.quorate.spi.testing;

import io.quorate.ForAuthors;

/** A fault that a {@link BackendFixture} can cause in a service or in a client's connection. */
@ForAuthors
public enum FaultKind {
    /** {@link BackendFixture#cut} and {@link BackendFixture#restore}. */
    CUT,
    /** {@link BackendFixture#hang}. */
    HANG,
    /** {@link BackendFixture#expire}. */
    EXPIRE,
    /** {@link BackendFixture#loseNextReply}. */
    LOSE_REPLY,
    /** {@link BackendFixture#loseNextRequest}. */
    LOSE_REQUEST,
    /** {@link BackendFixture#killLeader}. */
    KILL_LEADER,
    /** {@link BackendFixture#stopService} and {@link BackendFixture#startService}. */
    STOP_SERVICE,
    /** {@link BackendFixture#backUp}. */
    RESTORE_BACKUP,
    /** {@link BackendFixture#pause}. */
    PAUSE,
    /** {@link BackendFixture#deleteRaw}. */
    DELETE_RAW
}
