package io.quorate.backup.internal;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.InvalidKeyException;
import io.quorate.Key;
import io.quorate.TooLargeException;
import io.quorate.backup.BackupOptions;
import io.quorate.backup.BackupSummary;
import io.quorate.backup.Progress;
import io.quorate.backup.TransferRefusedException;
import io.quorate.backup.UnfinishedTransfer;
import io.quorate.recipe.AuditedAction;
import io.quorate.spi.Export;
import io.quorate.spi.Generation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Writes a backup file into a namespace, as a new {@link Generation}. The caller runs the steps in order:
 * {@link #check}, {@link #tryAccessLists}, {@link #claim}, {@link #save}, {@link #load} and {@link Claim#activate}.
 * Clients are refused from the claim to the activation. No entry changes before the load.
 *
 * <p>A restore does not continue where an interrupted one ended. It deletes that one's entries and begins again.
 *
 * <p>Fencing tokens come from the backend's revisions plus the generation's <i>offset</i>. The claim chooses that
 * offset so that no token repeats. The {@link Marker} is a snapshot of the generation and its progress. It has
 * {@code WRITTEN} once this or an earlier restore may have changed entries, which are then not worth saving.
 */
final class Restore {

    static final int REPORT_INTERVAL = 1000;
    private static final int MAX_ACCESS_LISTS_IN_FLIGHT = 256;

    /** Each restore may put tokens two weeks ahead of the clock. This leaves room for fifty of them. */
    private static final Duration PLAUSIBLE_LEAD = Duration.ofDays(2 * 365);

    private final OpenNamespace target;
    private final BackupOptions options;
    private final Questions questions;
    private final Path saveDirectory;

    /** The different access lists in the file, each mapped to the one copy that stays in memory. */
    private final Map<List<Export.Grant>, List<Export.Grant>> accessLists = new HashMap<>();

    /** The largest token at which a namespace inside the file continues. */
    private long nestedFloor;

    /** The claim, set before its commit is sent, so that {@link #undo} also covers a commit with an unknown outcome. */
    private Optional<Claim> attempted = Optional.empty();

    /** The number of entries that {@link #load} has processed. */
    private long done;

    Restore(OpenNamespace target, BackupOptions options, Questions questions, Path defaultDirectory) {
        this.target = target;
        this.options = options;
        this.questions = questions;
        this.saveDirectory = options.saveDirectory().orElse(defaultDirectory).toAbsolutePath();
    }

    // Before the first write.

    /**
     * Reads the whole file, and asks the operator to accept the loss of the parts that the target cannot keep. Also
     * fills {@link #accessLists} and {@link #nestedFloor} for the later steps.
     */
    BackupFile.Content check(BackupFile file) throws IOException, InterruptedException {
        AtomicLong unfit = new AtomicLong();
        AtomicReference<Key> example = new AtomicReference<>(Key.ROOT);
        BackupFile.Content content = file.read((item, isPortable) -> {
            if (item.entry().key().name().equals(Generation.KEY.name())) {
                Generation.parse(item.entry().value())
                        .ifPresent(nested ->
                                nestedFloor = Math.max(nestedFloor, Math.max(nested.start(), nested.offset())));
            }
            if (!fits(item.entry())) {
                unfit.incrementAndGet();
                example.set(item.entry().key());
            } else if (!item.accessList().isEmpty() && target.support.hasAccessLists()) {
                accessLists.putIfAbsent(item.accessList(), item.accessList());
            }
        });
        BackupSummary summary = content.summary();
        confirm(
                "size",
                unfit.get(),
                " entries are left out because their keys or values are too large for the target, such as "
                        + example.get());
        confirm(
                "names",
                summary.omitted(),
                " nodes of other programs are left out because their names are not valid keys");
        confirm(
                "access",
                target.support.hasAccessLists() ? 0 : summary.accessLists(),
                " entries lose their access lists, so that each client of the target can read and change them");
        return content;
    }

    /** Asks before the files raise tokens further than earlier restores explain, because tokens never fall again. */
    void confirmTokens(long floor, Instant now) {
        long largest = Math.max(floor, nestedFloor);
        if (largest > Math.max(options.tokensAbove(), Generation.revisionAt(now.plus(PLAUSIBLE_LEAD)))) {
            questions.confirm(
                    "tokens",
                    "tokens rise to " + largest
                            + " for good, which is years ahead of the clock; the backup or the file " + RestoreNote.NAME
                            + " beside it may be forged");
        }
    }

    private void confirm(String kind, long count, String loss) {
        if (count > 0) {
            questions.confirm(kind, count + loss);
        }
    }

    private boolean fits(Entry entry) {
        try {
            Key location = target.location();
            if (!location.isRoot()) {
                location.resolve(entry.key().toString());
            }
            target.session.capabilities().check(entry.key(), entry.value());
            return true;
        } catch (InvalidKeyException | TooLargeException e) {
            return false;
        }
    }

    /** Checks that the entries of the target can be saved, if it has any. */
    void checkCanSave(TargetCheck.Found found) {
        if (found.data().entries() > 0 && !found.marker().has(Marker.WRITTEN)) {
            try {
                PrivateFiles.temporary(Optional.of(saveDirectory)).close();
            } catch (IOException e) {
                throw new TransferRefusedException(
                        "nothing was changed, because the target's entries cannot be saved in " + saveDirectory + " ("
                                + e + "); name another directory (--save-in)");
            }
        }
    }

    // The writes.

    /** Sets each access list on a temporary entry, because only the backend knows which lists it accepts. */
    void tryAccessLists() throws InterruptedException {
        if (accessLists.isEmpty()) {
            return;
        }
        Key trial = Key.ROOT.child("~trial-" + target.session.id());
        try (OpenNamespace separate = target.openAnother()) {
            for (List<Export.Grant> accessList : accessLists.keySet()) {
                target.change(Commit.builder().createOwned(trial, null).build());
                restrict(separate, Map.of(trial, accessList));
                target.change(Commit.builder().delete(trial).build());
            }
        }
    }

    /**
     * Closes the namespace to clients, and stops an earlier restore.
     *
     * @param floor the largest token that the data's former place may have handed out
     * @param source identifies the backup or the move
     */
    Claim claim(TargetCheck.Found found, long floor, String source, AuditedAction action) throws InterruptedException {
        Marker marker = target.marker();
        if (!marker.value().equals(found.marker().value())) {
            throw OpenNamespace.takenOver();
        }
        // Tokens that the target itself has handed out must not come again either.
        long offset = Math.max(floor - marker.revision(), found.survey().largestOffset(target.outer()));
        long start = marker.revision() + offset;
        if (start > Generation.MAX_START) {
            throw new TransferRefusedException("tokens would continue at " + start + ", which leaves no room for ids;"
                    + " check the clock of this machine, and the file " + RestoreNote.NAME + " beside the backup");
        }
        Generation generation = new Generation(Generation.State.RESTORING, offset, start, source, "");
        Claim claim = new Claim(target, marker, generation);
        attempted = Optional.of(claim);
        claim.take(action);
        return claim;
    }

    /**
     * Waits for the target's holders and saves its entries. Returns the file, which an earlier run may have written.
     */
    Optional<Path> save(Claim claim, TargetCheck check) throws IOException, InterruptedException {
        TargetCheck.Found found = check.read();
        if (!found.survey().tickets.isEmpty()) {
            // Clients may write until they learn of the claim.
            target.awaitRelease(found.survey().tickets, options);
            found = check.read();
        }
        Optional<Path> saved = claim.found.replaced();
        if (!claim.found.has(Marker.WRITTEN) && found.data().entries() > 0) {
            check.checkMayReplace(found.data());
            check.confirmDeletion(found);
            Path file = ReplacedFile.newName(saveDirectory, target, options);
            Backup backup = new Backup(target, options, Optional.of(saveDirectory));
            PrivateFiles.replace(file, channel -> backup.writeTo(new BackupFile(channel, file.toString())));
            saved = Optional.of(file);
        }
        saved.ifPresent(file -> options.notices().accept("the former entries of the target are saved in " + file));
        return saved;
    }

    /** Replaces all entries by those of the file, and returns their number. */
    long load(Claim claim, BackupFile file, BackupSummary expected, Optional<Path> saved)
            throws IOException, InterruptedException {
        // The file may have changed while an operator answered or sessions expired. The target still has its entries.
        read(file, expected, (item, isPortable) -> {});
        CommitChain chain = claim.chain;
        claim.reach(Marker.WRITTEN, saved.map(Path::toString).orElse(""));
        Set<Key> kept = claim.clear(options);
        done = 0;
        read(file, expected, (item, isPortable) -> {
            if (!kept.contains(item.entry().key())) {
                chain.create(item.entry());
            }
            count(Progress.Phase.RESTORING, expected.entries());
        });
        chain.flush();
        // The second pass writes the portable values again, which the backup has made independent of the old backend,
        // and collects the access lists, children before their parents.
        Map<Key, List<Export.Grant>> restricted = new TreeMap<>(Comparator.reverseOrder());
        read(file, expected, (item, isPortable) -> {
            if (isPortable && !kept.contains(item.entry().key())) {
                chain.update(item.entry());
            }
            List<Export.Grant> accessList = accessLists.get(item.accessList());
            if (accessList != null) {
                restricted.put(item.entry().key(), accessList);
            }
        });
        chain.flush();
        // Access lists come last, because they may forbid this session to write. They need a session without other
        // writes.
        if (!restricted.isEmpty()) {
            try (OpenNamespace separate = target.openAnother()) {
                restrict(separate, restricted);
            }
        }
        options.progress().accept(new Progress(Progress.Phase.RESTORING, done, expected.entries()));
        return done;
    }

    private void read(BackupFile file, BackupSummary expected, BackupFile.Visitor visitor)
            throws IOException, InterruptedException {
        BackupFile.Content content = file.read((item, isPortable) -> {
            if (fits(item.entry())) {
                visitor.visit(item, isPortable);
            }
        });
        if (!content.summary().equals(expected)) {
            throw file.damaged("it has changed during the restore", null);
        }
    }

    private void count(Progress.Phase phase, long total) {
        if (done++ % REPORT_INTERVAL == 0) {
            options.progress().accept(new Progress(phase, done - 1, total));
        }
    }

    private static void restrict(OpenNamespace target, Map<Key, List<Export.Grant>> accessLists)
            throws InterruptedException {
        Deque<CompletableFuture<Void>> inFlight = new ArrayDeque<>();
        try {
            for (Map.Entry<Key, List<Export.Grant>> entry : accessLists.entrySet()) {
                if (inFlight.size() == MAX_ACCESS_LISTS_IN_FLIGHT) {
                    target.await("setting an access list", inFlight::remove);
                }
                inFlight.add(target.support.restrict(entry.getKey(), entry.getValue()));
            }
            while (!inFlight.isEmpty()) {
                target.await("setting an access list", inFlight::remove);
            }
        } finally {
            inFlight.forEach(request -> request.cancel(false));
        }
    }

    void abandonWrites() {
        attempted.ifPresent(claim -> claim.chain.abandon());
    }

    /** Cancels this restore unless it has changed an entry, and describes the target. */
    Rollback.Undone undo() throws InterruptedException {
        abandonWrites();
        Marker marker = target.marker();
        if (marker.isUntouched()
                && attempted.isPresent()
                && marker.has(attempted.get().chain.runKey())) {
            Claim.cancel(target, marker);
            marker = target.marker();
        }
        Bytes present = marker.value();
        boolean isAsBefore = attempted
                .map(claim -> claim.found.formerValue().equals(present))
                .orElse(true);
        return new Rollback.Undone(report(marker, isAsBefore), isAsBefore);
    }

    private UnfinishedTransfer report(Marker marker, boolean isAsBefore) {
        boolean isClosed = marker.is(Generation.State.RESTORING);
        if (isClosed && attempted.isPresent() && attempted.get().isTakenOverIn(marker)) {
            return new UnfinishedTransfer(
                    "another restore or move has closed the target " + target.name() + "; let that one end first",
                    false,
                    Optional.empty());
        }
        String state;
        if (isClosed) {
            state = marker.has(Marker.WRITTEN)
                    ? "is closed to clients, and its entries are incomplete"
                    : "is closed to clients, and has its former entries";
        } else if (!isAsBefore) {
            state = "is open, and has the new entries";
        } else {
            state = (marker.is(Generation.State.ACTIVE) ? "is open and " : "is ")
                    + "as it was before: it has none of the new entries";
        }
        return new UnfinishedTransfer(
                "the target " + target.name() + " " + state,
                isClosed && marker.replaced().isEmpty(),
                marker.replaced());
    }

    /** Describes the replaced entries for the audit log. */
    static String describe(Optional<Path> saved) {
        return saved.map(file -> "the entries saved in " + file).orElse("no entries");
    }
}
