package io.quorate.spi;

import io.quorate.ForAuthors;
import io.quorate.Key;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The optional help of a backend for backups. A session offers it through {@link Session#unwrap}. Without it, a backup
 * holds the whole namespace in memory. Any thread may call the methods.
 */
@ForAuthors
public interface BackupSupport {

    /** Begins an export of the session's namespace; empty if the backend can only take a snapshot. */
    default Optional<Export> export() {
        return Optional.empty();
    }

    /** Returns whether entries can have access lists of their own. */
    default boolean hasAccessLists() {
        return false;
    }

    /**
     * Replaces the access list of an entry. The future completes on the session's event loop. Use a session that does
     * no other writes, because the backend may number these requests itself.
     *
     * @throws UnsupportedOperationException unless the backend {@linkplain #hasAccessLists has access lists}
     */
    default CompletableFuture<Void> restrict(Key key, List<Export.Grant> accessList) {
        throw new UnsupportedOperationException("this backend has no access lists");
    }

    /**
     * Returns how far the backend's revisions may leap after a given one without any commit, for example at a change of
     * leader. A restore continues above that, and above a million revisions for each second that has passed.
     *
     * @param now the time at which the backend has that revision
     */
    default long leapAfter(long revision, Instant now) {
        return 0;
    }

    /**
     * Returns whether an empty backend takes its first revision from a clock, so that it lies above the revisions of a
     * lost predecessor. Otherwise, a new id generator uses the client's clock for that purpose.
     */
    default boolean beginsRevisionsByClock() {
        return false;
    }
}
