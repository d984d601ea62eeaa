package io.quorate.embedded.internal.log;

import io.quorate.embedded.internal.log.disk.CorruptStorageException;
import io.quorate.embedded.internal.log.disk.DirectoryContent;
import io.quorate.embedded.internal.log.disk.DirectoryLock;
import io.quorate.embedded.internal.log.disk.Disk;
import io.quorate.embedded.internal.log.disk.FileChannelDisk;
import io.quorate.embedded.internal.log.disk.Identity;
import io.quorate.embedded.internal.log.disk.Names;
import io.quorate.embedded.internal.log.disk.StorageException;
import io.quorate.embedded.internal.log.snapshot.SnapshotInfo;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.RecordType;
import io.quorate.embedded.internal.zab.ZabConfig;
import io.quorate.internal.Printable;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Examines the data directory of a stopped member, and salvages a damaged one. The command {@code quorate log} uses
 * only this class of the storage. A run blocks on the disk, and locks the directory against members.
 *
 * <p>An ensemble's directory has a subdirectory for each member, and a marker file for each member that has
 * <i>started</i>, that is, may have acknowledged writes. The <i>incarnation</i> is the number of a member's disk, and
 * rises whenever its content is replaced. A <i>quarantine</i> sets all files of a damaged directory aside.
 */
public final class LogTool {

    /** An action on a directory. Only {@link #SALVAGE} changes files. */
    public enum Verb {
        /** Proves that the files contain all acknowledged records, or names the damage. */
        CHECK,
        /** Prints the epochs, snapshots and records, up to the first damage. */
        DUMP,
        /** Saves the intact part of the files under a new incarnation. Leaves intact files alone. */
        SALVAGE
    }

    /** The result of an action. */
    public enum Outcome {
        /** The files are intact or were salvaged. */
        OK,
        /** The files are damaged. */
        DAMAGED,
        /** The directory cannot be opened (absent, in use, unsafe, or unreadable), or is not that of a member. */
        UNAVAILABLE
    }

    private static final int LONGEST_BODY = 16 << 20;

    /** The default sizes of segments, but longer records and no reserve of disk space. */
    private static final LogLimits LIMITS = new LogLimits(64 << 20, 1 << 20, LONGEST_BODY, 3, 0);

    private final Consumer<String> out;
    private final Consumer<String> err;
    private final LongSupplier newIncarnation;

    /**
     * Creates the tool.
     *
     * @param out receives each line of the result
     * @param err receives the reason why a directory cannot be used
     * @param newIncarnation returns the number for salvaged files, such as the time in milliseconds
     */
    public LogTool(Consumer<String> out, Consumer<String> err, LongSupplier newIncarnation) {
        this.out = out;
        this.err = err;
        this.newIncarnation = newIncarnation;
    }

    /** Runs an action on the directory of a member. All but {@link Verb#SALVAGE} also accept that of an ensemble. */
    public Outcome run(Verb verb, Path directory) {
        try {
            return run(verb, directory, FileChannelDisk.list(directory));
        } catch (CorruptStorageException e) {
            say("DAMAGED: " + e.getMessage());
            say("A member of a cluster sets these files aside at its next start, and copies everything from its leader."
                    + " For a single member: restore " + directory
                    + " from a backup, or save the readable part with salvage.");
            return Outcome.DAMAGED;
        } catch (NoSuchFileException e) {
            printError(e.getFile() + " does not exist");
        } catch (NotDirectoryException e) {
            printError(e.getFile() + " is not a directory; name the directory of a member");
        } catch (AccessDeniedException e) {
            printError("this process may not read " + e.getFile() + "; run it as the user of the member");
        } catch (StorageException | IOException e) {
            printError(String.valueOf(e.getMessage()));
        }
        return Outcome.UNAVAILABLE;
    }

    private Outcome run(Verb verb, Path directory, List<String> names) throws IOException {
        return switch (DirectoryContent.of(names)) {
            case MEMBER -> run(verb, directory, FileChannelDisk.open(directory));
            case ENSEMBLE -> verb == Verb.SALVAGE ? askForMember(directory) : examineEnsemble(verb, directory, names);
            case NOTHING -> {
                printError(directory + " is empty: no member has used it yet, or its disk is not mounted");
                yield Outcome.UNAVAILABLE;
            }
            case FOREIGN -> {
                printError(directory + " contains no data of Quorate; name the directory of a member, or its parent");
                yield Outcome.UNAVAILABLE;
            }
        };
    }

