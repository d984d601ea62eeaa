package io.quorate.recipe;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.ForAuthors;
import io.quorate.spi.BackupSupport;
import io.quorate.spi.Session;
import java.time.Instant;
import java.util.List;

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
        long millis = session.ticker().wallMillis() - ORIGIN_MILLIS;
        return Math.min(Math.max(0, millis), MAX_MILLIS) * BLOCKS_PER_MILLISECOND;
    }

    /**
     * Returns whether a new generator would begin above the last block of the generator with these entries. The value
     * of each entry is empty, or the offset that the generator adds to revisions.
     */
    public static boolean canReplaceOffset(Session session, List<Entry> entries) {
        long lastRevision = entries.stream().mapToLong(Entry::modRevision).max().orElse(0);
        long largestOffset = Math.max(0, blocks(session) - lastRevision);
        return entries.stream()
                .flatMap(entry -> entry.optionalValue().stream())
                .map(Bytes::utf8)
                .allMatch(offset ->
                        offset.isEmpty() || (offset.matches("[0-9]{1,18}") && Long.parseLong(offset) <= largestOffset));
    }
}
