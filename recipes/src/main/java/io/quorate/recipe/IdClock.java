package io.quorate.recipe;

import io.quorate.ForAuthors;
import io.quorate.spi.BackupSupport;
import io.quorate.spi.Session;
import java.time.Instant;

/**
 * Counts blocks of ids by the client's wall clock. A new id generator begins at this count, which lies above the ids of
 * an earlier backend whose data is lost. The count is the one from which a new PostgreSQL schema takes its revisions,
 * and keeps ids below 2<sup>53</sup> until 2053.
 */
@ForAuthors
public final class IdClock {

    /** How fast the count rises. */
    public static final long BLOCKS_PER_MILLISECOND = 10;

    private static final long ORIGIN_MILLIS =
            Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

    /** Keeps a clock that is centuries ahead from overflowing the ids. */
    private static final long MAX_MILLIS = (1L << 48) / BLOCKS_PER_MILLISECOND;

    private IdClock() {}

    /**
     * Returns the count at this moment, or 0 if the backend's revisions already follow a clock. Such revisions jump to
     * that clock at a failover, so the time would count twice.
     */
    public static long blocks(Session session) {
        if (session.unwrap(BackupSupport.class)
                .filter(BackupSupport::beginsRevisionsByClock)
                .isPresent()) {
            return 0;
        }
        return count(session);
    }

    /** Returns the count at this moment, on any backend. */
    public static long count(Session session) {
        long millis = session.ticker().wallMillis() - ORIGIN_MILLIS;
        return Math.min(Math.max(0, millis), MAX_MILLIS) * BLOCKS_PER_MILLISECOND;
    }

    /** Returns the offset that a new generator without a floor adds to revisions, if it begins at this revision. */
    public static long offsetAt(Session session, long revision) {
        return Math.max(0, blocks(session) - revision);
    }
}