    /** Salvaging loses records, so the operator must choose the member. */
    private Outcome askForMember(Path directory) {
        printError(directory + " is the directory of an ensemble; name the member to salvage, as in: salvage "
                + directory.resolve(DirectoryContent.MEMBER_PREFIX + 1));
        return Outcome.UNAVAILABLE;
    }

    /** Examines all members of an ensemble. Damage to one of them outweighs all other results. */
    private Outcome examineEnsemble(Verb verb, Path directory, List<String> names) throws IOException {
        List<Outcome> results = new ArrayList<>(List.of(Outcome.OK));
        if (!names.contains(DirectoryContent.ENSEMBLE_FILE)) {
            say("DAMAGED: the file " + DirectoryContent.ENSEMBLE_FILE + " is missing in " + directory
                    + ", and no member starts without it; restore it from a backup");
            results.add(Outcome.DAMAGED);
        }
        for (int id = 1; id <= ZabConfig.MAX_MEMBERS; id++) {
            String name = DirectoryContent.MEMBER_PREFIX + id;
            boolean started = names.contains(DirectoryContent.STARTED_PREFIX + id);
            if (started || names.contains(name)) {
                say(name + ":");
                results.add(examineMember(verb, directory.resolve(name), started));
            }
        }
        // Only the initial OK is there, so no member was found.
        if (results.size() == 1) {
            say("OK: no member has used this directory yet");
        }
        Outcome worst = results.contains(Outcome.DAMAGED) ? Outcome.DAMAGED : Collections.max(results);
        if (worst != Outcome.OK) {
            // The last member's line may say OK.
            say(worst + ": not all of " + directory + " is intact; see above");
        }
        return worst;
    }

    private Outcome examineMember(Verb verb, Path directory, boolean started) throws IOException {
        boolean holdsData = Files.exists(directory)
                && (!Files.isDirectory(directory)
                        || DirectoryContent.of(FileChannelDisk.list(directory)) != DirectoryContent.NOTHING);
        if (holdsData) {
            return run(verb, directory);
        }
        if (started) {
            say("DAMAGED: this member has taken part in the ensemble, and its data is lost. In a cluster it copies"
                    + " everything from its leader. For a single member: restore " + directory + " from a backup.");
            return Outcome.DAMAGED;
        }
        say("OK: no member has used this directory yet");
        return Outcome.OK;
    }

    private Outcome run(Verb verb, Path directory, Disk disk) throws IOException {
        boolean salvages = verb == Verb.SALVAGE;
        Closeable lock = salvages ? disk.lock() : DirectoryLock.acquireWithoutTrace(directory.toAbsolutePath());
        try {
            return salvages ? salvage(disk) : examine(verb, disk);
        } finally {
            lock.close();
        }
    }

    private Outcome examine(Verb verb, Disk disk) throws IOException {
        try (Examination found = new Examination(disk, LIMITS, true)) {
            return verb == Verb.CHECK ? check(found) : dump(disk, found);
        }
    }

    private Outcome check(Examination found) throws IOException {
        if (isBeingReplaced(found)) {
            say("a quarantine or salvage was interrupted; the next start of the member, or salvage, completes it");
            return Outcome.OK;
        }
        found.checkNotInvalidated();
        found.readMeta(ZabConfig.NEWEST_FORMAT);
        if (found.isEmpty()) {
            say("OK: no member has used this directory yet");
            return Outcome.OK;
        }
        printMeta(found);
        found.readHistory();
        found.badSnapshots.forEach(
                name -> say("snapshot " + name + " is damaged; the other snapshots and the log replace it"));
        printSnapshots(found);
        if (found.installationUnfinished) {
            say("the installation of a received snapshot was interrupted; the next start completes it");
        } else if (!found.segments.isEmpty()) {
            say("records " + found.segments.get(0).firstIndex() + " to " + found.lastIndex() + " in "
                    + found.segments.size() + " segments");
            printTail(found);
        }
        say("OK");
        return Outcome.OK;
    }

    private static boolean isBeingReplaced(Examination found) {
        return found.names.contains(Names.MOVING_ASIDE) || found.names.contains(Names.MOVING_IN);
    }

    private void printTail(Examination found) {
        TailInspection.Finding tail = found.tail;
        if (tail == null) {
            say("a truncation was interrupted; the next start completes it");
        } else if (tail.kind() == TailInspection.Kind.TORN) {
            say("torn write after the last record; the next start removes it: " + tail.reason());
        }
    }

