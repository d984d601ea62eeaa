package io.quorate.embedded;

import static io.quorate.internal.Printable.printable;

import io.quorate.Incubating;
import io.quorate.backup.BackupOptions;
import io.quorate.backup.Doubt;
import io.quorate.embedded.log.disk.StorageException;
import io.quorate.embedded.member.DirectoryDisks;
import io.quorate.embedded.member.Survivor;
import io.quorate.embedded.session.EmbeddedBackend;
import io.quorate.embedded.transport.PeerAddress;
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

    /** The longest time for which a client of the old cluster can rely on a lease after that cluster has stopped. */
    public static final Duration LONGEST_SESSION_TIMEOUT = EmbeddedBackend.CAPABILITIES.maxSessionTimeout();

    /** The clocks of two machines may differ by so much. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofSeconds(10);

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private final Path directory;
    private final Set<Doubt> accepted = EnumSet.noneOf(Doubt.class);
    private final Survivor survivor;
    private final InstantSource clock;
    private boolean isUsed;

    private ClusterRecovery(Path directory, Survivor survivor, InstantSource clock) {
        this.directory = directory;
        this.survivor = survivor;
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
            return new ClusterRecovery(directory, Survivor.open(new DirectoryDisks(directory), clock::millis), clock);
        } catch (IOException | StorageException e) {
            throw DataDirectoryException.translate(e);
        }
    }

    /** Returns the id of the member that will use the directory. */
    public int member() {
        return survivor.id();
    }

    /** Returns the ids of the other members, which may join the new cluster. */
    public List<Integer> otherMembers() {
        return survivor.members().members().keySet().stream()
                .filter(id -> id != member())
                .toList();
    }

    /** Returns the number of entries. It includes those that sessions own, although the recovery removes them. */
    public long entries() {
        return survivor.entries();
    }

    /** Returns the last revision in the directory. Of several directories, recover the one with the largest. */
    public long revision() {
        return survivor.highestRevision();
    }

    /** Returns the time of the last write in the directory, if it has one. Later writes are lost. */
    public Optional<Instant> lastWrite() {
        long millis = survivor.lastChangeMillis();
        return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
    }

    /** Returns the name of the cluster; empty for the directory of an {@link EmbeddedEnsemble}. */
    public Optional<String> cluster() {
        return survivor.clusterName().map(name -> printable(name));
    }

    /**
     * Checks that the directory has current data, and that no process listens at the address of a member. It cannot
     * find a member that this machine does not reach.
     *
     * @throws io.quorate.backup.TransferRefusedException for a {@link Doubt} that the options do not allow
     */
    @Incubating
    public void check(BackupOptions options) {
        if (survivor.isOutdated()) {
            raise(
                    options,
                    Doubt.OUTDATED_SOURCE,
                    "the cluster was already recovered from another member, and " + directory
                            + " lacks all writes since then");
        }
        if (lastWrite().isEmpty() && entries() == 0) {
            raise(options, Doubt.EMPTY_SOURCE, directory + " has no entries");
        }
        List<String> running = survivor.addresses().stream()
                .filter(address -> PeerAddress.parse(address).acceptsConnections(PROBE_TIMEOUT))
                .toList();
        if (!running.isEmpty()) {
            raise(
                    options,
                    Doubt.RUNNING_MEMBERS,
                    "members still listen at " + running
                            + ", and two clusters would grant the same locks. Stop them first");
        }
    }

    /**
     * Throws unless the options allow the doubt. Remembers an allowed one, so that a second check does not ask again.
     */
    private void raise(BackupOptions options, Doubt doubt, String finding) {
        if (!accepted.contains(doubt)) {
            options.checkAllowed(doubt, finding);
            accepted.add(doubt);
        }
    }

    /** Completes the recovery with the default options, see {@link #complete(BackupOptions)}. */
    public long complete() {
        return complete(BackupOptions.defaults());
    }

    /**
     * Turns the directory into that of a new cluster. If this fails or the process is killed, recover it again.
     *
     * <p>It first {@linkplain #check checks} the directory, and copies it to {@code aside-before-recovery-N}, within
     * itself or in the options' directory for saved data. Apart from that, only the doubts and the notices of the
     * options apply.
     *
     * <p>Unless all clients are stopped, do not start the member before {@link #LONGEST_SESSION_TIMEOUT} has passed
     * since the old cluster stopped. Otherwise a lock can have two holders.
     *
     * @return the revision above which tokens continue
     * @throws DataDirectoryException if the disk is full or fails
     * @throws IllegalStateException if the clock cannot be right, or this method was called before
     */
    @Incubating
    public long complete(BackupOptions options) {
        return complete(options, "", "");
    }

    /**
     * Like {@link #complete(BackupOptions)}, with an operator's name and reason for the audit log of the root
     * namespace.
     */
    @Incubating
    public long complete(BackupOptions options, String operator, String reason) {
        if (isUsed) {
            throw new IllegalStateException("this recovery is over; open the directory again");
        }
        check(options);
        long index = firstIndexAt(clock.instant());
        isUsed = true;
        try {
            Path saved = DirectoryCopy.save(directory, options.saveDirectory().orElse(directory));
            options.notices().accept("the former directory is saved in " + saved);
            survivor.continueAt(
                    index, MemberAudit.ofRecovery(new MemberAudit.Operator(operator, reason), survivor, index));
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
            survivor.close();
        } catch (IOException e) {
            throw DataDirectoryException.translate(e);
        }
    }
}
