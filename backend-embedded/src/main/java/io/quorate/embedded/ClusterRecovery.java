package io.quorate.embedded;

import static io.quorate.internal.Printable.printable;

import io.quorate.Incubating;
import io.quorate.embedded.internal.log.disk.StorageException;
import io.quorate.embedded.internal.member.DirectoryDisks;
import io.quorate.embedded.internal.member.QuorumLossRecovery;
import io.quorate.embedded.internal.session.EmbeddedBackend;
import io.quorate.embedded.internal.transport.PeerAddress;
import io.quorate.spi.Generation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/**
 * Makes a new cluster from one data directory: that of a member whose quorum is lost for good, a restored copy of one,
 * or that of an {@link EmbeddedEnsemble}. Tokens and ids continue above all that the old cluster has handed out. For
 * that, this machine's clock must be right.
 *
 * <pre>{@code
 * try (ClusterRecovery recovery = ClusterRecovery.open(directory)) {
 *     System.out.println("the last write is from " + recovery.lastWrite());
 *     Thread.sleep(ClusterRecovery.LONGEST_SESSION_TIMEOUT.toMillis());
 *     recovery.complete();
 * }
 * }</pre>
 *
 * <p>Stop all members first, and recover only one directory. Its member then is the only voter. The other members join
 * when you start them with empty directories. With their old ones they halt as soon as they reach a new member. The
 * directory of an {@code EmbeddedEnsemble} remains one, until member 1 of any cluster starts with it.
 *
 * <p>Each method blocks on the disk. Not thread-safe.
 */
@Incubating
public final class ClusterRecovery implements AutoCloseable {

    /** A sign that a recovery would do harm. The recovery refuses unless the caller accepts it. */
    public enum Risk {
        /** The directory has no entries. */
        EMPTY_SOURCE,
        /** The cluster was already recovered from another member. */
        OUTDATED_SOURCE,
        /** Other members of the cluster still run. */
        RUNNING_MEMBERS,
        /** The member's file {@code identity} is missing or damaged, so old members that return would not halt. */
        MISSING_IDENTITY
    }

    /** The longest time for which a client of the old cluster can rely on a lease after that cluster has stopped. */
    public static final Duration LONGEST_SESSION_TIMEOUT = EmbeddedBackend.CAPABILITIES.maxSessionTimeout();

    /** The clocks of two machines may differ by so much. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(10);

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private final Path directory;
    private final Set<Risk> accepted = EnumSet.noneOf(Risk.class);
    private final QuorumLossRecovery recovery;
    private final InstantSource clock;
    private boolean isUsed;

    private ClusterRecovery(Path directory, QuorumLossRecovery recovery, InstantSource clock) {
        this.directory = directory;
        this.recovery = recovery;
        this.clock = clock;
    }

    /**
     * Locks a directory and reads all its data into memory. The directory stays that of the old cluster until
     * {@link #complete}.
     *
     * @throws DataDirectoryException if a member uses the directory, or it is damaged or has no data
     * @throws IllegalArgumentException if there is no such directory
     */
    public static ClusterRecovery open(Path directory) {
        return open(directory, InstantSource.system());
    }

    /** Opens a directory as {@link #open(Path)} does, with the clock from which tokens continue. */
    public static ClusterRecovery open(Path directory, InstantSource clock) {
        if (!Files.isDirectory(directory)) {
            throw new IllegalArgumentException(
                    printable(directory + " is not a directory; name the directory of a member"));
        }
        try {
            return new ClusterRecovery(
                    directory, QuorumLossRecovery.open(new DirectoryDisks(directory), clock::millis), clock);
        } catch (IOException | StorageException e) {
            throw DataDirectoryException.translate(e);
        }
    }

    /** Returns the id of the member that will use the directory. */
    public int member() {
        return recovery.id();
    }

    /** Returns the ids of the other members, which may join the new cluster. */
    public List<Integer> otherMembers() {
        return recovery.members().members().keySet().stream()
                .filter(id -> id != member())
                .toList();
    }

    /** Returns the number of entries. It includes those that sessions own, although the recovery removes them. */
    public long entries() {
        return recovery.entries();
    }

    /** Returns the last revision in the directory. Of several directories, recover the one with the largest. */
    public long revision() {
        return recovery.highestRevision();
    }

    /** Returns the time of the last write in the directory, if it has one. Later writes are lost. */
    public Optional<Instant> lastWrite() {
        long millis = recovery.lastChangeMillis();
        return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
    }

    /** Returns the name of the cluster; empty for the directory of an {@link EmbeddedEnsemble}. */
    public Optional<String> cluster() {
        return recovery.clusterName().map(name -> printable(name));
    }