    private void printMeta(Examination found) {
        Meta meta = found.meta();
        Identity identity = meta.identity();
        say("cluster " + identity.clusterId() + ", member " + identity.nodeId() + ", incarnation "
                + identity.incarnation() + ", opened " + meta.boots() + " times, " + meta.votingStatus());
        int leader = meta.accepted().leader();
        say("accepted epoch " + meta.acceptedEpoch() + " of "
                + (leader == 0 ? "an unknown leader" : "member " + leader));
    }

    private void printSnapshots(Examination found) {
        found.snapshots.forEach(snapshot -> say("snapshot at " + snapshot.point() + " chain "
                + Long.toHexString(snapshot.point().hash()) + " state " + Long.toHexString(snapshot.stateDigest())));
    }

    private Outcome dump(Disk disk, Examination found) throws IOException {
        CorruptStorageException damage = null;
        try {
            found.readMeta(ZabConfig.NEWEST_FORMAT);
            if (!found.isEmpty()) {
                printMeta(found);
                found.readHistory();
            }
        } catch (CorruptStorageException e) {
            damage = e;
        }
        printSnapshots(found);
        dumpRecords(disk, found.names);
        if (damage != null) {
            throw damage;
        }
        return Outcome.OK;
    }

    private void dumpRecords(Disk disk, List<String> names) throws IOException {
        for (String name : names) {
            if (Names.isSegment(name)) {
                dumpRecords(disk, name);
            }
        }
    }

    private void dumpRecords(Disk disk, String name) throws IOException {
        Segment opened;
        try {
            opened = Segment.open(disk, name, LIMITS, true);
        } catch (CorruptStorageException e) {
            say(name + ": no valid header");
            return;
        }
        try (Segment segment = opened) {
            Salvage.scan(segment);
            dumpRecords(segment);
        }
    }

    private void dumpRecords(Segment segment) throws IOException {
        say(segment.name + ": records " + segment.firstIndex() + " to " + segment.lastIndex() + ", which end at byte "
                + segment.end());
        long next = segment.firstIndex();
        while (next <= segment.lastIndex()) {
            List<LogRecord> records = new ArrayList<>();
            segment.read(next, segment.lastIndex(), LONGEST_BODY, records);
            for (LogRecord record : records) {
                say("  " + record.point() + " " + record.type() + " " + record.payload().length + " bytes, chain "
                        + Long.toHexString(record.hash()));
                if (record.type() == RecordType.TXN) {
                    TransactionText.lines(record.payload()).forEach(line -> say("    " + line));
                }
            }
            next += records.size();
        }
    }

    /** Reads what {@link #check} reads, and prints nothing. */
    private static boolean isIntact(Disk disk) throws IOException {
        try (Examination found = new Examination(disk, LIMITS, true)) {
            if (isBeingReplaced(found)) {
                return false;
            }
            found.checkNotInvalidated();
            found.readMeta(ZabConfig.NEWEST_FORMAT);
            if (!found.isEmpty()) {
                found.readHistory();
            }
            return true;
        } catch (CorruptStorageException e) {
            return false;
        }
    }

    private Outcome salvage(Disk disk) throws IOException {
        // A salvaged member loses its vote, and an ensemble does not start if a majority has lost it.
        if (isIntact(disk)) {
            say("OK: the member can start with these files, so nothing was changed");
            return Outcome.OK;
        }
        Salvage.Kept kept = new Salvage(disk, LIMITS).run(newIncarnation);
        SnapshotInfo snapshot = kept.snapshot();
        long records = kept.end().index() - kept.firstIndex() + 1;
        String what = snapshot == null
                ? records + " records"
                : "the snapshot at record " + snapshot.lastIndex() + " and " + records + " records after it";
        say("kept " + what + ", up to record " + kept.end().index() + "; incarnation "
                + kept.identity().incarnation());
        say("All records after record " + kept.end().index()
                + " are lost. The old files stay under names that begin with " + Names.ASIDE);
        return Outcome.OK;
    }

    /** Prints a result. It escapes file names, because other programs may have chosen them. */
    private void say(String line) {
        out.accept(Printable.printable(line, Integer.MAX_VALUE));
    }

    private void printError(String line) {
        err.accept(Printable.printable(line, Integer.MAX_VALUE));
    }
}
