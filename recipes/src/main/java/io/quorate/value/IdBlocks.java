package io.quorate.value;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException.Reason;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.OutcomeUnknownException;
import io.quorate.SessionClosedException;
import io.quorate.SessionExpiredException;
import io.quorate.Subscription;
import io.quorate.recipe.Failures;
import io.quorate.recipe.IdClock;
import io.quorate.recipe.RecipeContext;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reserves blocks of ids. Block number <em>n</em> has the ids from {@code n * BLOCK_SIZE} on.
 *
 * <p>Any commit reserves the block whose number is its revision, because no other commit has that revision. To keep ids
 * above a floor (the highest id from an earlier source), an offset in blocks is added to the revision. The offset is
 * the value of the generator's entry, and never decreases. The commit that stores it reserves a block. Each later
 * reservation is a write to a child of that entry, on condition that the offset has not changed. Reservations of
 * several clients therefore do not conflict.
 *
 * <p>The revisions of a new backend start again. So the offset of a new generator, or of a raised floor, also lifts the
 * revision to the {@link IdClock}. A block that has overtaken that clock is held back for a moment, because a generator
 * that begins right after a loss of the backend would otherwise reserve it again.
 *
 * <p>A second entry elsewhere has a copy of the offset, so that the offset survives the deletion of either one. Each
 * commit that stores the offset writes both.
 *
 * <p>Any thread may reserve. If the cached offset or {@code wasReservedBefore} is outdated, the commit fails and is
 * repeated.
 */
final class IdBlocks {

    /** A block that is further ahead of the clock comes from a restore or from a leap of the revisions. */
    private static final long LONGEST_DELAY_MILLIS = 1000;

    private final RecipeContext context;
    private final Key key;
    private final Key copy;
    private final Key reservations;
    private final long floorBlocks;

    /**
     * The smallest offset that this client accepts. It remembers the stored one, in case an operator deletes both
     * entries.
     */
    private volatile long leastOffset;

    private volatile @Nullable Offset offset;

    /** Whether the child entry is assumed to exist, so that a reservation updates it instead of creating it. */
    private volatile boolean wasReservedBefore = true;

    /** The offset, and the revision of the entry that contains it. */
    private record Offset(long blocks, long revision) {

        /** Returns the first id of the block that a commit has reserved. */
        long firstIdOf(CommitResult commit) {
            return Math.multiplyExact(blocks + commit.revision(), (long) IdGenerator.BLOCK_SIZE);
        }
    }

    /**
     * Creates the source of blocks for one generator.
     *
     * @param key the entry of the generator
     * @param copy the entry with the copy of the offset
     * @param floor all ids are above it, unless it is 0
     */
    IdBlocks(RecipeContext context, Key key, Key copy, long floor) {
        this.context = context;
        this.key = key;
        this.copy = copy;
        this.reservations = key.child("reservations");
        this.floorBlocks = floor / IdGenerator.BLOCK_SIZE;
    }

    /** Reserves a block, and returns its first id. */
    CompletableFuture<Long> reserve() {
        return context.call(
                session -> reserveOrExpire(session).thenCompose(firstId -> whenClockHasReached(session, firstId)));
    }

    private CompletableFuture<Long> whenClockHasReached(Session session, long firstId) {
        long clock = IdClock.blocks(session);
        long ahead = firstId / IdGenerator.BLOCK_SIZE - floorBlocks - clock;
        long millis = (ahead + IdClock.BLOCKS_PER_MILLISECOND - 1) / IdClock.BLOCKS_PER_MILLISECOND;
        if (clock == 0 || ahead <= 0 || millis > LONGEST_DELAY_MILLIS) {
            return CompletableFuture.completedFuture(firstId);
        }
        CompletableFuture<Long> reached = new CompletableFuture<>();
        // A closing client drops its timers.
        Subscription closing = context.onCloseLast(() -> CompletableFuture.completedFuture(
                reached.completeExceptionally(new SessionClosedException("the client is closed"))));
        context.schedule(Duration.ofMillis(millis), () -> {
            closing.close();
            reached.complete(firstId);
        });
        return reached;
    }