    /**
     * Checks that the directory has current data and the identity of its cluster, and that no process listens at the
     * address of a member. It cannot find a member that this machine does not reach.
     *
     * @param accepts decides whether to continue despite a risk, and receives the finding as a sentence. A later check
     *     does not ask again about an accepted risk
     * @throws IllegalStateException for a risk that is not accepted
     */
    public void check(BiPredicate<Risk, String> accepts) {
        if (recovery.isOutdated()) {
            raise(
                    accepts,
                    Risk.OUTDATED_SOURCE,
                    "the cluster was already recovered from another member, and " + directory
                            + " lacks all writes since then");
        }
        if (lastWrite().isEmpty() && entries() == 0) {
            raise(accepts, Risk.EMPTY_SOURCE, directory + " has no entries");
        }
        if (recovery.lacksIdentity()) {
            raise(
                    accepts,
                    Risk.MISSING_IDENTITY,
                    "the file identity in " + directory + " is missing or damaged, so old members that return would not"
                            + " halt, and two clusters would grant the same locks. Copy that file from another member,"
                            + " or make sure that no old member can ever start with its data");
        }
        List<String> running = recovery.addresses().stream()
                .filter(address -> PeerAddress.parse(address).acceptsConnections(PROBE_TIMEOUT))
                .toList();
        if (!running.isEmpty()) {
            raise(
                    accepts,
                    Risk.RUNNING_MEMBERS,
                    "members still listen at " + running
                            + ", and two clusters would grant the same locks. Stop them first");
        }
    }

    private void raise(BiPredicate<Risk, String> accepts, Risk risk, String finding) {
        if (!accepted.contains(risk) && !accepts.test(risk, printable(finding))) {
            throw new IllegalStateException("nothing was changed, because " + printable(finding)
                    + ". If you intend this, accept the risk " + risk);
        }
        accepted.add(risk);
    }

    /**
     * Turns the directory into that of a new cluster. If this fails or the process is killed, recover it again.
     *
     * <p>It first {@linkplain #check checks} the directory, and copies it to {@code aside-before-recovery-N} within
     * itself.
     *
     * <p>Unless all clients are stopped, do not start the member before {@link #LONGEST_SESSION_TIMEOUT} has passed
     * since the old cluster stopped. Otherwise a lock can have two holders.
     *
     * @param acceptable the risks that do not stop the recovery
     * @return the revision above which tokens continue
     * @throws DataDirectoryException if the disk is full or fails
     * @throws IllegalStateException if the check finds another risk, the clock cannot be right, or the recovery is over
     */
    public long complete(Risk... acceptable) {
        List<Risk> risks = List.of(acceptable);
        return complete((risk, finding) -> risks.contains(risk), directory, saved -> {}, "", "");
    }

    /**
     * Like {@link #complete(Risk...)}, for a tool that talks to an operator.
     *
     * @param accepts as in {@link #check}
     * @param saveIn the directory that receives the copy
     * @param onSaved receives the path of the copy before anything changes
     * @param operator the name for the audit log of the root namespace
     * @param reason the reason for that log
     */
    public long complete(
            BiPredicate<Risk, String> accepts, Path saveIn, Consumer<Path> onSaved, String operator, String reason) {
        if (isUsed) {
            throw new IllegalStateException("this recovery is over; open the directory again");
        }
        check(accepts);
        long index = firstIndexAt(clock.instant());
        isUsed = true;
        try {
            onSaved.accept(DirectoryCopy.save(directory, saveIn));
            recovery.continueAt(
                    index, MemberAudit.ofRecovery(new MemberAudit.Operator(operator, reason), recovery, index));
            return index;
        } catch (IOException | StorageException e) {
            throw DataDirectoryException.translate(e);
        }
    }

    /**
     * Returns a log index above all that the old cluster can have reached. Revisions and tokens come from indexes.
     * {@link Generation} counts a million for each second since 2026, and no cluster commits that fast. So it takes the
     * larger of two bounds: the clock, and the survivor's revision plus the time since its last write, in which lost
     * members may have continued.
     */
    private long firstIndexAt(Instant now) {
        Instant lastWrite = lastWrite().orElse(now);
        long byClock = Generation.revisionAt(now);
        long reached = revision() + Math.min(byClock, Generation.revisionsBetween(lastWrite, now));
        long index = Math.max(byClock, reached) + 1;
        if (now.plus(CLOCK_TOLERANCE).isBefore(lastWrite) || byClock == 0 || index > Generation.MAX_START) {
            throw new IllegalStateException("the clock of this machine shows " + now + ", and the last write is from "
                    + lastWrite + "; tokens continue from the clock, so correct it first");
        }
        return index;
    }

    /** Releases the directory. */
    @Override
    public void close() {
        isUsed = true;
        try {
            recovery.close();
        } catch (IOException e) {
            throw DataDirectoryException.translate(e);
        }
    }
}