    private CompletableFuture<Long> reserveOrExpire(Session session) {
        return reserve(session).exceptionallyCompose(failure -> {
            boolean mayBeReserved = Failures.cause(failure) instanceof OutcomeUnknownException;
            // Such a block stays unused. The next session reserves another one.
            return CompletableFuture.failedFuture(
                    mayBeReserved && session.state().isTerminal()
                            ? new SessionExpiredException(session.id())
                            : failure);
        });
    }

    private CompletableFuture<Long> reserve(Session session) {
        Offset agreed = offset;
        if (agreed == null) {
            CompletableFuture<Optional<Entry>> entry = session.get(key, Read.SYNCED);
            CompletableFuture<Optional<Entry>> copied = session.get(copy, Read.SYNCED);
            return entry.thenCompose(found -> copied.thenCompose(foundCopy -> agree(session, found, foundCopy)));
        }
        Commit.Builder commit =
                Commit.builder().guard(Guard.unchanged(key, agreed.revision())).guard(Guard.exists(copy));
        if (wasReservedBefore) {
            commit.update(reservations, Bytes.EMPTY);
        } else {
            commit.create(reservations, Bytes.EMPTY);
        }
        return session.commit(commit.build())
                .thenApply(done -> {
                    wasReservedBefore = true;
                    return agreed.firstIdOf(done);
                })
                .exceptionallyCompose(failure -> reserveAgain(session, agreed, Failures.cause(failure)));
    }

    private CompletableFuture<Long> reserveAgain(Session session, Offset agreed, Throwable failure) {
        if (Reason.GUARD_FAILED.isReasonOf(failure)) {
            if (agreed.equals(offset)) {
                offset = null;
            }
        } else if (Failures.isOutdated(failure)) {
            wasReservedBefore = Reason.KEY_EXISTS.isReasonOf(failure);
        } else {
            return CompletableFuture.failedFuture(failure);
        }
        return reserve(session);
    }

    /** Chooses the offset, and reserves a block. An existing generator keeps its offset, unless the floor is higher. */
    private CompletableFuture<Long> agree(Session session, Optional<Entry> found, Optional<Entry> foundCopy) {
        boolean exists = found.or(() -> foundCopy).isPresent();
        boolean isKept = exists && Math.max(blocksOf(found), blocksOf(foundCopy)) >= floorBlocks;
        if (isKept || IdClock.blocks(session) == 0) {
            return agree(session, found, foundCopy, floorBlocks);
        }
        return session.snapshot(copy).thenCompose(present -> {
            long lift = IdClock.offsetAt(session, present.revision());
            return agree(session, found, foundCopy, floorBlocks + lift);
        });
    }

    /** Reserves a block with the stored offset. If that is too low, the commit that raises it reserves the block. */
    private CompletableFuture<Long> agree(
            Session session, Optional<Entry> found, Optional<Entry> foundCopy, long leastBlocks) {
        long stored = blocksOf(found);
        long copied = blocksOf(foundCopy);
        long wanted = Math.max(Math.max(stored, copied), Math.max(leastOffset, leastBlocks));
        leastOffset = wanted;
        if (found.isPresent() && foundCopy.isPresent() && stored == wanted && copied == wanted) {
            offset = new Offset(stored, found.get().modRevision());
            return reserve(session);
        }
        Bytes value = Bytes.utf8(Long.toString(wanted));
        return session.commit(Commit.builder()
                        .op(replacing(key, found, value))
                        .op(replacing(copy, foundCopy, value))
                        .build())
                .thenApply(done -> {
                    Offset raised = new Offset(wanted, done.revision());
                    offset = raised;
                    return raised.firstIdOf(done);
                })
                .exceptionallyCompose(Failures.ifOutdated(() -> reserve(session)));
    }

    private static Op replacing(Key key, Optional<Entry> found, Bytes value) {
        return found.isPresent()
                ? new Op.Update(key, value, found.get().modRevision())
                : new Op.Create(key, value, Op.Lifetime.PERSISTENT);
    }

    private static long blocksOf(Optional<Entry> found) {
        try {
            return found.flatMap(Entry::optionalValue)
                    .map(value -> Long.parseLong(value.utf8().strip()))
                    .orElse(0L);
        } catch (NumberFormatException e) {
            throw new IllegalStateException(
                    "another program has changed " + found.orElseThrow().key()
                            + "; delete it, and pass the highest id so far as the floor",
                    e);
        }
    }
}
